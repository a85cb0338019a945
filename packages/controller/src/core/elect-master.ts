import { ResponseCode } from '@batonmq/remoting';
import { candidatesOf, type BrokerSet } from './broker-set';
import { ackReplicasOf, basisOf, chooseMaster } from './candidates';
import type { ElectMasterCommand } from './command';
import { reject, type Decision } from './decision';
import { elect, electionEvent, forcedElection, keepMaster, noMasterEvent } from './election-events';
import { electable, liveBroker, liveBrokers, mayBeAlive, type LiveView } from './live-view';
import { confirm, decline, passOver, returnToLastMaster } from './takeover';
import { uncleanElection, waitFor } from './without-candidate';

/** A request that names no broker. */
const ANY_BROKER = -1;

/** Decides an election request (docs/replication.md; controller.md 5.1, ReplicasInfoManager.electMaster). */
export function decideElection(set: BrokerSet | undefined, command: ElectMasterCommand): Decision {
  const { brokerId, ifMasterEpoch, live } = command;
  if (set === undefined) {
    return reject(ResponseCode.CONTROLLER_BROKER_NEED_TO_BE_REGISTERED, "Broker hasn't been registered");
  }
  const { masterBrokerId, masterEpoch } = set;
  if (ifMasterEpoch !== undefined && ifMasterEpoch !== masterEpoch) {
    return reject(ResponseCode.CONTROLLER_ELECT_MASTER_FAILED, `decided meanwhile, in epoch ${masterEpoch}`);
  }
  if (brokerId === masterBrokerId && command.confirmedEpoch === masterEpoch) return confirm(set, command);
  if (brokerId === masterBrokerId && command.declinedEpoch === masterEpoch) return decline(set, command);
  if (command.passOver === true) return passOver(set, command);
  // Designating -1 leaves the choice to the controller; RocketMQ would depose a live master.
  const isDesignated = command.designateElect && brokerId !== ANY_BROKER;
  const hasMaster = masterBrokerId !== undefined && mayBeAlive(live, set, masterBrokerId);
  // Naming the master again changes nothing, unless the operator wants to impose an election that awaits its
  // confirmation.
  const isRepeated = brokerId === masterBrokerId && !(command.isForced === true && set.phase.kind === 'provisional');
  if (hasMaster && (!isDesignated || isRepeated)) return keepMaster(set);
  if (isDesignated) return designate(set, command);
  // The first requester becomes the first master. RocketMQ accepts any id here (controller.md 15.1).
  if (masterEpoch === 0 && set.members.has(brokerId) && electable(live, set, brokerId) !== undefined) {
    return elect(set, electionEvent(set, brokerId, live, { because: 'designated', confirmation: 'none' }));
  }
  return replaceMaster(set, command);
}

/**
 * The election that the controller leader should propose for a group by itself; undefined if it would change nothing.
 */
export function automaticElection(set: BrokerSet, live: LiveView, unclean: boolean): ElectMasterCommand | undefined {
  if (set.masterEpoch === 0) return undefined;
  const command = electionCommand(set, live, unclean);
  const { events, outcome } = decideElection(set, command);
  if (events.length === 0) return undefined;
  if (outcome.code === ResponseCode.SUCCESS) return command;
  // Record "no master" only if a live broker can observe it, and only after the grace period.
  return live.alive.length > 0 && !live.isInGracePeriod ? command : undefined;
}

/** An election on the controller's own initiative. It has no effect if another one is applied first. */
export function electionCommand(
  { brokerName, masterEpoch }: BrokerSet,
  live: LiveView,
  unclean: boolean,
): ElectMasterCommand {
  return {
    kind: 'electMaster',
    brokerName,
    brokerId: ANY_BROKER,
    designateElect: false,
    unclean,
    ifMasterEpoch: masterEpoch,
    live,
  };
}

function replaceMaster(set: BrokerSet, { brokerId, unclean, live }: ElectMasterCommand): Decision {
  const choice = chooseMaster(set, live);
  if (choice.kind === 'elect') {
    return elect(set, electionEvent(set, choice.brokerId, live, { because: 'best', basis: choice.basis }));
  }
  const forced = unclean ? uncleanElection(set, live) : undefined;
  if (forced !== undefined) return forced;
  const waiting = waitFor(set, live, choice.because);
  // The last master may be cut off from the controllers only. "No master" would stop the members from acknowledging it.
  const mayStillServe = choice.because !== 'no-live-candidate' && set.masterBrokerId === set.lastMaster?.brokerId;
  if (brokerId !== ANY_BROKER || mayStillServe) return waiting;
  const isStuck = set.phase.kind === 'provisional' && choice.because === 'too-few-reports';
  const returned = isStuck ? returnToLastMaster(set, live) : undefined;
  if (returned !== undefined) return returned;
  const remark =
    choice.because === 'no-live-candidate'
      ? `No broker of ${set.brokerName} can become master`
      : waiting.outcome.remark;
  // "No master" is recorded once; RocketMQ raises the epoch on every attempt (controller.md 15.2).
  const events = set.masterBrokerId === undefined ? [] : [noMasterEvent(set, 'no-live-candidate')];
  return { outcome: { code: ResponseCode.CONTROLLER_MASTER_NOT_AVAILABLE, remark }, events };
}

/** An operator names the master. That may be a learner. */
function designate(set: BrokerSet, { brokerId, unclean, isForced = false, live }: ElectMasterCommand): Decision {
  const because = 'designated';
  const broker = set.members.has(brokerId) ? liveBroker(live, set, brokerId) : undefined;
  if (broker === undefined || (broker.isStale === true && !isForced)) return waitFor(set, live, 'no-live-candidate');
  if (set.masterEpoch === 0) return elect(set, electionEvent(set, brokerId, live, { because, confirmation: 'none' }));
  const candidates = candidatesOf(set);
  const forced = elect(set, forcedElection(set, broker, live, because));
  // If an operator has removed every candidate, only an operator can choose the master.
  if (!candidates.includes(brokerId)) {
    return unclean || candidates.length === 0 ? forced : waitFor(set, live, 'no-live-candidate');
  }

  // With inSyncReplicas=1 nothing is promised that a comparison could protect, so the operator's choice stands.
  if (ackReplicasOf(set) === 1 && broker.isStale !== true) {
    const terms = { because, basis: 'best-effort', confirmation: 'unchecked', isLossy: true } as const;
    return elect(set, electionEvent(set, brokerId, live, terms));
  }
  const basis = basisOf(set, broker, live, liveBrokers(live, set));
  if (isForced && basis !== 'complete') return forced;
  // The heartbeat may be older than the catch-up before a planned switch. If the log is shorter, the confirmation
  // corrects that.
  if (basis === 'complete' || chooseMaster(set, live).kind === 'elect') {
    return elect(
      set,
      electionEvent(set, brokerId, live, { because, basis, confirmation: isForced ? 'unchecked' : 'checked' }),
    );
  }
  if (unclean) return forced;
  // RocketMQ's mqadmin has no --unclean, and RocketMQ would elect this member.
  return broker.hasLostTail === true || ackReplicasOf(set) === undefined
    ? waitFor(set, live, 'too-few-reports')
    : forced;
}
