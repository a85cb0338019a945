import { copyString } from '@batonmq/host/internals';
import { LRUCache } from '@batonmq/host/lru-cache';
import { RETRY_PREFIX } from '@batonmq/message';
import { isInternalGroup } from '@batonmq/protocol';
import { ifRoom, type Charges } from '../limits/table-limits';
import { committedGroupsOf, isApplicationTopic, isBroadcasting, waitingIn } from '../owed/topic-readers';
import type { WithDerivedState } from '../steps/derived-state';
import { resetKey, type StartOffset } from './consumer-offsets';
import { startOf, type StartWish } from './start-rule';

/** A client pulls right after it has asked, so only a burst of new queues needs room. */
const MAX_UNDECIDED = 100_000;

type GroupQueue = Omit<StartOffset, 'offset'>;

type Deps = Pick<
  WithDerivedState,
  | 'config'
  | 'store'
  | 'queues'
  | 'role'
  | 'acks'
  | 'tenants'
  | 'topics'
  | 'groups'
  | 'clients'
  | 'offsets'
  | 'offsetChanges'
  | 'lostOffsets'
>;

/**
 * Decides where new groups start, and records that in the log. A start that was only in memory would be decided again
 * after a restart of the consumer or a failover, and would then skip the messages in between.
 */
export class GroupStarts {
  /** By `topic@group`: resolves when the group's last starts are as safe as a send, or when a send would fail. */
  private readonly unconfirmed = new Map<string, Promise<void>>();
  /** By {@link resetKey}: the queues in which a client is choosing its start. Its next pull or commit shows it. */
  private readonly undecided = new LRUCache<string, true>({ maxSize: MAX_UNDECIDED, sizeCalculation: () => 1 });

  constructor(private readonly deps: Deps) {}

  /**
   * Decides the start of a pulling group that has no offset in a queue.
   * @returns undefined if the client must decide
   * @throws StoreError STORE_STOPPED; HostError
   */
  async decide(queue: GroupQueue, charges: Charges): Promise<number | undefined> {
    const { store, offsets, queues } = this.deps;
    const { topic, group, queueId } = queue;
    if (topic.startsWith(RETRY_PREFIX)) return Math.max(0, queues.minOffsetInQueue(topic, queueId));

    const wish = this.wishOf(group);
    // The first request of a group that starts at the end decides all queues, so one without an offset is new to it.
    const hasBegun = wish === 'end' && offsets.width(`${topic}@${group}`) > 0;
    const awaitedIn = hasBegun ? () => 0 : this.awaitedBy(topic, group);
    const isRecorded = this.mayRecord(queue);
    // The other queues are decided too, or an idle one would be decided much later.
    const decidesAll = isRecorded && (wish === 'end' || awaitedIn !== undefined) && !this.isStatic(topic);
    const starts: StartOffset[] = [];
    await store.reads.forEach(decidesAll ? this.queuesWithoutOffset(topic, group) : [queueId], (id) => {
      const offset = this.startIn(topic, id, wish, awaitedIn?.(id));
      if (offset !== undefined) starts.push({ topic, group, queueId: id, offset });
    });

    if (isRecorded && this.mayRecord(queue)) this.recordIfRoom(starts, decidesAll ? -1 : queueId, charges);
    await this.whenSafe(topic, group);
    return offsets.query(topic, group, queueId) ?? starts.find((one) => one.queueId === queueId)?.offset;
  }

  /**
   * Starts a popping group that asks for the end. A pop decides the start in the queues that it reads, unless the group
   * is the topic's first.
   * @param popped the queue of its first pop; negative for all
   * @throws NotCached
   */
  beginPops(topic: string, group: string, popped: number, charges: Charges): void {
    if (this.deps.offsets.width(`${topic}@${group}`) > 0 || this.isStatic(topic) || !this.deps.role.isMaster) return;
    const awaitedIn = this.awaitedBy(topic, group);
    const isLeftToPop = (queueId: number): boolean => awaitedIn === undefined && (popped < 0 || popped === queueId);
    const starts = this.queuesWithoutOffset(topic, group)
      .filter((queueId) => !isLeftToPop(queueId))
      .map((queueId) => {
        const offset = this.startIn(topic, queueId, 'end', awaitedIn?.(queueId)) ?? 0;
        return { topic, group, queueId, offset };
      });
    this.recordIfRoom(starts, -1, charges);
  }

  /** Call when a client is told that its group has no offset. */
  leaveToClient(queue: GroupQueue): void {
    if (!this.mayRecord(queue) || this.isStatic(queue.topic)) return;
    this.undecided.set(copyString(resetKey(queue.topic, queue.group, queue.queueId)), true);
  }

