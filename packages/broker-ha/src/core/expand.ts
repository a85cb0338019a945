export interface JoinFacts {
  readonly connected: boolean;
  readonly learner: boolean;
  /** It left the set for lateness, and has not recovered. */
  readonly late: boolean;
  /** -1: no report yet. */
  readonly ack: number;
  /** Start offset of the newest epoch. A slave below it may still need to truncate. */
  readonly epochStart: number;
  /** Time since the slave was last caught up. */
  readonly lagMs: number;
  /** Remaining backoff after a failed attempt to join. */
  readonly waitMs: number;
}

export type JoinVerdict =
  | 'join'
  | 'not-connected'
  | 'learner'
  | 'late'
  | 'no-report'
  | 'old-epoch'
  | 'behind'
  | 'tried-just-now';

/** Maximum lag of a joining replica; sends wait for its acks as soon as it starts joining. */
export const JOIN_LAG_MS = 500;

/**
 * Decides whether a slave may start joining the SyncStateSet. RocketMQ requires an ack at the log end, which never
 * happens under constant load. Here a slave may lag slightly: its acks become required immediately, and it is proposed
 * once it has everything that was confirmed before.
 * @source AutoSwitchHAService.maybeExpandInSyncStateSet
 */
export function mayJoin(facts: JoinFacts): JoinVerdict {
  if (!facts.connected) return 'not-connected';
  if (facts.learner) return 'learner';
  if (facts.late) return 'late';
  if (facts.ack < 0) return 'no-report';
  if (facts.ack < facts.epochStart) return 'old-epoch';
  if (facts.lagMs > JOIN_LAG_MS) return 'behind';
  if (facts.waitMs > 0) return 'tried-just-now';
  return 'join';
}
