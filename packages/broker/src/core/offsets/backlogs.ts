import { isLmqTopic } from '@batonmq/broker-store/internals';
import { RETRY_PREFIX } from '@batonmq/message';
import type { ConsumerGroupState } from '../clients/client-registry';
import type { BrokerCore } from '../core';
import { MAX_REPORTED_LMQ_PAIRS, type ConsumerOffsets } from './consumer-offsets';

/** For all missing groups of one report together. No table limits their queues, because they have no offsets. */
const MAX_UNSERVED_QUEUES = 50_000;

/**
 * Decides which topics count towards a group's lag, for statistics and metrics alike. Committed offsets alone do not tell:
 * they outlast a subscription, and a broker that lacks the group has none. Use one instance per report, because it caches
 * the subscriptions.
 * @source AdminBrokerProcessor.getConsumeStats, ConsumerLagCalculator
 */
export class Backlogs {
  private readonly subscribed = new Map<ConsumerGroupState, ReadonlySet<string>>();
  private readonly rejected: ReadonlyMap<string, ReadonlySet<string>>;

  constructor(
    private readonly core: Pick<BrokerCore, 'clients' | 'groups' | 'offsets' | 'queues' | 'topics' | 'rejectedPops'>,
  ) {
    this.rejected = core.rejectedPops.topicsByGroup();
  }

  /** False if the group's online members show that they will not advance its offsets in the topic. */
  counts(topic: string, group: string): boolean {
    const state = this.core.clients.reportedGroup(group);
    if (state === undefined) return true;
    if (state.messageModel === 'BROADCASTING') return false;
    const subscribed = this.subscribedBy(state);
    const retryTopic = RETRY_PREFIX + group;
    // Heartbeats need not name queues that were assigned by hand, LMQs or the retry topic.
    if (subscribed.size === 0 || subscribed.has(topic) || isLmqTopic(topic) || topic === retryTopic) return true;
    // The name of a pop retry topic continues with a separator and the original topic.
    return topic.startsWith(retryTopic) && subscribed.has(topic.slice(retryTopic.length + 1));
  }

  /** The topics that count for one group. */
  topicsOf(group: string): string[] {
    return [
      ...this.core.offsets.topicsOf(group).filter((topic) => this.counts(topic, group)),
      ...this.unservedTopics(group),
    ];
  }

  /** Where the backlog of a group that this broker lacks begins. */
  firstOffset(topic: string, queueId: number): number {
    return Math.max(0, this.core.queues.minOffsetInQueue(topic, queueId));
  }

  /** Yields every pair of topic and group that counts, with the offset at which the backlog of each queue begins. */
  *all(): ReturnType<ConsumerOffsets['all']> {
    const { clients, offsets, topics } = this.core;
    for (const pair of offsets.all(MAX_REPORTED_LMQ_PAIRS)) if (this.counts(pair.topic, pair.group)) yield pair;
    let room = MAX_UNSERVED_QUEUES;
    const online = Array.from(clients.reportedGroups(), ({ group }) => group);
    for (const group of new Set([...online, ...this.rejected.keys()]))
      for (const topic of this.unservedTopics(group)) {
        const length = topics.get(topic)?.readQueueNums ?? 0;
        if (length === 0 || length > room) continue;
        room -= length;
        const queues = Array.from({ length }, (_, id): [number, number] => [id, this.firstOffset(topic, id)]);
        yield { topic, group, queues };
      }
  }

  /** The topics without offsets that online members subscribe to or try to pop, if this broker lacks their group. */
  private unservedTopics(group: string): string[] {
    const { clients, groups, offsets } = this.core;
    const state = clients.reportedGroup(group);
    if (groups.get(group) !== undefined) return [];
    const wanted = new Set([...(state ? this.subscribedBy(state) : []), ...(this.rejected.get(group) ?? [])]);
    return [...wanted].filter((topic) => offsets.width(`${topic}@${group}`) === 0);
  }

  /** The topics of all members. `state.subscriptions` has only those of the latest heartbeat. */
  private subscribedBy(state: ConsumerGroupState): ReadonlySet<string> {
    const topics = this.subscribed.get(state) ?? new Set([...state.connections.values()].flatMap((one) => one.topics));
    this.subscribed.set(state, topics);
    return topics;
  }
}
