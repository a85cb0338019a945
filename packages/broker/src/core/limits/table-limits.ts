import type { MessageStore } from '@batonmq/broker-store';
import { isLmqTopic } from '@batonmq/broker-store/internals';
import { declareLimit } from '@batonmq/host';
import { ChurnSet, type LimitName } from '@batonmq/host/internals';
import { DLQ_PREFIX, RETRY_PREFIX } from '@batonmq/message';
import { ResponseCode, type RemotingCommand, type RequestRejected } from '@batonmq/remoting';
import type { Budgets } from './budgets';
import type { BrokerSettings } from '../settings';
import type { Queues } from '../read/queues';
import type { Tenants } from './tenants';
import type { TopicTable } from '../topics/topic-table';
import type { QueueLocks } from '../locks/queue-locks';
import type { SubscriptionGroup, SubscriptionGroups } from '../groups/subscription-groups';
import type { Tombstones } from '../metadata/tombstones';
import { resetKey, type StartOffset, type ConsumerOffsets } from '../offsets/consumer-offsets';
import type { SharedTable } from './shared-table';
import {
  OFFSET_ENTRY_BYTES,
  RESET_ENTRIES,
  RETRY_TOPIC_ENTRIES,
  groupEntries,
  offsetEntries,
  queueCount,
  topicEntries,
} from './table-entries';
import type { TopicConfig } from '../topics/topic-config';

interface Deps {
  readonly config: BrokerSettings;
  readonly store: MessageStore;
  readonly queues: Queues;
  readonly tenants: Tenants;
  readonly budgets: Budgets;
  readonly topics: TopicTable;
  readonly groups: SubscriptionGroups;
  readonly offsets: ConsumerOffsets;
  readonly locks: QueueLocks;
}

/** Pairs of a group and a topic that it may not read. */
const MAX_FORBIDDEN = 200_000;

/** Of topics, and of groups: so many more than `maxTopicEntries`, up to the maximum. */
const EXTRA_DELETIONS = 20_000;
const MAX_DELETIONS = 200_000;
/** One for retries, one for pop retries and one for dead letters. */
const TOPICS_PER_GROUP = 3;
/** Each deleted name is searched for in all tables. */
const ROWS_PER_SLICE = 1_000_000;
const MAX_NAMES_PER_SLICE = 64;

const isOfGroup = ({ topicName }: TopicConfig): boolean =>
  topicName.startsWith(RETRY_PREFIX) || topicName.startsWith(DLQ_PREFIX);
const rowOf = (topic: TopicConfig) => [topic.topicName, topicEntries(topic)] as const;

/** The shares of users in the broker's own tables (docs/operations/quotas.md). They apply only with access control. */
export class TableLimits {
  readonly topics: SharedTable;
  /** Retry and dead-letter topics. They are created during an outage, so other topics must not take their room. */
  readonly retryTopics: SharedTable;
  readonly groups: SharedTable;
  readonly forbidden: SharedTable;
  /** Its keys are those of offset rows and of resets. */
  readonly offsets: SharedTable;
  /** A key is the name of one LMQ, or the prefix of the lite topics or cursors that are charged together. */
  readonly lmqs: SharedTable;
  readonly deletions: Readonly<Record<'topics' | 'groups', SharedTable>>;
  /** Capabilities add what certain topics cost them. Each throws RequestRejected SYSTEM_BUSY. */
  readonly topicCharges: ((user: string | undefined, topics: readonly TopicConfig[]) => void)[] = [];
  /** By prefix: the new LMQs that the store does not count yet. */
  private readonly undispatched = new Map<string, Set<string>>();

  constructor(private readonly deps: Deps) {
    const { config, store, budgets, topics, groups, offsets } = deps;

    // Queues that are removed from a topic keep their messages, and delayed ones can still arrive.
    const widest = new Map<string, number>();
    topics.table.onChange(({ key, value, previous }) => {
      const had = queueCount(previous);
      if (value !== undefined && had > Math.max(queueCount(value), widest.get(key) ?? 0)) widest.set(key, had);
    });
    topics.onDeleted((name) => widest.delete(name));

    this.deletions = {
      topics: this.keep(declareLimit('deletedTopics'), topics.tombstones),
      groups: this.keep(declareLimit('deletedGroups'), groups.tombstones),
    };

    const weightOf = (topic: TopicConfig): number => (topics.isSystem(topic.topicName) ? 1 : topicEntries(topic));
    const entriesOf = (name: string): number =>
      topicEntries(topics.get(name), Math.max(store.queueCountOf(name), widest.get(name) ?? 0));
    this.topics = budgets.share({
      limit: declareLimit('maxTopicEntries'),
      maxEntries: () => config.maxTopicEntries,
      size: topics.table.weigh((topic) => (isOfGroup(topic) ? 0 : weightOf(topic))),
      entriesOf,
    });

    this.retryTopics = budgets.share({
      limit: declareLimit('retryTopics'),
      maxEntries: () => config.maxTopicEntries + TOPICS_PER_GROUP * groups.size,
      size: topics.table.weigh((topic) => (isOfGroup(topic) ? weightOf(topic) : 0)),
      entriesOf,
    });

    this.groups = budgets.share({
      limit: declareLimit('maxGroupEntries'),
      maxEntries: () => config.maxGroupEntries,
      size: groups.table.weigh(groupEntries),
      entriesOf: (name) => groupEntries(groups.get(name)),
    });

    this.offsets = budgets.share({
      limit: declareLimit('maxOffsetEntries'),
      maxEntries: () => config.maxOffsetEntries,
      size: () => Math.max(offsets.size, offsets.bytes / OFFSET_ENTRY_BYTES) + RESET_ENTRIES * offsets.resets.size,
      entriesOf: (key) => (offsets.resets.has(key) ? RESET_ENTRIES : offsetEntries(key, offsets.width(key))),
    });

    this.lmqs = budgets.share({
      limit: declareLimit('maxLmqEntries'),
      maxEntries: () => config.maxLmqEntries,
      size: () => store.lmqs.count(),
      entriesOf: (key) =>
        isLmqTopic(key) ? Number(store.lmqs.get(key) !== undefined) : store.lmqs.count(key.slice(1)),
    });

    this.forbidden = budgets.share({
      limit: declareLimit('forbiddenTopics'),
      maxEntries: () => MAX_FORBIDDEN,
      size: groups.forbidden.table.weigh((row) => Object.keys(row).length),
      entriesOf: (group) => Object.keys(groups.forbidden.table.get(group) ?? {}).length,
    });
  }

