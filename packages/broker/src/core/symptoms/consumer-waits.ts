import type { MessageStore } from '@batonmq/broker-store';
import type { QueueTrend } from '@batonmq/protocol';
import { LRUCache } from '@batonmq/host/lru-cache';
import type { ClientRegistry } from '../clients/client-registry';
import type { PopSubscriptions } from '../clients/pop-subscriptions';
import type { SubscriptionGroups } from '../groups/subscription-groups';
import type { ConsumerLag } from '../offsets/consumer-lag';
import type { ConsumerOffsets } from '../offsets/consumer-offsets';
import type { TopicTable } from '../topics/topic-table';
import type { Traffic } from '../traffic/traffic';
import { BacklogHistory, type Waiting } from './backlog-history';
import { OffsetWait } from './offset-wait';
import { Turnaround } from './turnaround';
import { UsualWait } from './usual-wait';

/** Keeps a sample well below a millisecond. With more queues, a round takes several samples. */
const STEPS_PER_SAMPLE = 1000;
/** Beyond this many queues, `doctor` relies on its own readings. */
const MAX_WAITING_QUEUES = 100_000;
/** Beyond this many remembered backlogs, further topics get a short history. */
const MAX_BACKLOGS = 500_000;
/** The group that has been offline for the longest time makes room. */
const MAX_OFFLINE_GROUPS = 1000;

/** A pop consumer may work on one batch for its whole invisible time before it asks for the next. */
const USUAL_POP_WAIT_MS = 30_000;

/** A trend as the encoder takes it. */
export type OwnTrend = QueueTrend & { readonly waiting: number[] };

interface TopicWaits {
  /** By queue id: those with a backlog, and all of a topic without offsets. */
  readonly queues: Map<number, OffsetWait>;
  /** The messages that the group had been given at the last visit. */
  readonly delivered: number;
  /** The popped messages that its consumers were working on, and whether those were fewer than at the visit before. */
  readonly held: number;
  readonly hasFinishedSome: boolean;
  readonly hasOffsets: boolean;
  readonly isPopped: boolean;
  readonly history: BacklogHistory;
  readonly turnaround: Turnaround;
}

interface GroupWaits {
  readonly topics: Map<string, TopicWaits>;
  longestMs: number;
  readonly usual: UsualWait;
}

export interface ConsumerWaitDeps {
  readonly clients: ClientRegistry;
  readonly popSubscriptions: PopSubscriptions;
  readonly topics: TopicTable;
  readonly offsets: ConsumerOffsets;
  readonly store: MessageStore;
  readonly groups: SubscriptionGroups;
  readonly traffic: Traffic;
  readonly lag: ConsumerLag;
}

/**
 * Watches the committed offsets of the online consumer groups. The size of a backlog says nothing about the health of
 * its consumers, which may be catching up. What matters is whether the offset moves, as in Burrow's rules for Kafka.
 * The broker keeps this history so that a tool needs only one reading.
 *
 * Two kinds of group make progress without moving the offset of a queue, so any delivery from the topic counts.
 * Unordered pops work off one queue after another. A group without offsets may keep them elsewhere, or may never have
 * been able to read; its backlog is what has arrived since it came online or last got a message.
 */
export class ConsumerWaits {
  private groups = new Map<string, GroupWaits>();
  /** A worker is as slow as before after its redeployment, and after this broker has been a slave for a while. */
  private readonly offline = new LRUCache<string, UsualWait>({ maxSize: MAX_OFFLINE_GROUPS, sizeCalculation: () => 1 });
  private round: Iterator<void> | undefined;
  private nowMs = 0;
  /** How many more queues the present round may keep. */
  private room = 0;
  private historyRoom = 0;

  constructor(private readonly deps: ConsumerWaitDeps) {
    // A wait that an operator has ended says nothing about the usual speed of the group.
    deps.offsets.onReset(({ group, topic, queueId }) => {
      const watched = this.groups.get(group)?.topics.get(topic);
      watched?.queues.delete(queueId);
      watched?.history.clear();
      watched?.turnaround.clear();
    });
  }

