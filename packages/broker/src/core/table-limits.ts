import { isLmqTopic } from '@batonmq/broker-store/internals';
import { ResponseCode, type RemotingCommand, type RequestRejected } from '@batonmq/remoting';
import type { BrokerCore } from './core';
import type { SubscriptionGroup } from './groups/subscription-groups';
import { resetKey, type StartOffset } from './offsets/consumer-offsets';
import type { SharedTable } from './shared-table';
import { TableChanges } from './table-changes';
import { MAX_RETRY_QUEUES, type TopicConfig } from './topics/topic-config';

type Deps = Pick<BrokerCore, 'host' | 'config' | 'store' | 'tenants' | 'topics' | 'groups' | 'offsets'>;

/** Pairs of a group and a topic that it may not read. */
const MAX_FORBIDDEN = 200_000;

const queueEntries = (queues: number): number => 1 + (queues >> 5);
const topicEntries = (topic: TopicConfig | undefined, storedQueues = 0): number =>
  topic === undefined
    ? 0
    : queueEntries(Math.max(topic.readQueueNums, topic.writeQueueNums, storedQueues)) +
      (JSON.stringify([topic.topicFilterType, topic.attributes]).length >> 7);
const RETRY_TOPIC_ENTRIES = queueEntries(MAX_RETRY_QUEUES);
const groupEntries = (group: SubscriptionGroup | undefined): number =>
  group === undefined ? 0 : 1 + (JSON.stringify(group).length >> 10);
/** An entry is at most 128 B of a JSON file, which must stay below the 512 MiB that Node.js can parse. */
const offsetEntries = (key: string, queues: number): number =>
  queues === 0 ? 0 : Math.ceil((JSON.stringify(key).length + 24 * queues) / 128);
const RESET_ENTRIES = 16;

/** The shares of users in the broker's own tables (docs/limits.md). They apply only with access control. */
export class TableLimits {
  readonly topics: SharedTable;
  readonly groups: SharedTable;
  readonly forbidden: SharedTable;
  /** Its keys are those of offset rows and of resets. */
  readonly offsets: SharedTable;
  /** A key is the name of one LMQ, or the prefix of the lite topics or cursors that are charged together. */
  readonly lmqs: SharedTable;
  readonly changes: TableChanges;
  /** Capabilities add what certain topics cost them. Each throws RequestRejected SYSTEM_BUSY. */
  readonly topicCharges: ((user: string | undefined, topics: readonly TopicConfig[]) => void)[] = [];

  constructor(private readonly deps: Deps) {
    const { config, store, tenants, topics, groups, offsets } = deps;
    this.changes = new TableChanges(
      deps.host,
      tenants,
      () => topics.size + groups.size + offsets.size + offsets.resets.size,
    );
    const share = (
      limit: `max${'Topic' | 'Group' | 'Offset' | 'Lmq'}Entries`,
      size: () => number,
      entriesOf: (key: string) => number,
    ): SharedTable => tenants.share({ limit, maxEntries: () => config[limit], size, entriesOf });
    this.topics = share(
      'maxTopicEntries',
      () => topics.size,
      (name) => topicEntries(topics.get(name), store.queueCountOf(name)),
    );
    this.groups = share(
      'maxGroupEntries',
      () => groups.size,
      (name) => groupEntries(groups.get(name)),
    );
    this.offsets = share(
      'maxOffsetEntries',
      () => offsets.size + RESET_ENTRIES * offsets.resets.size,
      (key) => (offsets.resets.has(key) ? RESET_ENTRIES : offsetEntries(key, offsets.width(key))),
    );
    this.lmqs = share(
      'maxLmqEntries',
      () => store.lmqs.count(),
      (key) => (isLmqTopic(key) ? Number(store.lmqs.get(key) !== undefined) : store.lmqs.count(key.slice(1))),
    );
    this.forbidden = tenants.share({
      limit: 'forbidden topics',
      maxEntries: () => MAX_FORBIDDEN,
      size: () => groups.forbidden.table.confirmed.size,
      entriesOf: (group) => Object.keys(groups.forbidden.table.get(group) ?? {}).length,
    });
  }

