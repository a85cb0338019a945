import type { ReplicaGroup } from '../../controller-admin';
import { finding, type Check, type Finding } from '../finding';
import { byLog } from '../log-position';
import type { BrokerSnapshot, Snapshot } from '../snapshot';
import { clusterOf } from './inventory';
import { hasNoNameServer } from './name-servers';

/** Lag above this cannot be explained by data in flight. */
const BEHIND_BYTES = 64 * 1024 * 1024;
const MIB = 1024 * 1024;

/** Reports groups without a master, or whose route points to another broker. */
export const masters: Check = (snapshot) =>
  [...(snapshot.replicaGroups ?? [])].flatMap(([name, group]): Finding[] => {
    const { brokers, nameServerList } = snapshot;
    const members = brokers.filter(({ brokerName }) => brokerName === name);
    // The controllers keep a dead master recorded while they wait for more candidates.
    const down = group.inSync.filter(({ alive }) => !alive);
    const isRunning = members.some(({ address, status }) => address === group.masterAddress && status !== undefined);
    if (
      group.masterAddress === undefined ||
      (!isRunning && down.some(({ brokerAddress }) => brokerAddress === group.masterAddress))
    ) {
      return [missingMaster(snapshot, name, group)];
    }
    const routed = members.find(({ brokerId }) => brokerId === 0)?.address;
    if (routed === group.masterAddress || hasNoNameServer(snapshot)) return [];
    return [
      finding(routed === undefined ? 'no-route' : 'wrong-route', `route of ${name}`, {
        address: group.masterAddress,
        name,
        routed: routed ?? '',
        nameServerList,
      }),
    ];
  });

/** Names the replicas that the controllers wait for, and the best running one for the case that they are lost. */
function missingMaster(snapshot: Snapshot, name: string, { inSync: members }: ReplicaGroup): Finding {
  const down = members.filter(({ alive }) => !alive);
  const key = `master of ${name}`;
  const values = {
    name,
    ids: members.map(({ brokerId }) => brokerId).join(', '),
    addresses: (down.length > 0 ? down : members).map(({ brokerAddress }) => brokerAddress).join(', '),
    controllerList: snapshot.controllerList,
  };

  // A member that runs is not lost, and may still be acknowledging sends, so no unclean election is advised.
  const running = down.find(({ brokerAddress }) => snapshot.cutOff.has(brokerAddress));
  if (running !== undefined) {
    const epochKeys = snapshot.brokers
      .filter(({ brokerName }) => brokerName === name)
      .map(({ address }) => `epoch of ${address}`);
    return finding('master-cut-off', key, { ...values, address: running.brokerAddress }, [
      `replica ${name}/${running.brokerId}`,
      ...epochKeys,
    ]);
  }

  const candidates = snapshot.previews.get(name)?.candidates ?? [];
  // An empty replica is never advised, because its election would discard the whole history of the group.
  const [best] = candidates.filter(({ alive, maxOffset }) => alive && maxOffset > 0).sort(byLog);
  if (best === undefined) return finding('no-master', key, values);
  const { brokerId: id, epoch, maxOffset: offset } = best;
  return finding('no-master-electable', key, { ...values, cluster: clusterOf(snapshot, name), id, epoch, offset });
}

/** A running asyncLearner. `lagBytes` is undefined if it or its master did not report a log end. */
export interface LearnerStatus {
  readonly brokerName: string;
  readonly brokerId: number;
  readonly brokerAddress: string;
  readonly lagBytes: number | undefined;
}

export function learnersOf({ replicaGroups, brokers }: Snapshot): LearnerStatus[] {
  const endOf = (address: string | undefined): number => offsetOf(brokers, address, 'commitLogMaxOffset');
  return [...(replicaGroups ?? [])].flatMap(([brokerName, { notInSync, masterAddress }]) =>
    notInSync
      .filter(({ learner, alive }) => learner === true && alive)
      .map(({ brokerId, brokerAddress }) => {
        const lagBytes = Math.max(0, endOf(masterAddress) - endOf(brokerAddress));
        return { brokerName, brokerId, brokerAddress, lagBytes: Number.isNaN(lagBytes) ? undefined : lagBytes };
      }),
  );
}

const offsetOf = (brokers: readonly BrokerSnapshot[], address: string | undefined, key: string): number =>
  Number(brokers.find((broker) => broker.address === address)?.status?.get(key));

/** Whether the replica's log ends before the master's begins. An empty replica can start anywhere. */
export function hasExpiredLog(
  brokers: readonly BrokerSnapshot[],
  replica: string,
  master: string | undefined,
): boolean {
  const end = offsetOf(brokers, replica, 'commitLogMaxOffset');
  return end > 0 && end < offsetOf(brokers, master, 'commitLogMinOffset');
}

