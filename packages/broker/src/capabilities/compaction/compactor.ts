import type { CompactedQueue } from './files/compacted-queue';
import type { CompactedQueues } from './files/compacted-queues';
import { textOf, type Host } from '@batonmq/host';
import type { CompactionCheckpoint } from './compaction-checkpoint';

/** Pause between steps, to yield to the event loop. */
const PAUSE_MS = 1;

/** Compacts one queue after the other, in small steps. */
export class Compactor {
  private running: Promise<void> | undefined;
  private isStopped = false;

  constructor(
    private readonly host: Pick<Host, 'timers' | 'log'>,
    private readonly files: Pick<CompactedQueues, 'all'>,
    private readonly marks: Pick<CompactionCheckpoint, 'compactedOf' | 'setCompacted'>,
    /** Memory limit for the key map. */
    private readonly maxBytes: () => number,
  ) {}

  /** Runs one compaction round, or joins the round in progress. */
  run(): Promise<void> {
    return (this.running ??= this.round().finally(() => (this.running = undefined)));
  }

  async stop(): Promise<void> {
    this.isStopped = true;
    await this.running;
  }

  private async round(): Promise<void> {
    for (const [name, queue] of [...this.files.all()]) {
      try {
        await this.compact(name, queue);
      } catch (error) {
        this.host.log.error({ queue: name, error: textOf(error) }, 'failed to compact queue; retrying next round');
      }
    }
  }

  private async compact(name: string, queue: CompactedQueue): Promise<void> {
    const before = this.marks.compactedOf(name);
    const steps = queue.compact(before, this.maxBytes());
    for (;;) {
      const { done, value } = await steps.next();
      if (done === true) {
        if (value !== before) this.marks.setCompacted(name, value);
        return;
      }
      await new Promise<void>((resolve) => void this.host.timers.after(PAUSE_MS, resolve));
      if (this.isStopped) return;
    }
  }
}
