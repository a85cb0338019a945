import { brokerAddresses } from '@batonmq/config';
import type { Lifecycle } from '@batonmq/host';
import { isFromApplication, type RequestCatalog } from '@batonmq/protocol';
import { RemotingServer, ResponseCode, type RequestInterceptor } from '@batonmq/remoting';
import type { BrokerCore } from '../core';

const fastPortFilter =
  (catalog: RequestCatalog): RequestInterceptor =>
  ({ code }) =>
    catalog.get(code)?.mainPortOnly
      ? { code: ResponseCode.REQUEST_CODE_NOT_SUPPORTED, remark: ` request type ${code} not supported` }
      : undefined;

/** The client listeners: `listenPort`, and the fast (VIP) port `listenPort - 2`, which rejects pulls and pops. */
export class ClientListeners implements Lifecycle {
  private readonly servers: readonly RemotingServer[];

  constructor({ host, config, requests, catalog, clients, locks }: BrokerCore) {
    const { listenPort, fastPort } = brokerAddresses(config);
    const options = { host: config.bindAddress, idleMs: config.serverChannelMaxIdleTimeSeconds * 1000 };
    this.servers = [
      new RemotingServer(host, { ...options, port: listenPort, isFromApplication }, requests),
      new RemotingServer(host, { ...options, port: fastPort }, requests.withInterceptor(fastPortFilter(catalog))),
    ];
    for (const server of this.servers) {
      server.onPeerClosed((peer) => {
        clients.connectionClosed(peer);
        locks.connectionClosed(peer);
      });
    }
  }

  get port(): number {
    return (this.servers[0] as RemotingServer).port;
  }

  /** See `RemotingServer.hasInputSince`. */
  hasInputSince(...args: Parameters<RemotingServer['hasInputSince']>): boolean {
    return this.servers.some((server) => server.hasInputSince(...args));
  }

  /** @throws HostError ADDRESS_IN_USE */
  async start(): Promise<void> {
    for (const server of this.servers) await server.start();
  }

  async stop(): Promise<void> {
    for (const server of this.servers) await server.stop();
  }
}
