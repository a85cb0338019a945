import type { MessageStore } from '@batonmq/broker-store';
import { errorFields, type Cancel, type Host } from '@batonmq/host';

const SAVE_MS = 5000;

/** @param safeEnd the offset up to which the commit log is both flushed and replicated */
type Saver = (safeEnd: number) => void | Promise<void>;

/**
 * Runs the registered savers every five seconds and at shutdown. A saver must not persist progress that depends on the
 * log past `safeEnd`.
 */
export class Checkpointer {
  private readonly savers: Saver[] = [];
  private cancel: Cancel = () => {};

  constructor(
    private readonly host: Pick<Host, 'timers' | 'log'>,
    private readonly store: Pick<MessageStore, 'status' | 'dispatchedOffset'>,
  ) {}

  /** @param save should skip unchanged state; a failure is logged and retried in the next round */
  add(save: Saver): void {
    this.savers.push(save);
  }

  start(): void {
    this.cancel = this.host.timers.every(SAVE_MS, () => void this.save());
  }

  stop(): void {
    this.cancel();
  }

  /** Resolves when every saver has finished or failed. */
  async save(): Promise<void> {
    const safeEnd = Math.min(this.store.status().flushedOffset, this.store.dispatchedOffset());
    const keep = async (save: Saver): Promise<void> => {
      try {
        await save(safeEnd);
      } catch (error) {
        this.host.log.error({ ...errorFields(error) }, 'failed to save progress; retrying');
      }
    };
    await Promise.all(this.savers.map(keep));
  }
}
