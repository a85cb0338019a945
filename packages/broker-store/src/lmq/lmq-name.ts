import { LMQ_PREFIX } from '@batonmq/message';
import { isStorableName, isUsableTopic } from '../queue/topic-name';

/** Whether the name has the `%LMQ%` prefix of a light message queue (LMQ). */
export const isLmqTopic = (name: string): boolean => name.startsWith(LMQ_PREFIX);

/**
 * Whether an LMQ topic or group exists implicitly. Its name becomes part of the keys of offsets, so it must be short.
 */
export const isImplicitLmq = (name: string): boolean => isLmqTopic(name) && isStorableName(name);

/** Whether an LMQ can have this name. It must also be valid as a directory name, for the export. */
export function isLmqName(name: string): boolean {
  return isLmqTopic(name) && name.length > LMQ_PREFIX.length && isUsableTopic(name);
}
