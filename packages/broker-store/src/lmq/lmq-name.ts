import { LMQ_PREFIX } from '@batonmq/message/internals';
import { isUsableTopic } from '../queue/topic-name';

const MAX_NAME_BYTES = 255;

/** Whether the name has the `%LMQ%` prefix of a light message queue (LMQ). */
export const isLmqTopic = (name: string): boolean => name.startsWith(LMQ_PREFIX);

/** Whether an LMQ topic or group exists implicitly. Its name becomes part of the keys of offsets, so it must be short. */
export const isImplicitLmq = (name: string): boolean => isLmqTopic(name) && name.length <= MAX_NAME_BYTES;

/** Whether an LMQ can have this name. It must also be valid as a directory name, for the export. */
export function isLmqName(name: string): boolean {
  if (!isLmqTopic(name) || name.length === LMQ_PREFIX.length || !isUsableTopic(name)) return false;
  return 3 * name.length <= MAX_NAME_BYTES || Buffer.byteLength(name) <= MAX_NAME_BYTES;
}
