import { type DataVersion, sameVersion } from '@batonmq/message';
import type { Steps } from '@batonmq/host/internals';
import { type BrokerGroup } from './broker-group';
import { PERM_READ, PERM_WRITE, type TopicMapping, type TopicRegistration } from './registration';

/** Topics that can be applied or removed in a few milliseconds. */
export const TOPICS_PER_STEP = 2000;

/** Per group. Tools delete the route right after the topic, but nothing obliges a client to. */
const MAX_DELETED_TOPICS = 10_000;

/** Visits all topics, yielding after every TOPICS_PER_STEP. */
export function* inSteps<T>(topics: Iterable<T>, visit: (topic: T) => void): Steps<void> {
  let left = TOPICS_PER_STEP;
  for (const topic of topics) {
    visit(topic);
    left -= 1;
    if (left > 0) continue;
    left = TOPICS_PER_STEP;
    yield;
  }
}

/** The queues of a topic in one group (RocketMQ's QueueData). */
export interface QueueEntry {
  readonly group: BrokerGroup;
  readQueueNums: number;
  writeQueueNums: number;
  /** As the broker registered it. */
  perm: number;
  topicSysFlag: number;
  /** Set by an operator (205, 327), until the broker registers a new version. */
  permOverride: number | undefined;
  /** Version of the last registration that included it; undefined if added by request 217. */
  version: DataVersion | undefined;
  /** Of a static topic. */
  mapping: TopicMapping | undefined;
  /** The same topic's entry in the next group. */
  next: QueueEntry | undefined;
}

/** The permission that clients see. */
export function permOf(entry: QueueEntry): number {
  const perm = entry.permOverride ?? entry.perm;
  return entry.group.isReadOnly ? perm & ~PERM_WRITE : perm;
}

/**
 * Indexes queue entries by topic; BrokerGroup.topics indexes them by group. Uses one object per topic and group to
 * limit GC work with 100,000 topics.
 */
export class TopicTable {
  /** Head of each topic's linked list. */
  private readonly first = new Map<string, QueueEntry>();

  constructor(
    private readonly changed: (topic: string) => void,
    /** Cheaper than calling `changed` for many topics. */
    private readonly allChanged: () => void,
  ) {}

  names(): IterableIterator<string> {
    return this.first.keys();
  }

  /** Returns one entry per group that has the topic. */
  entries(topic: string): QueueEntry[] {
    const found: QueueEntry[] = [];
    for (let entry = this.first.get(topic); entry !== undefined; entry = entry.next) found.push(entry);
    return found;
  }

  private setEntries(topic: string, entries: readonly QueueEntry[]): void {
    const [first] = entries;
    if (first === undefined) this.first.delete(topic);
    else this.first.set(topic, first);
    for (const [at, entry] of entries.entries()) entry.next = entries[at + 1];
  }

  /** Adds or updates an entry regardless of version, because the chunks of a split registration share one. */
  put(group: BrokerGroup, registered: TopicRegistration, version: DataVersion | undefined): void {
    const { topic, readQueueNums, writeQueueNums, perm, topicSysFlag } = registered;
    const known = group.topics.get(topic);
    if (known === undefined) {
      const entry = {
        group,
        readQueueNums,
        writeQueueNums,
        perm,
        topicSysFlag: topicSysFlag ?? 0,
        permOverride: undefined,
        version,
        mapping: undefined,
        next: undefined,
      };

      // Replace a leftover entry from a removed group of the same name.
      const others = this.entries(topic).filter((one) => one.group.name !== group.name);
      this.setEntries(topic, [...others, entry]);
      group.topics.set(topic, entry);
      this.changed(topic);
      return;
    }

    known.version = version;
    group.deletedTopics.delete(topic);

    const flags = topicSysFlag ?? known.topicSysFlag;
    if (
      known.readQueueNums === readQueueNums &&
      known.writeQueueNums === writeQueueNums &&
      known.perm === perm &&
      known.topicSysFlag === flags
    ) {
      return;
    }

    // Only a permission change by the broker clears the operator's override.
    if (known.perm !== perm) known.permOverride = undefined;
    known.readQueueNums = readQueueNums;
    known.writeQueueNums = writeQueueNums;
    known.perm = perm;
    known.topicSysFlag = flags;
    this.changed(topic);
  }

  /** Has no effect unless the group has the topic, so a mapping never outlives its route. */
  setMapping(group: BrokerGroup, topic: string, mapping: TopicMapping | undefined): void {
    const entry = group.topics.get(topic);
    if (entry === undefined || entry.mapping === mapping) return;
    entry.mapping = mapping;
    this.changed(topic);
  }

  remove(group: BrokerGroup, topic: string): void {
    const entry = group.topics.get(topic);
    if (entry === undefined) return;
    group.topics.delete(topic);
    group.deletedTopics.delete(topic);
    const entries = this.entries(topic);
    // A new group of the same name may have replaced the entry.
    if (entries.includes(entry)) {
      this.setEntries(
        topic,
        entries.filter((one) => one !== entry),
      );
    }
    this.changed(topic);
  }

  /** Removes all topics of a removed group. */
  removeAll(group: BrokerGroup): Steps<void> {
    return inSteps(group.topics.keys(), (topic) => this.remove(group, topic));
  }

  /** Removes the topics that were in no chunk of the registration with this version. */
  removeUnnamed(group: BrokerGroup, version: DataVersion): Steps<void> {
    return inSteps(group.topics, ([topic, { version: named }]) => {
      if (named === undefined || !sameVersion(named, version)) this.remove(group, topic);
    });
  }

  /**
   * Records that the broker deleted a topic, and drops its mapping, which no longer counts against any limit there.
   * @param isOver also remove the route
   */
  left(group: BrokerGroup, topic: string, isOver: boolean): void {
    group.named?.delete(topic);
    if (isOver) return this.remove(group, topic);
    if (!group.topics.has(topic)) return;
    this.setMapping(group, topic, undefined);
    if (group.deletedTopics.add(topic).size <= MAX_DELETED_TOPICS) return;
    const [oldest = topic] = group.deletedTopics;
    this.remove(group, oldest);
  }

  /** Invalidates the routes of all the group's topics. */
  touchAll(group: BrokerGroup): void {
    if (group.topics.size > TOPICS_PER_STEP) return this.allChanged();
    for (const topic of group.topics.keys()) this.changed(topic);
  }

  /** 205 and 327. @returns the number of topics of the group */
  overridePerm(group: BrokerGroup, writable: boolean): number {
    group.hasOverrides = true;
    for (const entry of group.topics.values()) {
      const current = entry.permOverride ?? entry.perm;
      entry.permOverride = writable ? PERM_READ | PERM_WRITE : current & ~PERM_WRITE;
    }
    this.touchAll(group);
    return group.topics.size;
  }

  dropOverrides(group: BrokerGroup): void {
    if (!group.hasOverrides) return;
    group.hasOverrides = false;
    for (const entry of group.topics.values()) {
      entry.permOverride = undefined;
    }
    this.touchAll(group);
  }
}