  /**
   * Keeps tombstones while the log or the archive has records that they invalidate. Otherwise one user's deletions
   * would evict those of another, whose old offsets would then apply to a new topic of the same name.
   */
  private keep(limit: LimitName, tombstones: Tombstones): SharedTable {
    const { config, queues, tenants, budgets } = this.deps;
    const isKept = (offset = -1): boolean => offset >= queues.minLogOffset;
    tombstones.hold(() => (tenants.hasAccessControl ? queues.minLogOffset : Infinity));
    return budgets.share({
      limit,
      maxEntries: () => Math.min(config.maxTopicEntries + EXTRA_DELETIONS, MAX_DELETIONS),
      size: () => [...tombstones.table.confirmed.values()].filter(isKept).length,
      entriesOf: (name) => Number(isKept(tombstones.table.get(name))),
    });
  }

  /**
   * Splits the names that a request deletes. Every replica applies one part between two messages, so it must be quick.
   */
  *deletionSlices(names: readonly string[]): Generator<readonly string[]> {
    const { topics, groups, offsets, locks } = this.deps;
    const rows = topics.size + groups.size + offsets.size + offsets.resets.size + locks.weight;
    const size = Math.min(Math.ceil(ROWS_PER_SLICE / rows), MAX_NAMES_PER_SLICE);
    for (let at = 0; at < names.length; at += size) yield names.slice(at, at + size);
  }

  /**
   * @param request an admitted one. Without it, the charges go to one share for all that the broker creates by itself
   */
  of(request?: RemotingCommand): Charges {
    return new Charges(this, this.deps, request);
  }

  /**
   * Call in the tick that appends the first record of an LMQ, before it does.
   * @throws RequestRejected SYSTEM_BUSY
   */
  chargeLmq(user: string | undefined, prefix: string, name: string): void {
    const { store, tenants } = this.deps;
    if (!tenants.hasAccessControl) return;
    const names = this.undispatched.get(prefix) ?? new ChurnSet<string>();
    const count = store.lmqs.count(prefix) + names.size;
    if (names.has(name)) return;
    this.lmqs.charge(user, [[`*${prefix}`, count + 1]]);
    this.undispatched.set(prefix, names.add(name));
    const release = (): void => {
      if (names.delete(name) && names.size === 0) this.undispatched.delete(prefix);
    };
    void Promise.resolve()
      .then(() => store.whenDispatched(store.log.maxOffset()))
      .then(release, release);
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
    return this.request && this.deps.tenants.userOf(this.request);
  }

  topics(topics: readonly TopicConfig[]): void {
    for (const charge of this.limits.topicCharges) charge(this.user, topics);
    this.limits.topics.charge(this.user, topics.filter((topic) => !isOfGroup(topic)).map(rowOf));
    this.limits.retryTopics.charge(this.user, topics.filter(isOfGroup).map(rowOf));
  }

  /**
   * Holds a place for a topic that the broker may have to create within `dueInMs`, if there is room. Does not throw.
   * @param isLikely if false, only while the broker's own share is used up. Any user can cause that, and the place that
   *   an
   *   earlier request held is lost in a failover
   */
  expectTopic(name: string, dueInMs: number, isLikely: boolean): void {
    const { retryTopics: topics } = this.limits;
    if (this.deps.tenants.hasAccessControl && (isLikely || topics.lacksRoomForOwn(RETRY_TOPIC_ENTRIES))) {
      topics.tryCharge(this.user, [[name, 1]], dueInMs);
    }
  }

  deletions(table: keyof TableLimits['deletions'], names: readonly string[]): void {
    this.limits.deletions[table].charge(
      this.user,
      names.map((name) => [name, 1]),
    );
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
    if (!tenants.hasAccessControl || offsets.query(topic, group, queueId) !== undefined) return;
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
      if (offsets.query(topic, group, queueId) === undefined) {
        widths.set(key, (widths.get(key) ?? offsets.width(key)) + 1);
      }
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
