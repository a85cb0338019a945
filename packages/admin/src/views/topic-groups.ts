import type { AdminApis } from '../admin-apis';
import { mapLimited } from '../concurrency';
import { isDenied } from '../errors';
import { lagOf } from '../lag';
import { collect, type PartialList, type Sources } from './reachability';

/** A consumer group of one topic. Both numbers are undefined if the user may not read the group. */
export interface TopicGroup {
  readonly name: string;
  /** Messages of this topic that the group has not acknowledged. */
  readonly lag: number | undefined;
  /** Connected consumers of the group. */
  readonly online: number | undefined;
}

export async function readTopicGroups(
  { groups }: AdminApis,
  sources: Sources,
  topic: string,
  names: readonly string[],
): Promise<PartialList<TopicGroup>> {
  const { items, unreachable } = await collect(sources, ({ address }) =>
    mapLimited(names, async (name) => {
      try {
        const [{ queues }, connection] = await Promise.all([
          groups.progressAt(address, name, topic),
          groups.connectionAt(address, name),
        ]);
        return { name, lag: lagOf(queues), clients: connection?.connectionSet ?? [] };
      } catch (error) {
        if (!isDenied(error)) throw error;
        return undefined;
      }
    }),
  );
  const groupOf = (name: string): TopicGroup => {
    const parts = items.flatMap((part) => (part?.name === name ? [part] : []));
    if (parts.length === 0) return { name, lag: undefined, online: undefined };
    const clientIds = new Set(parts.flatMap(({ clients }) => clients.map(({ clientId }) => clientId)));
    return { name, lag: parts.reduce((sum, { lag }) => sum + lag, 0), online: clientIds.size };
  };
  return { items: names.map(groupOf).sort((a, b) => (b.lag ?? -1) - (a.lag ?? -1)), unreachable };
}
