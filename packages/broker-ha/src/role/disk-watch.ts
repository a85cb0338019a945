import type { Clock } from '@batonmq/host';
import type { Problem } from '../core/fitness-rule';
import type { ReplicaLog } from '../replica-log';

/** How long sends may wait for the disk, in ms. */
export interface WaitLimits {
  /** For the sync that follows every write with SYNC_FLUSH. */
  readonly flushMs: number;
  /** For the occasional sync under ASYNC_FLUSH, which may have much to write. */
  readonly syncMs: number;
}

/** A store retries a failed write every second, and may seem to be healthy in between. */
const WRITE_ERROR_MEMORY_MS = 1500;

/** Finds the problems of a replica's disk. `decideFitness` decides what follows from them. */
export class DiskWatch {
  /** The syncs in progress that acknowledgements wait for, oldest first. They outlive the master role. */
  private readonly syncs = new Set<{ readonly sinceMs: number }>();
  private lastWriteError = { reason: '', atMs: -Infinity };

  constructor(
    private readonly clock: Pick<Clock, 'monotonicMs'>,
    private readonly log: Pick<ReplicaLog, 'failure' | 'diskWaitMs' | 'condition'>,
  ) {}

  /** Counts the duration of a sync that acknowledgements wait for. */
  watch(sync: Promise<void>): Promise<void> {
    const entry = { sinceMs: this.clock.monotonicMs() };
    this.syncs.add(entry);
    return sync.finally(() => this.syncs.delete(entry));
  }

  failure(): Problem | undefined {
    const failure = this.log.failure();
    return failure && { kind: 'disk-failed', reason: failure.message };
  }

  /** @param runningMs the time since the process was last stalled; earlier waiting is not attributed to the disk */
  overdueWait(limits: WaitLimits, runningMs: number): Problem | undefined {
    const flushMs = this.log.diskWaitMs?.() ?? 0;
    const [oldest] = this.syncs;
    const waitedMs = Math.max(flushMs, oldest === undefined ? 0 : this.clock.monotonicMs() - oldest.sinceMs);
    const isOverdue = Math.min(flushMs, runningMs) >= limits.flushMs || Math.min(waitedMs, runningMs) >= limits.syncMs;
    return isOverdue ? hungFor(waitedMs) : undefined;
  }

  /** A sync that nothing waits for yet. A slave would have to wait for it before it accepts an election. */
  overdueSync(limitMs: number): Problem | undefined {
    const syncingMs = this.log.condition?.().syncingMs ?? 0;
    return syncingMs >= limitMs ? hungFor(syncingMs) : undefined;
  }

  /** Why a disk that responds does not take further messages. */
  rejection(): Problem | undefined {
    const condition = this.log.condition?.();
    if (condition?.isFull === true) return { kind: 'disk-full', reason: 'the disk is full' };
    const nowMs = this.clock.monotonicMs();
    if (condition?.writeError !== undefined) this.lastWriteError = { reason: condition.writeError, atMs: nowMs };
    const { reason, atMs } = this.lastWriteError;
    if (nowMs - atMs >= WRITE_ERROR_MEMORY_MS) return undefined;
    return { kind: 'cannot-write', reason, mayBeOver: condition?.writeError === undefined };
  }
}

function hungFor(ms: number): Problem {
  return { kind: 'disk-hung', reason: `the disk has not responded for ${Math.round(ms)} ms` };
}
