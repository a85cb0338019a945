import { isSecretKey } from '@batonmq/admin/internals';
import * as v from 'valibot';
import { refusal } from '../refusals';
import type { Workspace } from '../workspace/workspace';
import { clusterEndpoint, text } from './endpoint';

const input = v.strictObject({ address: text });

/** The console connects only to nodes that the cluster names. */
export async function replicaAt({ topology }: Workspace, address: string) {
  for (const { replicas, ...group } of (await topology.get()).groups) {
    const replica = replicas.find((one) => one.address === address);
    if (replica !== undefined) return { group, replica };
  }
  throw refusal('no-broker', { address });
}

export const brokerQueries = {
  /** From the topology, so it also works while the broker is down. */
  broker: clusterEndpoint(input, (workspace, { address }) => replicaAt(workspace, address)),

  /** The replication connections of a master. */
  brokerSlaves: clusterEndpoint(input, async (workspace, { address }) => {
    await replicaAt(workspace, address);
    return { slaves: (await workspace.admin.brokers.haStatus(address)).haConnectionInfo };
  }),

  brokerConfig: clusterEndpoint(input, async (workspace, { address }) => {
    await replicaAt(workspace, address);
    const settings = [...(await workspace.admin.brokers.config(address))]
      .filter(([key]) => !isSecretKey(key))
      .map(([key, value]) => ({ key, value }));
    return { settings: settings.sort((a, b) => (a.key < b.key ? -1 : 1)) };
  }),

  /** The number of connected producers, by group. */
  brokerProducers: clusterEndpoint(input, async (workspace, { address }) => {
    await replicaAt(workspace, address);
    const groups = Object.entries(await workspace.admin.brokers.producers(address));
    return { groups: groups.map(([name, clients]) => ({ name, clients: clients.length })) };
  }),
};
