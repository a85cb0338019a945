import { responseCodeOf } from '@batonmq/cluster-client';
import type { TopicConfig } from '@batonmq/protocol';
import { ResponseCode } from '@batonmq/remoting';
import type { AdminApis } from '../admin-apis';
import { mapLimited } from '../concurrency';
import { sumOfDelayed, type DelayedCount } from '../delayed-count';
import { isDenied } from '../errors';
import type { QueueStatus } from '../topics';
import { kindOf, messageTypeOf, type TopicKind } from './catalog';
import { liteGroupsAt, sumOfKnown } from './group-lags';
import { collect, type PartialList, type Sources } from './reachability';

/** One topic in the replica groups that responded. */
export interface TopicDetail {
  /** Undefined if none responded. */
  readonly kind: TopicKind | undefined;
  readonly messageType: string | undefined;
  readonly configs: readonly (TopicConfig & { readonly brokerName: string })[];
  readonly queues: readonly QueueStatus[];
  /** Stored messages, and incoming ones per second. Undefined if no replica group responded. */
  readonly messages: number | undefined;
  readonly putTps: number | undefined;
  readonly delayed: DelayedCount;
  /** Consumer groups that have read, or subscribe to, the topic. */
  readonly groups: readonly string[];
  readonly unreachable: readonly string[];
}

const messagesIn = (queues: readonly QueueStatus[]): number =>
  queues.reduce((sum, { minOffset, maxOffset }) => sum + maxOffset - minOffset, 0);

export async function readTopic(admin: AdminApis, sources: Sources, topic: string): Promise<TopicDetail> {
  const { topics } = admin;
  const { items, unreachable } = await collect(sources, async (broker) => {
    const { address } = broker;
    const [config, status, groups, delayed] = await Promise.all([
      topics.config(address, topic),
      topics.statusAt(address, topic),
      topics.groupsAt(address, topic),
      topics.delayedAt(address, topic),
    ]);
    const liteGroups = messageTypeOf(config) === 'LITE' ? await liteGroupsAt(admin, address, topic) : [];
    return [{ broker, config, status, groups: [...groups, ...liteGroups], delayed }];
  });
  const [first] = items;
  return {
    kind: first && kindOf(topic, first.broker),
    messageType: first && messageTypeOf(first.config),
    configs: items.map(({ broker, config }) => ({ ...config, brokerName: broker.brokerName })),
    queues: items.flatMap(({ status }) => status.queues),
    messages: sumOfKnown(items.map(({ status }) => messagesIn(status.queues))),
    putTps: sumOfKnown(items.map(({ status }) => status.putTps)),
    delayed: sumOfDelayed(items.map(({ delayed }) => delayed)),
    groups: [...new Set(items.flatMap(({ groups }) => groups))].sort(),
    unreachable,
  };
}

/** Stored messages and incoming messages per second. */
export interface TopicSize {
  readonly name: string;
  readonly messages: number;
  readonly putTps: number;
}

export async function readTopicSizes(
  { topics }: AdminApis,
  sources: Sources,
  wanted: readonly { readonly name: string; readonly brokerNames: readonly string[] }[],
): Promise<PartialList<TopicSize>> {
  const { items, unreachable } = await collect(sources, ({ address, brokerName }) =>
    mapLimited(
      wanted.filter(({ brokerNames }) => brokerNames.includes(brokerName)),
      async ({ name }) => {
        try {
          return [{ name, ...(await topics.statusAt(address, name)) }];
        } catch (error) {
          // One topic that was just deleted, or that the user may not read, must not fail the whole list.
          if (isDenied(error) || responseCodeOf(error) === ResponseCode.TOPIC_NOT_EXIST) return [];
          throw error;
        }
      },
    ),
  );
  const sizes = new Map<string, TopicSize>();
  for (const { name, queues, putTps } of items.flat()) {
    const known = sizes.get(name);
    const messages = messagesIn(queues);
    sizes.set(name, { name, messages: (known?.messages ?? 0) + messages, putTps: (known?.putTps ?? 0) + putTps });
  }
  return { items: [...sizes.values()], unreachable };
}
