import { Requests } from '@batonmq/protocol';
import type { AdminRpc } from './admin-rpc';

/** A broker may recover a large store before it is ready. */
const ADD_TIMEOUT_MS = 300_000;
/** A master serves its clients for up to 35 s after it has transferred its role. */
const REMOVE_TIMEOUT_MS = 60_000;

/** Adds brokers to a broker container and removes them. `address` is the container's `host:port`. */
export class ContainerAdmin {
  constructor(private readonly rpc: AdminRpc) {}

  /**
   * Resolves when the broker has started.
   * @param configPath the broker's configuration file, on the container's machine
   * @returns the container's remark, if any
   */
  async addBroker(address: string, configPath: string): Promise<string | undefined> {
    const request = { ...Requests.AddBroker.request({ configPath }), timeoutMs: ADD_TIMEOUT_MS };
    return (await this.rpc.invoke(address, 'adding the broker', request)).remark || undefined;
  }

  /**
   * Resolves when the broker has stopped. Its store is kept.
   * @returns the container's remark, if any
   */
  async removeBroker(
    address: string,
    broker: { readonly brokerClusterName: string; readonly brokerName: string; readonly brokerId: number },
  ): Promise<string | undefined> {
    const request = { ...Requests.RemoveBroker.request(broker), timeoutMs: REMOVE_TIMEOUT_MS };
    return (await this.rpc.invoke(address, 'removing the broker', request)).remark || undefined;
  }
}
