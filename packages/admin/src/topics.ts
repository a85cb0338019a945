import { inBatches, type MessageQueue } from '@batonmq/client/internals';
import { ClientError, responseCodeOf, type TopicRoute } from '@batonmq/cluster-client';
import { Requests, type TopicConfig } from '@batonmq/protocol';
import { ResponseCode } from '@batonmq/remoting';
import { DEFAULT_TOPIC } from '@batonmq/message';
import type { AdminRpc } from './admin-rpc';
import { mastersOf, findBrokers, type BrokerLocation, type BrokerSelector } from './cluster';
import { countDelayed, sumOfDelayed, type DelayedCount } from './delayed-count';
import { changeEach } from './change-each';
import { NameServerAdmin } from './name-server-admin';
import { unlessUnsupported } from './errors';

/**
 * A queue's offset range, `[minOffset, maxOffset)`.
 * @source TopicOffset
 */
export interface QueueStatus extends MessageQueue {
  readonly minOffset: number;
  readonly maxOffset: number;
  /** Store time of the newest message, in epoch ms; 0 if the queue is empty. */
  readonly lastUpdateTimestamp: number;
}

/**
 * The queues of a topic, and its incoming messages per second.
 * @source TopicStatsTable
 */
export interface TopicStatus {
  readonly queues: readonly QueueStatus[];
  readonly putTps: number;
}

/** Flattens a table keyed by queue into sorted rows. */
export function queuesOfTable<T extends object>(table: Iterable<readonly [MessageQueue, T]>): (MessageQueue & T)[] {
  return [...table]
    .map(([key, value]) => ({ ...key, ...value }))
    .sort((a, b) => order(a.topic, b.topic) || order(a.brokerName, b.brokerName) || a.queueId - b.queueId);
}

const order = (a: string, b: string): number => (a < b ? -1 : a > b ? 1 : 0);

/** Lists, creates, updates and deletes topics. */
export class TopicAdmin {
  constructor(private readonly rpc: AdminRpc) {}

  /** Lists the topics that have a route, sorted by name. */
  async list(): Promise<string[]> {
    const { topicList } = await this.rpc.nameServerJson(
      'the list of topics',
      Requests.GetAllTopicListFromNameServer,
      {},
    );
    return [...topicList].sort();
  }

  /** @throws ClientError NO_ROUTE when no name server knows it */
  route(topic: string): Promise<TopicRoute> {
    return this.rpc.session.routes.refresh(topic);
  }

  /**
   * Lists the selected masters that have the topic.
   * @throws ClientError NO_ROUTE if a group in the route has no master; NOT_FOUND
   */
  async masters(topic: string, selector: BrokerSelector = {}): Promise<BrokerLocation[]> {
    const route = await this.route(topic);
    const brokers = await findBrokers(this.rpc, selector, topic);
    if (selector.address !== undefined) return brokers;
    const replicas = brokers.filter(({ brokerName }) => route.brokers.has(brokerName));
    if (replicas.length === 0) throw new ClientError('NOT_FOUND', `none of these brokers has the topic ${topic}`);
    const masters = replicas.filter(({ brokerId }) => brokerId === 0);
    const vacant = replicas.find((one) => !masters.some(({ brokerName }) => brokerName === one.brokerName));
    if (vacant !== undefined) throw new ClientError('NO_ROUTE', `${vacant.brokerName} has ${topic}, but no master now`);
    return masters;
  }

  /** Clusters that have the topic. */
  async clustersOf(topic: string): Promise<string[]> {
    const route = await this.route(topic);
    const brokers = await findBrokers(this.rpc, {}, topic);
    return [...new Set(brokers.filter(({ brokerName }) => route.brokers.has(brokerName)).map((one) => one.cluster))];
  }

  /** Whether any name server routes the topic to the cluster, as one does that has missed its deletion. @internal */
  async isRouted(topic: string, cluster: string): Promise<boolean> {
    const answers = this.rpc.session.nameServers.all.map(async (address) => {
      try {
        const { brokerDatas } = await this.rpc.json(address, `the route of ${topic}`, Requests.GetRouteInfoByTopic, {
          topic,
        });
        return brokerDatas.some((one) => one.cluster === cluster);
      } catch (error) {
        if (responseCodeOf(error) === ResponseCode.TOPIC_NOT_EXIST) return false;
        throw error;
      }
    });
    return (await Promise.all(answers)).includes(true);
  }

