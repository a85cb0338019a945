import type { BrokerSet } from './broker-set';
import type { Command } from './command';
import type { Event } from './event';
import type { LiveView } from './live-view';

/**
 * What triggered an election.
 * - master-lost: the master's connection closed or its heartbeats expired.
 * - master-restarted: the recorded master registered again.
 * - master-unconfirmed: the elected broker was alive, but did not confirm or gave up.
 * - longer-log: a candidate reported a longer log than the elected broker's.
 * - broker-request: a broker found no master and requested an election.
 * - operator: mqadmin electMaster.
 * - preferred: a broker with a lower brokerElectionPriority caught up.
 * - adopted: the set came from another controller or a saved state.
 */
export type ElectionCause =
  | 'master-lost'
  | 'master-restarted'
  | 'master-unconfirmed'
  | 'longer-log'
  | 'broker-request'
  | 'operator'
  | 'preferred'
  | 'adopted';

/** A member's state at election time. The log position is known only for live members. */
export interface ElectionCandidate {
  readonly brokerId: number;
  readonly alive: boolean;
  readonly inSync: boolean;
  readonly epoch?: number | undefined;
  readonly maxOffset?: number | undefined;
  readonly electionPriority?: number | undefined;
}

/** A replicated record of one election. Master ids are absent if there was no master. */
export interface ElectionRecord {
  /** Unix time by the proposing leader's clock. */
  readonly timeMs?: number | undefined;
  readonly clusterName: string;
  readonly brokerName: string;
  readonly masterEpoch: number;
  readonly masterBrokerId?: number | undefined;
  readonly formerMasterBrokerId?: number | undefined;
  readonly cause: ElectionCause;
  /** The reason for the result, as returned by the election policy. */
  readonly because?: string | undefined;
  /** An unclean election or an operator's choice that may have lost acknowledged messages. */
  readonly mayLoseMessages?: boolean | undefined;
  readonly candidates: readonly ElectionCandidate[];
}

const KEPT_PER_CLUSTER = 1000;
/** Cluster names are untrusted input. */
const MAX_CLUSTERS = 20;
const MAX_CANDIDATES = 16;

/** The last elections of each cluster, oldest first. Part of the replicated state. */
export class ElectionHistory {
  private readonly byCluster = new Map<string, ElectionRecord[]>();

  constructor(records: readonly ElectionRecord[] = []) {
    for (const record of records) this.add(record);
  }

  add(record: ElectionRecord): void {
    const kept = this.byCluster.get(record.clusterName) ?? [];
    kept.push(record);
    if (kept.length > KEPT_PER_CLUSTER) kept.shift();
    this.byCluster.set(record.clusterName, kept);
    if (this.byCluster.size <= MAX_CLUSTERS) return;
    for (const cluster of this.byCluster.keys()) {
      this.byCluster.delete(cluster);
      return;
    }
  }

  newest(clusterName: string): ElectionRecord | undefined {
    return this.byCluster.get(clusterName)?.at(-1);
  }

  get all(): ElectionRecord[] {
    return [...this.byCluster.values()].flat();
  }

  /** Up to `count` matching elections, newest first. */
  latest(count: number, wanted: { clusterName?: string | undefined; brokerName?: string | undefined }) {
    const { clusterName, brokerName } = wanted;
    const clusters = clusterName === undefined ? [...this.byCluster.keys()] : [clusterName];
    const found = clusters
      .flatMap((name) => this.byCluster.get(name) ?? [])
      .filter((record) => brokerName === undefined || record.brokerName === brokerName)
      .reverse();
    return found.sort((a, b) => (b.timeMs ?? 0) - (a.timeMs ?? 0)).slice(0, Math.max(0, count));
  }
}

/**
 * The history record of an election; undefined for other events.
 * @param before the set before the event
 */
export function recordOf(event: Event, before: BrokerSet, command: Command): ElectionRecord | undefined {
  if (event.kind !== 'masterElected' || !('live' in command)) return undefined;
  const { live } = command;
  return {
    timeMs: live.atMs,
    clusterName: before.clusterName,
    brokerName: before.brokerName,
    masterEpoch: event.masterEpoch,
    masterBrokerId: event.masterBrokerId,
    formerMasterBrokerId: before.masterBrokerId,
    cause: event.because === 'longer-log' ? 'longer-log' : causeOf(command),
    because: event.because,
    mayLoseMessages: event.mayLoseMessages,
    candidates: candidatesIn(before, live),
  };
}

function causeOf(command: Command): ElectionCause {
  if (command.kind === 'registerBroker') return 'master-restarted';
  if (command.kind !== 'electMaster') return 'adopted';
  if (command.cause !== undefined) return command.cause;
  if (command.passOver === true || command.declinedEpoch !== undefined) return 'master-unconfirmed';
  if (command.designateElect) return 'operator';
  return command.brokerId < 0 ? 'master-lost' : 'broker-request';
}

function candidatesIn(set: BrokerSet, live: LiveView): ElectionCandidate[] {
  const inSyncIds = set.electorate ?? set.syncStateSet;
  const ids = [...set.members.keys()].sort(
    (a, b) => Number(inSyncIds.includes(b)) - Number(inSyncIds.includes(a)) || a - b,
  );
  return ids.slice(0, MAX_CANDIDATES).map((brokerId) => {
    const found = live.alive.find((one) => one.brokerId === brokerId && one.clusterName === set.clusterName);
    const inSync = inSyncIds.includes(brokerId);
    if (found === undefined) return { brokerId, alive: false, inSync };
    const { epoch, maxOffset, electionPriority } = found;
    return { brokerId, alive: true, inSync, epoch, maxOffset, electionPriority };
  });
}
