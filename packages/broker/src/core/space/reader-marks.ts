import { RETRY_PREFIX } from '@batonmq/message';
import { isInternalGroup, liteGroupOf, type ConsumerData } from '@batonmq/protocol';
import type { BrokerCore } from '../core';
import type { StartOffset } from '../offsets/consumer-offsets';
import { BROADCAST, GIVEN_UP } from './mark-groups';

export const isBroadcastTopic = ({ offsets }: Pick<BrokerCore, 'offsets'>, topic: string): boolean =>
  offsets.query(topic, BROADCAST, 0) !== undefined;

/**
 * The offline groups that may read a topic by broadcast. The mark does not name them, but unlike other groups that have
 * consumed, they have no offset in any topic.
 */
export function offlineBroadcasters(
  core: Pick<BrokerCore, 'offsets' | 'groups' | 'clients' | 'popSubscriptions'>,
  topic: string,
): string[] {
  const { offsets, groups, clients, popSubscriptions } = core;
  if (!isBroadcastTopic(core, topic)) return [];
  return [...groups.keys()].filter((group) => {
    const config = groups.get(group);
    if (config?.consumeBroadcastEnable !== true || liteGroupOf(config.attributes) !== undefined) return false;
    const isOnline = clients.reportedGroup(group) !== undefined || popSubscriptions.reportedMembers(group).length > 0;
    return !isOnline && offsets.topicsOf(group).length === 0;
  });
}

/** Call for each consumer of a heartbeat that has been accepted. */
export function markBroadcastTopics(
  core: Pick<BrokerCore, 'offsets' | 'topics' | 'role'>,
  { messageModel, subscriptionDataSet }: ConsumerData,
): void {
  if (messageModel !== 'BROADCASTING' || !core.role.isMaster) return;
  for (const { topic } of subscriptionDataSet) {
    const isStored = core.topics.table.confirmed.has(topic) && !topic.startsWith(RETRY_PREFIX);
    if (isStored && !isBroadcastTopic(core, topic)) core.offsets.commit(topic, BROADCAST, 0, 0);
  }
}

/**
 * Deleting the last group of a topic gives up the messages that it has then, but not later ones.
 * @returns the offsets to commit once the deletion of `deleted` is confirmed
 */
export function givenUpMarks(
  { offsets, topics, groups, store }: Pick<BrokerCore, 'offsets' | 'topics' | 'groups' | 'store'>,
  deleted: readonly string[],
): StartOffset[] {
  const leaving = new Set(deleted);
  const stays = (group: string): boolean =>
    !isInternalGroup(group) && !leaving.has(group) && groups.get(group) !== undefined;
  const topicsOf = (group: string): string[] =>
    offsets.topicsOf(group).concat(liteGroupOf(groups.get(group)?.attributes)?.parent ?? []);

  const marks: StartOffset[] = [];
  for (const topic of new Set(deleted.flatMap(topicsOf))) {
    const config = topic.startsWith(RETRY_PREFIX) ? undefined : topics.table.confirmed.get(topic);
    if (config === undefined || offsets.groupsOf(topic).some(stays)) continue;
    for (let queueId = 0; queueId < Math.max(config.readQueueNums, config.writeQueueNums); queueId++) {
      const offset = store.maxOffsetInQueue(topic, queueId);
      if (offset > 0) marks.push({ topic, group: GIVEN_UP, queueId, offset });
    }
  }
  return marks;
}
