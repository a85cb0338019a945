// Replaces a master at its own request (docs/internals/replication.md, "Planned stops" and "An unfit master").
//
// The master resigns only when every member has acknowledged its whole log. That is newer than the members' heartbeats,
// so the choice assumes that they all have the master's position. The election is provisional like any other, and its
// acceptance checks the assumption against final reports.
import { ResponseCode } from '@batonmq/remoting';
import { allSendReports, groundOf } from './candidates';
import { chooseMaster } from './choose-master';
import type { ResignMasterCommand } from './command';
import { reject, type Decision } from './decision';
import { elect, electionEvent } from './election-events';
import { mostPreferred } from './election-preferences';
import { canDoBetter } from './fitness';
import { electable, liveBroker, liveBrokers, type LiveBroker, type LiveView } from './live-view';
import { candidatesOf, hasFinalMaster, type ReplicaGroupState } from './replica-group-state';

/** Elects the successor of a master that is stopping or unfit. Without one, nothing changes. */
export function resign(group: ReplicaGroupState, { brokerId, isUnfit, live }: ResignMasterCommand): Decision {
  const failed = reject(ResponseCode.CONTROLLER_ELECT_MASTER_FAILED, `no member of ${group.brokerName} can take over`);
  const master = servingMaster(group, live);
  if (master === undefined) return failed;
  if (isUnfit === true) {
    const successorId = successorOfUnfit(group, live);
    if (successorId === undefined) return failed;
    return elect(group, electionEvent(group, successorId, live, { because: 'best', ground: 'complete' }));
  }
  const choice = chooseMaster(group, viewAtResignation(group, live, master));
  if (choice.kind === 'wait' || choice.brokerId === brokerId) return failed;
  return elect(group, electionEvent(group, choice.brokerId, live, { because: 'best', ground: choice.ground }));
}

/**
 * The id of the replica that would replace the unfit master; undefined if the master is fit or has no successor. Unlike
 * a stopping master, an unfit one can still serve reads, so only a replica that is complete and can do better will do.
 */
export function successorOfUnfit(group: ReplicaGroupState, live: LiveView): number | undefined {
  const master = servingMaster(group, live);
  if (master?.unfit === undefined) return undefined;
  const view = viewAtResignation(group, live, master);
  // With a Java candidate the acknowledgement rule is unknown, so only the master's whole log proves anything.
  const ids = allSendReports(group) ? candidatesOf(group) : group.syncStateSet;
  const successors = ids
    .filter((id) => group.replicas.get(id)?.acceptsElections === true)
    .flatMap((id) => electable(view, group, id) ?? [])
    .filter((one) => one.isStopping !== true && one.isDamaged !== true && canDoBetter(one, master))
    .filter((one) => groundOf(group, one, view, liveBrokers(view, group)) === 'complete');
  const options = successors.map((replica) => ({ replica, baseline: master, isProven: true }));
  return mostPreferred(options, live)?.brokerId;
}

function servingMaster(group: ReplicaGroupState, live: LiveView): LiveBroker | undefined {
  const { masterBrokerId } = group;
  return masterBrokerId !== undefined && hasFinalMaster(group) ? liveBroker(live, group, masterBrokerId) : undefined;
}

/** The view in which the members have caught up, and the master counts as stopping so that others come first. */
function viewAtResignation(group: ReplicaGroupState, live: LiveView, master: LiveBroker): LiveView {
  const { epoch, maxOffset } = master;
  const caughtUp = (one: LiveBroker): LiveBroker =>
    group.syncStateSet.includes(one.brokerId) ? { ...one, epoch, maxOffset } : one;
  const alive = live.alive.map((one) => (one === master ? { ...master, isStopping: true } : caughtUp(one)));
  return { ...live, alive };
}
