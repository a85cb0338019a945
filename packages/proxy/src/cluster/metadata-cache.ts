import { RefreshingCache, type RefreshingCacheOptions } from '@batonmq/cluster-client/internals';
import type { Host } from '@batonmq/host';
import { Requests } from '@batonmq/protocol';
import { ResponseCode, type OutgoingRequest, type RemotingCommand } from '@batonmq/remoting';
import { brokerError } from '../errors';
import { MessageType } from '../proto/messaging.gen';
import { DEFAULT_GROUP, groupSettings, type GroupSettings } from './group-settings';
import type { Brokers } from './brokers';
import type { Routes } from './routes';

const TIMEOUT_MS = 2000;

/** Without PRIORITY, which older clients do not know. */
const ALL_TYPES = [MessageType.NORMAL, MessageType.FIFO, MessageType.DELAY, MessageType.TRANSACTION] as const;
const TYPES: Readonly<Record<string, readonly number[]>> = {
  NORMAL: [MessageType.NORMAL],
  FIFO: [MessageType.FIFO],
  DELAY: [MessageType.DELAY],
  TRANSACTION: [MessageType.TRANSACTION],
  PRIORITY: [MessageType.PRIORITY],
  LITE: [MessageType.LITE],
};

/** Caches broker metadata: message types of topics, and retry and ordering settings of groups. */
export class MetadataCache {
  private readonly topics: RefreshingCache<readonly number[]>;
  private readonly groups: RefreshingCache<GroupSettings>;

  constructor(
    private readonly host: Pick<Host, 'clock'>,
    private readonly brokers: Pick<Brokers, 'names' | 'hasMaster' | 'invoke'>,
    private readonly routes: Pick<Routes, 'of'>,
    options: RefreshingCacheOptions,
  ) {
    this.topics = new RefreshingCache(host, (topic) => this.fetchTopic(topic), options);
    this.groups = new RefreshingCache(host, (group) => this.fetchGroup(group), options);
  }

  /** Returns the message types that a topic accepts (`message.type`); all types if the lookup fails. */
  async typesOf(topic: string): Promise<readonly number[]> {
    return (await this.knownTypesOf(topic)) ?? ALL_TYPES;
  }

  /** Like `typesOf`, but undefined if the lookup fails. */
  async knownTypesOf(topic: string): Promise<readonly number[] | undefined> {
    return this.topics.cached(topic) ?? this.topics.refresh(topic).catch(() => undefined);
  }

  /**
   * Returns a group's settings; RocketMQ's defaults if it does not exist. Rejects if the lookup fails: with the
   * defaults, an ordered group would lose its order.
   */
  group(name: string): Promise<GroupSettings> {
    return this.groups.get(name);
  }

  /** Like `group`, but always asks a broker. */
  currentGroup(name: string): Promise<GroupSettings> {
    return this.groups.refresh(name);
  }

  private async fetchTopic(topic: string): Promise<readonly number[]> {
    const { queues } = await this.routes.of(topic);
    const names = queues.map(({ brokerName }) => brokerName);
    const response = await this.invokeAny(names, Requests.GetTopicConfig.request({ topic }));
    const { attributes } = Requests.GetTopicConfig.response.body.of(checked(response, `the settings of ${topic}`));
    const type = attributes?.['message.type'] ?? 'NORMAL';
    return (Object.hasOwn(TYPES, type) && TYPES[type]) || ALL_TYPES;
  }

  private async fetchGroup(group: string): Promise<GroupSettings> {
    const names = await this.brokers.names();
    const response = await this.invokeAny(names, Requests.GetSubscriptionGroupConfig.request({ group }));
    if (response.code === ResponseCode.SUBSCRIPTION_GROUP_NOT_EXIST) return DEFAULT_GROUP;
    return groupSettings(
      Requests.GetSubscriptionGroupConfig.response.body.of(checked(response, `the settings of ${group}`)),
    );
  }

  /** Sends to any of the groups, preferring one that has a master, and to a second one if that fails. */
  private invokeAny(names: readonly string[], request: OutgoingRequest): Promise<RemotingCommand> {
    const invoke = (name: string) =>
      this.brokers.invoke(name, request, { deadlineMs: this.host.clock.monotonicMs() + TIMEOUT_MS });
    const [first = names[0] ?? '', second] = names.filter((one) => this.brokers.hasMaster(one));
    return second === undefined ? invoke(first) : invoke(first).catch(() => invoke(second));
  }
}

function checked(response: RemotingCommand, what: string): RemotingCommand {
  if (response.code !== ResponseCode.SUCCESS || response.body === undefined) throw brokerError(response, what);
  return response;
}
