import { ResponseCode } from '@batonmq/remoting';
import { candidatesOf, type ReplicaGroupState } from './replica-group-state';
import { ALL_CANDIDATES, ackReplicasOf, groundOf } from './candidates';
import { chooseMaster } from './choose-master';
import type { DesignateMasterCommand, ElectionCommand, ElectMasterCommand, PassOverMasterCommand } from './command';
import { reject, type Decision } from './decision';
import { elect, electionEvent, forcedElection, keepMaster, noMasterEvent } from './election-events';
import { electable, liveBroker, liveBrokers, mayBeAlive, type LiveView } from './live-view';
import { resign } from './resign';
import { accept, decline, passOver, returnToLastMaster } from './takeover';
import { uncleanElection, waitFor } from './without-candidate';

/** The id in a request that names no broker. */
export const ANY_BROKER = -1;

/** Decides an election request (docs/internals/replication.md; controller.md 5.1, ReplicasInfoManager.electMaster). */
export function decideElection(group: ReplicaGroupState | undefined, command: ElectionCommand): Decision {
  if (group === undefined) {
    return reject(ResponseCode.CONTROLLER_BROKER_NEED_TO_BE_REGISTERED, "Broker hasn't been registered");
  }
  const { masterBrokerId, masterEpoch } = group;
  if ('ifMasterEpoch' in command && (command.ifMasterEpoch ?? masterEpoch) !== masterEpoch) {
    return reject(ResponseCode.CONTROLLER_ELECT_MASTER_FAILED, `decided meanwhile, in epoch ${masterEpoch}`);
  }
  switch (command.kind) {
    case 'electMaster':
      return ensureMaster(group, command, command.requesterId);
    case 'designateMaster':
      // Without a broker id, RocketMQ would depose a live master.
      return command.brokerId === ANY_BROKER ? ensureMaster(group, command) : designate(group, command);
    case 'acceptElection':
    case 'declineElection':
    case 'resignMaster':
      // A broker that responds to an outdated election needs to learn the present master.
      if (command.brokerId !== masterBrokerId || command.masterEpoch !== masterEpoch) {
        return ensureMaster(group, command, command.brokerId);
      }
      if (command.kind === 'resignMaster') return resign(group, command);
      return command.kind === 'acceptElection' ? accept(group, command) : decline(group, command);
    case 'passOverMaster':
      return passOver(group, command);
    default:
      return command satisfies never;
  }
}

const hasLiveMaster = (group: ReplicaGroupState, live: LiveView): boolean =>
  group.masterBrokerId !== undefined && mayBeAlive(live, group, group.masterBrokerId);

/** Keeps a live master, and otherwise chooses one. */
function ensureMaster(group: ReplicaGroupState, command: ElectionCommand, requesterId?: number): Decision {
  const { live } = command;
  if (hasLiveMaster(group, live)) return keepMaster(group);
  // The first requester becomes the first master. RocketMQ accepts any id here (controller.md 15.1).
  const isFirst = group.masterEpoch === 0 && requesterId !== undefined && group.replicas.has(requesterId);
  if (isFirst && electable(live, group, requesterId) !== undefined) {
    return elect(group, electionEvent(group, requesterId, live, { because: 'designated', acceptance: 'none' }));
  }
  return replaceMaster(group, command, requesterId);
}

/**
 * The election that the controller leader should propose for a group by itself; undefined if it would change nothing.
 */
export function automaticElection(
  group: ReplicaGroupState,
  live: LiveView,
  unclean: boolean,
): ElectMasterCommand | undefined {
  if (group.masterEpoch === 0) return undefined;
  const command = electionCommand(group, live, unclean);
  const { events, outcome } = decideElection(group, command);
  if (events.length === 0) return undefined;
  if (outcome.code === ResponseCode.SUCCESS) return command;
  // Record "no master" only if a live broker can observe it, and only after the grace period.
  return live.alive.length > 0 && !live.isInGracePeriod ? command : undefined;
}

/** An election on the controller's own initiative. It has no effect if another one is applied first. */
export function electionCommand(
  { brokerName, masterEpoch }: ReplicaGroupState,
  live: LiveView,
  unclean: boolean,
): ElectMasterCommand {
  return { kind: 'electMaster', brokerName, unclean, ifMasterEpoch: masterEpoch, live };
}

