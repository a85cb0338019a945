import { liteQueueName } from '@batonmq/message';

/** No lite topic can have this name. */
export const REDRIVEN = '+';

/**
 * The topic of a lite group's redriven letters, which are also in the LMQs of their lite topics. No client can write
 * it, and unlike the parent it has no other readers. It is no system topic, because a Java replica would then leave
 * the letters out of their LMQs.
 */
export const liteRedriveTopic = (parent: string, group: string): string =>
  liteQueueName(`${parent}@${group}`, REDRIVEN);
