import type { CompactedQueue } from './files/compacted-queue';
import type { CompactedQueues } from './files/compacted-queues';
import { errorFields, type Host } from '@batonmq/host';
import { sleep } from '@batonmq/host/internals';
import type { CompactionCheckpoint } from './compaction-checkpoint';

/** Pause between steps, to yield to the event loop. */
const PAUSE_MS = 1;
/** A day, with the default compactionScheduleInternal. */
const ROUNDS_PER_VERIFICATION = 96;

/** Compacts one queue after the other, in small steps. The first round and some later ones also verify them. */
export class Compactor {
  private running: Promise<void> | undefined;
  private isStopped = false;
  private rounds = 0;

  constructor(
    private readonly host: Pick<Host, 'timers' | 'log'>,
    private readonly files: Pick<CompactedQueues, 'all'>,
    private readonly marks: Pick<CompactionCheckpoint, 'compactedOf' | 'setCompacted'>,
    /** Memory limit for the key map. */
    private readonly maxBytes: () => number,
  ) {}

  /** Runs one compaction round, or joins the round in progress. */
  run(): Promise<void> {
    this.running ??= this.round().finally(() => {
      this.running = undefined;
    });
    return this.running;
  }

  async stop(): Promise<void> {
    this.isStopped = true;
    await this.running;
  }

  private async round(): Promise<void> {
    const verifies = this.rounds++ % ROUNDS_PER_VERIFICATION === 0;
    for (const [name, queue] of [...this.files.all()]) {
      try {
        if (verifies) await this.verify(queue);
        await this.compact(name, queue);
      } catch (error) {
        this.host.log.error({ queue: name, ...errorFields(error) }, 'failed to compact queue; retrying next round');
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
      await sleep(this.host.timers, PAUSE_MS);
      if (this.isStopped) return;
    }
  }

  private async verify(queue: CompactedQueue): Promise<void> {
    for (const steps = queue.verify(); !this.isStopped && steps.next().done !== true;) {
      await sleep(this.host.timers, PAUSE_MS);
    }
  }
}
