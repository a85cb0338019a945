import { finding, type Check, type Finding } from '../finding';
import { byLog } from '../log-position';
import type { BrokerSnapshot, Snapshot, UnlistedSnapshot } from '../snapshot';

/** Reports running brokers that the controllers do not list in their replica group. */
export const unlistedBrokers: Check = (cluster) => {
  const names = new Set(cluster.unlisted.map(({ brokerName }) => brokerName));
  return [...names].flatMap((name) => {
    const unlisted = cluster.unlisted.filter(({ brokerName }) => brokerName === name);
    return unadoptedGroup(cluster, name, unlisted) ?? unlisted.map((broker) => outsider(cluster, broker));
  });
};

/** Controllers that have lost their state adopt a group without a master only once all its replicas are running. */
function unadoptedGroup(
  { replicaGroups, controllerList }: Snapshot,
  name: string,
  unlisted: readonly UnlistedSnapshot[],
): Finding | undefined {
  if (replicaGroups?.has(name) || unlisted.some(({ ha }) => ha?.master)) return undefined;
  const [best] = unlisted
    .map((broker) => ({ ...broker, ...logOf(broker) }))
    .filter(({ brokerId, maxOffset }) => brokerId > 0 && maxOffset > 0)
    .sort(byLog);
  if (best === undefined) return undefined;
  const { brokerId: id, cluster, epoch, maxOffset: offset } = best;
  const addresses = unlisted.map(({ address }) => address).join(', ');
  const values = { name, addresses, id, cluster, epoch, offset, controllerList };
  return finding('group-unadopted', `adoption of ${name}`, values, [`group ${name}`, `registration of ${name}`]);
}

function outsider({ replicaGroups, brokers }: Snapshot, broker: UnlistedSnapshot): Finding {
  const { address, brokerName: name, reason: problem } = broker;
  const group = replicaGroups?.get(name);
  const master = brokers.find((one) => one.address === group?.masterAddress);
  const formerIds = group?.notInSync.filter(({ brokerAddress }) => brokerAddress === address) ?? [];
  const explains = [`epoch of ${address}`, ...formerIds.map(({ brokerId }) => `replica ${name}/${brokerId}`)];
  const key = `membership of ${address}`;
  if (master !== undefined && hasOtherHistory(broker, master)) {
    return finding('history-replaced', key, { address, name, master: master.address }, explains);
  }
  return finding('broker-unlisted', key, { address, name, problem }, explains);
}

const logOf = ({ epochs }: BrokerSnapshot) => ({
  epoch: epochs?.epochList.at(-1)?.epoch ?? -1,
  maxOffset: epochs?.maxOffset ?? -1,
});

/**
 * Whether the master's log cannot be a continuation of this broker's. A group that was founded again counts its epochs
 * and offsets from the start, and may have overtaken the old log. Its first record is still a different one.
 */
function hasOtherHistory(broker: BrokerSnapshot, master: BrokerSnapshot): boolean {
  if (logOf(broker).maxOffset <= 0 || master.epochs === undefined) return false;
  const isSame = (key: string): boolean => broker.status?.get(key) === master.status?.get(key);
  if (isSame('commitLogMinOffset')) return !isSame('earliestMessageTimeStamp');
  return byLog(logOf(broker), logOf(master)) < 0;
}