  /** The fields of GET_CONSUME_STATS for a queue at this offset. `waitedMs` is undefined for unwatched topics. */
  of(
    group: string,
    topic: string,
    queueId: number,
    offset: number,
  ): { waitedMs: number | undefined; usualWaitMs: number } {
    const { topics, usual } = this.groups.get(group) ?? {};
    const watched = topics?.get(topic);
    const wait = watched?.queues.get(queueId);
    return {
      waitedMs: watched && (wait?.offset === offset ? wait.waitedMs : 0),
      usualWaitMs: Math.max(usual?.ms ?? 0, watched?.isPopped ? USUAL_POP_WAIT_MS : 0),
    };
  }

  /**
   * The field `trend` of GET_CONSUME_STATS; undefined unless the group has been behind in this topic for a minute.
   * @throws NotCached
   */
  trendOf(group: string, topic: string, queueId: number): OwnTrend | undefined {
    const history = this.groups.get(group)?.topics.get(topic)?.history.of(queueId);
    if (history === undefined) return undefined;
    const { first, ...counts } = history;
    const spanMs = this.nowMs - first.atMs;
    const now = this.waitingIn(group, topic, queueId);
    if (now === undefined) return { ...counts, spanMs, ageMs: 0, olderByMs: 0 };

    const ageOf = (offset: number): number => this.deps.lag.ageMs({ topic, group, queueId }, offset);
    const ageMs = ageOf(now.offset);
    const firstAgeMs = ageOf(first.offset) - spanMs;
    return { ...counts, spanMs, ageMs: Math.round(ageMs), olderByMs: Math.round(ageMs - firstAgeMs) };
  }

  /** The topics in which messages wait for the group although it has no offsets, with the start of each backlog. */
  unreadBy(group: string): Map<string, ReadonlyMap<number, Pick<OffsetWait, 'offset'>>> {
    const topics = [...(this.groups.get(group)?.topics ?? [])];
    const unread = topics.filter(
      ([, { hasOffsets, queues }]) => !hasOffsets && [...queues.values()].some(({ waitedMs }) => waitedMs > 0),
    );
    return new Map(unread.map(([topic, { queues }]) => [topic, queues]));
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
    this.replaceGroups(new Map());
    this.round = undefined;
  }

  /** Builds the table again in each round, which drops the groups and topics that are gone. */
  private *visitGroups(): Generator<void> {
    const { clients, popSubscriptions } = this.deps;
    const registered = Array.from(clients.consumerGroups(), ({ group }) => group);
    const groups = new Map<string, GroupWaits>();
    this.room = MAX_WAITING_QUEUES;
    this.historyRoom = MAX_BACKLOGS;
    for (const group of new Set([...registered, ...popSubscriptions.reportedGroups()])) {
      const before = this.groups.get(group);
      const usual = before?.usual ?? this.offline.get(group) ?? new UsualWait();
      const waits: GroupWaits = { topics: new Map(), longestMs: 0, usual };
      for (const topic of this.topicsOf(group)) {
        if (this.room > 0) yield* this.visitTopic(group, topic, waits, before?.topics.get(topic));
      }
      groups.set(group, waits);
      yield;
    }
    this.replaceGroups(groups);
  }

  private replaceGroups(groups: Map<string, GroupWaits>): void {
    for (const [group, { usual }] of this.groups) {
      if (!groups.has(group) && usual.ms > 0) this.offline.set(group, usual);
    }
    this.groups = groups;
  }

