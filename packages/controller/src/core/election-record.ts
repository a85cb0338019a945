import { candidatesOf, type BrokerSet } from './broker-set';
import type { Command } from './command';
import type { Departure, DepartureReason } from './departure';
import type { Event } from './event';
import { liveBroker, liveBrokers, type LiveView } from './live-view';

/**
 * What triggered an election or an outage.
 * - master-stopped, master-disk-failed, master-disconnected, master-unresponsive: see `DepartureReason`.
 * - master-lost: the master is gone, and the controller cannot tell why.
 * - master-restarted: the recorded master registered again before it was missed.
 * - master-unconfirmed: the elected broker was alive, but did not confirm or gave up.
 * - longer-log: a candidate reported a longer log than the elected broker's.
 * - broker-request: a broker found no master and requested an election.
 * - operator: mqadmin electMaster.
 * - preferred: a broker with a lower brokerElectionPriority caught up.
 * - adopted: the set came from another controller or a saved state.
 */
export type ElectionCause =
  | `master-${DepartureReason | 'lost' | 'restarted' | 'unconfirmed'}`
  | 'longer-log'
  | 'broker-request'
  | 'operator'
  | 'preferred'
  | 'adopted';

/**
 * Why the new master may lack acknowledged messages (docs/durability.md).
 * - forced: an unclean election, or an operator's choice among too few replicas.
 * - power-loss: so many replicas lost power that none provably had every acknowledged message.
 * - unreplicated: the last master acknowledged messages without waiting for a slave.
 * - unknown: a Java broker is involved, or the last master is not known.
 */
export type LossRisk = 'forced' | 'power-loss' | 'unreplicated' | 'unknown';

/** A member's state at election time. The log position is known only for live members. */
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
  /** When the set lost its master. The records of one incident share it. */
  readonly sinceMs: number;
  /** When a master served again. */
  readonly untilMs?: number | undefined;
  readonly truncations?: readonly Truncation[] | undefined;
}

/** What is known about a set that has no serving master. */
export interface Vacancy {
  readonly sinceMs: number;
  /** The newest record is an outage. */
  readonly isOutage: boolean;
}

type Election = Extract<Event, { kind: 'masterElected' }>;
type ViewedCommand = Extract<Command, { live: LiveView }>;

/** Bounds the size of a record; members and their addresses are untrusted input. */
export const MAX_LISTED = 16;
const MAX_ADDRESS_LENGTH = 100;

export const addressIn = (set: BrokerSet, brokerId: number): string =>
  set.members.get(brokerId)?.address.slice(0, MAX_ADDRESS_LENGTH) ?? '';

const departureOf = (live: LiveView, brokerId: number | undefined): Departure | undefined =>
  live.departures?.find((one) => one.brokerId === brokerId);

/** A Java broker does not announce its stop, so its closed connection tells nothing. */
export function reasonOf(set: BrokerSet, live: LiveView, brokerId: number): DepartureReason | undefined {
  const reason = departureOf(live, brokerId)?.reason;
  return reason === 'disconnected' && set.members.get(brokerId)?.confirmsMastership !== true ? undefined : reason;
}

/** @param set before the election */
export function electionRecord(
  set: BrokerSet,
  event: Election,
  command: ViewedCommand,
  vacancy: Vacancy | undefined,
): ElectionRecord {
  const lossRisk = riskOf(set, event, command);
  return {
    ...outageRecord(set, command.live, vacancy),
    masterEpoch: event.masterEpoch,
    masterBrokerId: event.masterBrokerId,
    cause: event.because === 'longer-log' ? 'longer-log' : causeOf(set, command),
    because: event.because,
    lossRisk,
    missingBytes: lossRisk === 'forced' ? missingBytesOf(set, command.live, event.masterBrokerId as number) : undefined,
  };
}

