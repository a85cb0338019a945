import { codeOf } from '@batonmq/host';
import { DLQ_PREFIX } from '@batonmq/message';
import type { AdminApis } from '../admin-apis';
import { mergeCoverages, type ClusterCoverage } from '../cluster-coverage';
import { isDenied } from '../errors';
import { mayHave } from '../may-have';

interface Deps extends Pick<AdminApis, 'topics' | 'brokers' | 'groups'> {
  coverageOf(cluster: string): Promise<ClusterCoverage>;
}

/** What a read of a whole topic cannot reach. It is complete if both are empty. */
export interface UnreadGroups {
  /** The replica groups without a master. They are in no route, or are read from a slave that may be behind. */
  readonly missed: readonly string[];
  /** Why the controllers have not told whether there are such groups, although they should have. */
  readonly problem: string | undefined;
}

const unlessUnrouted = <T>(reading: Promise<T>): Promise<T | undefined> =>
  reading.catch((error: unknown) => (codeOf(error) === 'NO_ROUTE' ? undefined : Promise.reject(error)));

export async function unreadGroups(admin: Deps, topic: string): Promise<UnreadGroups> {
  const clusters = await clustersThatMayHave(admin, topic);
  const { missed, inventory } = mergeCoverages(await Promise.all(clusters.map((one) => admin.coverageOf(one))));
  const route = await unlessUnrouted(admin.topics.route(topic));
  const masterless = [...(route?.brokers.values() ?? [])].filter(({ addresses }) => !addresses.has(0));
  return {
    missed: [...new Set([...missed, ...masterless.map(({ brokerName }) => brokerName)])],
    problem: inventory.kind === 'failed' ? inventory.problem : undefined,
  };
}

/** A topic without a route may be on a group that is down. A dead-letter topic is where its consumer group is. */
export async function clustersThatMayHave(admin: Omit<Deps, 'coverageOf'>, topic: string): Promise<string[]> {
  const routed = await unlessUnrouted(admin.topics.clustersOf(topic));
  if (routed !== undefined) return routed;
  if (!topic.startsWith(DLQ_PREFIX)) {
    const brokers = await admin.brokers
      .find()
      .catch((error: unknown) => (codeOf(error) === 'NOT_FOUND' || isDenied(error) ? [] : Promise.reject(error)));
    return [...new Set(brokers.map(({ cluster }) => cluster))];
  }

  const masters = await admin.brokers.masters({});
  const group = topic.slice(DLQ_PREFIX.length);
  const holders = await mayHave(masters, (address) => admin.groups.findConfig(address, group));
  return [...new Set(holders.map(({ cluster }) => cluster))];
}
