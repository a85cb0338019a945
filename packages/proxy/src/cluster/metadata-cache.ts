import { masterOf, RefreshingCache, type RefreshingCacheOptions } from '@batonmq/cluster-client';
import type { Host } from '@batonmq/host';
import { splitTopicGroup } from '@batonmq/message';
import { Requests } from '@batonmq/protocol';
import { ResponseCode, type OutgoingRequest, type RemotingCommand } from '@batonmq/remoting';
import { StatusError, brokerError } from '../errors';
import { MessageType } from '../proto/messaging.gen';
import { DEFAULT_GROUP, groupSettings, prevailing, type GroupSettings } from './group-settings';
import type { Brokers } from './brokers';
import type { Routes } from './routes';

const TIMEOUT_MS = 2000;
/** Once one broker has returned a group's settings, the others get this long, so that one that hangs fails no call. */
const OTHERS_MS = 1000;

interface GroupQuery {
  readonly group: string;
  readonly existingOnly?: boolean;
}

interface KnownGroup {
  readonly settings: GroupSettings;
  /** The replica groups at which it is ordered. */
  readonly orderedAt: readonly string[];
}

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
  /** By `topic@group`, where the topic can be empty. */
  private readonly groups: RefreshingCache<KnownGroup>;

  constructor(
    private readonly host: Pick<Host, 'clock' | 'timers'>,
    private readonly brokers: Pick<Brokers, 'hasMaster' | 'invoke' | 'names'>,
    private readonly routes: Pick<Routes, 'of'>,
    options: RefreshingCacheOptions,
  ) {
    this.topics = new RefreshingCache(host, (topic) => this.fetchTopic(topic), options);
    this.groups = new RefreshingCache(host, (key) => this.fetchGroup(key), options);
  }

  /** Returns the message types that a topic accepts (`message.type`); all types if the lookup fails. */
  async typesOf(topic: string): Promise<readonly number[]> {
    return (await this.knownTypesOf(topic)) ?? ALL_TYPES;
  }

  /** Like `typesOf`, but undefined if the lookup fails. */
  async knownTypesOf(topic: string): Promise<readonly number[] | undefined> {
    return this.cachedTypesOf(topic) ?? this.topics.refresh(topic).catch(() => undefined);
  }

  /** Like `typesOf`, but undefined instead of a lookup. */
  cachedTypesOf(topic: string): readonly number[] | undefined {
    return this.topics.cached(topic);
  }

  /**
   * Returns a group's settings at the brokers that have the topic; RocketMQ's defaults if it does not exist there. No
   * other broker is asked, because the request creates the group. Rejects if the lookup fails: with the defaults, an
   * ordered group would lose its order.
   * @param topic without one, all brokers are asked, and told not to create the group
   * @throws StatusError TOPIC_NOT_FOUND
   */
  async group(name: string, topic = ''): Promise<GroupSettings> {
    const key = `${topic}@${name}`;
    return (this.groups.cached(key) ?? (await this.groups.refresh(key))).settings;
  }

  /** Like `group`, but always asks the brokers. */
  async currentGroup(name: string, topic = ''): Promise<GroupSettings> {
    return (await this.groups.refresh(`${topic}@${name}`)).settings;
  }

  private async fetchTopic(topic: string): Promise<readonly number[]> {
    const { queues } = await this.routes.of(topic);
    const names = queues.map(({ brokerName }) => brokerName);
    const response = await this.invokeAny(names, Requests.GetTopicConfig.request({ topic }));
    const { attributes } = Requests.GetTopicConfig.response.body.of(checked(response, `the settings of ${topic}`));
    const type = attributes?.['message.type'] ?? 'NORMAL';
    return (Object.hasOwn(TYPES, type) && TYPES[type]) || ALL_TYPES;
  }

  private async fetchGroup(key: string): Promise<KnownGroup> {
    const { topic, group } = splitTopicGroup(key);
    const route = topic === '' ? undefined : await this.routes.of(topic);
    const all = route?.queues.map(({ brokerName }) => brokerName) ?? (await this.brokers.names());
    if (all.length === 0) throw new StatusError('HA_NOT_AVAILABLE', `no broker can return the settings of ${group}`);
    const withMaster = all.filter((name) => this.brokers.hasMaster(name) || (route && masterOf(route, name)));
    const query = route === undefined ? { group, existingOnly: true } : { group };
    const answers = await this.askEach(withMaster.length > 0 ? withMaster : all, query);
    const orderedAt = all.filter((name) => answers.get(name)?.isOrdered);
    const before = this.groups.cached(key);
    // A group must not lose its order because the only brokers at which it is ordered are down.
    const isOrderUnknown = orderedAt.length === 0 && before?.orderedAt.every((name) => !answers.has(name));
    if (isOrderUnknown && before?.settings.isOrdered) return before;
    return { settings: prevailing(all.flatMap((name) => answers.get(name) ?? [])), orderedAt };
  }

  /** @returns the settings at each replica group that responds in time. Rejects if none does */
  private async askEach(names: readonly string[], query: GroupQuery): Promise<Map<string, GroupSettings>> {
    const answers = new Map<string, GroupSettings>();
    const asked = names.map(async (name) => void answers.set(name, await this.groupAt(name, query)));
    await Promise.any(asked).catch(() => Promise.all(asked));
    if (answers.size === names.length) return answers;
    await new Promise<void>((resolve) => {
      const cancel = this.host.timers.after(OTHERS_MS, resolve);
      void Promise.allSettled(asked).then(cancel).then(resolve);
    });
    return answers;
  }

  private async groupAt(brokerName: string, query: GroupQuery): Promise<GroupSettings> {
    const response = await this.invokeAny([brokerName], Requests.GetSubscriptionGroupConfig.request(query));
    if (response.code === ResponseCode.SUBSCRIPTION_GROUP_NOT_EXIST) return DEFAULT_GROUP;
    return groupSettings(
      Requests.GetSubscriptionGroupConfig.response.body.of(checked(response, `the settings of ${query.group}`)),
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
