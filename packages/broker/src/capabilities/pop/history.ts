/**
 * The commit log offsets of the last deletions and offset resets. A checkpoint or lock that was recorded before such a
 * change may be obsolete. For example, after a topic is deleted and created again, the same queue offsets belong to
 * other messages.
 */
export interface History {
  readonly topics: { deletedAt(topic: string): number | undefined };
  readonly groups: { deletedAt(group: string): number | undefined };
  readonly offsets: {
    lastReset(
      topic: string,
      group: string,
      queueId: number,
    ): { readonly offset: number; readonly logOffset: number } | undefined;
  };
}

/** A queue as consumed by one group. */
export interface GroupQueue {
  readonly topic: string;
  readonly group: string;
  readonly queueId: number;
}

/** The log offset of the last deletion or reset that affected the queue; -1 if there was none. */
export function generationOf({ topics, groups, offsets }: History, { topic, group, queueId }: GroupQueue): number {
  return Math.max(
    topics.deletedAt(topic) ?? -1,
    groups.deletedAt(group) ?? -1,
    offsets.lastReset(topic, group, queueId)?.logOffset ?? -1,
  );
}

/** Selects the queues that a deletion or reset affects. */
export type Affected = (queue: GroupQueue) => boolean;
