import { Requests } from '@batonmq/protocol';
import { ResponseCode } from '@batonmq/remoting';
import { candidatesOf, masterAddressOf, type BrokerSet } from './broker-set';
import type { ElectMasterCommand } from './command';
import { accept, reject, type Decision } from './decision';
import { electMaster, type ElectionChoice } from './election-policy';
import { applyEvent, type Event } from './event';
import { electable, liveBroker, mayBeAlive, type LiveBroker, type LiveView } from './live-view';
import {
  ackReplicasOf,
  hasLostAllCopies,
  isQuorum,
  liveCandidates,
  longerThan,
  needsQuorum,
  quorumOf,
  reportsOf,
} from './log-reports';

/** Epochs are int32 on the wire. Higher values in heartbeats are implausible and ignored. */
const MAX_CREDIBLE_EPOCH = 2 ** 31 - 1 - 2 ** 20;
/** A request that names no broker. */
export const ANY_BROKER = -1;

/** Decides an election request (controller.md 5.1, ReplicasInfoManager.electMaster). */
export function decideElection(set: BrokerSet | undefined, command: ElectMasterCommand): Decision {
  const { brokerId, ifMasterEpoch, live } = command;
  if (set === undefined) {
    return reject(ResponseCode.CONTROLLER_BROKER_NEED_TO_BE_REGISTERED, "Broker hasn't been registered");
  }
  if (ifMasterEpoch !== undefined && ifMasterEpoch !== set.masterEpoch) {
    return reject(ResponseCode.CONTROLLER_ELECT_MASTER_FAILED, `decided meanwhile, in epoch ${set.masterEpoch}`);
  }
  if (command.declinedEpoch === set.masterEpoch && brokerId === set.masterBrokerId) return decline(set, command);
  if (set.awaitsReports === true && isConfirmation(set, command)) return compareLogs(set, command);
  const hasQuorum = !needsQuorum(set) || isQuorum(set, liveCandidates(set, live));
  if (!hasQuorum && command.passOver === true && !command.unclean) return abandon(set, live);
  const { elected, because } = command.passOver === true ? chooseAnother(set, command) : choose(set, command);
  if (elected === undefined && command.passOver === true) {
    return reject(
      ResponseCode.CONTROLLER_ELECT_MASTER_FAILED,
      `no candidate can replace the elected master of ${set.brokerName}`,
    );
  }
  if (elected === undefined) return noCandidate(set, brokerId, because);
  // A repeated rejection of an earlier epoch must not confirm this one.
  if (elected === set.masterBrokerId)
    return keepMaster(set, command.declinedEpoch === undefined ? brokerId : ANY_BROKER);
  if (because === 'designated') return elect(set, designationOf(set, elected, command));
  if (hasQuorum) return elect(set, electionOf(set, elected, live, because));
  return command.unclean ? elect(set, forced(electionOf(set, elected, live, because))) : tooFew(set, 'are alive');
}

/** Whether this is the elected broker's own request, which makes a provisional election final. */
export function isConfirmation(
  set: BrokerSet,
  {
    brokerId,
    designateElect,
    declinedEpoch,
  }: Pick<ElectMasterCommand, 'brokerId' | 'designateElect' | 'declinedEpoch'>,
): boolean {
  return brokerId === set.masterBrokerId && !designateElect && declinedEpoch === undefined;
}

function elect(set: BrokerSet, ...events: Event[]): Decision {
  const next = events.reduce<BrokerSet | undefined>(applyEvent, set) as BrokerSet;
  return accept(electionResponse(next), ...events);
}

/** The header and body that report the set's master as elected. */
export const electionResponse = (set: BrokerSet) => ({ header: electionHeader(set), body: electionBody(set) });

