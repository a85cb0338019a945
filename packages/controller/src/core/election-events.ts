import { Requests } from '@batonmq/protocol';
import { ResponseCode } from '@batonmq/remoting';
import { candidatesOf, masterAddressOf, type ReplicaGroupState } from './replica-group-state';
import { ALL_CANDIDATES, ackReplicasOf } from './candidates';
import { succeed, syncStateSetBody, type Decision } from './decision';
import { applyEvent, type Event, type MasterElected } from './event';
import { liveBrokers, type LiveBroker, type LiveView } from './live-view';

/** Epochs are int32 on the wire. Higher values in heartbeats are implausible and ignored. */
const MAX_CREDIBLE_EPOCH = 2 ** 31 - 1 - 2 ** 20;

type ElectionTerms = Pick<MasterElected, 'because' | 'ground' | 'acceptance' | 'isLossy'>;

/**
 * The event that makes `brokerId` master, in an epoch above all recorded or reported ones. A Java broker does not
 * accept its election, so that is final at once, as in RocketMQ.
 */
export function electionEvent(
  group: ReplicaGroupState,
  brokerId: number,
  live: LiveView,
  terms: ElectionTerms,
): MasterElected {
  const accepts = group.replicas.get(brokerId)?.acceptsElections === true;
  return {
    kind: 'masterElected',
    brokerName: group.brokerName,
    masterBrokerId: brokerId,
    masterEpoch: highestEpoch(group, live) + 1,
    ...terms,
    acceptance: accepts ? (terms.acceptance ?? 'checked') : 'none',
  };
}

/**
 * An election that an operator or enableElectUncleanMaster imposes although acknowledged messages may be lost.
 *
 * With allAckInSyncStateSet, a master that an operator has chosen from outside the candidates may lack any amount, so
 * the other replicas keep what they have until the operator also sets haTruncateBelowConfirm.
 */
export function forcedElection(
  group: ReplicaGroupState,
  broker: LiveBroker,
  live: LiveView,
  because: string,
): MasterElected {
  const isCandidate = candidatesOf(group).includes(broker.brokerId);
  return electionEvent(group, broker.brokerId, live, {
    because,
    ground: 'forced',
    acceptance: isCandidate ? 'unchecked' : 'none',
    isLossy: ackReplicasOf(group) !== ALL_CANDIDATES || (isCandidate && broker.hasLostTail === true),
  });
}

/** The event after which the group has no master, so that its brokers ask for one. */
export function noMasterEvent({ brokerName, masterEpoch }: ReplicaGroupState, because: string): MasterElected {
  return { kind: 'masterElected', brokerName, masterBrokerId: undefined, masterEpoch: masterEpoch + 1, because };
}

/** After a loss of controller state, brokers have higher epochs and ignore lower ones (controller.md 8.5). */
function highestEpoch(group: ReplicaGroupState, live: LiveView): number {
  const reported = liveBrokers(live, group).map(({ epoch }) => epoch);
  return Math.max(group.masterEpoch, ...reported.filter((epoch) => epoch <= MAX_CREDIBLE_EPOCH));
}

/** Accepts a request with these events, and reports the resulting master. */
export function elect(group: ReplicaGroupState, ...events: Event[]): Decision {
  const next = events.reduce<ReplicaGroupState | undefined>(applyEvent, group) as ReplicaGroupState;
  return succeed(electionResponse(next), ...events);
}

/** The header and body that report the group's master as elected. */
export const electionResponse = (group: ReplicaGroupState) => ({
  header: electionHeader(group),
  body: electionBody(group),
});

/** RocketMQ's response if the master stays. */
export function keepMaster(group: ReplicaGroupState, ...events: Event[]): Decision {
  // RocketMQ has the set's epoch only in the header here.
  const { syncStateSetEpoch: _, ...body } = syncStateSetBody(
    events.reduce<ReplicaGroupState | undefined>(applyEvent, group) as ReplicaGroupState,
  );
  const outcome = {
    code: ResponseCode.CONTROLLER_MASTER_STILL_EXIST,
    remark: `The old master ${group.masterBrokerId} of ${group.brokerName} is still alive, no election`,
    header: electionHeader(group),
    body,
  };
  return { outcome, events };
}

function electionHeader(group: ReplicaGroupState) {
  return Requests.ControllerElectMaster.response.header.encode({
    masterBrokerId: group.masterBrokerId,
    masterAddress: masterAddressOf(group),
    masterEpoch: group.masterEpoch,
    syncStateSetEpoch: group.syncStateSetEpoch,
  });
}

/** Brokers read `brokerMemberGroup`; mqadmin reads the whole body as one, hence its fields at the top too (3.3). */
function electionBody(group: ReplicaGroupState) {
  const brokerMemberGroup = {
    cluster: group.clusterName,
    brokerName: group.brokerName,
    brokerAddrs: Object.fromEntries([...group.replicas.values()].map(({ brokerId, address }) => [brokerId, address])),
  };
  return { brokerMemberGroup, syncStateSet: group.syncStateSet, ...brokerMemberGroup };
}
