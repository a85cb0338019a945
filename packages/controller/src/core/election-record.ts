import { candidatesOf, type ReplicaGroupState } from './replica-group-state';
import type { Command } from './command';
import type { Departure, DepartureReason } from './departure';
import type { Event } from './event';
import { liveBroker, liveBrokers, type LiveView } from './live-view';

/**
 * What triggered an election or an outage.
 * - master-stopped, master-disk-failed, master-disconnected, master-unresponsive: see `DepartureReason`.
 * - master-lost: the master is gone, and the controller cannot tell why.
 * - master-restarted: the recorded master registered again before it was missed.
 * - master-unfit: the master was running but could not serve, and handed its role over.
 * - election-not-accepted: the elected broker was alive, but did not accept or gave up.
 * - longer-log: a candidate reported a longer log than the elected broker's.
 * - broker-request: a broker found no master and requested an election.
 * - operator: mqadmin electMaster.
 * - preferred: a broker with a lower brokerElectionPriority caught up.
 * - adopted: the group came from another controller or a saved state.
 */
export type ElectionCause =
  | `master-${DepartureReason | 'restarted' | 'unfit'}`
  | 'election-not-accepted'
  | 'longer-log'
  | 'broker-request'
  | 'operator'
  | 'preferred'
  | 'adopted';

/**
 * Why the new master may lack acknowledged messages (docs/evaluation/durability.md).
 * - forced: an unclean election, or an operator's choice among too few replicas.
 * - power-loss: so many replicas lost power that none provably had every acknowledged message.
 * - unreplicated: the last master acknowledged messages without waiting for a slave.
 * - unknown: a Java broker is involved, or the last master is not known.
 */
export type LossRisk = 'forced' | 'power-loss' | 'unreplicated' | 'unknown';

/** A replica's state at election time. The log position is known only for live replicas. */
export interface ElectionCandidate {
  readonly brokerId: number;
  readonly address: string;
  readonly alive: boolean;
  readonly inSync: boolean;
  readonly epoch?: number | undefined;
  readonly maxOffset?: number | undefined;
  readonly electionPriority?: number | undefined;
}

/** What a replica removed from its log to follow a later master. */
export interface Truncation {
  readonly brokerId: number;
  readonly bytes: number;
  /** The part that was confirmed under a rule that promises a second copy; see haTruncateBelowConfirm. */
  readonly confirmedBytes: number;
}

/** One election, or an outage in which none was possible. Times are Unix times by the proposing leader's clock. */
export interface ElectionRecord {
  readonly timeMs: number;
  readonly clusterName: string;
  readonly brokerName: string;
  /** An outage has the epoch of the master that is gone. */
  readonly masterEpoch: number;
  /** Master ids are absent if there was no master. */
  readonly masterBrokerId?: number | undefined;
  readonly formerMasterBrokerId?: number | undefined;
  /** The last master that served. */
  readonly lastMasterBrokerId?: number | undefined;
  readonly cause: ElectionCause;
  /** The reason for the result, as returned by the election policy; `no-election` for an outage. */
  readonly because?: string | undefined;
  /** Absent if the new master has every acknowledged message. */
  readonly lossRisk?: LossRisk | undefined;
  /** For a forced election: how far its log ended before the longest one, by the last heartbeats. */
  readonly missingBytes?: number | undefined;
  readonly candidates: readonly ElectionCandidate[];
  /** When the group lost its master. The records of one incident share it. */
  readonly sinceMs: number;
  /** When a master served again. */
  readonly untilMs?: number | undefined;
  readonly truncations?: readonly Truncation[] | undefined;
}

/** What is known about a group that has no serving master. */
export interface Vacancy {
  readonly sinceMs: number;
  /** The newest record is an outage. */
  readonly isOutage: boolean;
}

type Election = Extract<Event, { kind: 'masterElected' }>;
type ViewedCommand = Extract<Command, { live: LiveView }>;

/** Bounds the size of a record; replicas and their addresses are untrusted input. */
export const MAX_LISTED = 16;
const MAX_ADDRESS_LENGTH = 100;

export const addressIn = (group: ReplicaGroupState, brokerId: number): string =>
  group.replicas.get(brokerId)?.address.slice(0, MAX_ADDRESS_LENGTH) ?? '';

const departureOf = (live: LiveView, brokerId: number | undefined): Departure | undefined =>
  live.departures?.find((one) => one.brokerId === brokerId);

/** A Java broker does not announce its stop, so its closed connection tells nothing. */
export function reasonOf(group: ReplicaGroupState, live: LiveView, brokerId: number): DepartureReason | undefined {
  const reason = departureOf(live, brokerId)?.reason;
  return reason === 'disconnected' && group.replicas.get(brokerId)?.acceptsElections !== true ? undefined : reason;
}

/** @param group before the election */
export function electionRecord(
  group: ReplicaGroupState,
  event: Election,
  command: ViewedCommand,
  vacancy: Vacancy | undefined,
): ElectionRecord {
  const lossRisk = riskOf(group, event, command);
  return {
    ...outageRecord(group, command.live, vacancy),
    masterEpoch: event.masterEpoch,
    masterBrokerId: event.masterBrokerId,
    cause: event.because === 'longer-log' ? 'longer-log' : causeOf(group, command),
    because: event.because,
    lossRisk,
    missingBytes:
      lossRisk === 'forced' ? missingBytesOf(group, command.live, event.masterBrokerId as number) : undefined,
  };
}

