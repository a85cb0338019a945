import { DLQ_PREFIX, RETRY_PREFIX, isSystemTopic } from '@batonmq/message';
import type { GroupConfig, LagSum, TopicConfig } from '@batonmq/protocol';
import type { AdminApis } from '../admin-apis';
import type { BrokerLocation } from '../cluster';
import { mapLimited } from '../concurrency';
import { isBuiltInGroup } from '../groups';
import { liteLagAt, liteParentOf, sumOfKnown } from './group-lags';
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
  /** In messages. Undefined if it has no offsets, as if it broadcasts, or if a lite group's is not measured yet. */
  readonly lag: number | undefined;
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
export async function listTopics({ rights }: AdminApis, sources: Sources): Promise<PartialList<TopicEntry>> {
  const { items, unreachable } = await collect(sources, async (broker) =>
    (await rights.topicsAt(broker.address)).map((config) => ({ broker, config })),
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

/** The requests per replica group grow only with the pages of its report, and with the lite groups. */
export async function listGroups(admin: AdminApis, sources: Sources): Promise<PartialList<GroupEntry>> {
  const { items, unreachable } = await collect(sources, ({ address }) => partsAt(admin, address));
  const byGroup = Map.groupBy(items, ({ config }) => config.groupName) as Map<string, [GroupPart, ...GroupPart[]]>;
  return { items: Array.from(byGroup.values(), entryOf).sort(byName), unreachable };
}

/** A consumer group in one replica group. */
interface GroupPart {
  readonly config: GroupConfig;
  readonly sums: LagSum[];
  /** Only of a lite group, whose offsets are not in `sums`. */
  liteLag?: number | undefined;
}

async function partsAt(admin: AdminApis, address: string): Promise<GroupPart[]> {
  const configs = await admin.rights.groupsAt(address);
  const parts = new Map<string, GroupPart>(configs.map((config) => [config.groupName, { config, sums: [] }]));
  for (const sum of await admin.rights.lagSumsAt(address, configs)) parts.get(sum.group)?.sums.push(sum);
  const liteParts = [...parts.values()].filter(({ config }) => liteParentOf(config) !== undefined);
  await mapLimited(liteParts, async (part) => {
    part.liteLag = await liteLagAt(admin, address, part.config.groupName);
  });
  return [...parts.values()];
}

function entryOf(parts: readonly [GroupPart, ...GroupPart[]]): GroupEntry {
  const [{ config }] = parts;
  const parent = liteParentOf(config);
  const sums = parts.flatMap((part) => part.sums);
  const total = (key: 'committed' | 'queues'): number => sums.reduce((all, sum) => all + sum[key], 0);
  const lag = sumOfKnown(parent === undefined ? sums.map((sum) => sum.lag) : parts.map(({ liteLag }) => liteLag));

  const topicLags = new Map<string, number>();
  for (const sum of sums) topicLags.set(sum.topic, (topicLags.get(sum.topic) ?? 0) + sum.lag);
  if (parent !== undefined && lag !== undefined) topicLags.set(parent, lag);
  return {
    name: config.groupName,
    isBuiltIn: isBuiltInGroup(config.groupName),
    config,
    lag,
    topicLags: [...topicLags],
    committed: total('committed'),
    queues: total('queues'),
    topics: [...topicLags.keys()].filter((topic) => !topic.startsWith(RETRY_PREFIX)).sort(),
  };
}
