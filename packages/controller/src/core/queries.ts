import { Requests, type UnlistedBroker } from '@batonmq/protocol';
import { ResponseCode } from '@batonmq/remoting';
import { masterAddressOf, type ReplicaGroupState, type ReplicaGroups } from './replica-group-state';
import { syncStateSetBody, type Outcome } from './decision';
import { liveBroker, type LiveView } from './live-view';
import { successorOfUnfit } from './resign';

/**
 * Response to the brokers' poll: the recorded master, dead or alive (controller.md 3.5).
 * @param extensions given if the broker has asked for BatonMQ's fields
 */
export function replicaInfo(
  group: ReplicaGroupState | undefined,
  extensions?: { readonly isOnlyVoter: boolean },
): Outcome {
  if (group === undefined) {
    return { code: ResponseCode.CONTROLLER_BROKER_METADATA_NOT_EXIST, remark: 'Broker metadata is not existed' };
  }
  const { masterBrokerId, masterEpoch } = group;
  const comparesLogs = group.everInSync.every((id) => group.replicas.get(id)?.acceptsElections === true);
  return {
    code: ResponseCode.SUCCESS,
    header: Requests.ControllerGetReplicaInfo.response.header.encode({
      masterBrokerId,
      masterAddress: masterAddressOf(group),
      masterEpoch,
      ...(extensions && {
        ...extensions,
        lossyEpoch: group.lossyEpoch,
        unprovenEpoch: group.unprovenEpoch,
        comparesLogs,
      }),
    }),
    body: syncStateSetBody(group),
  };
}

/** The id a new broker may apply for; nothing is reserved (controller.md 3.8). */
export function nextBrokerId(
  group: ReplicaGroupState | undefined,
  clusterName: string | undefined,
  brokerName: string,
): Outcome {
  const header = Requests.ControllerGetNextBrokerId.response.header.encode({
    clusterName,
    brokerName,
    nextBrokerId: (group?.highestBrokerId ?? 0) + 1,
  });
  return { code: ResponseCode.SUCCESS, header };
}

/** Response for mqadmin getSyncStateSet; unknown names are omitted (controller.md 3.7). */
export function syncStateData(
  groups: ReplicaGroups,
  brokerNames: readonly string[] | 'all',
  viewOf: (brokerName: string) => LiveView,
  withInternalAddresses = false,
  unlisted?: readonly UnlistedBroker[],
  foreignStores?: readonly string[],
): Outcome {
  const replicasInfoTable = new Map<string, unknown>();
  for (const brokerName of brokerNames === 'all' ? groups.keys() : brokerNames) {
    const group = groups.get(brokerName);
    if (group !== undefined) {
      replicasInfoTable.set(brokerName, replicasOf(group, viewOf(brokerName), withInternalAddresses));
    }
  }
  if (brokerNames !== 'all') return { code: ResponseCode.SUCCESS, body: { replicasInfoTable } };
  const clusterNames = new Map([...groups].map(([name, group]) => [name, group.clusterName]));
  return { code: ResponseCode.SUCCESS, body: { replicasInfoTable, clusterNames, unlisted, foreignStores } };
}

function replicasOf(group: ReplicaGroupState, live: LiveView, withInternalAddresses: boolean) {
  const successorId = successorOfUnfit(group, live);
  const replicas = [...group.replicas.values()].map(({ brokerId, address, internalAddress, learner }) => {
    const report = liveBroker(live, group, brokerId);
    return {
      alive: report !== undefined,
      brokerAddress: address,
      brokerId,
      brokerName: group.brokerName,
      learner: learner || undefined,
      stopping: report?.isStopping,
      unfit: report?.unfit,
      eligible: group.eligible?.ids.includes(brokerId) || undefined,
      successor: brokerId === successorId || undefined,
      internalAddress: withInternalAddresses ? internalAddress : undefined,
    };
  });
  const inSync = ({ brokerId }: { brokerId: number }) => group.syncStateSet.includes(brokerId);
  return {
    inSyncReplicas: replicas.filter(inSync),
    masterAddress: masterAddressOf(group),
    masterBrokerId: group.masterBrokerId,
    masterEpoch: group.masterEpoch,
    notInSyncReplicas: replicas.filter((replica) => !inSync(replica)),
    syncStateSetEpoch: group.syncStateSetEpoch,
  };
}
