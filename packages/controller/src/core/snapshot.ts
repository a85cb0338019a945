import { ControllerError } from '../controller-error';
import type { ReplicaGroupState, ReplicaGroups, StoredGroup } from './replica-group-state';
import { ElectionHistory, type StoredHistory } from './election-history';

const VERSION = 2;

export interface SnapshotContent {
  readonly groups: ReplicaGroups;
  readonly elections: ElectionHistory;
  /** Groups that were removed while they had live brokers. */
  readonly cleaned: ReadonlySet<string>;
}

interface StoredContent extends StoredHistory {
  readonly v: number;
  readonly groups: readonly StoredGroup[];
  readonly cleaned: readonly string[];
}

/** Encodes canonical JSON: equal states have equal bytes. Readable by this and later versions. */
export function encodeSnapshot({ groups, elections, cleaned }: SnapshotContent): Buffer {
  const stored = [...groups.values()].map((group): StoredGroup => ({
    clusterName: group.clusterName,
    brokerName: group.brokerName,
    highestBrokerId: group.highestBrokerId,
    replicas: [...group.replicas.values()],
    masterBrokerId: group.masterBrokerId,
    masterEpoch: group.masterEpoch,
    syncStateSet: group.syncStateSet,
    syncStateSetEpoch: group.syncStateSetEpoch,
    phase: group.phase,
    lastMaster: group.lastMaster,
    eligible: group.eligible,
    everInSync: group.everInSync,
    lossyEpoch: group.lossyEpoch,
    unprovenEpoch: group.unprovenEpoch,
    adopted: group.adopted,
    isUnchangedSinceAdoption: group.isUnchangedSinceAdoption,
  }));
  return Buffer.from(
    JSON.stringify({
      v: VERSION,
      groups: stored,
      ...elections.stored,
      cleaned: [...cleaned],
    } satisfies StoredContent),
    'utf8',
  );
}

/** @throws ControllerError SNAPSHOT_UNREADABLE */
export function decodeSnapshot(bytes: Buffer): {
  groups: Map<string, ReplicaGroupState>;
  elections: ElectionHistory;
  cleaned: Set<string>;
} {
  let content: StoredContent;
  try {
    content = JSON.parse(bytes.toString('utf8')) as StoredContent;
  } catch (cause) {
    throw new ControllerError('SNAPSHOT_UNREADABLE', `snapshot of ${bytes.length} B is not JSON`, { cause });
  }
  if (content.v !== VERSION) {
    throw new ControllerError(
      'SNAPSHOT_UNREADABLE',
      `snapshot of version ${JSON.stringify(content.v)}, expected ${VERSION}`,
      {
        hint: 'was it written by a newer controller?',
      },
    );
  }
  const groups = new Map<string, ReplicaGroupState>();
  for (const { replicas, ...group } of content.groups) {
    groups.set(group.brokerName, {
      ...group,
      masterBrokerId: group.masterBrokerId ?? undefined,
      replicas: new Map(replicas.map((replica) => [replica.brokerId, replica])),
    });
  }
  return { groups, elections: new ElectionHistory(content), cleaned: new Set(content.cleaned) };
}
