import { LMQ_PREFIX } from './names';

const BEFORE_LMQ_GROUP = `@${LMQ_PREFIX}`;

/**
 * Splits `topic@group`, RocketMQ's key for offsets and statistics. Only LMQ names can contain `@`, as the groups of
 * MQTT sessions do (`%LMQ%GID_x@@@device`). So a group starts with the LMQ prefix, or else after the last `@`.
 * @returns an empty topic if the key has no `@`
 */
export function splitTopicGroup(key: string): { topic: string; group: string } {
  const beforeLmqGroup = key.indexOf(BEFORE_LMQ_GROUP);
  const at = beforeLmqGroup >= 0 ? beforeLmqGroup : key.lastIndexOf('@');
  return { topic: at < 0 ? '' : key.slice(0, at), group: key.slice(at + 1) };
}