/** Reports replicas that are down or out of sync. */
export const inSync: Check = (snapshot) =>
  [...(snapshot.replicaGroups ?? [])].flatMap(([name, group]) => {
    const { brokers, cutOff, controllerList } = snapshot;
    const cluster = clusterOf(snapshot, name);
    const replicas = [...group.inSync, ...group.notInSync];
    return replicas.flatMap(({ brokerId, brokerAddress, alive, learner }): Finding[] => {
      const isInSync = group.inSync.some((one) => one.brokerId === brokerId);
      if (alive && isInSync) return [];
      const count = group.inSync.filter((one) => one.alive && one.brokerId !== brokerId).length;
      const values = { id: brokerId, name, address: brokerAddress, count, controllerList, cluster };
      const key = `replica ${name}/${brokerId}`;
      if (alive && hasExpiredLog(brokers, brokerAddress, group.masterAddress)) {
        return [finding('replica-expired', key, values)];
      }
      // `learnersOf` shows its lag, and `replicationLag` reports a large one.
      if (alive && learner === true) return [];
      if (alive) return [finding('replica-behind', key, values)];
      if (cutOff.has(brokerAddress)) return [finding('replica-cut-off', key, values)];
      const isReplaced = !isInSync && replicas.some((one) => one.alive && one.brokerAddress === brokerAddress);
      return [finding(isReplaced ? 'replica-replaced' : 'replica-down', key, values)];
    });
  });

/** Reports groups that have slaves, none of which may be elected if the master fails. */
export const successors: Check = ({ replicaGroups }) =>
  [...(replicaGroups ?? [])].flatMap(([name, { masterAddress: address, inSync: members, notInSync }]): Finding[] => {
    const slaves = notInSync.filter(({ learner, brokerAddress }) => learner !== true && brokerAddress !== address);
    const isAlone = members.length === 1 && members[0]?.alive === true && address !== undefined;
    if (!isAlone || slaves.length === 0 || slaves.some(({ eligible }) => eligible)) return [];
    return [finding('no-successor', `successor in ${name}`, { name, master: address })];
  });

/** Reports masters that reject sends because their SyncStateSet is too small, even if no known replica is down. */
export const enoughInSync: Check = ({ replicaGroups, brokers }) =>
  [...(replicaGroups ?? [])].flatMap(
    ([name, { masterAddress: address = '', inSync: members, notInSync }]): Finding[] => {
      const config = brokers.find((one) => one.address === address)?.config;
      const count = members.length;
      const key = `SyncStateSet of ${name}`;
      const explains = [`rejection at ${address}`];
      const copies = config?.get('allAckInSyncStateSet') === 'false' ? Number(config.get('inSyncReplicas')) : 0;
      if (count < copies) return [finding('too-few-copies', key, { name, count, needed: copies }, explains)];
      const needed = Number(config?.get('minInSyncReplicas') ?? 0);
      if (count >= needed) return [];
      // Accepting fewer copies is not advised while enough replicas run, and only have to join.
      const running = notInSync.filter(({ alive, learner }) => alive && !learner).map((one) => one.brokerAddress);
      const values = { name, address, count, needed };
      if (count + running.length < needed) return [finding('too-few-in-sync', key, values, explains)];
      return [finding('too-few-joined', key, { ...values, addresses: running.join(', ') }, explains)];
    },
  );

/** Reports in-sync slaves that clients could not find after a failover. {@link masters} covers the master. */
export const registeredReplicas: Check = ({ replicaGroups, brokers, nameServers, nameServerList }) => {
  if (!nameServers.some(({ info }) => info !== undefined)) return [];
  return [...(replicaGroups ?? [])].flatMap(([name, { inSync: members, masterAddress }]) =>
    members
      .filter(({ alive, brokerAddress }) => alive && brokerAddress !== masterAddress)
      .filter(({ brokerAddress }) => !brokers.some(({ address }) => address === brokerAddress))
      .map(({ brokerId, brokerAddress }) =>
        finding('replica-unregistered', `registration of ${brokerAddress}`, {
          id: brokerId,
          name,
          address: brokerAddress,
          nameServerList,
        }),
      ),
  );
};

/** Reports brokers whose latest epoch differs from the controller's master epoch. */
export const epochs: Check = ({ replicaGroups, brokers }) =>
  brokers.flatMap(({ brokerName, address, epochs: cache }): Finding[] => {
    const masterEpoch = replicaGroups?.get(brokerName)?.masterEpoch;
    const newest = cache?.epochList.at(-1)?.epoch;
    if (masterEpoch === undefined || newest === undefined || newest === masterEpoch) return [];
    // A Java slave learns of an epoch only with its first message.
    const master = brokers.find((one) => one.address === replicaGroups?.get(brokerName)?.masterAddress);
    const next = master?.epochs?.epochList.find(({ epoch }) => epoch > newest);
    if (next?.startOffset === cache?.maxOffset && next?.startOffset === master?.epochs?.maxOffset) return [];
    return [
      finding(newest > masterEpoch ? 'epoch-ahead' : 'epoch-behind', `epoch of ${address}`, {
        address,
        epoch: newest,
        name: brokerName,
        masterEpoch,
      }),
    ];
  });

export const replicationLag: Check = ({ brokers }) =>
  brokers.flatMap(({ address, ha }) =>
    (ha?.master === true ? (ha.haConnectionInfo ?? []) : [])
      .filter(({ diff }) => diff > BEHIND_BYTES)
      .map(({ addr, diff }) =>
        finding('replication-lag', `lag of ${addr}`, { slave: addr, mib: Math.round(diff / MIB), address }),
      ),
  );
