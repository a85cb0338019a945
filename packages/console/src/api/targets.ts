import { isDeepStrictEqual } from 'node:util';
import type { BrokerLocation } from '@batonmq/admin';
import { textOf } from '@batonmq/host';
import { refusal } from '../refusals';
import type { Workspace } from '../workspace/workspace';

/**
 * The masters of the console's cluster.
 * @param cluster the cluster that the request names; any other than the console's is not found
 * @throws ConsoleError CLUSTER_ERROR if a replica group has none, or may have none, because it would miss the change
 */
export async function allMasters(workspace: Workspace, cluster?: string): Promise<BrokerLocation[]> {
  const [brokers, { groups, controllerProblem }] = await Promise.all([
    workspace.admin.brokers.find({ cluster }),
    workspace.seesCluster ? workspace.topology.get() : { groups: [], controllerProblem: undefined },
  ]);
  // The name servers drop a group whose brokers are all down; the topology still has it.
  const known = groups.filter((one) => one.cluster === (cluster ?? one.cluster));
  const masters = brokers.filter(({ brokerId }) => brokerId === 0);
  const vacant = [...brokers, ...known].find((one) => !masters.some(({ brokerName }) => brokerName === one.brokerName));
  if (vacant !== undefined) throw refusal('no-master', { name: vacant.brokerName });
  if (controllerProblem !== undefined && masters[0] !== undefined) {
    const { inventory } = await workspace.admin.coverageOf(masters[0].cluster);
    if (inventory.kind === 'failed') throw refusal('silent-controllers', { problem: inventory.problem });
  }
  return masters;
}

/**
 * The masters that have a topic.
 * @throws ConsoleError CLUSTER_ERROR if a replica group of their clusters has none: its topics are then unknown
 */
export async function mastersOfTopic(workspace: Workspace, topic: string): Promise<BrokerLocation[]> {
  const { topics } = workspace.admin;
  for (const cluster of await topics.clustersOf(topic)) await allMasters(workspace, cluster);
  return topics.masters(topic);
}

/** Whether a broker already has all these settings, so that creating it elsewhere completes an earlier attempt. */
export const hasSettings = (config: object, settings: object): boolean =>
  isDeepStrictEqual({ ...config }, { ...config, ...settings });

/** Applies a change to one broker after the other. If it fails halfway, the error says which brokers have it. */
export async function applyToEach<T extends { readonly address: string }>(
  brokers: readonly T[],
  change: (broker: T) => Promise<unknown>,
): Promise<void> {
  const changed: string[] = [];
  for (const broker of brokers) {
    await change(broker).catch((cause: unknown) => {
      if (changed.length === 0) throw cause;
      throw refusal('partly-changed', { addresses: changed.join(', '), problem: textOf(cause) }, cause);
    });
    changed.push(broker.address);
  }
}
