import { ResponseCode } from '@batonmq/remoting';
import { candidatesOf, type ReplicaGroupState } from './replica-group-state';
import { awaitsRestart, lacksSyncedLog, RESTART_WAIT_MS, type Choice } from './candidates';
import { preferredOf } from './compare-logs';
import { reject, type Decision } from './decision';
import { elect, forcedElection } from './election-events';
import { electable, liveBroker, liveBrokers, mayBeAlive, type LiveView } from './live-view';

/**
 * With enableElectUncleanMaster, elects the best running candidate although it may lack acknowledged messages, or else
 * the best other replica. The others then truncate what it lacks, so the election first waits for replicas that may
 * only be restarting.
 * @returns undefined if no replica can be elected now
 */
export function uncleanElection(group: ReplicaGroupState, live: LiveView): Decision | undefined {
  const alive = liveBrokers(live, group).filter(({ brokerId }) => electable(live, group, brokerId) !== undefined);
  const candidates = alive.filter(({ brokerId }) => candidatesOf(group).includes(brokerId));
  const choices = candidates.length > 0 ? candidates : alive;
  const best = preferredOf(choices);
  const ids = choices.map(({ brokerId }) => brokerId);
  if (best === undefined || awaitsRestart(group, live, ids) || hasJustLostCandidate(group, live)) return undefined;
  // The operator has accepted the loss of a tail. A store that is new, emptied or restored may lack the whole history.
  const wasMember = group.everInSync.includes(best.brokerId) || group.replicas.get(best.brokerId)?.isAdopted === true;
  const hasHistory = wasMember && best.epoch >= 0 && !lacksSyncedLog(group, best);
  return elect(group, { ...forcedElection(group, best, live, 'best'), isLossy: hasHistory, isUnproven: !hasHistory });
}

/**
 * Whether an absent candidate was running less than `RESTART_WAIT_MS` ago, or may have been, for all this leader knows.
 */
function hasJustLostCandidate(group: ReplicaGroupState, live: LiveView): boolean {
  const absent = candidatesOf(group).filter((id) => liveBroker(live, group, id) === undefined);
  if (absent.some((id) => mayBeAlive(live, group, id))) return true;
  return live.lost.some(({ brokerId, silentMs = Infinity }) => absent.includes(brokerId) && silentMs < RESTART_WAIT_MS);
}

/** Rejects an election, and tells the operator what it waits for and how to end the wait. */
export function waitFor(
  group: ReplicaGroupState,
  live: LiveView,
  because: Extract<Choice, { kind: 'wait' }>['because'],
): Decision {
  const failed = (remark: string): Decision =>
    reject(
      ResponseCode.CONTROLLER_ELECT_MASTER_FAILED,
      `Failed to elect a new master for broker-set: ${group.brokerName}${remark}`,
    );
  if (because === 'no-live-candidate') return failed('');
  if (because === 'restart') return failed(`: waiting up to ${RESTART_WAIT_MS} ms for its other replicas to start`);
  const alive = liveBrokers(live, group);
  const absent = candidatesOf(group).filter((id) => !alive.some(({ brokerId }) => brokerId === id));
  const lostPower = alive.filter(({ hasLostTail }) => hasLostTail).map(({ brokerId }) => brokerId);
  const found = lostPower.length > 0 ? `[${lostPower}] lost power, and ` : '';
  const advice = absent.length > 0 ? `start [${absent}]` : 'wait for their reports';
  return failed(
    `: ${found}too few of the replicas [${candidatesOf(group)}] have reported to rule out a loss of acknowledged messages; ${advice}, or accept the loss with mqadmin electMaster --unclean`,
  );
}
