/**
 * A topic in which no group has an offset keeps its messages for its first reader. Two exceptions must outlast a
 * consumer. They are marked by offsets of these internal groups, so they are saved, copied to slaves and deleted with
 * their topic. Losing a mark only keeps messages for longer.
 */

/** Its offsets are the ends of the queues when the last group that read them was deleted. */
export const GIVEN_UP = 'CID_RMQ_SYS_BATON_GIVEN_UP';
/** It has an offset in queue 0 of each topic that a broadcasting group has read. Those groups commit none. */
export const BROADCAST = 'CID_RMQ_SYS_BATON_BROADCAST';

/** Whether the offsets of this group are marks, and not the progress of a reader. */
export const isMarkGroup = (group: string): boolean => group === GIVEN_UP || group === BROADCAST;
