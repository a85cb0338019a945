import { inBatches, type MessageQueue } from '@batonmq/client/internals';
import { ClientError, responseCodeOf } from '@batonmq/cluster-client';
import { textOf } from '@batonmq/host';
import { DLQ_PREFIX, RETRY_PREFIX } from '@batonmq/message';
import {
  PAGE_ROWS,
  Requests,
  type GroupConfig,
  type ClientConnection,
  type ConsumerConnection,
  type ConsumerRunningInfo,
  type QueueBacklog,
  type QueueTrend,
} from '@batonmq/protocol';
import {
  ResponseCode,
  type OutgoingRequest,
  type Reply,
  type RequestType,
  type RequestHeader,
} from '@batonmq/remoting';
import type { AdminRpc } from './admin-rpc';
import { mastersOf, type BrokerSelector } from './cluster';
import { mapLimited } from './concurrency';
import { pagesOf, type Paging } from './pages';
import { TopicAdmin, queuesOfTable } from './topics';
import { isDenied } from './errors';

/** A group's offsets in one queue. */
export interface QueueProgress extends MessageQueue {
  /** End of the queue. */
  readonly brokerOffset: number;
  readonly consumerOffset: number;
  readonly pullOffset: number;
  /** Store time of the last consumed message, in epoch ms; 0 if there is none or it was deleted. */
  readonly lastTimestamp: number;
  /** RocketMQ's brokers do not report it. Their lag is `brokerOffset - consumerOffset`, without unacknowledged pops. */
  readonly backlog?: QueueBacklog | undefined;
  /** In health checks: for how long `consumerOffset` has not moved although the online group has a backlog. */
  readonly waitedMs?: number | undefined;
  /** In health checks: the longest recent wait after which the group did move on. */
  readonly usualWaitMs?: number | undefined;
  /** In health checks: how the online group's backlog has developed. RocketMQ's brokers do not report it. */
  readonly trend?: QueueTrend | undefined;
}

/**
 * A group's offsets in all queues, and its messages per second.
 * @source ConsumeStats
 */
export interface ConsumeProgress {
  readonly queues: readonly QueueProgress[];
  readonly consumeTps: number;
}

/** An online consumer with its running info, or the error from querying it. */
export type ConsumerState = ClientConnection & ({ readonly info: ConsumerRunningInfo } | { readonly problem: string });

const BUILT_IN_PREFIXES = ['CID_RMQ_SYS_', 'CID_SYS_RMQ_', 'CID_ONSAPI_'];
const BUILT_IN_GROUPS = new Set([
  'CID_ONS-HTTP-PROXY',
  'CID_DefaultHeartBeatSyncerTopic',
  'TOOLS_CONSUMER',
  'TOOLS_PRODUCER',
  'FILTERSRV_CONSUMER',
  'SELF_TEST_C_GROUP',
  'SELF_TEST_P_GROUP',
  'SCHEDULE_CONSUMER',
  'DEFAULT_CONSUMER',
]);

/** Whether brokers create the group for their own use, or for tools. Applications use similar names. */
export const isBuiltInGroup = (group: string): boolean =>
  BUILT_IN_GROUPS.has(group) || BUILT_IN_PREFIXES.some((prefix) => group.startsWith(prefix));

const merged = (responses: readonly ConsumeProgress[]): ConsumeProgress => ({
  queues: responses.flatMap(({ queues }) => queues),
  consumeTps: responses.reduce((sum, { consumeTps }) => sum + consumeTps, 0),
});

/** Manages consumer and producer groups: settings, members and offsets. */
export class GroupAdmin {
  constructor(private readonly rpc: AdminRpc) {}

  /** All groups with their settings at one broker. */
  async configs(address: string): Promise<GroupConfig[]> {
    const { subscriptionGroupTable } = await this.rpc.json(
      address,
      'the consumer groups',
      Requests.GetAllSubscriptionGroupConfig,
      {},
    );
    return Object.values(subscriptionGroupTable);
  }

  /** A group's settings at one broker; undefined if it has none. Needs rights only on that group. @internal */
  findConfig(address: string, group: string): Promise<GroupConfig | undefined> {
    return this.configFinder(address)(group);
  }

  /** Whether one of the selected masters has the group. @internal */
  async exists(group: string, selector: BrokerSelector = {}): Promise<boolean> {
    const configs = await mapLimited(await mastersOf(this.rpc, selector), ({ address }) =>
      this.findConfig(address, group),
    );
    return configs.some((config) => config !== undefined);
  }

  /**
   * Like `findConfig`, for many groups. The list of all groups is tried first, once, because a Java broker creates a
   * missing group that it is asked for by name.
   * @internal
   */
  configFinder(address: string): (group: string) => Promise<GroupConfig | undefined> {
    let listing: Promise<GroupConfig[]> | undefined;
    return async (group) => {
      listing ??= this.configs(address);
      try {
        return (await listing).find(({ groupName }) => groupName === group);
      } catch (error) {
        if (!isDenied(error)) throw error;
        return this.configByName(address, group);
      }
    };
  }

