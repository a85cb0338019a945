import type { MessageQueue } from '@batonmq/client/internals';
import { responseCodeOf } from '@batonmq/cluster-client';
import { textOf } from '@batonmq/host';
import { canonicalFilter, type ClientConnection, type ConsumerConnection, type GroupConfig } from '@batonmq/protocol';
import { ResponseCode } from '@batonmq/remoting';
import type { AdminApis } from '../admin-apis';
import { mapLimited } from '../concurrency';
import { isDenied } from '../errors';
import type { QueueProgress } from '../groups';
import { lagOf } from '../lag';
import { knownLiteBacklogAt, mergeLiteBacklogs, type LiteBacklog } from '../lite-backlog';
import { queueKey, withObservedWaits } from '../queue-waits';
import { liteParentOf, sumOfKnown } from './group-lags';
import { collect, type Reachability } from './reachability';

/** Each takes a request, and a group may read a million LMQs. The age in further topics stays unknown. */
const MAX_TIMED_TOPICS = 1000;

/** A group's backlog in one queue. */
export interface QueueDetail extends QueueProgress {
  /** In messages. */
  readonly lag: number;
  /** Age of the oldest unconsumed message; 0 without lag, undefined if the broker does not know it. */
  readonly lagMs: number | undefined;
  /** Client id of the member that reads the queue. Pop consumers own no queues. */
  readonly owner: string | undefined;
}

/** An online consumer, with what it reports about itself. */
export interface GroupMember extends ClientConnection {
  /** `topic: expression`, sorted. */
  readonly subscriptions: readonly string[];
  /** The same by topic, in a form that is equal for equivalent filters. */
  readonly filters: Readonly<Record<string, string>>;
  readonly queues: readonly MessageQueue[];
  /** Those of its queues whose handler may be running with several messages. */
  readonly batchQueues?: readonly MessageQueue[];
  /** Why it reported nothing. */
  readonly problem: string | undefined;
}

/** One consumer group in the replica groups that responded. */
export interface GroupDetail {
  readonly atMs: number;
  /** That of the first replica group that has offsets of the group. */
  readonly cluster: string;
  /** In messages. Undefined if the group has no offsets or broadcasts, or if a lite group's is not measured yet. */
  readonly lag: number | undefined;
  /** Age of the oldest unconsumed message; undefined unless it is known in every queue. */
  readonly lagMs: number | undefined;
  /** The parent topic of a lite group, which has no offsets by queue. */
  readonly liteParent: string | undefined;
  readonly lite?: LiteBacklog | undefined;
  readonly queues: readonly QueueDetail[];
  readonly members: readonly GroupMember[];
  /** As the brokers know them; undefined if the group is offline. */
  readonly connection: Omit<ConsumerConnection, 'connectionSet'> | undefined;
  readonly unreachable: readonly string[];
}

/** What one broker knows of a group's members. */
export interface OnlineAt {
  readonly address: string;
  readonly connection: ConsumerConnection | undefined;
}

export async function readGroup(
  admin: AdminApis,
  reach: Reachability,
  group: string,
  previous?: GroupDetail,
  config?: GroupConfig,
): Promise<GroupDetail> {
  const liteParent = liteParentOf(config);
  const { items, unreachable } = await collect(await reach.sources(), async (source) => {
    const { address, cluster } = source;
    const [progress, connection] = await Promise.all([
      admin.groups.progressAt(address, group, undefined, true),
      admin.groups.connectionAt(address, group, true),
    ]);
    const queues = await withDelays(admin, address, group, progress.queues);
    const lite = liteParent === undefined ? undefined : await knownLiteBacklogAt(admin, source, group, liteParent);
    return [{ address, cluster, connection, queues, lite }];
  });

  const atMs = reach.host.clock.wallMs();
  const members = await readMembers(admin, reach, group, items);
  const owners = new Map(members.flatMap(({ clientId, queues }) => queues.map((one) => [queueKey(one), clientId])));
  const current = items
    .flatMap((one) => one.queues)
    .map((queue) => ({ ...queue, lag: lagOf([queue]), owner: owners.get(queueKey(queue)) }));
  const queues = previous?.connection ? withObservedWaits(current, previous.queues, atMs - previous.atMs) : current;
  const connection = mergeConnections(items);
  // Members that broadcast keep their own offsets, so any at the brokers are those of earlier members.
  const counted = connection?.messageModel === 'BROADCASTING' || liteParent !== undefined ? [] : queues;
  const lite = mergeLiteBacklogs(items.map((one) => one.lite));
  const ages = lite?.lag === undefined ? counted.map(({ lagMs }) => lagMs) : [lite.lag === 0 ? 0 : lite.oldest?.lagMs];

  return {
    atMs,
    cluster: items.find((one) => one.queues.length > 0)?.cluster ?? '',
    lag: liteParent === undefined ? sumOfKnown(counted.map(({ lag }) => lag)) : lite?.lag,
    lagMs:
      ages.length === 0 || ages.includes(undefined) ? undefined : (ages as number[]).reduce((a, b) => Math.max(a, b)),
    liteParent,
    lite,
    queues,
    members: members.sort((a, b) => (a.clientId < b.clientId ? -1 : 1)),
    connection,
    unreachable,
  };
}

