import { candidatesOf, type BrokerSet } from './broker-set';
import type { LogPosition } from './compare-logs';

export interface PreviewedCandidate {
  readonly brokerId: number;
  readonly address: string;
  readonly alive: boolean;
  readonly inSync: boolean;
  /** -1 if never reported. */
  readonly epoch: number;
  readonly maxOffset: number;
  /** Estimated loss if elected: `highestOffset` minus its log end. */
  readonly lostBytes: number;
  /** How it could be elected now. */
  readonly elected: 'clean' | 'unclean' | 'no';
}

export interface ElectionPreview {
  readonly brokerName: string;
  readonly masterBrokerId: number | undefined;
  readonly masterEpoch: number;
  /** The highest log end that any member, alive or not, reported in the latest epoch. */
  readonly highestOffset: number;
  readonly candidates: readonly PreviewedCandidate[];
}

/** Lists the candidates and their data loss, for an operator who considers an unclean election. */
export function previewElection(
  set: BrokerSet,
  positionOf: (brokerId: number) => LogPosition | undefined,
  isAlive: (brokerId: number) => boolean,
): ElectionPreview {
  const positions = [...set.members.values()].map((member) => ({
    member,
    ...(positionOf(member.brokerId) ?? NOTHING),
  }));
  const latest = Math.max(-1, ...positions.map(({ epoch }) => epoch));
  const highestOffset = Math.max(
    -1,
    ...positions.filter(({ epoch }) => epoch === latest).map(({ maxOffset }) => maxOffset),
  );
  const candidates = positions.map(({ member: { brokerId, address }, epoch, maxOffset }): PreviewedCandidate => {
    const alive = isAlive(brokerId);
    const inSync = candidatesOf(set).includes(brokerId);
    const lostBytes = Math.max(0, highestOffset - Math.max(0, maxOffset));
    return { brokerId, address, alive, inSync, epoch, maxOffset, lostBytes, elected: howElected(alive, inSync) };
  });
  const { brokerName, masterBrokerId, masterEpoch } = set;
  return { brokerName, masterBrokerId, masterEpoch, highestOffset, candidates };
}

const NOTHING: LogPosition = { epoch: -1, maxOffset: -1 };

function howElected(alive: boolean, inSync: boolean): PreviewedCandidate['elected'] {
  if (!alive) return 'no';
  return inSync ? 'clean' : 'unclean';
}
