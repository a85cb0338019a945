import type { MessageStore } from '@batonmq/broker-store';
import type { ClientRegistry } from '../clients/client-registry';
import type { PopSubscriptions } from '../clients/pop-subscriptions';
import type { ConsumerOffsets } from '../offsets/consumer-offsets';
import type { TopicTable } from '../topics/topic-table';
import { OffsetWait } from './offset-wait';

/** Keeps a sample well below a millisecond. With more queues, a round takes several samples. */
const STEPS_PER_SAMPLE = 1000;
/** Beyond this many queues with a backlog, `doctor` relies on its own readings. */
const MAX_WAITING_QUEUES = 100_000;
/** A group's longest completed wait counts as usual for this long. */
const REMEMBER_MS = 15 * 60_000;

interface GroupWaits {
  /** The queues with a backlog, by `topic@queueId`. */
  readonly queues: Map<string, OffsetWait>;
  longestMs: number;
  usual: { readonly waitMs: number; readonly endedMs: number } | undefined;
}

export interface ConsumerWaitDeps {
  readonly clients: ClientRegistry;
  readonly popSubscriptions: PopSubscriptions;
  readonly topics: TopicTable;
  readonly offsets: ConsumerOffsets;
  readonly store: MessageStore;
}

/**
 * Watches the committed offsets of the online consumer groups. The size of a backlog says nothing about the health of
 * its consumers, which may be catching up. What matters is whether the offset moves, as in Burrow's rules for Kafka.
 * The broker keeps this history so that a tool needs only one reading.
 */
export class ConsumerWaits {
  private groups = new Map<string, GroupWaits>();
  private round: Iterator<void> | undefined;
  private nowMs = 0;

  constructor(private readonly deps: ConsumerWaitDeps) {}

  /** For how long the group has stood at `offset` while messages waited; 0 if that has not been observed. */
  waitedMs(group: string, topic: string, queueId: number, offset: number): number {
    const wait = this.groups.get(group)?.queues.get(`${topic}@${queueId}`);
    return wait?.offset === offset ? wait.waitedMs : 0;
  }

  /** The longest recent wait after which the group did move on. It shows how slow its handlers normally are. */
  usualWaitMs(group: string): number {
    return this.groups.get(group)?.usual?.waitMs ?? 0;
  }

  /** The longest present wait of each group. */
  *longest(): Generator<[group: string, waitedMs: number]> {
    for (const [group, { longestMs }] of this.groups) yield [group, longestMs];
  }

  sample(nowMs: number): void {
    this.nowMs = nowMs;
    const round = this.round ?? this.visitGroups();
    this.round = undefined;
    for (let step = 0; step < STEPS_PER_SAMPLE; step++) {
      if (round.next().done === true) return;
    }
    this.round = round;
  }

  clear(): void {
    this.groups.clear();
    this.round = undefined;
  }

  /** Builds the table again in each round, which drops the groups and topics that are gone. */
  private *visitGroups(): Generator<void> {
    const { clients, popSubscriptions } = this.deps;
    const registered = Array.from(clients.consumerGroups(), ({ group }) => group);
    const groups = new Map<string, GroupWaits>();
    let room = MAX_WAITING_QUEUES;
    for (const group of new Set([...registered, ...popSubscriptions.reportedGroups()])) {
      const waits = yield* this.visitQueues(group, room);
      room -= waits.queues.size;
      groups.set(group, waits);
      yield;
    }
    this.groups = groups;
  }

  private *visitQueues(group: string, room: number): Generator<void, GroupWaits> {
    const { topics, offsets, store } = this.deps;
    const before = this.groups.get(group);
    const isRecent = this.nowMs - (before?.usual?.endedMs ?? 0) < REMEMBER_MS;
    const waits: GroupWaits = { queues: new Map(), longestMs: 0, usual: isRecent ? before?.usual : undefined };
    for (const topic of this.topicsOf(group)) {
      for (let queueId = 0; queueId < (topics.get(topic)?.readQueueNums ?? 0); queueId++) {
        yield;
        const key = `${topic}@${queueId}`;
        const offset = offsets.query(topic, group, queueId) ?? 0;
        const end = store.maxOffsetInQueue(topic, queueId);
        const wait = before?.queues.get(key) ?? new OffsetWait();
        if (offset !== wait.offset && wait.waitedMs > (waits.usual?.waitMs ?? 0)) {
          waits.usual = { waitMs: wait.waitedMs, endedMs: this.nowMs };
        }
        wait.sample(this.nowMs, offset, end);
        waits.longestMs = Math.max(waits.longestMs, wait.waitedMs);
        if (offset < end && waits.queues.size < room) waits.queues.set(key, wait);
      }
    }
    return waits;
  }

  /** The subscribed topics in which the group commits offsets. Broadcasting members keep theirs to themselves. */
  private topicsOf(group: string): string[] {
    const { clients, popSubscriptions, offsets } = this.deps;
    const state = clients.consumerGroup(group);
    if (state?.messageModel === 'BROADCASTING') return [];
    const proxied = popSubscriptions.reportedMembers(group).length > 0 ? popSubscriptions.reportedTopics(group) : [];
    const subscribed = new Set([...(state?.subscriptions.keys() ?? []), ...proxied]);
    return [...subscribed].filter((topic) => offsets.width(`${topic}@${group}`) > 0);
  }
}
