import type { Host } from '@batonmq/host';
import { DecompressionQueue } from './decompression-queue';

const NO_USER = Symbol('decompression');

/** A {@link DecompressionQueue} for each user. It runs in that user's turns, so nobody else pays for a step that overruns its slice. */
export class UserDecompression {
  private readonly queues = new Map<string | undefined, DecompressionQueue>();

  constructor(private readonly host: Pick<Host, 'clock' | 'timers' | 'network'>) {}

  /** @param user an authenticated user; undefined without access control */
  of(user: string | undefined): DecompressionQueue {
    const { clock, timers, network } = this.host;
    const endOfTick = (slice: () => void): void =>
      timers.endOfTick(() => (network.timeShares ? network.timeShares.run(user ?? NO_USER, slice) : slice()));
    const queue = this.queues.get(user) ?? new DecompressionQueue({ clock, timers: { endOfTick } });
    this.queues.set(user, queue);
    return queue;
  }
}
