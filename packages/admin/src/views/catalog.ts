import { DLQ_PREFIX, RETRY_PREFIX, isSystemTopic } from '@batonmq/message';
import type { GroupConfig, LagSum, TopicConfig } from '@batonmq/protocol';
import type { AdminApis } from '../admin-apis';
import type { BrokerLocation } from '../cluster';
import { isBuiltInGroup } from '../groups';
import { collect, type PartialList, type Sources } from './reachability';

/** Who created a topic: an application, or a broker for one of three purposes. */
export type TopicKind = 'application' | 'retry' | 'deadLetter' | 'system';

/** A topic over all replica groups. Settings other than the queue count are those of the first group. */
export interface TopicEntry {
  readonly name: string;
  readonly kind: TopicKind;
  /** The attribute `message.type`, such as `FIFO`; `UNSPECIFIED` if it is not set. */
  readonly messageType: string;
  /** Bit mask: 2 writable, 4 readable. */
  readonly perm: number;
  /** Readable queues. */
  readonly queues: number;
  readonly brokerNames: readonly string[];
}

/** A consumer group over all replica groups. `config` is that of the first one. */
export interface GroupEntry {
  readonly name: string;
  readonly isBuiltIn: boolean;
  readonly config: GroupConfig;
  /** In messages. */
  readonly lag: number;
  /** The parts of `lag`, with one entry for each topic in which it has offsets. */
  readonly topicLags: readonly (readonly [topic: string, lag: number])[];
  /** The sum of its consumer offsets, and the number of queues in that sum. */
  readonly committed: number;
  readonly queues: number;
  /** The topics in which it has offsets, without retry topics. */
  readonly topics: readonly string[];
}

export function kindOf(topic: string, { cluster, brokerName }: BrokerLocation): TopicKind {
  if (topic.startsWith(RETRY_PREFIX)) return 'retry';
  if (topic.startsWith(DLQ_PREFIX)) return 'deadLetter';
  const isSystem = isSystemTopic(topic) || [cluster, brokerName, `${cluster}_REPLY_TOPIC`].includes(topic);
  return isSystem ? 'system' : 'application';
}

export const messageTypeOf = ({ attributes }: TopicConfig): string => attributes?.['message.type'] ?? 'UNSPECIFIED';

const byName = (a: { name: string }, b: { name: string }): number => (a.name < b.name ? -1 : 1);

/** One request per replica group, however many topics there are. */
export async function listTopics({ topics }: AdminApis, sources: Sources): Promise<PartialList<TopicEntry>> {
  const { items, unreachable } = await collect(sources, async (broker) =>
    (await topics.configs(broker.address)).map((config) => ({ broker, config })),
  );
  const entries = new Map<string, TopicEntry>();
  for (const { broker, config } of items) {
    const { topicName: name, perm, readQueueNums } = config;
    const known = entries.get(name);
    entries.set(name, {
      ...(known ?? { name, kind: kindOf(name, broker), messageType: messageTypeOf(config), perm }),
      queues: (known?.queues ?? 0) + readQueueNums,
      brokerNames: [...(known?.brokerNames ?? []), broker.brokerName],
    });
  }
  return { items: [...entries.values()].sort(byName), unreachable };
}

/** The requests per replica group grow only with the pages of its report. */
export async function listGroups({ groups, brokers }: AdminApis, sources: Sources): Promise<PartialList<GroupEntry>> {
  const { items, unreachable } = await collect(sources, async ({ address }) => {
    const [configs, sums] = await Promise.all([groups.configs(address), brokers.lagSums(address)]);
    const byGroup = new Map(configs.map((config) => [config.groupName, { config, sums: [] as LagSum[] }]));
    for (const sum of sums) byGroup.get(sum.group)?.sums.push(sum);
    return [...byGroup.values()];
  });
  const entries = new Map<string, GroupEntry>();
  for (const { config, sums } of items) {
    const name = config.groupName;
    const known = entries.get(name);
    const total = (key: 'lag' | 'committed' | 'queues'): number =>
      sums.reduce((all, sum) => all + sum[key], known?.[key] ?? 0);
    const topicLags = new Map(known?.topicLags);
    for (const { topic, lag } of sums) topicLags.set(topic, (topicLags.get(topic) ?? 0) + lag);
    entries.set(name, {
      ...(known ?? { name, isBuiltIn: isBuiltInGroup(name), config }),
      lag: total('lag'),
      topicLags: [...topicLags],
      committed: total('committed'),
      queues: total('queues'),
      topics: [...topicLags.keys()].filter((topic) => !topic.startsWith(RETRY_PREFIX)).sort(),
    });
  }
  return { items: [...entries.values()].sort(byName), unreachable };
}