/** Lets the elected broker confirm, unless a candidate has more, or may have more and has not reported. */
function compareLogs(set: BrokerSet, { brokerId, unclean, live }: ElectMasterCommand): Decision {
  const reports = reportsOf(set, live);
  const own = reports.find((one) => one.brokerId === brokerId);
  const isEnough = isQuorum(set, reports);
  if (own === undefined || (!isEnough && !unclean)) return tooFew(set, 'have reported their log end');
  // A learner cannot be chosen. If its report is needed and its log is the longest, the election waits for an operator.
  const eligible = reports.filter((one) => electable(live, set, one.brokerId) !== undefined);
  const best = longerThan(own, isQuorum(set, eligible) ? eligible : reports) ?? own;
  if (best === own && isEnough) return keepMaster(set, brokerId);
  if (electable(live, set, best.brokerId) === undefined) return tooFew(set, 'can become master');
  const event = electionOf(set, best.brokerId, live, best === own ? 'best' : 'longer-log');
  return elect(set, isEnough ? event : forced(event));
}

/**
 * Ends an election that cannot get enough reports by naming the last master again. It may be cut off from the controllers
 * only, and the members then go on acknowledging it.
 */
function abandon(set: BrokerSet, live: LiveView): Decision {
  const last = set.lastMaster?.brokerId as number;
  const isEligible = candidatesOf(set).includes(last) && set.members.get(last)?.learner !== true;
  if (last === set.masterBrokerId || !isEligible) return tooFew(set, 'are alive');
  return elect(set, electionOf(set, last, live, 'too-few-replicas'));
}

/** Changes nothing: "no master" would stop members from acknowledging a master that the controllers cannot see. */
function tooFew(set: BrokerSet, what: string): Decision {
  const found = `fewer than ${quorumOf(set)} of the replicas [${candidatesOf(set)}] of ${set.brokerName} ${what}`;
  const advice = 'start the others, or accept the loss with mqadmin electMaster';
  const remark = `${found}, so the next master could lack acknowledged messages; ${advice}`;
  return reject(ResponseCode.CONTROLLER_ELECT_MASTER_FAILED, remark);
}

/**
 * Always begins a new epoch, with the same broker if there is no other. The broker then knows that no delayed copy of its
 * request can depose it after it has served.
 */
function decline(set: BrokerSet, command: ElectMasterCommand): Decision {
  const declined: Event = { kind: 'electionDeclined', brokerName: set.brokerName };
  const open = applyEvent(set, declined) as BrokerSet;
  const { elected = command.brokerId, because } = chooseAnother(open, command);
  return elect(set, declined, electionOf(open, elected, command.live, because));
}

type Election = Extract<Event, { kind: 'masterElected' }>;

/** An election that goes ahead without the reports that would make it safe. */
const forced = (event: Election): Election => ({ ...event, awaitsReports: undefined, mayLoseMessages: true });

/** An operator's choice stands. Logs are compared only in a planned switch, in case the old master has resumed. */
function designationOf(set: BrokerSet, elected: number, { unclean, live }: ElectMasterCommand): Election {
  const event = electionOf(set, elected, live, 'designated');
  const isPlanned = liveBroker(live, set, set.lastMaster?.brokerId as number) !== undefined;
  if (needsQuorum(set) && !isPlanned) return forced(event);
  return needsQuorum(set) && !unclean ? event : { ...event, awaitsReports: undefined };
}

/**
 * The event that makes `elected` master, in an epoch above all recorded or reported ones. The election is provisional
 * if the broker confirms elections and there are other candidates.
 */
export function electionOf(set: BrokerSet, elected: number, live: LiveView, because: string): Election {
  const candidates = candidatesOf(set);
  const isClean = candidates.includes(elected);
  const unconfirmed = set.members.get(elected)?.confirmsMastership === true && candidates.length > 1 && isClean;
  // With one copy nothing is promised. Comparing only once lets a shorter log replace a broker that fails to take over.
  const compares = needsQuorum(set) || (ackReplicasOf(set) !== undefined && set.electorate === undefined);
  return {
    kind: 'masterElected',
    brokerName: set.brokerName,
    masterBrokerId: elected,
    masterEpoch: highestEpoch(set, live) + 1,
    because,
    unconfirmed,
    awaitsReports: (unconfirmed && compares && elected !== set.lastMaster?.brokerId) || undefined,
    mayLoseMessages: (!isClean && set.masterEpoch > 0) || hasLostAllCopies(set) || undefined,
  };
}

/** The event after which the set has no master, so that its brokers ask for one. */
export function noMasterEvent(set: BrokerSet, because: string): Event {
  return {
    kind: 'masterElected',
    brokerName: set.brokerName,
    masterBrokerId: undefined,
    masterEpoch: set.masterEpoch + 1,
    because,
  };
}

