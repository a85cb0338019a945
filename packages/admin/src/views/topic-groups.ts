import type { AdminApis } from '../admin-apis';
import { mapLimited } from '../concurrency';
import { isDenied } from '../errors';
import { lagOf } from '../lag';
import { knownLiteBacklogAt } from '../lite-backlog';
import { liteGroupsAt, sumOfKnown } from './group-lags';
import { collect, type PartialList, type Sources } from './reachability';

/** A consumer group of one topic. Both numbers are undefined if the user may not read the group. */
export interface TopicGroup {
  readonly name: string;
  /** Messages of this topic that the group has not acknowledged. Also undefined if the group broadcasts. */
  readonly lag: number | undefined;
  /** Connected consumers of the group. Also undefined if only a missing replica group can have some. */
  readonly online: number | undefined;
}

export async function readTopicGroups(
  admin: AdminApis,
  sources: Sources,
  topic: string,
  names: readonly string[],
  isParent: boolean,
): Promise<PartialList<TopicGroup>> {
  const { items, unreachable } = await collect(sources, async (source) => {
    const { address } = source;
    const liteGroups = isParent ? await liteGroupsAt(admin, address, topic) : [];
    return mapLimited(names, async (name) => {
      try {
        if (liteGroups.includes(name)) {
          const lite = await knownLiteBacklogAt(admin, source, name, topic);
          return { name, lag: lite?.lag, clients: lite?.clients ?? [] };
        }
        const [{ queues }, connection] = await Promise.all([
          admin.groups.progressAt(address, name, topic),
          admin.groups.connectionAt(address, name),
        ]);
        const clients = connection?.connectionSet.map(({ clientId }) => clientId) ?? [];
        return { name, lag: connection?.messageModel === 'BROADCASTING' ? undefined : lagOf(queues), clients };
      } catch (error) {
        if (!isDenied(error)) throw error;
        return undefined;
      }
    });
  });
  const groupOf = (name: string): TopicGroup => {
    const parts = items.flatMap((part) => (part?.name === name ? [part] : []));
    if (parts.length === 0) return { name, lag: undefined, online: undefined };
    const clientIds = new Set(parts.flatMap(({ clients }) => clients));
    return {
      name,
      lag: sumOfKnown(parts.map(({ lag }) => lag)),
      online: clientIds.size || (unreachable.length === 0 ? 0 : undefined),
    };
  };
  return { items: names.map(groupOf).sort((a, b) => (b.lag ?? -1) - (a.lag ?? -1)), unreachable };
}
