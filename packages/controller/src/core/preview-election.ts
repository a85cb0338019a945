import { candidatesOf, type ReplicaGroupState } from './replica-group-state';
import type { LogPosition } from './compare-logs';
import { decideElection } from './elect-master';
import { liveBroker, type LiveView } from './live-view';

export interface PreviewedCandidate {
  readonly brokerId: number;
  readonly address: string;
  readonly alive: boolean;
  readonly inSync: boolean;
  /** -1 if never reported. */
  readonly epoch: number;
  readonly maxOffset: number;
  /**
   * Estimated loss if elected: `highestOffset` minus its log end. Undefined for a log of an earlier epoch, which may
   * have diverged at an offset that the controller does not know.
   */
  readonly lostBytes: number | undefined;
  /** How it could be elected now. */
  readonly elected: 'clean' | 'unclean' | 'no';
}

export interface ElectionPreview {
  readonly brokerName: string;
  readonly masterBrokerId: number | undefined;
  readonly masterEpoch: number;
  /** The highest log end that any replica, alive or not, reported in the latest epoch. */
  readonly highestOffset: number;
  readonly candidates: readonly PreviewedCandidate[];
}

/** Lists the candidates and their data loss, for an operator who considers an unclean election. */
export function previewElection(
  group: ReplicaGroupState,
  positionOf: (brokerId: number) => LogPosition | undefined,
  live: LiveView,
): ElectionPreview {
  const positions = [...group.replicas.values()].map((replica) => ({
    replica,
    ...(positionOf(replica.brokerId) ?? NOTHING),
  }));

  const latest = Math.max(-1, ...positions.map(({ epoch }) => epoch));
  const highestOffset = Math.max(
    -1,
    ...positions.filter(({ epoch }) => epoch === latest).map(({ maxOffset }) => maxOffset),
  );

  const candidates = positions.map(({ replica: { brokerId, address }, epoch, maxOffset }): PreviewedCandidate => {
    const alive = liveBroker(live, group, brokerId) !== undefined;
    const inSync = candidatesOf(group).includes(brokerId);
    const isPrefix = epoch === latest || maxOffset <= 0;
    const lostBytes = isPrefix ? Math.max(0, highestOffset - Math.max(0, maxOffset)) : undefined;
    return {
      brokerId,
      address,
      alive,
      inSync,
      epoch,
      maxOffset,
      lostBytes,
      elected: alive ? howElected(group, live, brokerId) : 'no',
    };
  });

  const { brokerName, masterBrokerId, masterEpoch } = group;
  return { brokerName, masterBrokerId, masterEpoch, highestOffset, candidates };
}

const NOTHING: LogPosition = { epoch: -1, maxOffset: -1 };

/** Asks the rules themselves, without applying the result. */
function howElected(group: ReplicaGroupState, live: LiveView, brokerId: number): PreviewedCandidate['elected'] {
  if (brokerId === group.masterBrokerId) return 'clean';
  const [event] = decideElection(group, {
    kind: 'designateMaster',
    brokerName: group.brokerName,
    brokerId,
    cause: 'operator',
    mode: 'plain',
    unclean: false,
    live,
  }).events;
  return event?.kind === 'masterElected' && event.ground !== 'forced' ? 'clean' : 'unclean';
}
