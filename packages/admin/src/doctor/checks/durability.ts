import { durabilityAdvice } from '@batonmq/protocol';
import { finding, type Check, type Finding } from '../finding';
import { shortList } from '../short-list';
import type { BrokerSnapshot, Snapshot } from '../snapshot';

const isLearner = ({ config }: BrokerSnapshot): boolean => config?.get('asyncLearner') === 'true';

/** Reports the settings with which a failover can lose acknowledged messages, once for each cluster. */
export const lossySettings: Check = (snapshot) => {
  const replicas = snapshot.brokers.filter(({ config }) => config?.get('enableControllerMode') === 'true');
  return [...new Set(replicas.map(({ cluster }) => cluster))].flatMap((cluster): Finding[] => {
    const own = replicas.filter((one) => one.cluster === cluster);
    const groupsByAdvice = new Map<string, string[]>();
    for (const name of new Set(own.map(({ brokerName }) => brokerName))) {
      const advice = adviceFor(
        snapshot,
        name,
        own.filter(({ brokerName }) => brokerName === name),
      ).join(', ');
      if (advice !== '') groupsByAdvice.getOrInsert(advice, []).push(name);
    }
    if (groupsByAdvice.size === 0) return [];
    const names = shortList([...groupsByAdvice.values()].flat());
    const settings = Array.from(groupsByAdvice, ([advice, groups]) => `${advice} (${shortList(groups)})`).join('; ');
    return [finding('failover-can-lose', `durability of ${cluster}`, { names, settings })];
  });
};

/** Says what a group guarantees whose replicas differ in `flushDiskType`, as they do during an upgrade. */
export const mixedFlushing: Check = ({ brokers }) => {
  const flushing = (type: string): BrokerSnapshot[] =>
    brokers.filter((one) => !isLearner(one) && one.config?.get('flushDiskType') === type);
  const syncing = new Set(flushing('SYNC_FLUSH').map(({ brokerName }) => brokerName));
  const lazy = new Map<string, string[]>();
  for (const { brokerName, address } of flushing('ASYNC_FLUSH')) {
    if (syncing.has(brokerName)) lazy.getOrInsert(brokerName, []).push(address);
  }
  return Array.from(lazy, ([name, addresses]) =>
    finding('flushing-differs', `flushDiskType of ${name}`, { name, addresses: addresses.join(', ') }),
  );
};

function adviceFor(
  { replicaGroups, controllers }: Snapshot,
  name: string,
  running: readonly BrokerSnapshot[],
): string[] {
  // Replicas that are down count too. They are counted by address, because a replaced store leaves its old id behind.
  const { inSync = [], notInSync = [] } = replicaGroups?.get(name) ?? {};
  const electable = new Set(
    [...inSync, ...notInSync].filter(({ learner }) => !learner).map(({ brokerAddress }) => brokerAddress),
  );
  for (const replica of running) {
    if (isLearner(replica)) electable.delete(replica.address);
    else electable.add(replica.address);
  }
  const advice = running
    .filter((one) => !isLearner(one))
    .flatMap(({ config }) => {
      const keys = {
        allAckInSyncStateSet: config?.get('allAckInSyncStateSet') === 'true',
        inSyncReplicas: Number(config?.get('inSyncReplicas') ?? 1),
      };
      return durabilityAdvice(keys, electable.size);
    });
  const isUnclean = controllers.some(({ config }) => config?.get('enableElectUncleanMaster') === 'true');
  const ofControllers = isUnclean && electable.size > 1 ? ['enableElectUncleanMaster=false on the controllers'] : [];
  return [...new Set(advice.sort()), ...ofControllers];
}
