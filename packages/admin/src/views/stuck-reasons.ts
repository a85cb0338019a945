import type { MessageQueue } from '@batonmq/client/internals';
import type { GroupConfig } from '@batonmq/protocol';
import type { GroupDetail, QueueDetail } from './group-detail';

/** Why a consumer group does not work off its backlog. */
export type StuckReason =
  /** `consumeEnable` is false. */
  | { readonly kind: 'disabled' }
  | { readonly kind: 'offline' }
  /** Members with different subscriptions skip each other's messages, or leave queues unread. */
  | { readonly kind: 'subscriptionsDiffer' }
  /** The group has a backlog in topics that it no longer subscribes to. */
  | { readonly kind: 'notSubscribed'; readonly topics: readonly string[] }
  /** No member reports these queues as its own. */
  | { readonly kind: 'unowned'; readonly queues: readonly MessageQueue[] }
  /** The consumer offset has not moved: a handler hangs, or keeps failing on the message at that offset. */
  | { readonly kind: 'blocked'; readonly queues: readonly QueueDetail[] };

/** Twice the interval at which Java consumers commit their offsets. */
const STUCK_AFTER_MS = 10_000;

/** Empty if the group has no backlog, or works on it. `blocked` and `unowned` need readings ten seconds apart. */
export function stuckReasons(detail: GroupDetail, config?: Pick<GroupConfig, 'consumeEnable'>): StuckReason[] {
  const { atMs, members, connection } = detail;
  const lagging = detail.queues.filter(({ lag }) => lag > 0);
  if (config?.consumeEnable === false) return [{ kind: 'disabled' }];
  if (connection === undefined) return lagging.length > 0 ? [{ kind: 'offline' }] : [];
  const reasons: StuckReason[] = [];
  const reporting = members.filter(({ problem }) => problem === undefined);
  if (new Set(reporting.map(({ subscriptions }) => subscriptions.join('\n'))).size > 1) {
    reasons.push({ kind: 'subscriptionsDiffer' });
  }
  // Broadcasting members keep their offsets to themselves.
  if (connection.messageModel === 'BROADCASTING') return reasons;

  const isSubscribed = ({ topic }: MessageQueue): boolean =>
    topic.startsWith('%') || topic in connection.subscriptionTable;
  const topics = [...new Set(lagging.filter((queue) => !isSubscribed(queue)).map(({ topic }) => topic))];
  if (topics.length > 0) reasons.push({ kind: 'notSubscribed', topics });

  const waiting = lagging.filter((one) => isSubscribed(one) && atMs - (one.waitingSinceMs ?? atMs) >= STUCK_AFTER_MS);
  const ownersAreKnown = reporting.length === members.length && members.some(({ queues }) => queues.length > 0);
  const unowned = waiting.filter(({ owner }) => ownersAreKnown && owner === undefined);
  const blocked = waiting.filter((queue) => !unowned.includes(queue));
  if (unowned.length > 0) reasons.push({ kind: 'unowned', queues: unowned });
  if (blocked.length > 0) reasons.push({ kind: 'blocked', queues: blocked });
  return reasons;
}
