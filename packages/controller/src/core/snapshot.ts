import { ControllerError } from '../controller-error';
import type { BrokerSet, BrokerSets, StoredSet } from './broker-set';
import { ElectionHistory, type StoredHistory } from './election-history';

const VERSION = 2;

export interface SnapshotContent {
  readonly sets: BrokerSets;
  readonly elections: ElectionHistory;
  /** Sets that were removed while they had live brokers. */
  readonly cleaned: ReadonlySet<string>;
}

interface StoredContent extends StoredHistory {
  readonly v: number;
  readonly sets: readonly StoredSet[];
  readonly cleaned: readonly string[];
}

/** Encodes canonical JSON: equal states have equal bytes. Readable by this and later versions. */
export function encodeSnapshot({ sets, elections, cleaned }: SnapshotContent): Buffer {
  const stored = [...sets.values()].map((set): StoredSet => ({
    clusterName: set.clusterName,
    brokerName: set.brokerName,
    highestBrokerId: set.highestBrokerId,
    members: [...set.members.values()],
    masterBrokerId: set.masterBrokerId,
    masterEpoch: set.masterEpoch,
    syncStateSet: set.syncStateSet,
    syncStateSetEpoch: set.syncStateSetEpoch,
    phase: set.phase,
    lastMaster: set.lastMaster,
    eligible: set.eligible,
    everInSync: set.everInSync,
    lossyEpoch: set.lossyEpoch,
    adopted: set.adopted,
    isUnchangedSinceAdoption: set.isUnchangedSinceAdoption,
  }));
  return Buffer.from(
    JSON.stringify({
      v: VERSION,
      sets: stored,
      ...elections.stored,
      cleaned: [...cleaned],
    } satisfies StoredContent),
    'utf8',
  );
}

/** @throws ControllerError SNAPSHOT_UNREADABLE */
export function decodeSnapshot(bytes: Buffer): {
  sets: Map<string, BrokerSet>;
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
    throw new ControllerError('SNAPSHOT_UNREADABLE', `snapshot of version ${content.v}, expected ${VERSION}`, {
      hint: 'was it written by a newer controller?',
    });
  }
  const sets = new Map<string, BrokerSet>();
  for (const { members, ...set } of content.sets) {
    sets.set(set.brokerName, {
      ...set,
      masterBrokerId: set.masterBrokerId ?? undefined,
      members: new Map(members.map((member) => [member.brokerId, member])),
    });
  }
  return { sets, elections: new ElectionHistory(content), cleaned: new Set(content.cleaned) };
}
