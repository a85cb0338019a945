import { finding, type Check, type Finding } from '../finding';
import type { Snapshot } from '../snapshot';
import { hasNoNameServer } from './name-servers';

export const clusterOf = ({ clusters, brokers }: Snapshot, name: string): string =>
  clusters?.get(name) ?? brokers.find(({ brokerName }) => brokerName === name)?.cluster ?? '<cluster>';

/** Compares the replica groups that should exist with the registered brokers. */
export const registeredGroups: Check = (snapshot) => {
  if (snapshot.brokerNames.length > 0) return snapshot.brokerNames.flatMap((name) => checkGroup(snapshot, name) ?? []);
  if (hasNoNameServer(snapshot) || snapshot.nameServers.some(({ denial }) => denial !== undefined)) return [];
  return [finding('no-brokers', 'brokers', { nameServerList: snapshot.nameServerList })];
};

function checkGroup(snapshot: Snapshot, name: string): Finding | undefined {
  const { brokers, cutOff, replicaGroups, controllerList } = snapshot;
  const key = `group ${name}`;
  const registered = brokers.filter(({ brokerName }) => brokerName === name);
  const group = replicaGroups?.get(name);

  if (group !== undefined) {
    const replicas = [...group.inSync, ...group.notInSync];
    if (registered.length > 0 || replicas.some(({ alive, brokerAddress }) => alive || cutOff.has(brokerAddress))) {
      return undefined;
    }
    return finding(
      'group-down',
      key,
      {
        name,
        addresses: replicas.map(({ brokerAddress }) => brokerAddress).join(', '),
        controllerList,
        cluster: clusterOf(snapshot, name),
      },
      [`master of ${name}`, `route of ${name}`, ...replicas.map(({ brokerId }) => `replica ${name}/${brokerId}`)],
    );
  }

  if (replicaGroups !== undefined && registered.some(({ config }) => config?.get('enableControllerMode') === 'true')) {
    return finding('group-unknown', key, { controllerList, name });
  }
  if (hasNoNameServer(snapshot) || registered.some(({ brokerId }) => brokerId === 0)) return undefined;
  return finding('master-unregistered', `registration of ${name}`, { name });
}

/** A check that could not run has not passed. */
export const completeness: Check = ({ unchecked }) =>
  [...unchecked].map(([subject, problem]) => finding('unchecked', `unchecked ${subject}`, { subject, problem }));
