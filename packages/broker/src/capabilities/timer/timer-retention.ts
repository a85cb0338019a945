import type { MessageStore, RetentionHold } from '@batonmq/broker-store';
import { textOf, type Logger } from '@batonmq/host';
import { CheckpointTracker, type Checkpoint } from '../../core/checkpoint-tracker';

/** Once the copies up to `logEnd` are durable, no timer needs the commit log below `offset`. */
export interface NeededLog extends Checkpoint {
  readonly offset: number;
}

/** Keeps a timer message in the commit log until its delivered or rolled copy is flushed and replicated. */
export class TimerRetention implements RetentionHold {
  readonly name = 'timer messages';
  readonly yieldsToFullDisk = true;
  private readonly samples = new CheckpointTracker<NeededLog>({ offset: 0, logEnd: -1 });

  constructor(
    private readonly log: Logger,
    private readonly store: MessageStore,
    private readonly needed: () => NeededLog,
  ) {}

  offset(): number {
    const { store, samples } = this;
    try {
      const { offset, logEnd } = this.needed();
      samples.add({ offset: Math.min(offset, store.dispatchedOffset()), logEnd });
      const safeEnd = Math.min(store.status().flushedOffset, store.dispatchedOffset());
      return logEnd <= safeEnd ? offset : Math.min(offset, samples.newest(safeEnd)?.offset ?? 0);
    } catch (error) {
      this.log.error({ error: textOf(error) }, 'failed to read the timer log; keeping the whole commit log');
      return 0;
    }
  }
}
