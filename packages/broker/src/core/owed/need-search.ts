import { isLmqTopic, reservedHoursOf } from '@batonmq/broker-store/internals';
import { TRANS_CHECK_MAX_TIME_TOPIC, parseLiteQueueName } from '@batonmq/message';
import { isInternalGroup, liteGroupOf, type TopicReader } from '@batonmq/protocol';
import type { WithReaders } from '../steps/readers';
import type { LiteReaders } from '../offsets/consumer-lag';
import type { Member } from './broadcast-members';
import { needsOf, type Need, type Reader, type Waiting } from './needs';
import {
  committedGroupsOf,
  isApplicationTopic,
  isBroadcasting,
  isDeletedGroup,
  isDiagnosticTopic,
  retryingGroupOf,
  waitingIn,
} from './topic-readers';

export interface NeededQueue {
  /** The topic that readers name. For a lite topic, that is its parent. */
  readonly topic: string;
  /** The topic or LMQ under which the store has the queue. */
  readonly queueName: string;
  readonly queueId: number;
  /** See `needsOf`. Never empty. */
  readonly needs: readonly Need[];
}

/** What the queues of one topic or LMQ have in common. */
interface Source {
  readonly topic: string;
  readonly queueName: string;
  /** The groups that have an offset in it, or are expected to get one. */
  readonly groups: readonly string[];
  readonly former: readonly string[];
}

/** One search for the messages that readers need. It is complete only on a master. */
export class NeedSearch {
  /** By topic: the groups that expect its messages, whether or not they have an offset yet. */
  private readonly expected = new Map<string, Set<string>>();
  private readonly liteParents = new Set<string>();
  private readonly members: ReadonlyMap<string, readonly Member[]>;
  private readonly liteReaders: LiteReaders | undefined;

  private constructor(private readonly core: WithReaders) {
    this.members = core.members.byTopic();
    this.liteReaders = core.lag.liteReaders?.();
  }

  /**
   * @param readersElsewhere the groups that read a topic on other replica groups
   * @throws StoreError STORE_STOPPED
   */
  static async begin(core: WithReaders, readersElsewhere: readonly TopicReader[] = []): Promise<NeedSearch> {
    const { store, clients, groups, popSubscriptions } = core;
    const search = new NeedSearch(core);
    await store.reads.forEach(clients.reportedGroups(), ({ group, connections }) => {
      for (const { topics } of connections.values()) search.expect(group, topics);
    });
    await store.reads.forEach(popSubscriptions.reportedGroups(), (group) =>
      search.expect(group, popSubscriptions.reportedTopics(group)),
    );
    await store.reads.forEach(popSubscriptions.poppedTopics(), ([group, topics]) => search.expect(group, topics));
    await store.reads.forEach(readersElsewhere, ({ group, topic }) => search.expect(group, [topic]));
    await store.reads.forEach(groups.keys(), (group) => {
      const parent = liteGroupOf(groups.get(group)?.attributes)?.parent;
      if (parent !== undefined) search.liteParents.add(parent);
    });
    return search;
  }

  /**
   * Visits each queue with a message that somebody needs.
   * @param visit is repeated if it throws NotCached, so it must read from the store before it has any effect
   * @param names by default, all topics and LMQs
   * @throws StoreError STORE_STOPPED; HostError
   */
  forEach(visit: (queue: NeededQueue) => void, names: Iterable<string> = this.allNames()): Promise<void> {
    return this.core.store.reads.forEach(this.queuesOf(names), (queue) => {
      if (queue === undefined) return;
      const { source, queueId } = queue;
      const needs = this.needsIn(source, queueId);
      if (needs.length > 0) visit({ topic: source.topic, queueName: source.queueName, queueId, needs });
    });
  }

  private expect(group: string, topics: Iterable<string>): void {
    if (isInternalGroup(group) || isBroadcasting(this.core, group)) return;
    for (const topic of topics) this.expected.getOrInsertComputed(topic, () => new Set()).add(group);
  }

  private *allNames(): Generator<string> {
    const { topics, store } = this.core;
    for (const topic of topics.keys()) if (!isLmqTopic(topic)) yield topic;
    if (topics.get(TRANS_CHECK_MAX_TIME_TOPIC) === undefined) yield TRANS_CHECK_MAX_TIME_TOPIC;
    for (const { name } of store.lmqs.list()) yield name;
  }

  /** Also yields undefined for each topic, so that a search through empty topics gives way to other work too. */
  private *queuesOf(names: Iterable<string>): Generator<{ source: Source; queueId: number } | undefined> {
    const { topics, removedQueues, store } = this.core;
    for (const name of names) {
      yield undefined;
      const config = topics.get(name);
      const hasOneQueue = isLmqTopic(name) || name === TRANS_CHECK_MAX_TIME_TOPIC;
      const count = hasOneQueue ? 1 : config === undefined ? 0 : removedQueues.owingCount(config);
      let source: Source | undefined;
      for (let queueId = 0; queueId < count; queueId++) {
        if (store.maxOffsetInQueue(name, queueId) <= 0) continue;
        source ??= this.sourceOf(name);
        yield { source, queueId };
      }
    }
  }