  /** Call with the offset of each pull and commit, before it is committed. */
  noteOffset(topic: string, group: string, queueId: number, offset: number, charges: () => Charges): void {
    if (this.undecided.size === 0 || !this.undecided.delete(resetKey(topic, group, queueId))) return;
    const { clients, queues } = this.deps;
    const isFromFirst = clients.consumerGroup(group)?.consumeFromWhere === 'CONSUME_FROM_FIRST_OFFSET';
    // That client would choose the same start again.
    if (isFromFirst && offset <= Math.max(0, queues.minOffsetInQueue(topic, queueId))) return;
    const start = { topic, group, queueId, offset: Math.min(offset, queues.maxOffsetInQueue(topic, queueId)) };
    if (offset >= 0 && this.mayRecord(start)) this.recordIfRoom([start], queueId, charges());
  }

  /** Writes the starts of one group to the log. The caller has committed them in memory. */
  record(starts: readonly StartOffset[]): void {
    const { offsetChanges, acks, store } = this.deps;
    // While sends are rejected nothing may be confirmed, and the group must still start.
    if (!offsetChanges.start(starts) || acks.rejection() !== undefined) return;
    const keys = new Set(starts.map(({ topic, group }) => `${topic}@${group}`));
    // After an error, RocketMQ 4's clients would start at the end. So even an unconfirmed start is the better answer.
    const safe = new Promise<void>((resolve) => acks.whenSafe(store.log.maxOffset(), true, () => resolve())).then(
      () => {
        for (const key of keys) if (this.unconfirmed.get(key) === safe) this.unconfirmed.delete(key);
      },
    );
    for (const key of keys) this.unconfirmed.set(key, safe);
  }

  /** What the first responses to a group must wait for; undefined if there is nothing. Never rejects. */
  whenSafe(topic: string, group: string): Promise<void> | undefined {
    return this.unconfirmed.size === 0 ? undefined : this.unconfirmed.get(`${topic}@${group}`);
  }

  /** @param chargedQueueId negative for all queues */
  private recordIfRoom(all: readonly StartOffset[], chargedQueueId: number, charges: Charges): void {
    const { offsets } = this.deps;
    const starts = all.filter(({ topic, group, queueId }) => offsets.query(topic, group, queueId) === undefined);
    const [one] = starts;
    if (one === undefined) return;
    ifRoom(() => {
      charges.offset(one.topic, one.group, chargedQueueId);
      for (const { topic, group, queueId, offset } of starts) offsets.commit(topic, group, queueId, offset);
      this.record(starts);
    });
  }

  /** Pull consumers report the end in their heartbeats whatever their application chooses. */
  private wishOf(group: string): StartWish {
    const { consumeFromWhere, consumeType } = this.deps.clients.consumerGroup(group) ?? {};
    if (consumeFromWhere === 'CONSUME_FROM_TIMESTAMP') return 'time';
    return consumeFromWhere === 'CONSUME_FROM_LAST_OFFSET' && consumeType === 'CONSUME_PASSIVELY' ? 'end' : 'unknown';
  }

  /** For a topic's first group: where the messages of each queue begin that have waited for it. */
  private awaitedBy(topic: string, group: string): ((queueId: number) => number) | undefined {
    const { deps } = this;
    if (isInternalGroup(group) || !isApplicationTopic(deps, topic)) return undefined;
    const { current, former } = committedGroupsOf(deps, topic);
    if (current.some((other) => other !== group)) return undefined;
    return (queueId) => waitingIn(deps, topic, queueId, former).offset;
  }

  /** @throws NotCached */
  private startIn(
    topic: string,
    queueId: number,
    wish: StartWish,
    awaitedFrom: number | undefined,
  ): number | undefined {
    const { queues } = this.deps;
    const first = Math.max(0, queues.minOffsetInQueue(topic, queueId));
    const isYoung = (): boolean => first === 0 && !queues.isCold(topic, queueId, 0);
    return startOf({ wish, first, end: queues.maxOffsetInQueue(topic, queueId), awaitedFrom, isYoung });
  }

  private queuesWithoutOffset(topic: string, group: string): number[] {
    const { topics, offsets } = this.deps;
    const queueIds = Array.from({ length: topics.get(topic)?.readQueueNums ?? 0 }, (_, queueId) => queueId);
    return queueIds.filter((queueId) => offsets.query(topic, group, queueId) === undefined);
  }

  private mayRecord({ topic, group, queueId }: GroupQueue): boolean {
    const { role, topics, groups, clients, tenants, lostOffsets } = this.deps;
    // The offsets that other replicas still have must win over a start.
    if (!role.isMaster || lostOffsets.areLost) return false;
    if (queueId < 0 || queueId >= (topics.get(topic)?.readQueueNums ?? 0)) return false;
    if (groups.get(group) === undefined || isInternalGroup(group) || isBroadcasting(this.deps, group)) return false;
    // A user who may only look must not be able to make the disk keep messages.
    return !tenants.hasAccessControl || clients.consumerGroup(group) !== undefined;
  }

  /** An offset in one queue of a static topic would hide the group's offset at the queue's previous broker. */
  private isStatic(topic: string): boolean {
    return this.deps.topics.extensions.some((one) => one.movesQueues(topic));
  }
}
