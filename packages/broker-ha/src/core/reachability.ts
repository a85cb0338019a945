import { Backoff } from '@batonmq/host/internals';

/** What a master whose set is below `minInSyncReplicas` sees of the other replicas. */
export interface Shortage {
  /** A controller has just said that a fit eligible replica runs. */
  readonly hasEligibleReplica: boolean;
  /** The last ack of each connected slave outside the set, by broker id; -1 before its first one. */
  readonly acks: ReadonlyMap<number, number>;
  /** The end of the master's written log. */
  readonly written: number;
}

/** How long a master that was unreachable stays unfit after it has lost its role. */
const PENALTY_MS = { min: 300_000, max: 3_600_000, halfLifeMs: 7_200_000 };
/** A connected slave may be truncating its log or copying the tables, so it gets this many times as long. */
const CONNECTED_FACTOR = 2;

/**
 * Decides whether a master's slaves cannot reach it (docs/replication.md, "An unfit master"). Performs no I/O; times
 * are monotonic ms.
 *
 * A small set alone proves nothing, because the slaves may be down or catching up. So the time counts only while an
 * eligible replica runs, and it starts again whenever any slave outside the set makes progress.
 */
export class Reachability {
  /** Whether this broker was unreachable when it was last master. */
  wasUnreachable = false;
  /** The period in which a slave should have joined. The acks outlast reconnections, which are no progress. */
  private wait: { sinceMs: number; readonly highestAcks: Map<number, number> } | undefined;
  private isOverdue = false;
  private readonly penaltyMs = new Backoff(PENALTY_MS);
  private unfitUntilMs = -Infinity;

  isUnreachable(nowMs: number): boolean {
    return this.isOverdue || nowMs < this.unfitUntilMs;
  }

  /** Call periodically on a master whose set is too small. */
  observeShortage({ hasEligibleReplica, acks, written }: Shortage, limitMs: number, nowMs: number): void {
    this.unfitUntilMs = -Infinity;
    if (!hasEligibleReplica) return this.restart();
    this.wait ??= { sinceMs: nowMs, highestAcks: new Map() };
    const { wait } = this;
    for (const [id, ack] of acks) {
      const highest = wait.highestAcks.get(id) ?? -1;
      if (ack > highest || ack >= written) wait.sinceMs = nowMs;
      wait.highestAcks.set(id, Math.max(ack, highest));
    }
    this.isOverdue = nowMs - wait.sinceMs >= limitMs * (wait.highestAcks.size > 0 ? CONNECTED_FACTOR : 1);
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
