import type { Clock } from '@batonmq/host';
import type { HaOptions } from '../options';
import type { ReplicaLog } from '../replica-log';

/** The heartbeat fields by which a controller detects a replica that was restored from an older backup, or is damaged. */
export interface LogReport {
  /** End of the last message that this replica knows to be acknowledged. */
  readonly acknowledgedOffset?: number | undefined;
  /** Time since the start, as long as this replica has neither led nor followed a master. */
  readonly unverifiedForMs?: number | undefined;
  /** The log has damage that is not repaired yet. */
  readonly isDamaged?: true | undefined;
}

export class LogReporter {
  private unverifiedSinceMs: number | undefined;
  private isLossExpected = false;

  constructor(
    private readonly clock: Clock,
    private readonly options: Pick<HaOptions, 'allAckInSyncStateSet'>,
    private readonly log: ReplicaLog,
  ) {}

  /** Call once the log has been recovered. */
  start(): void {
    this.unverifiedSinceMs = this.clock.monotonicMs();
    // These settings accept losing the newest messages in a power loss, which must not leave the group without a master.
    this.isLossExpected = !this.options.allAckInSyncStateSet && this.log.unsyncedTailLost?.() === true;
  }

  /** This replica has become master, or has aligned its log with one. @returns whether for the first time */
  verified(): boolean {
    const isFirst = this.unverifiedSinceMs !== undefined;
    this.unverifiedSinceMs = undefined;
    return isFirst;
  }

  report(): LogReport {
    return { ...this.progress(), isDamaged: this.log.isDamaged?.() || undefined };
  }

  private progress(): LogReport {
    // Not the confirm offset: that may lie inside a message, which a restarted replica has rightly truncated.
    const acknowledgedOffset = this.log.dispatchedOffset?.();
    if (this.unverifiedSinceMs === undefined) return { acknowledgedOffset };
    if (this.isLossExpected) return {};
    return { acknowledgedOffset, unverifiedForMs: Math.round(this.clock.monotonicMs() - this.unverifiedSinceMs) };
  }
}
