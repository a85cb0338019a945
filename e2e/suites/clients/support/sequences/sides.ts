import { join } from 'node:path';
import { AdminQueries } from '../../../../harness/admin-queries';
import { eventually } from '../../../../harness/deadline';
import { freePorts } from '../../../../harness/free-ports';
import { javaClassPath } from '../../../../harness/java-programs';
import { JavaProxy } from '../../../../harness/java-proxy';
import { JavaServer } from '../../../../harness/java-server';
import { ServerProcess } from '../../../../harness/deployment';
import { startProxy } from '../../../../harness/proxied-cluster';

export const BROKER_NAMES = ['broker-a', 'broker-b'] as const;
export type BrokerName = (typeof BROKER_NAMES)[number];

const START_LIMIT_MS = 60_000;
/** A receive from an empty queue returns at once. */
const PROXY_KEYS = { grpcClientConsumerMinLongPollingTimeoutMillis: '0' };

/** The addresses of one implementation's name server, two masters and proxy. */
export interface Side {
  readonly namesrv: string;
  readonly brokers: Readonly<Record<BrokerName, string>>;
  readonly grpc: string;
}

/** @param stops receives a function for each process as it starts */
export async function startSide(
  implementation: 'batonmq' | 'java',
  directory: string,
  stops: (() => Promise<void>)[],
): Promise<Side> {
  const classPath = implementation === 'java' ? await javaClassPath('proxy-5.5.1') : undefined;
  const start = async (kind: 'namesrv' | 'broker', name: string, properties: Record<string, string>) => {
    const server =
      classPath === undefined
        ? ServerProcess.withKeys(`mq${kind}`, join(directory, name), properties)
        : new JavaServer({ name, kind, classPath, directory: join(directory, name), properties });
    stops.push(() => server.kill());
    await server.start();
  };
  const namesrvPort = await freePorts();
  const namesrv = `127.0.0.1:${namesrvPort}`;
  await start('namesrv', 'namesrv', { listenPort: String(namesrvPort), bindAddress: '127.0.0.1' });
  const queries = new AdminQueries();
  stops.push(() => queries.stop());
  // A broker that misses the name server registers only 30 s later.
  await eventually(START_LIMIT_MS, 'the name server', () => queries.brokerAddresses(namesrv, 'broker-a'));
  const brokers = { 'broker-a': '', 'broker-b': '' };
  for (const brokerName of BROKER_NAMES) {
    const port = (await freePorts(4)) + 2;
    brokers[brokerName] = `127.0.0.1:${port}`;
    await start('broker', brokerName, {
      brokerName,
      namesrvAddr: namesrv,
      brokerIP1: '127.0.0.1',
      bindAddress: '127.0.0.1',
      listenPort: String(port),
      haListenPort: String(port + 1),
      enableLmq: 'true',
      enableMultiDispatch: 'true',
      mappedFileSizeCommitLog: String(64 << 20),
      mappedFileSizeConsumeQueue: '20000',
      // A slow machine must not cause flow control.
      brokerFastFailureEnable: 'false',
      osPageCacheBusyTimeOutMills: '60000',
      forwardTimeout: '60000',
    });
  }
  for (const name of BROKER_NAMES) {
    await eventually(
      START_LIMIT_MS,
      `${name} is registered`,
      async () => (await queries.brokerAddresses(namesrv, name))['0'],
    );
  }

  if (implementation === 'java') {
    const proxy = await JavaProxy.start(join(directory, 'proxy'), namesrv, undefined, { keys: PROXY_KEYS });
    stops.push(() => proxy.kill());
    return { namesrv, brokers, grpc: proxy.endpoint };
  }
  const grpcServerPort = String(await freePorts());
  const proxy = await startProxy(namesrv, { ...PROXY_KEYS, grpcServerPort, remotingListenPort: '0' });
  stops.push(() => proxy.stop());
  return { namesrv, brokers, grpc: `127.0.0.1:${grpcServerPort}` };
}
