import { Requests } from '@batonmq/protocol';
import { ResponseCode } from '@batonmq/remoting';
import { candidatesOf, masterAddressOf, type BrokerSet } from './broker-set';
import { ackReplicasOf } from './candidates';
import { accept, syncStateSetBody, type Decision } from './decision';
import { applyEvent, type Event, type MasterElected } from './event';
import { liveBrokers, type LiveBroker, type LiveView } from './live-view';

/** Epochs are int32 on the wire. Higher values in heartbeats are implausible and ignored. */
const MAX_CREDIBLE_EPOCH = 2 ** 31 - 1 - 2 ** 20;

type ElectionTerms = Pick<MasterElected, 'because' | 'basis' | 'confirmation' | 'isLossy'>;

/**
 * The event that makes `brokerId` master, in an epoch above all recorded or reported ones. A Java broker does not
 * confirm its election, so that is final at once, as in RocketMQ.
 */
export function electionEvent(set: BrokerSet, brokerId: number, live: LiveView, terms: ElectionTerms): MasterElected {
  const confirms = set.members.get(brokerId)?.confirmsMastership === true;
  return {
    kind: 'masterElected',
    brokerName: set.brokerName,
    masterBrokerId: brokerId,
    masterEpoch: highestEpoch(set, live) + 1,
    ...terms,
    confirmation: confirms ? (terms.confirmation ?? 'checked') : 'none',
  };
}

/**
 * An election that an operator or enableElectUncleanMaster imposes although acknowledged messages may be lost.
 *
 * With allAckInSyncStateSet, a master from outside the candidates may lack any amount, so the other replicas keep what
 * they have until the operator also sets haTruncateBelowConfirm.
 */
export function forcedElection(set: BrokerSet, broker: LiveBroker, live: LiveView, because: string): MasterElected {
  const isCandidate = candidatesOf(set).includes(broker.brokerId);
  return electionEvent(set, broker.brokerId, live, {
    because,
    basis: 'forced',
    confirmation: isCandidate ? 'unchecked' : 'none',
    isLossy: ackReplicasOf(set) !== undefined || (isCandidate && broker.hasLostTail === true),
  });
}

/** The event after which the set has no master, so that its brokers ask for one. */
export function noMasterEvent({ brokerName, masterEpoch }: BrokerSet, because: string): MasterElected {
  return { kind: 'masterElected', brokerName, masterBrokerId: undefined, masterEpoch: masterEpoch + 1, because };
}

/** After a loss of controller state, brokers have higher epochs and ignore lower ones (controller.md 16.12). */
function highestEpoch(set: BrokerSet, live: LiveView): number {
  const reported = liveBrokers(live, set).map(({ epoch }) => epoch);
  return Math.max(set.masterEpoch, ...reported.filter((epoch) => epoch <= MAX_CREDIBLE_EPOCH));
}

/** Accepts a request with these events, and reports the resulting master. */
export function elect(set: BrokerSet, ...events: Event[]): Decision {
  const next = events.reduce<BrokerSet | undefined>(applyEvent, set) as BrokerSet;
  return accept(electionResponse(next), ...events);
}

/** The header and body that report the set's master as elected. */
export const electionResponse = (set: BrokerSet) => ({ header: electionHeader(set), body: electionBody(set) });

/** RocketMQ's response if the master stays. */
export function keepMaster(set: BrokerSet, ...events: Event[]): Decision {
  // RocketMQ has the set's epoch only in the header here.
  const { syncStateSetEpoch: _, ...body } = syncStateSetBody(
    events.reduce<BrokerSet | undefined>(applyEvent, set) as BrokerSet,
  );
  const outcome = {
    code: ResponseCode.CONTROLLER_MASTER_STILL_EXIST,
    remark: `The old master ${set.masterBrokerId} of ${set.brokerName} is still alive, no election`,
    header: electionHeader(set),
    body,
  };
  return { outcome, events };
}

function electionHeader(set: BrokerSet) {
  return Requests.ControllerElectMaster.response.header.encode({
    masterBrokerId: set.masterBrokerId,
    masterAddress: masterAddressOf(set),
    masterEpoch: set.masterEpoch,
    syncStateSetEpoch: set.syncStateSetEpoch,
  });
}

/** Brokers read `brokerMemberGroup`; mqadmin reads the whole body as one, hence its fields at the top too (3.3). */
function electionBody(set: BrokerSet) {
  const group = {
    cluster: set.clusterName,
    brokerName: set.brokerName,
    brokerAddrs: Object.fromEntries([...set.members.values()].map(({ brokerId, address }) => [brokerId, address])),
  };
  return { brokerMemberGroup: group, syncStateSet: set.syncStateSet, ...group };
}
