import type { Timers } from '@batonmq/host';
import { LRUCache } from '@batonmq/host/lru-cache';
import type { OutgoingRequest, RemotingCommand } from './command';
import type { Peer } from './peer';

/** Supplies second addresses for servers whose advertised address may be unreachable, for example behind NAT. */
export interface FallbackSource {
  /** Whether the servers of this request can have a second address. */
  appliesTo(code: number): boolean;
  /** @returns `host:port`, or undefined if there is none */
  lookup(address: string): Promise<string | undefined> | string | undefined;
  /**
   * Whether the server behind `invoke` advertises `address`. A private address may lead to an unrelated server.
   * @param user for whom a node opens the connection
   */
  verify(address: string, invoke: Invoke, user?: string): Promise<boolean>;
}

type Invoke = (request: OutgoingRequest) => Promise<RemotingCommand>;

/** NAT gateways usually drop packets, so the second attempt cannot wait for the first to fail. */
const FALLBACK_DELAY_MS = 100;
/** How long the second attempt may delay reporting that the first has failed. */
const GRACE_MS = 500;
const MAX_ADDRESSES = 10_000;

/**
 * Races a server's advertised address against its second address. Once the advertised address has worked, only that is
 * used, so a dead server is detected without delay. May be shared by the clients of a process.
 */
export class AddressFallback {
  private readonly paths = new LRUCache<string, 'direct' | 'fallback'>({
    maxSize: MAX_ADDRESSES,
    sizeCalculation: () => 1,
  });

  constructor(
    private readonly timers: Pick<Timers, 'after'>,
    private readonly source: FallbackSource,
  ) {}

  /** Whether `address` has only been reached at its second address. */
  isUsedFor(address: string): boolean {
    return this.paths.get(address) === 'fallback';
  }

  /**
   * @param code the request that needs the connection
   * @throws the error of the advertised address if both attempts fail
   */
  connect<P extends Peer>(
    address: string,
    code: number,
    dial: (address: string) => Promise<P>,
    invokeOn: (peer: P) => Invoke,
    user?: string,
  ): Promise<P> {
    if (this.paths.get(address) === 'direct' || !this.source.appliesTo(code)) return dial(address);
    return new Promise((resolve, reject) => {
      let isSettled = false;
      let second: Promise<void> | undefined;

      const offer = (peer: P, path: 'direct' | 'fallback'): void => {
        if (path === 'direct' || !isSettled) this.paths.set(address, path);
        if (isSettled) return peer.close();
        isSettled = true;
        resolve(peer);
      };

      const dialSecond = async (): Promise<void> => {
        const other = await this.source.lookup(address);
        if (other === undefined || other === address || isSettled) return;
        const peer = await dial(other);
        if (await this.source.verify(address, invokeOn(peer), user).catch(() => false)) offer(peer, 'fallback');
        else peer.close();
      };

      const startSecond = (): Promise<void> => {
        second ??= dialSecond().catch(() => {});
        return second;
      };

      const cancelDelay = this.timers.after(FALLBACK_DELAY_MS, () => void startSecond());
      const onFailure = (error: Error): void => {
        const fail = (): void => {
          cancelGrace();
          isSettled = true;
          reject(error);
        };
        const cancelGrace = this.timers.after(GRACE_MS, fail);
        void startSecond().then(fail);
      };

      void dial(address)
        .then((peer) => offer(peer, 'direct'), onFailure)
        .finally(cancelDelay);
    });
  }
}
