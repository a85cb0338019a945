import type { Check, Finding } from '../finding';
import type { BrokerSnapshot, Snapshot } from '../snapshot';

/** Lag above this cannot be explained by data in flight. */
const BEHIND_BYTES = 64 * 1024 * 1024;
const MIB = 1024 * 1024;

/** Reports groups without a master, or whose route points to another broker. */
export const masters: Check = ({ replicaGroups, brokers, nameServerList, controllerList }) =>
  [...(replicaGroups ?? [])].flatMap(([name, group]): Finding[] => {
    const members = brokers.filter(({ brokerName }) => brokerName === name);
    const cluster = members[0]?.cluster ?? '';
    if (group.masterAddress === undefined)
      return [
        {
          key: `master of ${name}`,
          what: `${name} has no master; in sync are ${group.inSync.map(({ brokerId }) => brokerId).join(', ') || 'none'}`,
          why: 'the group cannot accept messages',
          remedy: `start one of its in-sync replicas: ${group.inSync.map(({ brokerAddress }) => brokerAddress).join(', ')}; if they are permanently lost: mqadmin previewElection -a '${controllerList}' -b ${name}`,
        },
      ];
    const routed = members.find(({ brokerId }) => brokerId === 0)?.address;
    if (routed === group.masterAddress) return [];
    return [
      {
        key: `route of ${name}`,
        what: `the controllers made ${group.masterAddress} master of ${name}, but clients are sent to ${routed ?? 'no broker'}`,
        why: 'a broker that is not master rejects sends',
        remedy: `check that ${group.masterAddress} reaches the name servers ${nameServerList} (its namesrvAddr); restart it if it does; cluster ${cluster}`,
      },
    ];
  });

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
function hasExpiredLog(brokers: readonly BrokerSnapshot[], replica: string, master: string | undefined): boolean {
  const end = offsetOf(brokers, replica, 'commitLogMaxOffset');
  return end > 0 && end < offsetOf(brokers, master, 'commitLogMinOffset');
}

/** Reports replicas that are down or out of sync. */
export const inSync: Check = ({ replicaGroups, brokers, controllerList }) =>
  [...(replicaGroups ?? [])].flatMap(([name, group]) => {
    const cluster = brokers.find(({ brokerName }) => brokerName === name)?.cluster ?? '';
    return [...group.inSync, ...group.notInSync].flatMap(({ brokerId, brokerAddress, alive, learner }): Finding[] => {
      const isInSync = group.inSync.some((one) => one.brokerId === brokerId);
      if (alive && isInSync) return [];
      const left = group.inSync.length - (isInSync ? 1 : 0);
      const why = `${name} has ${left} ${left === 1 ? 'copy' : 'copies'} of new messages without it`;
      const key = `replica ${name}/${brokerId}`;
      if (alive && hasExpiredLog(brokers, brokerAddress, group.masterAddress))
        return [
          {
            key,
            what: `replica ${brokerId} of ${name} at ${brokerAddress} cannot catch up: the master has deleted the log that it needs next`,
            why,
            remedy: 'stop it, delete everything in its store directory except brokerIdentity, and start it',
          },
        ];
      // `learnersOf` shows its lag, and `replicationLag` reports a large one.
      if (alive && learner === true) return [];
      if (alive)
        return [
          {
            key,
            what: `replica ${brokerId} of ${name} at ${brokerAddress} is up, but is not in sync`,
            why,
            remedy: `mqadmin haStatus -b ${brokerAddress}; if it is not catching up, check its log`,
          },
        ];
      return [
        {
          key,
          what: `replica ${brokerId} of ${name} at ${brokerAddress} is down`,
          why,
          remedy: `start it; or, if it is permanently lost: mqadmin cleanBrokerMetadata -a '${controllerList}' -bn ${name} -c ${cluster} -b ${brokerId}`,
        },
      ];
    });
  });

/** Reports in-sync slaves that clients could not find after a failover. {@link masters} covers the master. */
export const registeredReplicas: Check = ({ replicaGroups, brokers, nameServers, nameServerList }) => {
  if (!nameServers.some(({ info }) => info !== undefined)) return [];
  return [...(replicaGroups ?? [])].flatMap(([name, { inSync: members, masterAddress }]) =>
    members
      .filter(({ alive, brokerAddress }) => alive && brokerAddress !== masterAddress)
      .filter(({ brokerAddress }) => !brokers.some(({ address }) => address === brokerAddress))
      .map(({ brokerId, brokerAddress }) => ({
        key: `registration of ${brokerAddress}`,
        what: `replica ${brokerId} of ${name} at ${brokerAddress} is up, but is not registered with the name servers`,
        why: 'it could not be checked, and clients will not find it if it becomes master',
        remedy: `check that its namesrvAddr is ${nameServerList}, and that it reaches them`,
      })),
  );
};

/** Reports brokers whose latest epoch differs from the controller's master epoch. */
export const epochs: Check = ({ replicaGroups, brokers }) =>
  brokers.flatMap(({ brokerName, address, epochs: cache }): Finding[] => {
    const masterEpoch = replicaGroups?.get(brokerName)?.masterEpoch;
    const newest = cache?.epochList.at(-1)?.epoch;
    if (masterEpoch === undefined || newest === undefined || newest === masterEpoch) return [];
    const isAhead = newest > masterEpoch;
    // A Java slave learns of an epoch only with its first message.
    const master = brokers.find((one) => one.address === replicaGroups?.get(brokerName)?.masterAddress);
    const next = master?.epochs?.epochList.find(({ epoch }) => epoch > newest);
    if (next?.startOffset === cache?.maxOffset && next?.startOffset === master?.epochs?.maxOffset) return [];
    return [
      {
        key: `epoch of ${address}`,
        what: `${address} is in epoch ${newest} of ${brokerName}, the controllers in ${masterEpoch}`,
        why: isAhead
          ? 'the controllers have lost state and may elect a replica that lacks messages'
          : 'it is not replicating from the current master',
        remedy: isAhead
          ? 'check that controllerStorePath of the controllers is the old one, before anything else is restarted'
          : `check that ${address} reaches the controllers and the master; restart it if it does`,
      },
    ];
  });

export const replicationLag: Check = ({ brokers }) =>
  brokers.flatMap(({ address, ha }) =>
    (ha?.master === true ? (ha.haConnectionInfo ?? []) : [])
      .filter(({ diff }) => diff > BEHIND_BYTES)
      .map(({ addr, diff }) => ({
        key: `lag of ${addr}`,
        what: `the slave ${addr} is ${Math.round(diff / MIB)} MiB behind its master ${address}`,
        why: 'it cannot become master, and causes heavy disk reads on the master',
        remedy: `mqadmin haStatus -b ${address} -i 5: if the difference grows, its network or disk is too slow`,
      })),
  );
