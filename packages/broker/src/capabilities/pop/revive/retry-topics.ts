import type { MessageFilter, MessageStore } from '@batonmq/broker-store';
import { RETRY_PREFIX, readInt64 } from '@batonmq/message';
import { originalTopic, popRetryTopic } from '@batonmq/protocol';
import { narrowFilter, withoutForeignRetries } from '../../../core/read/retry-owner';
import type { History } from '../history';

export interface RetryTopicSettings {
  readonly enableRetryTopicV2: boolean;
  readonly retrieveMessageFromPopRetryTopicV1: boolean;
  readonly clearRetryTopicWhenDeleteTopic: boolean;
}

export interface RetryTopicDeps {
  readonly store: Pick<MessageStore, 'queueOffsetAt' | 'minOffsetInQueue'>;
  readonly topics: History['topics'] & { get(name: string): { readonly writeQueueNums: number } | undefined };
  readonly groups: History['groups'] & { get(name: string): unknown };
  readonly offsets: { groupsOf(topic: string): string[] };
}

const logOffsetOf = (bytes: Buffer, at: number): number => readInt64(bytes, at + 28);

/** The names and lifetime of pop retry topics. A V1 name can be shared by several groups. */
export class RetryTopics {
  constructor(
    private readonly deps: RetryTopicDeps,
    private readonly settings: () => RetryTopicSettings,
  ) {}

  /** The topics to read retries from. New retries go to the first. */
  of(topic: string, group: string): [string, ...string[]] {
    const { enableRetryTopicV2, retrieveMessageFromPopRetryTopicV1 } = this.settings();
    // Clients parse any retry topic that contains `+` as a V2 name. The name of an LMQ can contain that character, and
    // its V1 retry topic would be parsed wrongly.
    if (topic.includes('+') || group.includes('+')) return [popRetryTopic(topic, group, 2)];
    if (!enableRetryTopicV2) return [popRetryTopic(topic, group, 1)];
    return [
      popRetryTopic(topic, group, 2),
      ...(retrieveMessageFromPopRetryTopicV1 ? [popRetryTopic(topic, group, 1)] : []),
    ];
  }

  /** In a retry topic, extends `filter` to skip the retries of other groups and of a deleted topic. */
  filter(topic: string, group: string, filter?: MessageFilter): MessageFilter | undefined {
    if (!topic.startsWith(RETRY_PREFIX)) return filter;
    const own = withoutForeignRetries(topic, group, filter);
    const deletedAt = this.deps.topics.deletedAt(originalTopic(topic, group));
    if (deletedAt === undefined || !this.settings().clearRetryTopicWhenDeleteTopic) return own;
    return narrowFilter(own, (bytes, at) => logOffsetOf(bytes, at) >= deletedAt);
  }

  /** Where a group without an offset starts: after the retries of a deleted group of the same name. */
  initialOffset(topic: string, group: string, queueId: number): number {
    const { store, groups } = this.deps;
    const deletedAt = groups.deletedAt(group);
    if (deletedAt === undefined) return Math.max(0, store.minOffsetInQueue(topic, queueId));
    return store.queueOffsetAt(topic, queueId, deletedAt);
  }

  /** The retry topics to delete together with `topic`. */
  dependentsOf(topic: string): string[] {
    if (!this.settings().clearRetryTopicWhenDeleteTopic) return [];
    const { offsets, topics } = this.deps;
    return offsets
      .groupsOf(topic)
      .flatMap((group) => [
        popRetryTopic(topic, group, 2),
        ...(this.isShared(topic, group) ? [] : [popRetryTopic(topic, group, 1)]),
      ])
      .filter((name) => topics.get(name) !== undefined);
  }

  /**
   * Whether another existing group uses the same V1 retry topic. For example, group `a` on topic `b_c` and group `a_b`
   * on topic `c` both use `%RETRY%a_b_c`. Deleting that topic would lose the other group's retries.
   */
  private isShared(topic: string, group: string): boolean {
    const { topics, groups } = this.deps;
    const name = `${group}_${topic}`;
    const splitsAt = (at: number): boolean =>
      groups.get(name.slice(0, at)) !== undefined && topics.get(name.slice(at + 1)) !== undefined;
    return (
      groups.get(name) !== undefined ||
      [...name.matchAll(/_/g)].some(({ index }) => index !== group.length && splitsAt(index))
    );
  }
}
