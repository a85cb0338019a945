import type { MessageQueue } from '@batonmq/client/internals';
import { responseCodeOf } from '@batonmq/cluster-client';
import { textOf } from '@batonmq/host';
import type { ClientConnection, ConsumerConnection } from '@batonmq/protocol/internals';
import { ResponseCode } from '@batonmq/remoting';
import type { AdminApis } from '../admin-apis';
import { mapLimited } from '../concurrency';
import type { QueueProgress } from '../groups';
import { lagOf } from '../lag';
import { collect, type Reachability } from './reachability';

/** A group's backlog in one queue. */
export interface QueueDetail extends QueueProgress {
  /** In messages. */
  readonly lag: number;
  /** Age of the oldest unconsumed message; 0 without lag, undefined if the broker does not know it. */
  readonly lagMs: number | undefined;
  /** Client id of the member that reads the queue. Pop consumers own no queues. */
  readonly owner: string | undefined;
  /** Since when every reading has shown a backlog and this consumer offset, in epoch ms; undefined without lag. */
  readonly waitingSinceMs: number | undefined;
}

/** An online consumer, with what it reports about itself. */
export interface GroupMember extends ClientConnection {
  /** `topic: expression`, sorted. */
  readonly subscriptions: readonly string[];
  readonly queues: readonly MessageQueue[];
  /** Why it reported nothing. */
  readonly problem: string | undefined;
}

/** One consumer group in the replica groups that responded. */
export interface GroupDetail {
  readonly atMs: number;
  readonly lag: number;
  readonly queues: readonly QueueDetail[];
  readonly members: readonly GroupMember[];
  /** As the brokers know them; undefined if the group is offline. */
  readonly connection: Omit<ConsumerConnection, 'connectionSet'> | undefined;
  readonly unreachable: readonly string[];
}

const keyOf = ({ topic, brokerName, queueId }: MessageQueue): string => `${topic}@${brokerName}@${queueId}`;

export async function readGroup(
  admin: AdminApis,
  reach: Reachability,
  group: string,
  previous?: GroupDetail,
): Promise<GroupDetail> {
  const { items, unreachable } = await collect(await reach.sources(), async ({ address }) => {
    const [progress, connection] = await Promise.all([
      admin.groups.progressAt(address, group),
      admin.groups.connectionAt(address, group),
    ]);
    return [{ ...progress, address, connection, queues: await withDelays(admin, address, group, progress.queues) }];
  });
  const atMs = reach.host.clock.wallMs();
  const clients = new Map(
    items.flatMap(({ address, connection }) =>
      (connection?.connectionSet ?? []).map((client) => [client.clientId, { address, client }] as const),
    ),
  );
  const members = await Promise.all(
    [...clients.values()].map(({ address, client }) => readMember(admin, reach, address, group, client)),
  );
  const owners = new Map(members.flatMap(({ clientId, queues }) => queues.map((one) => [keyOf(one), clientId])));
  const earlier = new Map(previous?.queues.map((queue) => [keyOf(queue), queue]));
  const queues = items
    .flatMap((one) => one.queues)
    .map((queue) => {
      const before = earlier.get(keyOf(queue));
      const sinceMs = before?.consumerOffset === queue.consumerOffset ? before.waitingSinceMs : undefined;
      const lag = lagOf([queue]);
      return {
        ...queue,
        lag,
        owner: owners.get(keyOf(queue)),
        waitingSinceMs: lag > 0 ? (sinceMs ?? atMs) : undefined,
      };
    });
  return {
    atMs,
    lag: lagOf(queues),
    queues,
    members: members.sort((a, b) => (a.clientId < b.clientId ? -1 : 1)),
    connection: items.find(({ connection }) => connection)?.connection,
    unreachable,
  };
}

async function withDelays({ groups }: AdminApis, address: string, group: string, queues: readonly QueueProgress[]) {
  const lagging = new Set(queues.filter((queue) => lagOf([queue]) > 0).map(({ topic }) => topic));
  const delays = new Map(
    await mapLimited(lagging, async (topic) => {
      const ofTopic = await groups.delaysAt(address, group, topic).catch((error: unknown) => {
        if (responseCodeOf(error) !== ResponseCode.TOPIC_NOT_EXIST) throw error;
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
    return { ...client, subscriptions, queues: [...info.mqTable.keys()], problem: undefined };
  } catch (error) {
    return { ...client, subscriptions: [], queues: [], problem: textOf(error) };
  }
}
