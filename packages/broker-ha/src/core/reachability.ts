import { Backoff } from '@batonmq/host/internals';

/**
 * What a master sees of the other replicas while fewer than `minInSyncReplicas` members acknowledge. The **awaited**
 * replicas are its silent members and the replicas outside its set.
 */
export interface Shortage {
  /** A controller has just said that an awaited replica runs, is fit, and is a member or eligible. */
  readonly hasRunningCandidate: boolean;
  /** The silent members have left the set, or have the whole log because nothing was sent. */
  readonly canHandOver: boolean;
  /** The last ack of each awaited replica that is connected, by broker id; -1 without a recent one. */
  readonly acks: ReadonlyMap<number, number>;
  /** The end of the master's written log. */
  readonly written: number;
}

/** How long a master that was unreachable stays unfit after it has lost its role. */
const PENALTY_MS = { min: 300_000, max: 3_600_000, halfLifeMs: 7_200_000 };
/** How long a running slave may take to connect, to truncate its log and to copy the tables. */
const PROGRESS_LIMIT_MS = 10_000;

/**
 * Decides whether a master's slaves cannot reach it (docs/internals/replication.md, "An unfit master"). Performs no
 * I/O; times are monotonic ms.
 *
 * A shortage alone proves nothing, because the slaves may be down, cut off or catching up. So the time counts only
 * while a controller confirms that one of them runs, and it starts again whenever one makes progress. It already counts
 * while the silent slaves are still members, so this wait and the one before the set shrinks overlap.
 */
export class Reachability {
  /** Whether this broker was unreachable when it was last master. */
  wasUnreachable = false;
  /** The period without progress. The acks outlast reconnections, which are no progress. */
  private wait: { sinceMs: number; readonly highestAcks: Map<number, number> } | undefined;
  private isOverdue = false;
  private readonly penaltyMs = new Backoff(PENALTY_MS);
  private unfitUntilMs = -Infinity;

  /**
   * @param heartbeatTimeoutMs for how long the controllers still report a slave as running that is frozen or has lost
   * power. A shorter wait would hand the role to that slave.
   */
  constructor(private readonly heartbeatTimeoutMs: number) {}

  isUnreachable(nowMs: number): boolean {
    return this.isOverdue || nowMs < this.unfitUntilMs;
  }

  /** Call periodically on a master that is short of members. */
  observeShortage({ hasRunningCandidate, canHandOver, acks, written }: Shortage, nowMs: number): void {
    this.unfitUntilMs = -Infinity;
    if (!hasRunningCandidate) return this.restart();

    this.wait ??= { sinceMs: nowMs, highestAcks: new Map() };
    const { wait } = this;
    for (const [id, ack] of acks) {
      const highest = wait.highestAcks.get(id) ?? -1;
      if (ack > highest || ack >= written) wait.sinceMs = nowMs;
      wait.highestAcks.set(id, Math.max(ack, highest));
    }

    const limitMs = Math.max(PROGRESS_LIMIT_MS, this.heartbeatTimeoutMs);
    this.isOverdue = canHandOver && nowMs - wait.sinceMs >= limitMs;
  }

  /** Call when this process has not run for `ms`. It could not accept its slaves' connections in that time. */
  observeStall(ms: number): void {
    if (this.wait !== undefined) this.wait.sinceMs += ms;
  }

  /** Call on a master that has enough members. */
  observeEnough(): void {
    this.restart();
    this.wasUnreachable = false;
    this.unfitUntilMs = -Infinity;
  }

  /** Call on a broker that is not master. */
  observeOtherRole(nowMs: number): void {
    if (this.isOverdue) {
      this.wasUnreachable = true;
      this.unfitUntilMs = nowMs + this.penaltyMs.valueAt(nowMs);
      this.penaltyMs.raise(nowMs);
    }
    this.restart();
  }

  private restart(): void {
    this.wait = undefined;
    this.isOverdue = false;
  }
}
