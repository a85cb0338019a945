/** Names of system properties. @source MessageConst */
export const PROPERTY = {
  keys: 'KEYS',
  tags: 'TAGS',
  uniqueKey: 'UNIQ_KEY',
  delay: 'DELAY',
  innerNum: 'INNER_NUM',
  lmqNames: 'INNER_MULTI_DISPATCH',
  lmqOffsets: 'INNER_MULTI_QUEUE_OFFSET',
  liteTopic: '__LITE_TOPIC',
  priority: '_SYS_MSG_PRIORITY_',
} as const;

/** On a dead letter that has been appended to its queue again: the store time of the original, in epoch ms. */
export const DEAD_SINCE = 'batondeadsince';