  /** @param request an admitted one. Without it, the charges go to one share for all that the broker creates by itself */
  of(request?: RemotingCommand): Charges {
    return new Charges(this, this.deps, request);
  }

  /** Call before one more LMQ with this prefix is created. @throws RequestRejected SYSTEM_BUSY */
  chargeLmqWithPrefix(user: string | undefined, prefix: string): void {
    this.lmqs.charge(user, [[`*${prefix}`, this.deps.store.lmqs.count(prefix) + 1]]);
  }
}

/** Charges the sender of one request. Call each method before the change. They throw RequestRejected SYSTEM_BUSY. */
export class Charges {
  constructor(
    private readonly limits: TableLimits,
    private readonly deps: Deps,
    private readonly request: RemotingCommand | undefined,
  ) {}

  get user(): string | undefined {
    return this.request && this.deps.tenants.access?.originOf(this.request);
  }

  topics(topics: readonly TopicConfig[]): void {
    for (const charge of this.limits.topicCharges) charge(this.user, topics);
    this.limits.topics.charge(
      this.user,
      topics.map((topic) => [topic.topicName, topicEntries(topic)]),
    );
  }

  /**
   * Holds a place for a topic that the broker may have to create within `dueInMs`, if there is room. Does not throw.
   * @param isLikely if false, only while the broker's own share is used up. Any user can cause that, and the place that an
   *   earlier request held is lost in a failover
   */
  expectTopic(name: string, dueInMs: number, isLikely: boolean): void {
    const { topics } = this.limits;
    if (this.deps.tenants.access !== undefined && (isLikely || topics.lacksRoomForOwn(RETRY_TOPIC_ENTRIES)))
      topics.tryCharge(this.user, [[name, 1]], dueInMs);
  }

  groups(groups: readonly SubscriptionGroup[]): void {
    this.limits.groups.charge(
      this.user,
      groups.map((group) => [group.groupName, groupEntries(group)]),
    );
  }

  /** Never rejects an offset that exists. @param queueId negative: all read queues */
  offset(topic: string, group: string, queueId: number): void {
    const { tenants, topics, offsets } = this.deps;
    if (tenants.access === undefined || offsets.query(topic, group, queueId) !== undefined) return;
    const key = `${topic}@${group}`;
    const queues = queueId < 0 ? (topics.get(topic)?.readQueueNums ?? 0) : offsets.width(key) + 1;
    this.limits.offsets.charge(this.user, [[key, offsetEntries(key, queues)]]);
  }

  /** A reset is kept for each queue, and may create an offset that outlives it. */
  resets(targets: readonly StartOffset[]): void {
    const { offsets } = this.deps;
    const widths = new Map<string, number>();
    for (const { topic, group, queueId } of targets) {
      const key = `${topic}@${group}`;
      if (offsets.query(topic, group, queueId) === undefined)
        widths.set(key, (widths.get(key) ?? offsets.width(key)) + 1);
    }
    this.limits.offsets.charge(this.user, [
      ...targets.map(({ topic, group, queueId }) => [resetKey(topic, group, queueId), RESET_ENTRIES] as const),
      ...[...widths].map(([key, queues]) => [key, offsetEntries(key, queues)] as const),
    ]);
  }

  lmqs(names: readonly string[], dueInMs: number): void {
    this.limits.lmqs.charge(
      this.user,
      names.map((name) => [name, 1]),
      dueInMs,
    );
  }
}

/** Runs a change that the request can do without. @returns undefined if a limit rejected it */
export function ifRoom<T>(change: () => T): T | undefined {
  try {
    return change();
  } catch (error) {
    if ((error as Partial<RequestRejected>).responseCode === ResponseCode.SYSTEM_BUSY) return undefined;
    throw error;
  }
}