  private sourceOf(queueName: string): Source {
    const { core } = this;
    const { current, former } = committedGroupsOf(core, queueName);
    // Lite groups subscribe to a parent, but read its lite topics.
    const isParent = core.topics.get(queueName)?.attributes['message.type'] === 'LITE';
    const groups = new Set([...current, ...((isParent ? undefined : this.expected.get(queueName)) ?? [])]);
    // A group that stopped before its first retry was due has no offset in its retry topic.
    const retrying = groups.size === 0 ? retryingGroupOf(core, queueName) : undefined;
    return {
      topic: parseLiteQueueName(queueName)?.parent ?? queueName,
      queueName,
      groups: retrying === undefined ? [...groups] : [retrying],
      former,
    };
  }

  /** @throws NotCached */
  private needsIn(source: Source, queueId: number): Need[] {
    const { core } = this;
    const { topic, queueName } = source;
    const first = Math.max(0, core.queues.minOffsetInQueue(queueName, queueId));
    const end = core.queues.maxOffsetInQueue(queueName, queueId);
    if (first >= end) return [];

    const isReadable = queueId < (core.topics.get(queueName)?.readQueueNums ?? Infinity);
    const givenUpBelow = (group: string): number => {
      const logOffset = core.givenUp.below(topic, group);
      // Reading the other queues does not renew the claim to one that is only written.
      return this.queueOffsetAt(queueName, queueId, logOffset > 0 && !isReadable ? Infinity : logOffset);
    };
    const readers = [...this.readersIn(source, queueId)].map((reader) => ({
      ...reader,
      givenUpBelow: givenUpBelow(reader.group),
    }));
    const found = this.waitingOf(source, queueId);
    const waiting = found && { ...found, offset: Math.max(found.offset, givenUpBelow('')) };
    const isRetained = core.kept.retention.isLonger(queueName);
    return needsOf({ first, end, readers, waiting, isRetained, isDiagnostic: isDiagnosticTopic(core, topic) });
  }

  /** @throws NotCached */
  private waitingOf({ queueName, former }: Source, queueId: number): Waiting | undefined {
    const { core } = this;
    if (queueName === TRANS_CHECK_MAX_TIME_TOPIC) {
      // They expire, or one of them would keep all later files for ever. Those in kept files do so by their floor.
      const { unexpiredStart, log } = core.store;
      const offset = this.queueOffsetAt(queueName, queueId, unexpiredStart > log.minOffset() ? unexpiredStart : 0);
      return { kind: 'discarded', group: '', offset };
    }
    if (core.queues.hasSource(queueName, queueId)) return { kind: 'values', group: '', offset: 0 };
    const hasWaiting = isApplicationTopic(core, queueName) && !this.liteParents.has(queueName);
    return hasWaiting ? waitingIn(core, queueName, queueId, former) : undefined;
  }

  /** @throws NotCached */
  private *readersIn({ queueName, groups }: Source, queueId: number): Generator<Omit<Reader, 'givenUpBelow'>> {
    const { core } = this;
    for (const group of groups) {
      // Deleting a group gives up the messages that it has then, even if it goes on reading elsewhere.
      const deletedAt = isDeletedGroup(core, group) ? core.groups.deletedAt(group) : undefined;
      const offset =
        deletedAt === undefined
          ? (core.offsets.query(queueName, group, queueId) ?? 0)
          : this.queueOffsetAt(queueName, queueId, deletedAt);
      // A pop moves the offset at the delivery.
      const unfinishedFrom = core.lag.pops?.unackedBelow({ topic: queueName, group, queueId }, offset).oldestOffset;
      yield { kind: 'group', group, offset, unfinishedFrom };
    }
    for (const { group, positionIn } of this.members.get(queueName) ?? []) {
      const position = positionIn(queueId);
      if (position !== undefined) yield { kind: 'member', group, ...position };
    }
    for (const { group, offset } of this.liteReaders?.(queueName) ?? []) yield { kind: 'lite-group', group, offset };
  }

  /** @throws NotCached */
  private queueOffsetAt(queueName: string, queueId: number, logOffset: number): number {
    if (logOffset === Infinity) return Infinity;
    return logOffset <= 0 ? 0 : this.core.queues.queueOffsetAt(queueName, queueId, logOffset);
  }
}

/**
 * The needs for which the commit log must keep messages. An archive or a compacted queue has its own copy, and a
 * retention hold keeps popped messages on every replica.
 * @throws NotCached
 */
export function needsInLog(core: WithReaders, { topic, queueName, queueId, needs }: NeededQueue): Need[] {
  const { config, queues, store } = core;
  if (queues.hasSource(queueName, queueId)) return [];
  const unheld = needs.filter(({ kind, isReceived }) => kind === 'member' || !isReceived);
  const first = store.minOffsetInQueue(queueName, queueId);
  const within = (end: number): Need[] =>
    unheld
      .map((need) => ({ ...need, from: Math.max(need.from, first), to: Math.min(need.to, end) }))
      .filter(({ from, to }) => from < to);
  // Lite topics are not in the bucket.
  if (!queues.hasBucket || queueName !== topic) return within(Infinity);
  if (config.fileReservedTime !== undefined || queues.bucketHours > reservedHoursOf(config)) return [];

  // The bucket keeps an expired file only for as long as the log has it.
  return within(store.queueOffsetAt(queueName, queueId, store.unexpiredStart));
}