  /** Groups that have read, or subscribe to, the topic. */
  async groupsOf(topic: string): Promise<string[]> {
    const groups = await this.perMaster(topic, (address) => this.groupsAt(address, topic));
    return [...new Set(groups.flat())].sort();
  }

  /** Like `groupsOf`, at one broker. */
  async groupsAt(address: string, topic: string): Promise<readonly string[]> {
    const type = Requests.QueryTopicConsumeByWho;
    return (await this.rpc.json(address, `the groups of ${topic}`, type, { topic })).groupList;
  }

  /** What one broker tells about removing queues of a topic. RocketMQ tells neither. @internal */
  resizeFactsAt(
    address: string,
    topic: string,
  ): Promise<{ drainsQueues?: boolean | undefined; movesDelayed?: boolean | undefined }> {
    const type = Requests.QueryTopicConsumeByWho;
    return this.rpc.json(address, `the groups of ${topic}`, type, { topic, forResize: true });
  }

  /** The settings at one broker. @throws ClientError REQUEST_FAILED with code 17 when it does not know the topic */
  async config(address: string, topic: string): Promise<TopicConfig> {
    const request = this.rpc.json(address, `the settings of ${topic}`, Requests.GetTopicConfig, { topic, lo: true });
    // RocketMQ 4 only lists all topics.
    const config =
      (await unlessUnsupported(request)) ?? (await this.configs(address)).find((one) => one.topicName === topic);
    if (config !== undefined) return config;
    throw new ClientError('REQUEST_FAILED', `${address} has no topic ${topic}`, {
      responseCode: ResponseCode.TOPIC_NOT_EXIST,
    });
  }

  /** Like `config`, but undefined if the broker does not know the topic. @internal */
  async findConfig(address: string, topic: string): Promise<TopicConfig | undefined> {
    try {
      return await this.config(address, topic);
    } catch (error) {
      if (responseCodeOf(error) === ResponseCode.TOPIC_NOT_EXIST) return undefined;
      throw error;
    }
  }

  /** Lists all topics of one broker, including internal ones. */
  async configs(address: string): Promise<TopicConfig[]> {
    const { topicConfigTable } = await this.rpc.json(address, 'the topics', Requests.GetAllTopicConfig, {});
    return Object.values(topicConfigTable);
  }

  /** Collects the offset ranges of all queues. @throws ClientError NO_ROUTE */
  async status(topic: string): Promise<TopicStatus> {
    const responses = await this.perMaster(topic, (address) => this.statusAt(address, topic));
    return {
      queues: responses.flatMap(({ queues }) => queues),
      putTps: responses.reduce((sum, { putTps }) => sum + putTps, 0),
    };
  }

  /** Like `status`, for one master or slave. */
  async statusAt(address: string, topic: string): Promise<TopicStatus> {
    const { offsetTable, topicPutTps = 0 } = await this.rpc.json(
      address,
      `the status of ${topic}`,
      Requests.GetTopicStatsInfo,
      { topic },
    );
    return { queues: queuesOfTable(offsetTable), putTps: topicPutTps };
  }

  /** Counts the messages that are not due yet, at all masters. */
  async delayed(topic: string): Promise<DelayedCount> {
    return sumOfDelayed(await this.perMaster(topic, (address) => this.delayedAt(address, topic)));
  }

  /** Like `delayed`, at one broker. */
  delayedAt(address: string, topic: string): Promise<DelayedCount> {
    return countDelayed(this.rpc, address, topic);
  }

