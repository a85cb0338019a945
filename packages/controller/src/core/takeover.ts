// The second half of an election: the elected broker confirms it, gives it up, or is passed over
// (docs/replication.md, "An election").
import { ResponseCode } from '@batonmq/remoting';
import { candidatesOf, lastSyncStateSet, type BrokerSet, type EligibleReplicas } from './broker-set';
import { ackReplicasOf, basisOf, chooseByReports, chooseMaster, finalReports, lacksSyncedLog } from './candidates';
import type { ElectMasterCommand } from './command';
import { compareLogs } from './compare-logs';
import { reject, type Decision } from './decision';
import { elect, electionEvent, keepMaster } from './election-events';
import { applyEvent, ascending, type Event } from './event';
import { liveBroker, liveBrokers, type LiveBroker, type LiveView } from './live-view';
import { uncleanElection, waitFor } from './without-candidate';

/** How long a confirmation waits for reports that it needs; the broker then repeats it. */
const NEEDED_REPORTS_WAIT_MS = 1000;
/**
 * The same with inSyncReplicas=1, where reports only reduce the loss and a silent member must not delay the failover.
 */
const OPTIONAL_REPORTS_WAIT_MS = 100;

/**
 * Makes a provisional election final if the final reports allow it, or elects the replica that they show to have more.
 * The elected broker's own report is always needed, because it may have lost power since its last heartbeat.
 */
export function confirm(set: BrokerSet, command: ElectMasterCommand): Decision {
  const { brokerId, unclean, holdsConfirmOffset, syncedOffset, live } = command;
  const { phase, brokerName } = set;
  if (phase.kind !== 'provisional') return keepMaster(set);
  const confirmed = { kind: 'masterConfirmed', brokerName, syncedOffset } as const;
  if (phase.isImposed) return keepMaster(set, confirmed);
  const reports = finalReports(set, live);
  const own = reports.find((one) => one.brokerId === brokerId);
  if (own === undefined) return waitFor(set, live, 'too-few-reports');
  const basis = basisOf(set, own, live, reports);
  if (basis === 'complete') {
    const eligible = holdsConfirmOffset === true ? eligibleAfterElection(set, own) : undefined;
    return keepMaster(set, { ...confirmed, eligible });
  }

  const choice = chooseByReports(set, live, reports);
  if (choice.kind === 'wait') return (unclean && uncleanElection(set, live)) || waitFor(set, live, choice.because);
  const best = liveBroker(live, set, choice.brokerId) as LiveBroker;
  // Each new epoch needs new reports. Were a shorter log elected because some are still missing, two could alternate
  // forever.
  if (compareLogs(best, own) > 0 || (basis === undefined && choice.basis === 'complete')) {
    return elect(set, electionEvent(set, best.brokerId, live, { because: 'longer-log', basis: choice.basis }));
  }
  if (basis === undefined) return waitFor(set, live, 'too-few-reports');
  // A restored master may lack any amount, so replicas that return later keep what they have until an operator decides.
  const isLossy = !reports.some((one) => lacksSyncedLog(set, one));
  return keepMaster(set, { ...confirmed, isLossy });
}

/**
 * A new master confirms its whole log, so the other candidates stay eligible if they reach its end. An offset proves
 * that only between logs of one history. All candidates agree up to the offset that the last master held, but beyond it
 * only those that have followed that master do.
 */
function eligibleAfterElection(set: BrokerSet, own: LiveBroker): EligibleReplicas | undefined {
  const { brokerId, maxOffset } = own;
  const isWithinHold = maxOffset <= (set.eligible?.confirmOffset ?? -1);
  const hasFollowed = lastSyncStateSet(set).includes(brokerId) || own.epoch === set.lastMaster?.epoch;
  if (!isWithinHold && !hasFollowed) return undefined;
  const previous = isWithinHold ? candidatesOf(set) : lastSyncStateSet(set);
  const ids = ascending(previous.filter((id) => id !== brokerId));
  return ids.length === 0 ? undefined : { ids, confirmOffset: maxOffset };
}

/**
 * How much longer a confirmation should be held back for reports that could change its outcome, in ms; 0 if there are
 * none.
 */
export function reportWaitMs(set: BrokerSet, live: LiveView): number {
  if (set.phase.kind !== 'provisional' || set.phase.isImposed) return 0;
  const reports = finalReports(set, live);
  const own = reports.find(({ brokerId }) => brokerId === set.masterBrokerId);
  if (own === undefined) return NEEDED_REPORTS_WAIT_MS;
  const awaited = liveBrokers(live, set).filter(
    (one) => candidatesOf(set).includes(one.brokerId) && !reports.includes(one),
  );
  if (awaited.length === 0 || basisOf(set, own, live, reports) === 'complete') return 0;
  return ackReplicasOf(set) === 1 ? OPTIONAL_REPORTS_WAIT_MS : NEEDED_REPORTS_WAIT_MS;
}

/**
 * The elected broker gives up. This always begins a new epoch, with the same broker if there is no other, so that no
 * delayed copy of its request can depose it after it has served. Never unclean: the broker is alive, and may only be
 * slow.
 */
export function decline(set: BrokerSet, { brokerId, live }: ElectMasterCommand): Decision {
  const { event, reopened } = reopen(set);
  const choice = chooseMaster(reopened, live);
  const [elected, basis] = choice.kind === 'elect' ? [choice.brokerId, choice.basis] : [brokerId];
  return elect(set, event, electionEvent(reopened, elected, live, { because: 'best', basis }));
}

/** The elected broker has not confirmed in time. It stays a candidate, because the next one may fail too. */
export function passOver(set: BrokerSet, { live }: ElectMasterCommand): Decision {
  const failed = reject(
    ResponseCode.CONTROLLER_ELECT_MASTER_FAILED,
    `no candidate can replace the elected master of ${set.brokerName}`,
  );
  if (set.phase.kind !== 'provisional') return failed;
  const { event, reopened } = reopen(set);
  const choice = chooseMaster(reopened, live);
  if (choice.kind === 'wait') return (choice.because === 'too-few-reports' && returnToLastMaster(set, live)) || failed;
  if (choice.brokerId === set.masterBrokerId) return failed;
  return elect(set, event, electionEvent(reopened, choice.brokerId, live, { because: 'best', basis: choice.basis }));
}

function reopen(set: BrokerSet): { event: Event; reopened: BrokerSet } {
  const event: Event = { kind: 'masterPassedOver', brokerName: set.brokerName };
  return { event, reopened: applyEvent(set, event) as BrokerSet };
}

/**
 * Ends an election that cannot get enough reports by naming the last master again. That master may be cut off from the
 * controllers only, and the members that the election has fenced then acknowledge it again.
 */
export function returnToLastMaster(set: BrokerSet, live: LiveView): Decision | undefined {
  const last = set.members.get(set.lastMaster?.brokerId as number);
  if (last?.confirmsMastership !== true || last.learner === true || last.brokerId === set.masterBrokerId) {
    return undefined;
  }
  if (!lastSyncStateSet(set).includes(last.brokerId) || liveBroker(live, set, last.brokerId) !== undefined) {
    return undefined;
  }
  return elect(set, electionEvent(set, last.brokerId, live, { because: 'too-few-replicas' }));
}
