import { ResponseCode } from '@batonmq/remoting';
import { candidatesOf, type ReplicaGroupState } from './replica-group-state';
import { awaitsRestart, RESTART_WAIT_MS, type Choice } from './candidates';
import { preferredOf } from './compare-logs';
import { reject, type Decision } from './decision';
import { elect, forcedElection } from './election-events';
import { electable, liveBrokers, type LiveView } from './live-view';

/**
 * With enableElectUncleanMaster, elects the best running candidate although it may lack acknowledged messages, or else
 * the best other replica. Restarted candidates still wait briefly for each other.
 * @returns undefined if no replica can be elected now
 */
export function uncleanElection(group: ReplicaGroupState, live: LiveView): Decision | undefined {
  const alive = liveBrokers(live, group).filter(({ brokerId }) => electable(live, group, brokerId) !== undefined);
  const candidates = alive.filter(({ brokerId }) => candidatesOf(group).includes(brokerId));
  if (candidates.length > 0 && awaitsRestart(group, live)) return undefined;
  const best = preferredOf(candidates) ?? preferredOf(alive);
  return best && elect(group, forcedElection(group, best, live, 'best'));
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
