import type { GroupConfig } from '@batonmq/protocol';
import { finding, type Check } from '../finding';
import { shortList } from '../short-list';
import type { GroupSnapshot } from '../snapshot';

type Copies = NonNullable<GroupSnapshot['copies']>;

interface RetryPolicy {
  readonly type?: string;
  readonly customizedRetryPolicy?: { readonly next?: unknown };
  readonly exponentialRetryPolicy?: Readonly<Record<string, unknown>>;
}

/** The settings that a proxy applies to all brokers of a topic, with their defaults. */
const COMPARED: Readonly<Record<string, (config: GroupConfig) => unknown>> = {
  consumeMessageOrderly: (config) => config['consumeMessageOrderly'] ?? false,
  retryMaxTimes: (config) => config['retryMaxTimes'] ?? 16,
  groupRetryPolicy(config) {
    const { type, customizedRetryPolicy, exponentialRetryPolicy } = (config['groupRetryPolicy'] ?? {}) as RetryPolicy;
    const { initial, max, multiplier } = exponentialRetryPolicy ?? {};
    return JSON.stringify(type === 'EXPONENTIAL' ? { initial, max, multiplier } : customizedRetryPolicy?.next);
  },
};

export const groupSettings: Check = ({ groups }) =>
  groups.flatMap((one) => {
    const copies = setsOf(one).find((set) => differingKeys(set).length > 0);
    if (copies === undefined) return [];
    const { group } = one;
    const names = shortList(copies.map(({ brokerName }) => brokerName));
    const keys = differingKeys(copies).join(', ');
    return finding('group-settings-differ', `settings of ${group}`, { group, names, keys });
  });

const differingKeys = (copies: Copies): string[] =>
  Object.entries(COMPARED)
    .filter(([, valueOf]) => new Set(copies.map(({ config }) => valueOf(config))).size > 1)
    .map(([key]) => key);

/** The copies that must agree: those at the brokers of each topic, or in each cluster if the group has read none. */
function setsOf({ copies = [], queues }: GroupSnapshot): Copies[] {
  const brokersByTopic = new Map<string, Set<string>>();
  for (const { topic, brokerName } of queues) {
    if (!topic.startsWith('%')) brokersByTopic.getOrInsert(topic, new Set()).add(brokerName);
  }
  if (brokersByTopic.size > 0) {
    return Array.from(brokersByTopic.values(), (names) => copies.filter(({ brokerName }) => names.has(brokerName)));
  }
  const clusters = new Set(copies.map(({ cluster }) => cluster));
  return Array.from(clusters, (name) => copies.filter(({ cluster }) => cluster === name));
}
