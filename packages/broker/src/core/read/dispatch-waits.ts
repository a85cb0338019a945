import type { MessageStore } from '@batonmq/broker-store';
import type { Host } from '@batonmq/host';
import { RequestRejected, ResponseCode, type RemotingCommand } from '@batonmq/remoting';
import { contentBytesOf, type Payer } from '@batonmq/remoting/internals';

/** Longer than a master takes by default to remove an unresponsive slave, which holds back dispatch until then. */
const TIMEOUT_MS = 30_000;
/** Estimated memory of a waiting request, without its content. */
const OVERHEAD_BYTES = 2048;

type Store = Pick<MessageStore, 'dispatchedOffset' | 'whenDispatched' | 'onTruncate'> & {
  readonly log: Pick<MessageStore['log'], 'maxOffset'>;
};

const busy = (reason: string): RequestRejected => new RequestRejected(ResponseCode.SYSTEM_BUSY, `${reason}; try again`);

/** Holds requests that name a record which is stored, and possibly acknowledged, but not in its queue yet. */
export class DispatchWaits {
  constructor(
    private readonly timers: Pick<Host['timers'], 'after'>,
    private readonly store: Store,
    private readonly waitPayerOf: (request: RemotingCommand) => Payer,
  ) {}

  /**
   * @returns undefined if there is nothing to wait for. Otherwise resolves when dispatch has passed the commit log
   * offset, and rejects with SYSTEM_BUSY on a timeout or if a truncation removes the record
   * @throws RequestRejected SYSTEM_BUSY if too many requests are waiting
   */
  until(offset: number, request: RemotingCommand): Promise<void> | undefined {
    const { store, timers } = this;
    if (offset < store.dispatchedOffset() || offset >= store.log.maxOffset()) return undefined;
    const reservation = this.waitPayerOf(request).reserve(OVERHEAD_BYTES + contentBytesOf(request));
    return new Promise((resolve, reject) => {
      const fail = (reason: string): void => reject(busy(`the message at offset ${offset} ${reason}`));
      const cancelTimer = timers.after(TIMEOUT_MS, () => fail(`was not dispatched within ${TIMEOUT_MS} ms`));
      // oxlint-disable-next-line batonmq/no-own-recovery -- another message can take its place; keeps no state
      const unsubscribe = store.onTruncate((end) => end <= offset && fail('was truncated'));
      // A failed wait still counts, because the store keeps it until then.
      void store
        .whenDispatched(offset + 1)
        .finally(() => {
          reservation.release();
          cancelTimer();
          unsubscribe();
        })
        .then(resolve, reject);
    });
  }
}
