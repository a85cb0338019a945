import { requiredMembers, type AckRule } from './ack-rule';
import type { ReplicaProgress } from './replica-progress';

export interface ShrinkRule extends AckRule {
  readonly maxNotCaughtUpMs: number;
  readonly stalledMs: number;
  /** End of the master's written log. */
  readonly written: number;
  /** Sends below this offset have waited too long; see `OverdueWrites`. Undefined if there are none, or they may. */
  readonly overdueOffset?: number | undefined;
  readonly nowMs: number;
}

export type MemberVerdict = 'stay' | 'disconnected' | 'learner' | 'behind' | 'stalled' | 'late';

/** Grace period for members to connect to a new master. */
const FIRST_CONNECT_MS = 3000;

/**
 * Decides whether a member should leave the SyncStateSet. Disconnected members leave immediately, or after a grace
 * period if they never connected. A `stalled` member (no ack progress for `stalledMs` with data outstanding) leaves
 * only if `membersToKeep` remain (`hung-slave-stalls`). For `late`, see `reviewLateness`.
 * @source AutoSwitchHAService.maybeShrinkSyncStateSet
 */
export function memberVerdict(member: ReplicaProgress, rule: ShrinkRule): MemberVerdict {
  const quietMs = rule.nowMs - member.caughtUpMs;
  if (member.connection < 0) return member.sent >= 0 || quietMs > FIRST_CONNECT_MS ? 'disconnected' : 'stay';
  if (member.learner) return 'learner';
  if (quietMs > rule.maxNotCaughtUpMs) return 'behind';
  // Without its round trip, one retransmission would evict a distant member. A longer delay was a stall.
  const roundTripMs = member.lastDelay.ms < rule.stalledMs ? member.lastDelay.ms : 0;
  const stalledMs = roundTripMs + rule.stalledMs * member.stallFactor.valueAt(rule.nowMs);
  if (member.ack < rule.written && rule.nowMs - member.lastProgressMs > stalledMs) return 'stalled';
  return member.lateness.isLate ? 'late' : 'stay';
}

/**
 * The size below which the set shrinks only for a closed connection, haMaxTimeSlaveNotCatchup or an overdue send.
 * Evicting the slave with the second copy any sooner would leave no successor if the master failed next.
 */
export const membersToKeep = (rule: AckRule): number => Math.max(2, requiredMembers(rule));

/** Ids of the members that should leave the set. `members` are all but the master. */
export function membersToDrop(members: readonly ReplicaProgress[], rule: ShrinkRule): number[] {
  const { overdueOffset = -1 } = rule;
  const dropped = membersToDropByVerdict(members, rule);
  const overdue = members.filter(({ id, ack }) => ack < overdueOffset && !dropped.includes(id)).map(({ id }) => id);
  // If too few members remained, the sends that now wait would be rejected instead.
  const rest = 1 + members.length - dropped.length - overdue.length;
  return rest < requiredMembers(rule) ? dropped : [...dropped, ...overdue];
}

function membersToDropByVerdict(members: readonly ReplicaProgress[], rule: ShrinkRule): number[] {
  const verdicts = members.map((member) => ({ id: member.id, verdict: memberVerdict(member, rule) }));
  const gone = verdicts.filter(({ verdict }) => verdict !== 'stay' && verdict !== 'stalled');
  const stalled = verdicts.filter(({ verdict }) => verdict === 'stalled');
  const rest = 1 + members.length - gone.length - stalled.length;
  if (rest < membersToKeep(rule)) return gone.map(({ id }) => id);
  for (const member of members) if (stalled.some(({ id }) => id === member.id)) member.markEvicted(rule.nowMs);
  return [...gone, ...stalled].map(({ id }) => id);
}