/** The record for a set whose master is gone and cannot be replaced. */
export function outageRecord(set: BrokerSet, live: LiveView, vacancy: Vacancy | undefined): ElectionRecord {
  const timeMs = live.atMs ?? 0;
  return {
    timeMs,
    clusterName: set.clusterName,
    brokerName: set.brokerName,
    masterEpoch: set.masterEpoch,
    formerMasterBrokerId: set.masterBrokerId,
    lastMasterBrokerId: set.lastMaster?.brokerId,
    cause: lossOfMaster(set, live) ?? 'master-lost',
    because: 'no-election',
    candidates: candidatesIn(set, live),
    sinceMs: vacancy?.sinceMs ?? departureOf(live, set.masterBrokerId)?.atMs ?? timeMs,
  };
}

function lossOfMaster(set: BrokerSet, live: LiveView): ElectionCause | undefined {
  const reason = set.masterBrokerId === undefined ? undefined : reasonOf(set, live, set.masterBrokerId);
  return reason && `master-${reason}`;
}

function causeOf(set: BrokerSet, command: ViewedCommand): ElectionCause {
  const departed = lossOfMaster(set, command.live);
  if (command.kind === 'registerBroker') return departed ?? 'master-restarted';
  if (command.kind !== 'electMaster') return 'adopted';
  if (command.cause !== undefined) return command.cause;
  if (command.passOver === true || command.declinedEpoch !== undefined) return 'master-unconfirmed';
  if (command.designateElect) return 'operator';
  // A slave may notice the loss of its master first.
  return departed ?? (command.brokerId < 0 && set.masterBrokerId !== undefined ? 'master-lost' : 'broker-request');
}

function riskOf(set: BrokerSet, event: Election, command: ViewedCommand): LossRisk | undefined {
  const { masterBrokerId: elected, because, basis } = event;
  if (elected === undefined || set.masterEpoch === 0 || because === 'serving') return undefined;
  if (basis === 'forced') return 'forced';
  const isPowerLoss = liveBrokers(command.live, set).some(
    ({ brokerId, hasLostTail }) => hasLostTail && (basis === 'all-reported' || brokerId === elected),
  );
  if (isPowerLoss && (basis === 'all-reported' || basis === 'best-effort')) return 'power-loss';
  // Otherwise a store was emptied, or an operator has removed the replicas that may have had more.
  if (basis === 'all-reported') return set.lastMaster?.ackReplicas === 1 ? 'unreplicated' : 'forced';
  const last = set.lastMaster;
  if (last === undefined) return 'unknown';
  if (last.brokerId === elected) return undefined;
  const isTransferred = command.kind === 'electMaster' && command.isTransferred === true;
  if (isTransferred || departureOf(command.live, last.brokerId)?.isReplicated === true) return undefined;
  if ([last.brokerId, elected].some((id) => set.members.get(id)?.confirmsMastership !== true)) return 'unknown';
  // After a provisional election, the risk has been recorded with that one.
  return basis === 'best-effort' && set.phase.kind !== 'provisional' ? 'unreplicated' : undefined;
}

/** A longer log of an earlier epoch does not count: an earlier election has given up its tail. */
function missingBytesOf(set: BrokerSet, live: LiveView, elected: number): number | undefined {
  const own = liveBroker(live, set, elected);
  if (own === undefined || own.maxOffset < 0) return undefined;
  const ends = [...set.members.keys()].flatMap((id) => {
    const alive = liveBroker(live, set, id);
    const gone = departureOf(live, id);
    const epoch = alive?.epoch ?? gone?.epoch ?? -1;
    return epoch >= own.epoch ? (alive?.maxOffset ?? gone?.acknowledgedOffset ?? []) : [];
  });
  return Math.max(own.maxOffset, ...ends) - own.maxOffset || undefined;
}

function candidatesIn(set: BrokerSet, live: LiveView): ElectionCandidate[] {
  const inSyncIds = candidatesOf(set);
  const ids = [...set.members.keys()].sort(
    (a, b) => Number(inSyncIds.includes(b)) - Number(inSyncIds.includes(a)) || a - b,
  );
  return ids.slice(0, MAX_LISTED).map((brokerId) => {
    const found = liveBroker(live, set, brokerId);
    const member = { brokerId, address: addressIn(set, brokerId), inSync: inSyncIds.includes(brokerId) };
    if (found === undefined) return { ...member, alive: false };
    const { epoch, maxOffset, electionPriority } = found;
    return { ...member, alive: true, epoch, maxOffset, electionPriority };
  });
}