  private async configByName(address: string, group: string): Promise<GroupConfig | undefined> {
    const header = { group, existingOnly: true };
    try {
      return await this.rpc.json(address, `the settings of ${group}`, Requests.GetSubscriptionGroupConfig, header);
    } catch (error) {
      if (responseCodeOf(error) === ResponseCode.SUBSCRIPTION_GROUP_NOT_EXIST) return undefined;
      throw error;
    }
  }

  /** Lists the groups of the selected masters, including built-in ones. */
  async list(selector: BrokerSelector = {}): Promise<string[]> {
    const configs = await mapLimited(await mastersOf(this.rpc, selector), ({ address }) => this.configs(address));
    return [...new Set(configs.flat().map(({ groupName }) => groupName))];
  }

  /** Creates or replaces a group's settings on one master. */
  async save(address: string, config: GroupConfig): Promise<void> {
    const request = Requests.UpdateAndCreateSubscriptionGroup.request({}, config);
    await this.rpc.invoke(address, `creating the group ${config.groupName}`, request);
  }

  /** Like `save`, in batches. */
  async saveAll(address: string, groups: readonly GroupConfig[]): Promise<void> {
    for (const groupConfigList of inBatches(groups)) {
      const request = Requests.UpdateAndCreateSubscriptionGroupList.request({}, { groupConfigList });
      await this.rpc.invoke(address, `creating ${groupConfigList.length} groups`, request);
    }
  }

  /** Deletes a group on one master; with `cleanOffset`, also its offsets. */
  async delete(address: string, groupName: string, cleanOffset: boolean): Promise<void> {
    const request = Requests.DeleteSubscriptionGroup.request({ groupName, cleanOffset });
    await this.rpc.invoke(address, `deleting the group ${groupName}`, request);
  }

  /**
   * Deletes a group's retry and dead-letter topics from the selected masters, if they have them.
   * @param onDenied called instead of rejecting if the user may not look for a topic. Rights on a group do not cover
   * its dead-letter topic
   */
  async deleteTopics(group: string, selector: BrokerSelector, onDenied?: (topic: string) => void): Promise<void> {
    const topics = new TopicAdmin(this.rpc);
    for (const topic of [DLQ_PREFIX + group, RETRY_PREFIX + group]) {
      const found = await topics.configsOf(topic, selector).catch((error: unknown) => {
        if (onDenied === undefined || !isDenied(error)) throw error;
        onDenied(topic);
        return [];
      });
      if (found.length > 0) await topics.delete(topic, selector);
    }
  }

  /** Returns members and subscriptions, or undefined if no member is online. */
  async connection(group: string, selector: BrokerSelector = {}): Promise<ConsumerConnection | undefined> {
    return this.firstOnline(selector, `the consumers of ${group}`, Requests.GetConsumerConnectionList, {
      consumerGroup: group,
    });
  }

  /** Like `connection`, at one broker. @param withComparison asks for `differingTopics` */
  connectionAt(address: string, consumerGroup: string, withComparison?: true): Promise<ConsumerConnection | undefined> {
    const type = Requests.GetConsumerConnectionList;
    return this.ifOnline(address, `the consumers of ${consumerGroup}`, type, { consumerGroup, withComparison });
  }

  /** Lists the online members of a producer group. */
  async producers(group: string, selector: BrokerSelector = {}): Promise<readonly ClientConnection[]> {
    const found = await this.firstOnline(selector, `the producers of ${group}`, Requests.GetProducerConnectionList, {
      producerGroup: group,
    });
    return found?.connectionSet ?? [];
  }

  /**
   * Fetches offsets from all masters, even if the group was never online.
   * @param topic includes its pop retry topic. Default: every topic with committed offsets, except those that the
   * online members have dropped
   */
  async progress(group: string, topic?: string, selector: BrokerSelector = {}): Promise<ConsumeProgress> {
    return this.progressAmong(await mastersOf(this.rpc, selector, topic), { consumerGroup: group, topic });
  }

