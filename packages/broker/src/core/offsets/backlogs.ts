import { isLmqTopic } from '@batonmq/broker-store/internals';
import { RETRY_PREFIX } from '@batonmq/message';
import { isInternalGroup } from '@batonmq/protocol';
import type { BrokerCore } from '../core';
import { MAX_REPORTED_LMQ_PAIRS, type ConsumerOffsets } from './consumer-offsets';

/** Listed for all missing groups of one report together. No table limits their queues, because they have no offsets. */
const MAX_UNSERVED_QUEUES = 50_000;

/**
 * Decides which topics count towards a group's lag, for statistics and metrics alike. Committed offsets alone do not
 * tell: they outlast a subscription, and a broker that lacks the group has none. Use one instance per report, because
 * it caches the subscriptions.
 * @source AdminBrokerProcessor.getConsumeStats, ConsumerLagCalculator
 */
export class Backlogs {
  /** After `all`: the messages in the backlogs of missing groups that it had no room to list. */
  unlistedMessages = 0;
  /** How many more queues `unstartedQueues` may examine. */
  private unstartedRoom = MAX_UNSERVED_QUEUES;
  private readonly subscribed = new Map<string, ReadonlySet<string>>();
  private readonly popped: ReadonlyMap<string, ReadonlySet<string>>;
  private readonly unread = new Map<string, { queues: [queueId: number, offset: number][]; messages: number }>();

  constructor(
    private readonly core: Pick<
      BrokerCore,
      'clients' | 'groups' | 'offsets' | 'queues' | 'store' | 'topics' | 'popSubscriptions'
    >,
  ) {
    this.popped = core.popSubscriptions.poppedTopics();
  }

  /** False if the group's online members show that they will not advance its offsets in the topic. */
  counts(topic: string, group: string): boolean {
    if (this.core.clients.reportedGroup(group)?.messageModel === 'BROADCASTING') return false;
    const subscribed = this.subscribedBy(group);
    const retryTopic = RETRY_PREFIX + group;
    // Heartbeats need not name queues that were assigned by hand, LMQs or the retry topic.
    if (subscribed.size === 0 || isLmqTopic(topic) || topic === retryTopic) return true;
    const isWanted = (name: string): boolean => subscribed.has(name) || this.popped.get(group)?.has(name) === true;
    // The name of a pop retry topic continues with a separator and the original topic.
    return isWanted(topic) || (topic.startsWith(retryTopic) && isWanted(topic.slice(retryTopic.length + 1)));
  }

  /** The topics that count for one group. They are found on demand, because it may read a million LMQs. */
  *topicsOf(group: string): IterableIterator<string> {
    for (const topic of this.core.offsets.eachTopicOf(group)) if (this.counts(topic, group)) yield topic;
    yield* this.unservedTopics(group);
  }

  /** Where the backlog of a group without an offset begins. */
  firstOffset(topic: string, queueId: number): number {
    return Math.max(0, this.core.queues.minOffsetInQueue(topic, queueId));
  }

  /**
   * Yields every pair of topic and group that counts, with the offset at which the backlog of each queue begins.
   * @param withAllLmqs for a report in pages. Any other has only the first pairs of LMQs
   */
  *all({ withAllLmqs = false } = {}): ReturnType<ConsumerOffsets['all']> {
    const { clients, offsets, popSubscriptions } = this.core;
    for (const { topic, group, queues } of offsets.all(withAllLmqs ? Infinity : MAX_REPORTED_LMQ_PAIRS)) {
      if (isInternalGroup(group) || !this.counts(topic, group)) continue;
      const unstarted = this.unstartedQueues(topic, group);
      yield { topic, group, queues: unstarted.length === 0 ? queues : [...queues, ...unstarted] };
    }
    let room = MAX_UNSERVED_QUEUES;
    const online = Array.from(clients.reportedGroups(), ({ group }) => group);
    const popping = [...popSubscriptions.reportedGroups(), ...this.popped.keys()];
    for (const group of new Set([...online, ...popping])) {
      for (const topic of this.unservedTopics(group)) {
        const { queues, messages } = this.unreadIn(topic);
        if (queues.length > room) {
          this.unlistedMessages += messages;
        } else if (queues.length > 0) {
          room -= queues.length;
          yield { topic, group, queues };
        }
      }
    }
  }

  private queueCount(topic: string): number {
    return this.core.topics.get(topic)?.readQueueNums ?? 0;
  }

  /** The queues with messages in which a group has no offset, although it has one in other queues of the topic. */
  private unstartedQueues(topic: string, group: string): [queueId: number, offset: number][] {
    const { offsets } = this.core;
    const count = this.queueCount(topic);
    if (offsets.width(`${topic}@${group}`) >= count || count > this.unstartedRoom) return [];
    this.unstartedRoom -= count;
    return this.unreadIn(topic).queues.filter(([queueId]) => offsets.query(topic, group, queueId) === undefined);
  }

  /** The queues of a topic that have messages, which are the backlog of every group that this broker lacks. */
  private unreadIn(topic: string): { queues: [queueId: number, offset: number][]; messages: number } {
    const { store } = this.core;
    let unread = this.unread.get(topic);
    if (unread !== undefined) return unread;
    unread = { queues: [], messages: 0 };
    this.unread.set(topic, unread);
    for (let id = 0; id < this.queueCount(topic); id++) {
      const first = this.firstOffset(topic, id);
      const messages = store.maxOffsetInQueue(topic, id) - first;
      if (messages <= 0) continue;
      unread.queues.push([id, first]);
      unread.messages += messages;
    }
    return unread;
  }

  /** The topics without offsets that online members subscribe to or try to pop, if this broker lacks the group. */
  private unservedTopics(group: string): string[] {
    const { groups, offsets } = this.core;
    if (groups.get(group) !== undefined) return [];
    const wanted = new Set([...this.subscribedBy(group), ...(this.popped.get(group) ?? [])]);
    return [...wanted].filter((topic) => offsets.width(`${topic}@${group}`) === 0);
  }

  /**
   * The topics of all members, including those behind proxies. A group's own `subscriptions` are those of one
   * heartbeat.
   */
  private subscribedBy(group: string): ReadonlySet<string> {
    const { clients, popSubscriptions } = this.core;
    let topics = this.subscribed.get(group);
    if (topics !== undefined) return topics;
    const members = [...(clients.reportedGroup(group)?.connections.values() ?? [])];
    topics = new Set([...members.flatMap((one) => one.topics), ...popSubscriptions.reportedTopics(group)]);
    this.subscribed.set(group, topics);
    return topics;
  }
}