function choose(set: BrokerSet, command: ElectMasterCommand): ElectionChoice {
  const { brokerId, designateElect, unclean, live } = command;
  const eligible = (id: number): LiveBroker | undefined => {
    const broker = liveBroker(live, set, id);
    return designateElect && id === brokerId && broker?.isStale !== true ? broker : electable(live, set, id);
  };
  const aliveMember = set.members.has(brokerId) && eligible(brokerId) !== undefined;
  // The first requester becomes the first master. RocketMQ accepts any id here (controller.md 15.1).
  if (set.masterEpoch === 0 && aliveMember) return { elected: brokerId, because: 'designated' };
  // An operator removed all in-sync members, so only an operator can choose the master.
  if (candidatesOf(set).length === 0 && designateElect && aliveMember)
    return { elected: brokerId, because: 'designated' };
  const { masterBrokerId } = set;
  return electMaster({
    syncStateSet: candidatesOf(set),
    others: unclean ? [...set.members.keys()] : [],
    presentMaster: masterBrokerId !== undefined && mayBeAlive(live, set, masterBrokerId) ? masterBrokerId : undefined,
    // Designating -1 leaves the choice to the policy; RocketMQ would depose a live master.
    designated: designateElect && brokerId !== ANY_BROKER ? brokerId : undefined,
    live: eligible,
  });
}

/** The replaced broker stays a candidate, since the next one may also fail to confirm. Never unclean: it is alive, and may only be slow. */
function chooseAnother(set: BrokerSet, { live }: ElectMasterCommand): ElectionChoice {
  const { masterBrokerId, electorate = [] } = set;
  return electMaster({
    syncStateSet: electorate.filter((id) => id !== masterBrokerId),
    others: [],
    presentMaster: undefined,
    designated: undefined,
    live: (id) => electable(live, set, id),
  });
}

/** After a loss of controller state, brokers have higher epochs and ignore lower ones (controller.md 16.12). */
function highestEpoch(set: BrokerSet, live: LiveView): number {
  let highest = set.masterEpoch;
  for (const id of set.members.keys()) {
    const epoch = liveBroker(live, set, id)?.epoch ?? -1;
    if (epoch > highest && epoch <= MAX_CREDIBLE_EPOCH) highest = epoch;
  }
  return highest;
}

/** Records "no master" only once; RocketMQ raises the epoch on every attempt (controller.md 15.2). */
function noCandidate(set: BrokerSet, brokerId: number, because: string): Decision {
  if (brokerId !== ANY_BROKER) {
    return reject(
      ResponseCode.CONTROLLER_ELECT_MASTER_FAILED,
      `Failed to elect a new master for broker-set: ${set.brokerName}${lostTailHint(set)}`,
    );
  }
  const decision = reject(
    ResponseCode.CONTROLLER_MASTER_NOT_AVAILABLE,
    `No broker of ${set.brokerName} can become master${lostTailHint(set)}`,
  );
  return set.masterBrokerId === undefined ? decision : { ...decision, events: [noMasterEvent(set, because)] };
}

/** Tells the operator which brokers the election waits for, and how to proceed without them. */
function lostTailHint(set: BrokerSet): string {
  if (set.doubtful === undefined) return '';
  const awaited = candidatesOf(set).join(',');
  const advice = `start [${awaited}], or run cleanBrokerMetadata if it is permanently lost`;
  return `: [${set.doubtful}] lost power before they had synced their logs; ${advice}`;
}

/** A request from the elected broker itself confirms the election and makes it final. */
function keepMaster(set: BrokerSet, requesterId: number): Decision {
  const confirms = requesterId === set.masterBrokerId && set.electorate !== undefined;
  return {
    outcome: {
      code: ResponseCode.CONTROLLER_MASTER_STILL_EXIST,
      remark: `The old master ${set.masterBrokerId} of ${set.brokerName} is still alive, no election`,
      header: electionHeader(set),
      body: { syncStateSet: set.syncStateSet },
    },
    events: confirms ? [{ kind: 'masterConfirmed', brokerName: set.brokerName }] : [],
  };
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
