import type { MessageStore } from '@batonmq/broker-store';
import type { JavaAdapter } from './state-machine';

interface Target<Progress> {
  readonly progress: Progress | undefined;
  import(progress: Progress, logEnd: number): void;
}

/**
 * Holds the progress that a slave has polled from a Java master until its own log has what that progress covers.
 * Otherwise a failover would skip the outputs that were not replicated.
 */
export class JavaProgress<Progress> {
  /** At most two, oldest first. */
  private polled: { readonly progress: Progress; readonly logEnd: number }[] = [];

  constructor(
    private readonly store: Pick<MessageStore, 'dispatchedOffset'>,
    private readonly adapter: JavaAdapter<Progress>,
    private readonly target: Target<Progress>,
  ) {}

  /** @param logEnd the master's log end after the poll */
  offer(body: Buffer | undefined, logEnd: number): void {
    const dispatched = this.store.dispatchedOffset();
    this.importUpTo(dispatched);
    const progress = this.adapter.importPolled?.(body, this.target.progress);
    // The oldest stays: under steady traffic, a lagging slave would never reach the newest.
    if (progress !== undefined) this.polled[Math.min(this.polled.length, 1)] = { progress, logEnd };
    this.importUpTo(dispatched);
  }

  /** Call when the master changes. The log above `logEnd` may then differ from that master's. */
  finish(logEnd: number): void {
    this.importUpTo(logEnd);
    this.polled = [];
  }

  private importUpTo(offset: number): void {
    const newest = this.polled.findLast(({ logEnd }) => logEnd <= offset);
    this.polled = this.polled.filter(({ logEnd }) => logEnd > offset);
    if (newest !== undefined) this.target.import(newest.progress, newest.logEnd);
  }
}
