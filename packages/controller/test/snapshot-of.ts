import { ElectionHistory } from '../src/core/election-history';
import type { ReplicaGroupState } from '../src/core/replica-group-state';
import { encodeSnapshot } from '../src/core/snapshot';

/** The snapshot of a state machine with these groups and no history. */
export function snapshotOf(...groups: ReplicaGroupState[]): Buffer {
  const byName = new Map(groups.map((group) => [group.brokerName, group]));
  return encodeSnapshot({ groups: byName, elections: new ElectionHistory(), cleaned: new Set() });
}
