import { defaultsOf } from '@batonmq/config';
import type { Host } from '@batonmq/host';
import { proxyConfig, type ProxySettings } from '@batonmq/proxy';
import { NodeProxy } from '../src/node-proxy';

const started: NodeProxy[] = [];

afterEach(() => Promise.all(started.splice(0).map((proxy) => proxy.stop())));

/** Starts a proxy with both ports and no cluster. It is stopped after the test. */
export async function standaloneProxy(
  host: Host,
  settings: Partial<ProxySettings> = {},
): Promise<{ grpc: number; remoting: number }> {
  const lone = {
    bindAddress: '127.0.0.1',
    namesrvAddr: '127.0.0.1:1',
    grpcServerPort: 0,
    remotingListenPort: 0,
    grpcShutdownTimeSeconds: 0,
  };
  const proxy = new NodeProxy(
    host,
    { ...(defaultsOf(proxyConfig) as ProxySettings), ...lone, ...settings },
    { remoting: true },
  );
  started.push(proxy);
  await proxy.start();
  return { grpc: proxy.port, remoting: proxy.remotingPort ?? NaN };
}
