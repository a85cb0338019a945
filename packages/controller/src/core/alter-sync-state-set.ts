import { Requests } from '@batonmq/protocol';
import { ResponseCode } from '@batonmq/remoting';
import { candidatesOf, type BrokerSet, type EligibleReplicas } from './broker-set';
import type { AlterSyncStateSetCommand } from './command';
import { accept, reject, syncStateSetBody, type Decision } from './decision';
import { ascending } from './event';
import { liveBroker, type LiveView } from './live-view';

/**
 * Removes unknown or dead additions from a proposal, if a change remains. RocketMQ rejects the whole proposal, so one
 * forged id on the HA port blocks all changes. Runs on the leader before proposing.
 */
export function withoutIneligible(
  set: BrokerSet | undefined,
  command: AlterSyncStateSetCommand,
): AlterSyncStateSetCommand {
  if (set === undefined) return command;
  const objects = (id: number): boolean => validateReplica(set, id, command.live) !== undefined;
  const syncStateSet = command.syncStateSet.filter((id) => set.syncStateSet.includes(id) || !objects(id));
  const remains = syncStateSet.includes(command.masterBrokerId) && !sameIds(ascending(syncStateSet), set.syncStateSet);
  return remains ? { ...command, syncStateSet } : command;
}

/** Validates in RocketMQ's order, which is observable (controller.md 4.3, ReplicasInfoManager.alterSyncStateSet). */
export function alterSyncStateSet(set: BrokerSet | undefined, command: AlterSyncStateSetCommand): Decision {
  const { brokerName, masterBrokerId, masterEpoch, syncStateSetEpoch, live } = command;
  if (set === undefined) {
    return rejected(ResponseCode.CONTROLLER_ALTER_SYNC_STATE_SET_FAILED, 'Broker metadata is not existed');
  }
  const wanted = ascending(command.syncStateSet);
  const eligible = eligibleAfter(set, command);
  const releasesEligible = set.eligible !== undefined && eligible === undefined;
  if (sameIds(wanted, set.syncStateSet) && !releasesEligible) {
    return rejected(
      ResponseCode.CONTROLLER_ALTER_SYNC_STATE_SET_FAILED,
      `the SyncStateSet of ${brokerName} is [${wanted}] already`,
    );
  }
  if (set.masterBrokerId === undefined || masterBrokerId !== set.masterBrokerId) {
    return rejected(
      ResponseCode.CONTROLLER_INVALID_MASTER,
      `the master of ${brokerName} is ${set.masterBrokerId ?? 'none'}, not ${masterBrokerId}`,
    );
  }
  if (masterEpoch !== set.masterEpoch) {
    return rejected(
      ResponseCode.CONTROLLER_FENCED_MASTER_EPOCH,
      `the master epoch of ${brokerName} is ${set.masterEpoch}, not ${masterEpoch}`,
    );
  }
  if (syncStateSetEpoch !== set.syncStateSetEpoch) {
    return rejected(
      ResponseCode.CONTROLLER_FENCED_SYNC_STATE_SET_EPOCH,
      `the SyncStateSet epoch of ${brokerName} is ${set.syncStateSetEpoch}, not ${syncStateSetEpoch}`,
    );
  }
  for (const id of wanted) {
    const rejection = validateReplica(set, id, live);
    if (rejection !== undefined) return rejection;
  }
  if (!wanted.includes(set.masterBrokerId)) {
    return rejected(
      ResponseCode.CONTROLLER_ALTER_SYNC_STATE_SET_FAILED,
      `the master ${masterBrokerId} is missing from the new SyncStateSet [${wanted}]`,
    );
  }
  const newSyncStateSetEpoch = set.syncStateSetEpoch + 1;
  return accept(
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
function eligibleAfter(set: BrokerSet, command: AlterSyncStateSetCommand): EligibleReplicas | undefined {
  const { syncStateSet, heldConfirmOffset: confirmOffset } = command;
  const ids = ascending(candidatesOf(set).filter((id) => !syncStateSet.includes(id)));
  return confirmOffset === undefined || ids.length === 0 ? undefined : { ids, confirmOffset };
}

function validateReplica(set: BrokerSet, id: number, live: LiveView): Decision | undefined {
  const { brokerName } = set;
  if (!set.members.has(id)) {
    return rejected(ResponseCode.CONTROLLER_INVALID_REPLICAS, `broker ${id} is not registered in ${brokerName}`);
  }
  if (liveBroker(live, set, id) !== undefined) return undefined;
  return rejected(ResponseCode.CONTROLLER_BROKER_NOT_ALIVE, `broker ${id} of ${brokerName} has no live heartbeat`);
}

function sameIds(a: readonly number[], b: readonly number[]): boolean {
  return a.length === b.length && a.every((id, at) => id === b[at]);
}

/** RocketMQ includes the response header's primitive field in rejections too (controller.md 2.2). */
function rejected(code: number, remark: string): Decision {
  return reject(code, remark, Requests.ControllerAlterSyncStateSet.response.header.encode({ newSyncStateSetEpoch: 0 }));
}
