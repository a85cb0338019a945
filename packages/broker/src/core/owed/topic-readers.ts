// Who reads a topic on this broker, and who waits for its messages otherwise.
import { isLmqTopic } from '@batonmq/broker-store/internals';
import { DLQ_PREFIX, RETRY_PREFIX, parseLiteQueueName } from '@batonmq/message';
import { TOOLS_GROUP, isInternalGroup } from '@batonmq/protocol';
import type { WithClients } from '../steps/clients';
import { GIVEN_UP } from './deleted-readers';
import type { Waiting } from './needs';

export type TopicReaderDeps = Pick<WithClients, 'config' | 'topics' | 'groups' | 'offsets' | 'clients'>;

/** RocketMQ's tools leave the offsets of a deleted group behind. */
export const isDeletedGroup = ({ groups }: Pick<WithClients, 'groups'>, group: string): boolean =>
  groups.get(group) === undefined && groups.deletedAt(group) !== undefined;

export const isBroadcasting = ({ clients }: Pick<WithClients, 'clients'>, group: string): boolean =>
  clients.reportedGroup(group)?.messageModel === 'BROADCASTING';

/** Its offsets in other topics may be those of clustering members that are offline. */
function broadcastsIn(deps: Pick<WithClients, 'clients'>, group: string, topic: string): boolean {
  const connections = isBroadcasting(deps, group) ? deps.clients.reportedGroup(group)?.connections : undefined;
  return connections?.values().some(({ topics }) => topics.includes(topic)) ?? false;
}

/** Traces, and the copies of replies. */
export const isDiagnosticTopic = ({ topics, config }: TopicReaderDeps, topic: string): boolean =>
  topics.isShared(topic) || topic === config.msgTraceTopicName;

/** The groups with offsets in a topic: those that may advance them, and those whose offsets only show what was read. */
export function committedGroupsOf(deps: TopicReaderDeps, topic: string): { current: string[]; former: string[] } {
  const groups = deps.offsets.groupsOf(topic).filter((group) => group === GIVEN_UP || !isInternalGroup(group));
  const { current = [], former = [] } = Object.groupBy(groups, (group) =>
    group === GIVEN_UP || isDeletedGroup(deps, group) || broadcastsIn(deps, group, topic) ? 'former' : 'current',
  );
  return { current, former };
}

/** Whether a topic has an application's messages, and not copies of them or the broker's own. */
export function isApplicationTopic(deps: TopicReaderDeps, topic: string): boolean {
  const { topics, config } = deps;
  // The topic with the broker's name has the test messages of `doctor --probe`.
  if (topics.get(topic) === undefined || topics.isSystem(topic) || topic === config.brokerName) return false;
  // The messages of a lite topic are in the queues of its parent too.
  return !topic.startsWith(RETRY_PREFIX) && parseLiteQueueName(topic) === undefined && !isDiagnosticTopic(deps, topic);
}

/** What waits in a queue of an application's topic. @param former see `committedGroupsOf` */
export function waitingIn(deps: TopicReaderDeps, topic: string, queueId: number, former: readonly string[]): Waiting {
  const offsetOf = (group: string): number => deps.offsets.query(topic, group, queueId) ?? 0;
  if (topic.startsWith(DLQ_PREFIX)) {
    return { kind: 'dead-letters', group: topic.slice(DLQ_PREFIX.length), offset: offsetOf(TOOLS_GROUP) };
  }
  return { kind: 'topic', group: '', offset: former.reduce((most, group) => Math.max(most, offsetOf(group)), 0) };
}

/** The existing group whose retries a topic has, if any. */
export function retryingGroupOf({ groups, topics }: TopicReaderDeps, topic: string): string | undefined {
  if (!topic.startsWith(RETRY_PREFIX)) return undefined;
  const name = topic.slice(RETRY_PREFIX.length);
  if (groups.get(name) !== undefined) return name;

  // The name of a pop retry topic continues with a separator and the original topic.
  for (const { index } of name.matchAll(/[_+]/g)) {
    const group = name.slice(0, index);
    const original = name.slice(index + 1);
    if (groups.get(group) !== undefined && (isLmqTopic(original) || topics.get(original) !== undefined)) return group;
  }
  return undefined;
}
