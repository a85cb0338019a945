import { ResponseCode } from '@batonmq/remoting';
import { chooseMaster } from './candidates';
import type { ResignMasterCommand } from './command';
import { reject, type Decision } from './decision';
import { elect, electionEvent } from './election-events';
import { liveBroker, type LiveBroker } from './live-view';
import { hasFinalMaster, type ReplicaGroupState } from './replica-group-state';

/**
 * Replaces a master that is being stopped (docs/replication.md, "Planned stops").
 *
 * The master resigns only when every member has acknowledged its whole log. That is newer than the members' heartbeats,
 * so the choice assumes that they all have the master's position. The election is provisional like any other, and its
 * acceptance checks the assumption against final reports.
 */
export function resign(group: ReplicaGroupState, { brokerId, live }: ResignMasterCommand): Decision {
  const failed = reject(ResponseCode.CONTROLLER_ELECT_MASTER_FAILED, `no member of ${group.brokerName} can take over`);
  const master = liveBroker(live, group, brokerId);
  if (master === undefined || !hasFinalMaster(group)) return failed;
  const { epoch, maxOffset } = master;
  const caughtUp = (one: LiveBroker): LiveBroker =>
    group.syncStateSet.includes(one.brokerId) ? { ...one, epoch, maxOffset } : one;
  const alive = live.alive.map((one) => (one === master ? { ...master, isStopping: true } : caughtUp(one)));
  const choice = chooseMaster(group, { ...live, alive });
  if (choice.kind === 'wait' || choice.brokerId === brokerId) return failed;
  return elect(group, electionEvent(group, choice.brokerId, live, { because: 'best', ground: choice.ground }));
}
