import { hasFinalMaster, masterAddressOf, type ReplicaGroupState } from './core/replica-group-state';
import type { ElectionHistory } from './core/election-history';
import type { ElectionCause, LossRisk } from './core/election-record';
import type { Event } from './core/event';

/** An election that has become final: the new master has accepted it, or did not need to. */
export interface Election {
  readonly clusterName: string;
  readonly brokerName: string;
  readonly masterEpoch: number;
  readonly masterBrokerId: number;
  /** The `host:port` at which clients reach the new master. */
  readonly masterAddress: string;
  /** The master that served before, which may be the same broker. Undefined for a group's first master. */
  readonly previousMasterBrokerId: number | undefined;
  /** What began the change of master. Undefined if the history no longer has the record. */
  readonly cause: ElectionCause | undefined;
  /** Why the new master may lack acknowledged messages. Undefined if it has them all. */
  readonly lossRisk: LossRisk | undefined;
}

/** The election that an applied event has made final, if any. @param group the group after the event */
export function finalElection(event: Event, group: ReplicaGroupState, history: ElectionHistory): Election | undefined {
  const { clusterName, brokerName, masterEpoch, masterBrokerId } = group;
  if (event.kind !== 'masterElected' && event.kind !== 'electionAccepted') return undefined;
  if (masterBrokerId === undefined || !hasFinalMaster(group)) return undefined;
  // One change of master can take several provisional elections. The first has the cause, and any can have the risk.
  const records = history.incidentOf(group);
  return {
    clusterName,
    brokerName,
    masterEpoch,
    masterBrokerId,
    masterAddress: masterAddressOf(group) as string,
    previousMasterBrokerId: records[0]?.lastMasterBrokerId,
    cause: records[0]?.cause,
    lossRisk: records.length === 0 ? 'unknown' : records.findLast(({ lossRisk }) => lossRisk)?.lossRisk,
  };
}