  /** Like `progress`, at the given masters. @internal */
  async progressAmong(
    masters: readonly { readonly address: string }[],
    header: RequestHeader<typeof Requests.GetConsumeStats>,
  ): Promise<ConsumeProgress> {
    const { consumerGroup: group, topic } = header;
    const responses = await Promise.all(masters.map(({ address }) => this.consumeStats(address, header)));
    const reported = merged(responses);
    const topicList = [...new Set(reported.queues.map((queue) => queue.topic))]
      .filter((name) => !name.startsWith('%'))
      .join(';');
    if (topic !== undefined || topicList === '') return reported;
    // A master that has never served the group may still hold messages of its topics. It cannot know those topics while
    // the members are offline or use gRPC. Naming them needs permissions that a user may lack; the first response then
    // stands.
    const completed = masters.map(async ({ address }, index) => {
      const first = responses[index] as ConsumeProgress;
      if (first.queues.length > 0) return first;
      const named = await this.consumeStats(address, { ...header, topicList }).catch((error: unknown) => {
        if (isDenied(error)) return first;
        throw error;
      });
      // A master that has the members has left these topics out on purpose.
      return named.queues.length > 0 && (await this.connectionAt(address, group)) === undefined ? named : first;
    });
    return merged(await Promise.all(completed));
  }

  /** Like `progress`, whether or not the online members subscribe to the topic. @internal */
  async offsetsIn(consumerGroup: string, topic: string, selector: BrokerSelector = {}): Promise<ConsumeProgress> {
    return merged(
      await mapLimited(await mastersOf(this.rpc, selector, topic), ({ address }) =>
        this.offsetsAt(address, consumerGroup, topic),
      ),
    );
  }

  /** Like `offsetsIn`, at one broker. @internal */
  offsetsAt(address: string, consumerGroup: string, topic: string): Promise<ConsumeProgress> {
    // Older releases of RocketMQ ignore `topicList`.
    return this.consumeStats(address, { consumerGroup, topic, topicList: topic });
  }

  /** Like `progress`, at one broker. @param withWaits asks for `waitedMs`, `usualWaitMs` and `trend` */
  progressAt(address: string, consumerGroup: string, topic?: string, withWaits?: true): Promise<ConsumeProgress> {
    return this.consumeStats(address, { consumerGroup, topic, withWaits });
  }

  private async consumeStats(
    address: string,
    header: RequestHeader<typeof Requests.GetConsumeStats>,
  ): Promise<ConsumeProgress> {
    const ask = (paging?: Paging): Promise<Reply<typeof Requests.GetConsumeStats>['body']> =>
      this.rpc.json(address, `the progress of ${header.consumerGroup}`, Requests.GetConsumeStats, {
        ...header,
        ...paging,
        withBacklog: true,
      });

    const pages: ConsumeProgress[] = [];
    for await (const page of pagesOf(ask)) {
      // A proxy that merges the responses of several brokers drops the mark of a further page.
      const mayBeCut = page.nextPage === undefined && page.offsetTable.size >= PAGE_ROWS;
      const { offsetTable, consumeTps = 0 } = mayBeCut ? await ask() : page;
      // For a static topic, brokers report -1 where the group has committed nothing.
      const queues = queuesOfTable(offsetTable).map((queue) => ({
        ...queue,
        consumerOffset: Math.max(0, queue.consumerOffset),
        pullOffset: Math.max(0, queue.pullOffset),
      }));
      pages.push({ queues, consumeTps });
    }
    return merged(pages);
  }

  /** Age in ms of the oldest message that the group has not consumed, by queue id, at one broker. */
  async delaysAt(address: string, group: string, topic: string): Promise<Map<number, number>> {
    const { consumeTimeSpanSet } = await this.rpc.json(
      address,
      `the delay of ${group}`,
      Requests.QueryConsumeTimeSpan,
      { topic, group },
    );
    return new Map(consumeTimeSpanSet.map(({ messageQueue, delayTime }) => [messageQueue.queueId, delayTime]));
  }

  /**
   * Resets a group's offsets, whether or not it is online.
   * @param to a time in epoch ms, 'end', or one queue and its offset
   * @returns the new offset of each queue
   */
  async reset(
    address: string,
    group: string,
    topic: string,
    to: number | 'end' | { readonly queueId: number; readonly offset: number },
  ): Promise<(MessageQueue & { offset: number })[]> {
    const queue = typeof to === 'object' ? to : undefined;
    const header = {
      topic,
      group,
      timestamp: typeof to === 'number' ? to : -1,
      isForce: true,
      queueId: queue?.queueId ?? -1,
      offset: queue?.offset,
    };
    const { offsetTable } = await this.rpc.json(
      address,
      `resetting the offsets of ${group}`,
      Requests.InvokeBrokerToResetOffset,
      header,
    );
    return queuesOfTable([...offsetTable].map(([queue, offset]) => [queue, { offset }] as const));
  }