/** The record for a group whose master is gone and cannot be replaced. */
export function outageRecord(group: ReplicaGroupState, live: LiveView, vacancy: Vacancy | undefined): ElectionRecord {
  const timeMs = live.atMs ?? 0;
  return {
    timeMs,
    clusterName: group.clusterName,
    brokerName: group.brokerName,
    masterEpoch: group.masterEpoch,
    formerMasterBrokerId: group.masterBrokerId,
    lastMasterBrokerId: group.lastMaster?.brokerId,
    cause: lossOfMaster(group, live) ?? 'master-lost',
    because: 'no-election',
    candidates: candidatesIn(group, live),
    sinceMs: vacancy?.sinceMs ?? departureOf(live, group.masterBrokerId)?.atMs ?? timeMs,
  };
}

function lossOfMaster(group: ReplicaGroupState, live: LiveView): ElectionCause | undefined {
  const reason = group.masterBrokerId === undefined ? undefined : reasonOf(group, live, group.masterBrokerId);
  return reason && `master-${reason}`;
}

function causeOf(group: ReplicaGroupState, command: ViewedCommand): ElectionCause {
  const departed = lossOfMaster(group, command.live);
  switch (command.kind) {
    case 'registerBroker':
      return departed ?? 'master-restarted';
    case 'designateMaster':
      return command.cause;
    case 'resignMaster':
      return command.isUnfit === true ? 'master-unfit' : 'master-stopped';
    case 'declineElection':
    case 'passOverMaster':
      return 'election-not-accepted';
    case 'acceptElection':
      return departed ?? 'broker-request';
    case 'electMaster': {
      const isAutomatic = command.requesterId === undefined && group.masterBrokerId !== undefined;
      // A slave may notice the loss of its master first.
      return departed ?? (isAutomatic ? 'master-lost' : 'broker-request');
    }
    default:
      return 'adopted';
  }
}

function riskOf(group: ReplicaGroupState, event: Election, command: ViewedCommand): LossRisk | undefined {
  const { masterBrokerId: elected, because, ground } = event;
  if (elected === undefined || group.masterEpoch === 0 || because === 'serving') return undefined;
  if (ground === 'forced') return 'forced';
  const isPowerLoss = liveBrokers(command.live, group).some(
    ({ brokerId, hasLostTail }) => hasLostTail && (ground === 'all-reported' || brokerId === elected),
  );
  if (isPowerLoss && (ground === 'all-reported' || ground === 'best-effort')) return 'power-loss';
  // Otherwise a store was emptied, or an operator has removed the replicas that may have had more.
  if (ground === 'all-reported') return group.lastMaster?.ackReplicas === 1 ? 'unreplicated' : 'forced';
  const last = group.lastMaster;
  if (last === undefined) return 'unknown';
  if (last.brokerId === elected || command.kind === 'resignMaster') return undefined;
  const isTransferred = command.kind === 'designateMaster' && command.mode === 'transferred';
  if (isTransferred || departureOf(command.live, last.brokerId)?.isReplicated === true) return undefined;
  if ([last.brokerId, elected].some((id) => group.replicas.get(id)?.acceptsElections !== true)) return 'unknown';
  // After a provisional election, the risk has been recorded with that one.
  return ground === 'best-effort' && group.phase.kind !== 'provisional' ? 'unreplicated' : undefined;
}

/**
 * Only logs of the same epoch are compared. An earlier election has given up the tail of an earlier epoch. A log of a
 * later epoch may have diverged, and its replica reports the loss exactly when it truncates.
 */
function missingBytesOf(group: ReplicaGroupState, live: LiveView, elected: number): number | undefined {
  const own = liveBroker(live, group, elected);
  if (own === undefined || own.maxOffset < 0) return undefined;
  const ends = [...group.replicas.keys()].flatMap((id) => {
    const alive = liveBroker(live, group, id);
    const gone = departureOf(live, id);
    const epoch = alive?.epoch ?? gone?.epoch ?? -1;
    return epoch === own.epoch ? (alive?.maxOffset ?? gone?.acknowledgedOffset ?? []) : [];
  });
  return Math.max(own.maxOffset, ...ends) - own.maxOffset || undefined;
}

function candidatesIn(group: ReplicaGroupState, live: LiveView): ElectionCandidate[] {
  const inSyncIds = candidatesOf(group);
  const ids = [...group.replicas.keys()].sort(
    (a, b) => Number(inSyncIds.includes(b)) - Number(inSyncIds.includes(a)) || a - b,
  );
  return ids.slice(0, MAX_LISTED).map((brokerId) => {
    const found = liveBroker(live, group, brokerId);
    const replica = { brokerId, address: addressIn(group, brokerId), inSync: inSyncIds.includes(brokerId) };
    if (found === undefined) return { ...replica, alive: false };
    const { epoch, maxOffset, electionPriority } = found;
    return { ...replica, alive: true, epoch, maxOffset, electionPriority };
  });
}