  /**
   * Creates or changes a topic on one broker; resolves when its in-sync replicas and the name servers have it.
   * A BatonMQ broker keeps removed read queues for as long as a reader needs them.
   * @param config its `attributes` are `+key=value,-key`, which sets and removes
   * @param options.allowsUnread removes read queues at once, and gives up their messages
   */
  async save(
    address: string,
    config: Omit<TopicConfig, 'attributes'> & { attributes?: string },
    options: { readonly allowsUnread?: boolean } = {},
  ): Promise<void> {
    const request = {
      ...Requests.UpdateAndCreateTopic.request({
        topic: config.topicName,
        defaultTopic: DEFAULT_TOPIC,
        readQueueNums: config.readQueueNums,
        writeQueueNums: config.writeQueueNums,
        perm: config.perm,
        topicFilterType: config.topicFilterType ?? 'SINGLE_TAG',
        topicSysFlag: config.topicSysFlag ?? 0,
        order: config.order ?? false,
        attributes: config.attributes,
        allowsUnread: options.allowsUnread || undefined,
      }),
      timeoutMs: 10_000,
    };
    await this.rpc.invoke(address, `creating the topic ${config.topicName}`, request);
  }

  /** Like `save`, in batches. */
  async saveAll(
    address: string,
    topics: readonly TopicConfig[],
    options: { readonly allowsUnread?: boolean } = {},
  ): Promise<void> {
    const header = { allowsUnread: options.allowsUnread || undefined };
    for (const topicConfigList of inBatches(topics)) {
      const request = { ...Requests.UpdateAndCreateTopicList.request(header, { topicConfigList }), timeoutMs: 10_000 };
      await this.rpc.invoke(address, `creating ${topicConfigList.length} topics`, request);
    }
  }

  /**
   * Deletes a topic and its messages from the selected masters and from the name servers, and takes those
   * masters out of its order list.
   * @returns the masters' addresses
   * @throws BatonError PARTLY_DONE if only some servers have deleted it
   */
  async delete(topic: string, selector: BrokerSelector): Promise<string[]> {
    const locations = await mastersOf(this.rpc, selector, topic);
    const masters = locations.map(({ address }) => address);
    const clusters = new Set(await Promise.all(locations.map((location) => this.clusterOf(location))));
    const request = Requests.DeleteTopicInBroker.request({ topic });
    await changeEach(locations, ({ address }) => this.rpc.invoke(address, `deleting the topic ${topic}`, request));
    for (const cluster of clusters) await this.deleteRoute(topic, cluster, masters);
    const deleted = new Map(locations.map(({ brokerName }) => [brokerName, undefined]));
    await new NameServerAdmin(this.rpc).resizeOrder(topic, deleted);
    return masters;
  }

  /** The cluster of a broker, also if it was selected by an address that no name server knows. @internal */
  async clusterOf({ cluster, address }: BrokerLocation): Promise<string> {
    if (cluster !== '') return cluster;
    const type = Requests.GetBrokerConfig;
    const response = await this.rpc.invoke(address, 'the configuration', type.request({}));
    return type.response.body.of(response).get('brokerClusterName') ?? '';
  }

  /** Without a cluster's name, a name server would delete the routes of all clusters. */
  private async deleteRoute(topic: string, clusterName: string, doneBefore: readonly string[]): Promise<void> {
    const request = Requests.DeleteTopicInNamesrv.request({ topic, clusterName });
    await this.rpc.invokeAllNameServers(`deleting the route of ${topic}`, request, doneBefore);
  }

  /** Calls each master of the topic, or a slave where there is no master. */
  private async perMaster<T>(topic: string, invoke: (address: string) => Promise<T>): Promise<T[]> {
    const route = await this.route(topic);
    const addresses = [...route.brokers.values()].flatMap(
      ({ addresses: all }) => all.get(0) ?? [...all.values()][0] ?? [],
    );
    return Promise.all(addresses.map(invoke));
  }

  /** Brokers of a cluster that have the topic, and its settings there. */
  async configsOf(
    topic: string,
    selector: BrokerSelector,
  ): Promise<{ address: string; brokerName: string; config: TopicConfig }[]> {
    const locations = (await findBrokers(this.rpc, selector)).filter(
      ({ brokerId }) => brokerId === 0 || selector.address,
    );
    const found = await Promise.all(
      locations.map(async ({ address, brokerName }) => {
        const config = await this.findConfig(address, topic);
        return config === undefined ? [] : [{ address, brokerName, config }];
      }),
    );
    return found.flat();
  }
}