  /**
   * Asks a broker whether this user may make a change, without making it.
   * @param what the change, for the error message
   * @throws ClientError REQUEST_FAILED with the code of a denial
   * @internal
   */
  async checkPermitted(address: string, what: string, { code, header = {} }: OutgoingRequest): Promise<void> {
    const fields = Object.fromEntries(Object.entries(header).map(([name, value]) => [name, String(value)]));
    const options = { body: { code, header: fields } };
    const answer = await this.rpc.json(address, what, Requests.CheckPermission, {}, options).catch((error: unknown) => {
      // RocketMQ cannot tell. With access control, it denies the question itself.
      const refusal = responseCodeOf(error);
      if (refusal !== ResponseCode.REQUEST_CODE_NOT_SUPPORTED && refusal !== ResponseCode.NO_PERMISSION) throw error;
    });
    if (answer?.isAllowed !== false) return;
    throw new ClientError('REQUEST_FAILED', `this user has no permission for ${what} at ${address}`, {
      responseCode: ResponseCode.NO_PERMISSION,
      hint: 'grant Update on the topic and on the group',
    });
  }

  /** Sets the next offset that the group consumes in one queue. */
  async commit(address: string, consumerGroup: string, { topic, queueId }: MessageQueue, commitOffset: number) {
    const request = Requests.UpdateConsumerOffset.request({ consumerGroup, topic, queueId, commitOffset });
    await this.rpc.invoke(address, `committing for ${consumerGroup}`, request);
  }

  /** Fetches a consumer's queues, subscriptions and rates; with `jstack`, also its thread dump. */
  runningInfo(address: string, consumerGroup: string, clientId: string, jstack: boolean): Promise<ConsumerRunningInfo> {
    return this.rpc.json(
      address,
      `the state of the client ${clientId}`,
      Requests.GetConsumerRunningInfo,
      { consumerGroup, clientId, jstackEnable: jstack },
      { timeoutMs: 12_000 },
    );
  }

  /** Queries each member through the first selected master that it is connected to. */
  async states(
    group: string,
    members: readonly ClientConnection[],
    { jstack = false, ...selector }: BrokerSelector & { jstack?: boolean } = {},
  ): Promise<ConsumerState[]> {
    const masters = await mastersOf(this.rpc, selector);
    return mapLimited(members, async (member) => {
      let problem = '';
      for (const { address } of masters) {
        try {
          return { ...member, info: await this.runningInfo(address, group, member.clientId, jstack) };
        } catch (error) {
          problem = textOf(error);
          if (responseCodeOf(error) === ResponseCode.CONSUME_MSG_TIMEOUT) break;
        }
      }
      return { ...member, problem };
    });
  }

  /** Fetches the in-memory offsets of the group's clients, by client id. */
  async clientOffsets(
    address: string,
    group: string,
    topic: string,
    clientAddr = '',
  ): Promise<Record<string, (MessageQueue & { offset: number })[]>> {
    const { consumerTable } = await this.rpc.json(
      address,
      `the offsets in the clients of ${group}`,
      Requests.InvokeBrokerToGetConsumerStatus,
      { topic, group, clientAddr },
      { timeoutMs: 12_000 },
    );
    return Object.fromEntries(
      Object.entries(consumerTable).map(([client, table]) => [
        client,
        queuesOfTable([...table].map(([queue, offset]) => [queue, { offset }] as const)),
      ]),
    );
  }

  /** Selects pull or pop for a group and topic, on one master. */
  async setConsumeMode(
    address: string,
    mode: { topic: string; consumerGroup: string; mode: 'PULL' | 'POP'; popShareQueueNum: number },
  ): Promise<void> {
    await this.rpc.invoke(
      address,
      `the consume mode of ${mode.consumerGroup}`,
      Requests.SetMessageRequestMode.request({}, mode),
    );
  }

  /** Redelivers a message directly to one consumer. */
  consumeDirectly(
    address: string,
    consumerGroup: string,
    clientId: string,
    msgId: string,
    topic: string,
  ): Promise<unknown> {
    return this.rpc.json(
      address,
      `delivering message ${msgId} to ${clientId}`,
      Requests.ConsumeMessageDirectly,
      { consumerGroup, clientId, msgId, topic },
      { timeoutMs: 12_000 },
    );
  }

  /** Tries each master, because clients send heartbeats only to brokers that host their topics. */
  private async firstOnline<T extends RequestType>(
    selector: BrokerSelector,
    what: string,
    type: T,
    header: RequestHeader<T>,
  ): Promise<Reply<T>['body'] | undefined> {
    for (const { address } of await mastersOf(this.rpc, selector)) {
      const found = await this.ifOnline(address, what, type, header);
      if (found !== undefined) return found;
    }
    return undefined;
  }

  private async ifOnline<T extends RequestType>(
    address: string,
    what: string,
    type: T,
    header: RequestHeader<T>,
  ): Promise<Reply<T>['body'] | undefined> {
    try {
      return await this.rpc.json(address, what, type, header);
    } catch (error) {
      const code = responseCodeOf(error);
      if (code === ResponseCode.CONSUMER_NOT_ONLINE || code === ResponseCode.SYSTEM_ERROR) return undefined;
      throw error;
    }
  }
}
