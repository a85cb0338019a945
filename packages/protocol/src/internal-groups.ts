/**
 * Whether brokers or tools use a group's offsets to record their own progress, as for pop checkpoints, transactions
 * and redriven dead letters. Such offsets need not reach the end of their queues, so they are not consumer lag.
 */
export const isInternalGroup = (group: string): boolean => group.startsWith('CID_RMQ_SYS_') || group === TOOLS_GROUP;

/** The group as which tools read. Its offsets in a dead-letter topic record what was redriven or discarded. */
export const TOOLS_GROUP = 'TOOLS_CONSUMER';