/** The command for a provisional election that has timed out. The broker may only be slow, so it is never unclean. */
export function passOverCommand({ brokerName, masterEpoch }: ReplicaGroupState, live: LiveView): PassOverMasterCommand {
  return { kind: 'passOverMaster', brokerName, unclean: false, ifMasterEpoch: masterEpoch, live };
}

function replaceMaster(group: ReplicaGroupState, { unclean, live }: ElectionCommand, requesterId?: number): Decision {
  const choice = chooseMaster(group, live);
  if (choice.kind === 'elect') {
    return elect(group, electionEvent(group, choice.brokerId, live, { because: 'best', ground: choice.ground }));
  }
  const forced = unclean ? uncleanElection(group, live) : undefined;
  if (forced !== undefined) return forced;
  const waiting = waitFor(group, live, choice.because);
  // The last master may be cut off from the controllers only. "No master" would stop the members from acknowledging it.
  const mayStillServe = choice.because !== 'no-live-candidate' && group.masterBrokerId === group.lastMaster?.brokerId;
  if (requesterId !== undefined || mayStillServe) return waiting;
  const isStuck = group.phase.kind === 'provisional' && choice.because === 'too-few-reports';
  const returned = isStuck ? returnToLastMaster(group, live) : undefined;
  if (returned !== undefined) return returned;
  const remark =
    choice.because === 'no-live-candidate'
      ? `No broker of ${group.brokerName} can become master`
      : waiting.outcome.remark;
  // "No master" is recorded once; RocketMQ raises the epoch on every attempt (controller.md 15.2).
  const events = group.masterBrokerId === undefined ? [] : [noMasterEvent(group, 'no-live-candidate')];
  return { outcome: { code: ResponseCode.CONTROLLER_MASTER_NOT_AVAILABLE, remark }, events };
}

/** An operator names the master. That may be a learner. */
function designate(group: ReplicaGroupState, { brokerId, unclean, mode, live }: DesignateMasterCommand): Decision {
  const isForced = mode === 'forced';
  // Naming the master again changes nothing, unless the operator wants to impose an election that is still provisional.
  const isRepeated = brokerId === group.masterBrokerId && !(isForced && group.phase.kind === 'provisional');
  if (isRepeated && hasLiveMaster(group, live)) return keepMaster(group);
  const because = 'designated';
  const broker = group.replicas.has(brokerId) ? liveBroker(live, group, brokerId) : undefined;
  if (broker === undefined || (broker.isStale === true && !isForced)) return waitFor(group, live, 'no-live-candidate');
  if (group.masterEpoch === 0) {
    return elect(group, electionEvent(group, brokerId, live, { because, acceptance: 'none' }));
  }
  const candidates = candidatesOf(group);
  const forced = elect(group, forcedElection(group, broker, live, because));
  // If an operator has removed every candidate, only an operator can choose the master.
  if (!candidates.includes(brokerId)) {
    return unclean || candidates.length === 0 ? forced : waitFor(group, live, 'no-live-candidate');
  }

  // With inSyncReplicas=1, a replica may lag, so the operator's choice stands. But one that has lost its tail would
  // make the others discard messages that it once had too, which an operator cannot be expected to know.
  if (ackReplicasOf(group) === 1 && broker.isStale !== true && broker.hasLostTail !== true) {
    const terms = { because, ground: 'best-effort', acceptance: 'unchecked', isLossy: true } as const;
    return elect(group, electionEvent(group, brokerId, live, terms));
  }
  const ground = groundOf(group, broker, live, liveBrokers(live, group));
  if (isForced && ground !== 'complete') return forced;
  // The heartbeat may be older than the catch-up before a planned switch. If the log is shorter, the acceptance
  // corrects that.
  if (ground === 'complete' || chooseMaster(group, live).kind === 'elect') {
    return elect(
      group,
      electionEvent(group, brokerId, live, { because, ground, acceptance: isForced ? 'unchecked' : 'checked' }),
    );
  }
  if (unclean) return forced;
  // RocketMQ's mqadmin has no --unclean, and RocketMQ would elect this member.
  return broker.hasLostTail === true || ackReplicasOf(group) === ALL_CANDIDATES
    ? waitFor(group, live, 'too-few-reports')
    : forced;
}
