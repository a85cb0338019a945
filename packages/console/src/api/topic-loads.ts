import { isDenied } from '@batonmq/admin';
import type { PartialList, TopicEntry, TopicSize } from '@batonmq/admin/internals';
import type { Workspace } from '../workspace/workspace';

/** How busy a topic is. A value is undefined if it was not read. */
export interface TopicLoad {
  readonly messages: number | undefined;
  readonly putTps: number | undefined;
  /** Of the group that is furthest behind; undefined without a group. */
  readonly lag: number | undefined;
}

export const NOTHING = { items: [], unreachable: [] };

/** The largest lag in each topic. Empty for a user who may not list the groups. */
export async function topicLags({ groups }: Workspace): Promise<PartialList<[topic: string, lag: number]>> {
  const { items, unreachable } = await groups
    .get()
    .catch((error: unknown) => (isDenied(error) ? NOTHING : Promise.reject(error)));
  const lags = new Map<string, number>();
  for (const group of items.filter(({ isBuiltIn }) => !isBuiltIn)) {
    for (const [topic, lag] of group.topicLags) lags.set(topic, Math.max(lag, lags.get(topic) ?? 0));
  }
  return { items: [...lags], unreachable };
}

export function withLoads(
  topics: PartialList<TopicEntry>,
  sizes: PartialList<TopicSize>,
  lags: PartialList<[topic: string, lag: number]>,
): PartialList<TopicEntry & TopicLoad> {
  const sizeByName = new Map(sizes.items.map((size) => [size.name, size]));
  const lagByName = new Map(lags.items);
  const items = topics.items.map((topic) => {
    const size = sizeByName.get(topic.name);
    return { ...topic, messages: size?.messages, putTps: size?.putTps, lag: lagByName.get(topic.name) };
  });
  return { items, unreachable: [...new Set([topics, sizes, lags].flatMap(({ unreachable }) => unreachable))] };
}