  private *visitTopic(
    group: string,
    topic: string,
    waits: GroupWaits,
    before: TopicWaits | undefined,
  ): Generator<void> {
    const { topics, groups, clients, offsets, store, traffic, lag } = this.deps;
    const given = traffic.given.get(topic, group);
    const delivered = given?.messages ?? 0;
    const hasOffsets = offsets.width(`${topic}@${group}`) > 0;
    const hasFilter = (clients.consumerGroup(group)?.subscriptions.get(topic)?.subString || '*') !== '*';
    // This group reads, but keeps its offsets elsewhere. Nothing shows when it passes a filtered message.
    if (!hasOffsets && delivered > 0 && hasFilter) return;

    // Only pulls record their positions.
    const hasReceived = delivered > 0 || (before?.held ?? 0) > 0;
    const isPopped = hasReceived && given?.next === undefined && groups.get(group)?.consumeMessageOrderly !== true;
    const hasProgressed = (isPopped || !hasOffsets) && (delivered !== before?.delivered || before.hasFinishedSome);

    const history = before?.history ?? new BacklogHistory();
    const backlogs = hasOffsets && history.isDue(this.nowMs) ? new Map<number, Waiting>() : undefined;
    let held = 0;
    let offsetSum = 0;
    let endSum = 0;
    const queues = new Map<number, OffsetWait>();
    for (let queueId = 0; queueId < (topics.get(topic)?.readQueueNums ?? 0); queueId++) {
      yield;

      const last = before?.queues.get(queueId);
      const wait = last === undefined || hasProgressed ? new OffsetWait() : last;
      const end = store.maxOffsetInQueue(topic, queueId);
      const offset = hasOffsets ? (offsets.query(topic, group, queueId) ?? 0) : (wait.offset ?? end);
      if (offset !== wait.offset) waits.usual.waitEnded(this.nowMs, last?.waitedMs ?? 0);
      offsetSum += offset;
      endSum += end;

      // A pop has moved the offset past the messages that a handler is still working on.
      const heldHere = lag.pops?.heldCount({ topic, group, queueId }) ?? 0;
      held += heldHere;
      wait.sample(this.nowMs, offset, end + heldHere);
      waits.longestMs = Math.max(waits.longestMs, wait.waitedMs);
      if (offset < end + heldHere || !hasOffsets) queues.set(queueId, wait);

      const waiting = backlogs && this.waitingIn(group, topic, queueId);
      if (waiting !== undefined) backlogs?.set(queueId, waiting);
    }

    const turnaround = before?.turnaround ?? new Turnaround();
    const turnaroundMs = turnaround.sample(this.nowMs, isPopped ? offsetSum : endSum, offsetSum - held);
    if (turnaroundMs !== undefined) {
      // Only for pops does the broker know when a job begins, so only their turnaround is the length of a job.
      if (isPopped) waits.usual.waitEnded(this.nowMs, turnaroundMs);
      waits.usual.workFinished(this.nowMs, turnaroundMs);
    }

    if (backlogs !== undefined) history.add(this.nowMs, backlogs, this.historyRoom);
    this.historyRoom -= history.size;
    this.room -= queues.size;
    waits.topics.set(topic, {
      queues,
      delivered,
      held,
      hasFinishedSome: held < (before?.held ?? 0),
      hasOffsets,
      isPopped,
      history,
      turnaround,
    });
  }

  /** Undefined without a backlog. Popped messages do not count, because they may use their whole invisible time. */
  private waitingIn(group: string, topic: string, queueId: number): Waiting | undefined {
    const { offsets, store, lag } = this.deps;
    const next = lag.pops?.nextOffset({ topic, group, queueId }) ?? offsets.query(topic, group, queueId);
    const offset = next ?? store.minOffsetInQueue(topic, queueId);
    const count = store.maxOffsetInQueue(topic, queueId) - offset;
    return count > 0 ? { offset, count } : undefined;
  }

  /** Broadcasting members keep their own offsets, and lite consumers do not read the parent topic's queues. */
  private topicsOf(group: string): string[] {
    const { clients, popSubscriptions, topics } = this.deps;
    const state = clients.consumerGroup(group);
    if (state?.messageModel === 'BROADCASTING') return [];
    const proxied = popSubscriptions.reportedMembers(group).length > 0 ? popSubscriptions.reportedTopics(group) : [];
    const subscribed = new Set([...(state?.subscriptions.keys() ?? []), ...proxied]);
    return [...subscribed].filter((topic) => topics.get(topic)?.attributes['message.type'] !== 'LITE');
  }
}
