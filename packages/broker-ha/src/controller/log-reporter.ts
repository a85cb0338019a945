import { errorFields, type Host } from '@batonmq/host';
import { acknowledgedEnd, type ReplicaLog } from '../replica-log';

/**
 * The heartbeat fields that tell the controllers how far this replica's log can be trusted
 * (docs/internals/replication.md, "Reports").
 */
export interface LogReport {
  /** End of the last message that this replica knows to be acknowledged. */
  readonly acknowledgedOffset?: number | undefined;
  /** Time since this process registered, as long as it has neither led nor caught up with a master. */
  readonly sinceRestartMs?: number | undefined;
  /** A power loss may have removed messages that this replica had acknowledged, and it has not caught up since. */
  readonly hasLostTail?: true | undefined;
  /** The log has damage that is not repaired yet. */
  readonly isDamaged?: true | undefined;
  /** The offset at which the log begins. */
  readonly logStart?: number | undefined;
  /** See `StorageCondition`. */
  readonly unexpiredStart?: number | undefined;
  readonly hasKeptFiles?: true | undefined;
  readonly isLowOnSpace?: true | undefined;
}

/**
 * Tracks what has happened to the log between the start of this process and the first time that it is known to be
 * current.
 */
export class LogReporter {
  private isCurrent = false;
  private hasLostTail = false;
  private registeredMs: number | undefined;

  constructor(
    private readonly host: Pick<Host, 'clock' | 'log'>,
    private readonly log: ReplicaLog,
  ) {}

  /** Call once the log has been recovered. */
  start(): void {
    this.hasLostTail = this.log.unsyncedTailLost();
  }

  /** The wait for the other replicas counts from here: without a controller, they could not have reported either. */
  registered(): void {
    this.registeredMs ??= this.host.clock.monotonicMs();
  }

  /**
   * This replica has become master, or has copied all that its master had when it connected. Either way, it again has
   * everything that it acknowledged and that the group has kept.
   * @returns whether that changes the report
   */
  caughtUp(): boolean {
    if (this.isCurrent) return false;
    this.isCurrent = true;
    try {
      if (this.hasLostTail) this.log.clearLostTail();
    } catch (error) {
      this.host.log.warn(
        { ...errorFields(error) },
        'failed to record the catch-up; the next start will report the power loss again',
      );
    }
    return true;
  }

  report(): LogReport {
    const condition = this.log.condition?.();
    // Such a replica serves all that a log from 0 on would, and a controller of any release understands that.
    const hasAll = condition?.hasAllKept === true;
    const logStart = hasAll ? 0 : this.log.minOffset();
    // Not the confirm offset: that may lie inside a message, which a restarted replica has rightly truncated.
    const always = {
      acknowledgedOffset: acknowledgedEnd(this.log),
      isDamaged: this.log.isDamaged?.() || undefined,
      logStart: logStart > 0 ? logStart : undefined,
      unexpiredStart: logStart < 0 ? undefined : hasAll ? 0 : condition?.unexpiredStart,
      hasKeptFiles: (hasAll && condition.hasKeptFiles) || undefined,
      isLowOnSpace: condition?.isLowOnSpace || undefined,
    };
    if (this.isCurrent) return always;
    const nowMs = this.host.clock.monotonicMs();
    return {
      ...always,
      sinceRestartMs: Math.round(nowMs - (this.registeredMs ?? nowMs)),
      hasLostTail: this.hasLostTail || undefined,
    };
  }
}
