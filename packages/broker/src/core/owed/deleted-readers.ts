import { RETRY_PREFIX } from '@batonmq/message';
import { isInternalGroup, liteGroupOf } from '@batonmq/protocol';
import type { WithClients } from '../steps/clients';
import type { StartOffset } from '../offsets/consumer-offsets';

const MARK_PREFIX = 'CID_RMQ_SYS_BATON_';

/**
 * The offsets of this internal group are the ends of a topic's queues when the last group that read it was deleted. As
 * offsets, they are saved, copied to slaves and deleted with their topic. Losing them only keeps messages for longer.
 */
export const GIVEN_UP = `${MARK_PREFIX}GIVEN_UP`;

/** Whether a group's offsets are no reader's progress. Stores of formats 2 and 3 have a second such group. */
export const isMarkGroup = (group: string): boolean => group.startsWith(MARK_PREFIX);

/**
 * Deleting the last group of a topic gives up the messages that it has then, but not later ones.
 * @param broadcast the topics that lose broadcasting members, which have no offsets
 * @returns the offsets to commit once the deletion of `deleted` is confirmed
 */
export function givenUpMarks(
  { offsets, topics, groups, store }: Pick<WithClients, 'offsets' | 'topics' | 'groups' | 'store'>,
  deleted: readonly string[],
  broadcast: readonly string[],
): StartOffset[] {
  const leaving = new Set(deleted);
  const stays = (group: string): boolean =>
    !isInternalGroup(group) && !leaving.has(group) && groups.get(group) !== undefined;
  const topicsOf = (group: string): string[] =>
    offsets.topicsOf(group).concat(liteGroupOf(groups.get(group)?.attributes)?.parent ?? []);

  const marks: StartOffset[] = [];
  for (const topic of new Set([...deleted.flatMap(topicsOf), ...broadcast])) {
    const config = topic.startsWith(RETRY_PREFIX) ? undefined : topics.table.confirmed.get(topic);
    if (config === undefined || offsets.groupsOf(topic).some(stays)) continue;
    for (let queueId = 0; queueId < Math.max(config.readQueueNums, config.writeQueueNums); queueId++) {
      const offset = store.maxOffsetInQueue(topic, queueId);
      if (offset > 0) marks.push({ topic, group: GIVEN_UP, queueId, offset });
    }
  }
  return marks;
}