/** Clients send heartbeats only to the brokers of their topics, so each broker may know other members. */
export function mergeConnections(online: readonly OnlineAt[]): ConsumerConnection | undefined {
  const all = online.flatMap(({ connection }) => connection ?? []);
  const [largest] = all.toSorted((a, b) => b.connectionSet.length - a.connectionSet.length);
  if (largest === undefined) return undefined;
  const isCompared = all.every(({ differingTopics }) => differingTopics !== undefined);
  return {
    ...largest,
    subscriptionTable: Object.fromEntries(all.flatMap(({ subscriptionTable }) => Object.entries(subscriptionTable))),
    differingTopics: isCompared ? [...new Set(all.flatMap(({ differingTopics = [] }) => differingTopics))] : undefined,
  };
}

/** Asks each member about itself, through a broker that knows it. */
export function readMembers(
  admin: AdminApis,
  reach: Reachability,
  group: string,
  online: readonly OnlineAt[],
): Promise<GroupMember[]> {
  const clients = new Map(
    online.flatMap(({ address, connection }) =>
      (connection?.connectionSet ?? []).map((client) => [client.clientId, { address, client }] as const),
    ),
  );
  return Promise.all(
    [...clients.values()].map(({ address, client }) => readMember(admin, reach, address, group, client)),
  );
}

async function withDelays({ groups }: AdminApis, address: string, group: string, queues: readonly QueueProgress[]) {
  const lagging = new Set(queues.filter((queue) => lagOf([queue]) > 0).map(({ topic }) => topic));
  const delays = new Map(
    await mapLimited([...lagging].slice(0, MAX_TIMED_TOPICS), async (topic) => {
      const ofTopic = await groups.delaysAt(address, group, topic).catch((error: unknown) => {
        // A group may consume a topic of another team, on which the user has no rights.
        if (responseCodeOf(error) !== ResponseCode.TOPIC_NOT_EXIST && !isDenied(error)) throw error;
      });
      return [topic, ofTopic ?? undefined] as const;
    }),
  );
  return queues.map((queue) => ({
    ...queue,
    lagMs: lagOf([queue]) > 0 ? delays.get(queue.topic)?.get(queue.queueId) : 0,
  }));
}

async function readMember(
  { groups }: AdminApis,
  reach: Reachability,
  address: string,
  group: string,
  client: ClientConnection,
): Promise<GroupMember> {
  try {
    const info = await reach.promptly(groups.runningInfo(address, group, client.clientId, false));
    const subscriptions = info.subscriptionSet.map(({ topic, subString }) => `${topic}: ${subString}`).sort();
    const filters = Object.fromEntries(info.subscriptionSet.map((one) => [one.topic, canonicalFilter(one)]));
    const queues = [...info.mqTable.keys()];
    // Our client names the queues. Java's reports only its settings.
    const properties = (info.properties ?? {}) as Record<string, unknown>;
    const named = new Set(String(properties['PROP_QUEUES_IN_BATCH']).split(','));
    const takesBatches = Number(properties['consumeMessageBatchMaxSize']) > 1;
    const batchQueues = queues.filter(
      (one) => takesBatches || named.has(`${one.topic}@${one.brokerName}@${one.queueId}`),
    );
    return { ...client, subscriptions, filters, queues, batchQueues, problem: undefined };
  } catch (error) {
    return { ...client, subscriptions: [], filters: {}, queues: [], problem: textOf(error) };
  }
}
