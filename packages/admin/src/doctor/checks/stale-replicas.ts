import type { EpochCache } from '@batonmq/protocol';
import { finding, type Check, type Finding } from '../finding';

/** The SyncStateSet has all acknowledged messages. It does not after its members were restored from an older backup. */
export const staleReplicas: Check = ({ replicaGroups, brokers, controllerList }) =>
  [...(replicaGroups ?? [])].flatMap(([name, group]): Finding[] => {
    const withLogs = (replicas: typeof group.inSync) =>
      replicas.flatMap(({ brokerId, brokerAddress }) => {
        const broker = brokers.find((one) => one.address === brokerAddress);
        return broker?.epochs === undefined ? [] : [{ ...broker, brokerId, log: broker.epochs }];
      });

    const hasMaster = group.masterAddress !== undefined;
    const members = withLogs(group.inSync);
    const outsiders = withLogs(group.notInSync);
    const [ahead] = outsiders
      .filter(({ log }) => members.every((member) => lacksMessages(member.log, log, hasMaster)))
      .sort((a, b) => lastEpoch(b.log) - lastEpoch(a.log) || b.log.maxOffset - a.log.maxOffset);
    const [stale] = members;
    if (ahead === undefined || stale === undefined) return [];

    const { brokerId: id, address, cluster } = ahead;
    const end = { epoch: lastEpoch(ahead.log), offset: ahead.log.maxOffset };
    const values = { ...end, staleId: stale.brokerId, name, id, address, cluster, controllerList };
    return [
      finding(hasMaster ? 'stale-master' : 'stale-candidates', `stale replicas of ${name}`, values, [
        `master of ${name}`,
        `replica ${name}/${id}`,
        ...(hasMaster ? [ahead] : [...members, ...outsiders]).map((one) => `epoch of ${one.address}`),
      ]),
    ];
  });

const lastEpoch = ({ epochList }: EpochCache): number => epochList.at(-1)?.epoch ?? -1;

/** Under a master, logs of the same epoch are not compared: they grow, and were read at different times. */
function lacksMessages(member: EpochCache, other: EpochCache, hasMaster: boolean): boolean {
  const later = member.epochList.find(({ epoch }) => epoch > lastEpoch(other));
  if (hasMaster !== (later !== undefined)) return false;
  return (later?.startOffset ?? member.maxOffset) < (other.acknowledgedOffset ?? -1);
}
