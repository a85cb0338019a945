// The second half of an election: the elected broker accepts it, gives it up, or is passed over
// (docs/internals/replication.md, "An election").
import { ResponseCode } from '@batonmq/remoting';
import { candidatesOf, lastSyncStateSet, type ReplicaGroupState, type EligibleReplicas } from './replica-group-state';
import { ackReplicasOf, groundOf, chooseByReports, finalReports, lacksSyncedLog } from './candidates';
import { chooseMaster } from './choose-master';
import type { AcceptElectionCommand, DeclineElectionCommand, PassOverMasterCommand } from './command';
import { compareLogs } from './compare-logs';
import { reject, type Decision } from './decision';
import { elect, electionEvent, keepMaster } from './election-events';
import { applyEvent, ascending, type Event } from './event';
import { liveBroker, liveBrokers, type LiveBroker, type LiveView } from './live-view';
import { uncleanElection, waitFor } from './without-candidate';

/** How long an acceptance waits for reports that it needs; the broker then repeats it. */
const NEEDED_REPORTS_WAIT_MS = 1000;
/**
 * The same with inSyncReplicas=1, where reports only reduce the loss and a silent member must not delay the failover.
 */
const OPTIONAL_REPORTS_WAIT_MS = 100;

/**
 * Makes a provisional election final if the final reports allow it, or elects the replica that they show to have more.
 * The elected broker's own report is always needed, because it may have lost power since its last heartbeat.
 */
export function accept(group: ReplicaGroupState, command: AcceptElectionCommand): Decision {
  const { brokerId, unclean, holdsConfirmOffset, syncedOffset, live } = command;
  const { phase, brokerName } = group;
  if (phase.kind !== 'provisional') return keepMaster(group);
  const accepted = { kind: 'electionAccepted', brokerName, syncedOffset } as const;
  if (phase.isImposed) return keepMaster(group, accepted);
  const reports = finalReports(group, live);
  const own = reports.find((one) => one.brokerId === brokerId);
  if (own === undefined) return waitFor(group, live, 'too-few-reports');
  const ground = groundOf(group, own, live, reports);
  // A restored master may lack any amount, so replicas that return later keep what they have until an operator decides.
  const isUnproven = lacksSyncedLog(group, own) || undefined;
  if (ground === 'complete') {
    const eligible = holdsConfirmOffset === true ? eligibleAfterElection(group, own) : undefined;
    return keepMaster(group, { ...accepted, eligible, isUnproven });
  }

  const choice = chooseByReports(group, live, reports);
  if (choice.kind === 'wait') return (unclean && uncleanElection(group, live)) || waitFor(group, live, choice.because);
  const best = liveBroker(live, group, choice.brokerId) as LiveBroker;
  // Each new epoch needs new reports. Were a shorter log elected because some are still missing, two could alternate
  // forever.
  if (compareLogs(best, own) > 0 || (ground === undefined && choice.ground === 'complete')) {
    return elect(group, electionEvent(group, best.brokerId, live, { because: 'longer-log', ground: choice.ground }));
  }
  if (ground === undefined) return waitFor(group, live, 'too-few-reports');
  const isLossy = !reports.some((one) => lacksSyncedLog(group, one));
  return keepMaster(group, { ...accepted, isLossy, isUnproven });
}

/**
 * A new master confirms its whole log, so the other candidates stay eligible if they reach its end. An offset proves
 * that only between logs of one history. All candidates agree up to the offset that the last master held, but beyond it
 * only those that have followed that master do.
 */
function eligibleAfterElection(group: ReplicaGroupState, own: LiveBroker): EligibleReplicas | undefined {
  const { brokerId, maxOffset } = own;
  const isWithinHold = maxOffset <= (group.eligible?.confirmOffset ?? -1);
  const hasFollowed = lastSyncStateSet(group).includes(brokerId) || own.epoch === group.lastMaster?.epoch;
  if (!isWithinHold && !hasFollowed) return undefined;
  const previous = isWithinHold ? candidatesOf(group) : lastSyncStateSet(group);
  const ids = ascending(previous.filter((id) => id !== brokerId));
  return ids.length === 0 ? undefined : { ids, confirmOffset: maxOffset };
}

/**
 * How much longer an acceptance should be held back for reports that could change its outcome, in ms; 0 if there are
 * none.
 */
export function reportWaitMs(group: ReplicaGroupState, live: LiveView): number {
  if (group.phase.kind !== 'provisional' || group.phase.isImposed) return 0;
  const reports = finalReports(group, live);
  const own = reports.find(({ brokerId }) => brokerId === group.masterBrokerId);
  if (own === undefined) return NEEDED_REPORTS_WAIT_MS;
  const awaited = liveBrokers(live, group).filter(
    (one) => candidatesOf(group).includes(one.brokerId) && !reports.includes(one),
  );
  if (awaited.length === 0 || groundOf(group, own, live, reports) === 'complete') return 0;
  return ackReplicasOf(group) === 1 ? OPTIONAL_REPORTS_WAIT_MS : NEEDED_REPORTS_WAIT_MS;
}

/**
 * The elected broker gives up. This always begins a new epoch, with the same broker if there is no other, so that no
 * delayed copy of its request can depose it after it has served. Never unclean: the broker is alive, and may only be
 * slow.
 */
export function decline(group: ReplicaGroupState, { brokerId, live }: DeclineElectionCommand): Decision {
  const { event, reopened } = reopen(group);
  const choice = chooseMaster(reopened, live);
  const elected = choice.kind === 'elect' ? choice.brokerId : brokerId;
  const ground = choice.kind === 'elect' ? choice.ground : undefined;
  return elect(group, event, electionEvent(reopened, elected, live, { because: 'best', ground }));
}

/** The elected broker has not accepted in time. It stays a candidate, because the next one may fail too. */
export function passOver(group: ReplicaGroupState, { live }: PassOverMasterCommand): Decision {
  const failed = reject(
    ResponseCode.CONTROLLER_ELECT_MASTER_FAILED,
    `no candidate can replace the elected master of ${group.brokerName}`,
  );
  if (group.phase.kind !== 'provisional') return failed;
  const { event, reopened } = reopen(group);
  const choice = chooseMaster(reopened, live);
  if (choice.kind === 'wait') {
    return (choice.because === 'too-few-reports' && returnToLastMaster(group, live)) || failed;
  }
  if (choice.brokerId === group.masterBrokerId) return failed;
  return elect(
    group,
    event,
    electionEvent(reopened, choice.brokerId, live, { because: 'best', ground: choice.ground }),
  );
}

function reopen(group: ReplicaGroupState): { event: Event; reopened: ReplicaGroupState } {
  const event: Event = { kind: 'masterPassedOver', brokerName: group.brokerName };
  return { event, reopened: applyEvent(group, event) as ReplicaGroupState };
}

/**
 * Ends an election that cannot get enough reports by naming the last master again. That master may be cut off from the
 * controllers only, and the members that the election has fenced then acknowledge it again.
 */
export function returnToLastMaster(group: ReplicaGroupState, live: LiveView): Decision | undefined {
  const last = group.replicas.get(group.lastMaster?.brokerId as number);
  if (last?.acceptsElections !== true || last.learner === true || last.brokerId === group.masterBrokerId) {
    return undefined;
  }
  if (!lastSyncStateSet(group).includes(last.brokerId) || liveBroker(live, group, last.brokerId) !== undefined) {
    return undefined;
  }
  return elect(group, electionEvent(group, last.brokerId, live, { because: 'too-few-replicas' }));
}
