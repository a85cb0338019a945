import { Requests } from '@batonmq/protocol';
import { ResponseCode } from '@batonmq/remoting';
import { masterAddressOf, type BrokerSet, type BrokerSets } from './broker-set';
import { syncStateSetBody, type Outcome } from './decision';

/**
 * Response to the brokers' poll: the recorded master, dead or alive (controller.md 3.5).
 * @param extensions given if the broker has asked for BatonMQ's fields
 */
export function replicaInfo(set: BrokerSet | undefined, extensions?: { readonly isOnlyVoter: boolean }): Outcome {
  if (set === undefined) {
    return { code: ResponseCode.CONTROLLER_BROKER_METADATA_NOT_EXIST, remark: 'Broker metadata is not existed' };
  }
  const { masterBrokerId, masterEpoch } = set;
  const comparesLogs = set.everInSync.every((id) => set.members.get(id)?.confirmsMastership === true);
  return {
    code: ResponseCode.SUCCESS,
    header: Requests.ControllerGetReplicaInfo.response.header.encode({
      masterBrokerId,
      masterAddress: masterAddressOf(set),
      masterEpoch,
      ...(extensions && { ...extensions, lossyEpoch: set.lossyEpoch, comparesLogs }),
    }),
    body: syncStateSetBody(set),
  };
}

/** The id a new broker may apply for; nothing is reserved (controller.md 3.8). */
export function nextBrokerId(set: BrokerSet | undefined, clusterName: string | undefined, brokerName: string): Outcome {
  const header = Requests.ControllerGetNextBrokerId.response.header.encode({
    clusterName,
    brokerName,
    nextBrokerId: (set?.highestBrokerId ?? 0) + 1,
  });
  return { code: ResponseCode.SUCCESS, header };
}

/** Response for mqadmin getSyncStateSet; unknown names are omitted (controller.md 3.7). */
export function syncStateData(
  sets: BrokerSets,
  brokerNames: readonly string[] | 'all',
  isAlive: (set: BrokerSet, brokerId: number) => boolean,
  withInternalAddresses = false,
): Outcome {
  const replicasInfoTable = new Map<string, unknown>();
  for (const brokerName of brokerNames === 'all' ? sets.keys() : brokerNames) {
    const set = sets.get(brokerName);
    if (set !== undefined) replicasInfoTable.set(brokerName, replicasOf(set, isAlive, withInternalAddresses));
  }
  if (brokerNames !== 'all') return { code: ResponseCode.SUCCESS, body: { replicasInfoTable } };
  const clusterNames = new Map([...sets].map(([name, set]) => [name, set.clusterName]));
  return { code: ResponseCode.SUCCESS, body: { replicasInfoTable, clusterNames } };
}

function replicasOf(
  set: BrokerSet,
  isAlive: (set: BrokerSet, brokerId: number) => boolean,
  withInternalAddresses: boolean,
) {
  const replicas = [...set.members.values()].map(({ brokerId, address, internalAddress, learner }) => ({
    alive: isAlive(set, brokerId),
    brokerAddress: address,
    brokerId,
    brokerName: set.brokerName,
    ...(learner === true && { learner }),
    ...(withInternalAddresses && { internalAddress }),
  }));
  const inSync = ({ brokerId }: { brokerId: number }) => set.syncStateSet.includes(brokerId);
  return {
    inSyncReplicas: replicas.filter(inSync),
    masterAddress: masterAddressOf(set),
    masterBrokerId: set.masterBrokerId,
    masterEpoch: set.masterEpoch,
    notInSyncReplicas: replicas.filter((replica) => !inSync(replica)),
    syncStateSetEpoch: set.syncStateSetEpoch,
  };
}
