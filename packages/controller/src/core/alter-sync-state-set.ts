import { Requests } from '@batonmq/protocol';
import { ResponseCode } from '@batonmq/remoting';
import { candidatesOf, type ReplicaGroupState, type EligibleReplicas } from './replica-group-state';
import type { AlterSyncStateSetCommand } from './command';
import { succeed, reject, syncStateSetBody, type Decision } from './decision';
import { ascending } from './event';
import { liveBroker, type LiveView } from './live-view';

/**
 * Removes unknown or dead additions from a proposal, if a change remains. RocketMQ rejects the whole proposal, so one
 * forged id on the HA port blocks all changes. Runs on the leader before proposing.
 */
export function withoutIneligible(
  group: ReplicaGroupState | undefined,
  command: AlterSyncStateSetCommand,
): AlterSyncStateSetCommand {
  if (group === undefined) return command;
  const objects = (id: number): boolean => validateReplica(group, id, command.live) !== undefined;
  const syncStateSet = command.syncStateSet.filter((id) => group.syncStateSet.includes(id) || !objects(id));
  const remains =
    syncStateSet.includes(command.masterBrokerId) && !sameIds(ascending(syncStateSet), group.syncStateSet);
  return remains ? { ...command, syncStateSet } : command;
}

/** Validates in RocketMQ's order, which is observable (controller.md 4.3, ReplicasInfoManager.alterSyncStateSet). */
export function alterSyncStateSet(group: ReplicaGroupState | undefined, command: AlterSyncStateSetCommand): Decision {
  const { brokerName, masterBrokerId, masterEpoch, syncStateSetEpoch, live } = command;
  if (group === undefined) {
    return rejected(ResponseCode.CONTROLLER_ALTER_SYNC_STATE_SET_FAILED, 'Broker metadata is not existed');
  }

  const wanted = ascending(command.syncStateSet);
  const eligible = eligibleAfter(group, command);
  const releasesEligible = group.eligible !== undefined && eligible === undefined;
  if (sameIds(wanted, group.syncStateSet) && !releasesEligible) {
    return rejected(
      ResponseCode.CONTROLLER_ALTER_SYNC_STATE_SET_FAILED,
      `the SyncStateSet of ${brokerName} is [${wanted}] already`,
    );
  }

  if (group.masterBrokerId === undefined || masterBrokerId !== group.masterBrokerId) {
    return rejected(
      ResponseCode.CONTROLLER_INVALID_MASTER,
      `the master of ${brokerName} is ${group.masterBrokerId ?? 'none'}, not ${masterBrokerId}`,
    );
  }
  if (masterEpoch !== group.masterEpoch) {
    return rejected(
      ResponseCode.CONTROLLER_FENCED_MASTER_EPOCH,
      `the master epoch of ${brokerName} is ${group.masterEpoch}, not ${masterEpoch}`,
    );
  }
  if (syncStateSetEpoch !== group.syncStateSetEpoch) {
    return rejected(
      ResponseCode.CONTROLLER_FENCED_SYNC_STATE_SET_EPOCH,
      `the SyncStateSet epoch of ${brokerName} is ${group.syncStateSetEpoch}, not ${syncStateSetEpoch}`,
    );
  }

  for (const id of wanted) {
    const rejection = validateReplica(group, id, live);
    if (rejection !== undefined) return rejection;
  }
  if (!wanted.includes(group.masterBrokerId)) {
    return rejected(
      ResponseCode.CONTROLLER_ALTER_SYNC_STATE_SET_FAILED,
      `the master ${masterBrokerId} is missing from the new SyncStateSet [${wanted}]`,
    );
  }

  const newSyncStateSetEpoch = group.syncStateSetEpoch + 1;
  return succeed(
    {
      header: Requests.ControllerAlterSyncStateSet.response.header.encode({ newSyncStateSetEpoch }),
      body: syncStateSetBody({
        syncStateSet: wanted,
        syncStateSetEpoch: newSyncStateSetEpoch,
        phase: { kind: 'serving' },
        eligible,
      }),
    },
    { kind: 'syncStateSetAltered', brokerName, syncStateSet: wanted, eligible, syncedOffset: command.syncedOffset },
  );
}

/** Replicas that leave remain candidates for as long as the master promises to confirm nothing without them. */
function eligibleAfter(group: ReplicaGroupState, command: AlterSyncStateSetCommand): EligibleReplicas | undefined {
  const { syncStateSet, heldConfirmOffset: confirmOffset } = command;
  const ids = ascending(candidatesOf(group).filter((id) => !syncStateSet.includes(id)));
  return confirmOffset === undefined || ids.length === 0 ? undefined : { ids, confirmOffset };
}

function validateReplica(group: ReplicaGroupState, id: number, live: LiveView): Decision | undefined {
  const { brokerName } = group;
  if (!group.replicas.has(id)) {
    return rejected(ResponseCode.CONTROLLER_INVALID_REPLICAS, `broker ${id} is not registered in ${brokerName}`);
  }
  if (liveBroker(live, group, id) !== undefined) return undefined;
  return rejected(ResponseCode.CONTROLLER_BROKER_NOT_ALIVE, `broker ${id} of ${brokerName} has no live heartbeat`);
}

function sameIds(a: readonly number[], b: readonly number[]): boolean {
  return a.length === b.length && a.every((id, at) => id === b[at]);
}

/** RocketMQ includes the response header's primitive field in rejections too (controller.md 2.2). */
function rejected(code: number, remark: string): Decision {
  return reject(code, remark, Requests.ControllerAlterSyncStateSet.response.header.encode({ newSyncStateSetEpoch: 0 }));
}
