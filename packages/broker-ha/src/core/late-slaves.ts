import type { ReplicaProgress } from './replica-progress';
import { membersToKeep, memberVerdict, type ShrinkRule } from './shrink';

export interface LateRule extends ShrinkRule {
  /** haLateSlaveMs; 0 disables the rule. */
  readonly lateMs: number;
}

/**
 * Updates which slaves are late (docs/internals/replication.md). Call before deciding who leaves or joins the
 * SyncStateSet.
 *
 * A slave is compared with the members that sends would have to wait for without it. A slow master, or a delay that all
 * slaves have, therefore makes none late. Without enough such members the slave is needed, however late it is.
 */
export function reviewLateness(slaves: readonly ReplicaProgress[], memberIds: readonly number[], rule: LateRule): void {
  // With any other ack rule, sends do not wait for the latest slave.
  if (!rule.allAckInSyncStateSet || rule.lateMs === 0) return;
  const { nowMs } = rule;
  const isMember = ({ id }: ReplicaProgress): boolean => memberIds.includes(id);
  const isHealthy = (one: ReplicaProgress): boolean =>
    isMember(one) && one.ack >= 0 && memberVerdict(one, rule) === 'stay';
  const neededSlaves = membersToKeep(rule) - 1;
  for (const slave of slaves) {
    const { lateness, lastDelay } = slave;
    const others = slaves.filter((one) => one !== slave && isHealthy(one));
    const baseMs = others.map((one) => one.delayMs(nowMs)).sort((a, b) => a - b)[neededSlaves - 1];
    if (baseMs === undefined) {
      lateness.clear();
      continue;
    }
    // The acks of a replica that is still copying the log say nothing about its latency. It keeps its score, or a
    // slave that is late enough to be evicted as stalled would leave and join with every write.
    if (!isMember(slave) && !lateness.isLate) continue;
    // If everything is slow, so is the variation between slaves.
    lateness.update(lastDelay.ackedMs, lastDelay.ms - baseMs > Math.max(rule.lateMs, baseMs), nowMs);
  }
}
