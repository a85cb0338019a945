/**
 * Reserved names and validation rules for topics and groups (broker.md 3.4, 3.5).
 * @source TopicValidator, Validators
 */

/** Prefix of a consumer group's retry topic. */
export const RETRY_PREFIX = '%RETRY%';
/** Prefix of a consumer group's dead-letter topic. */
export const DLQ_PREFIX = '%DLQ%';
/** Prefix of light message queues (LMQs). Each has a single queue, with id 0. @source MixAll.LMQ_PREFIX */
export const LMQ_PREFIX = '%LMQ%';
/** Prefix of the LMQs that hold lite topics. They do not need `enableLmq`. */
export const LITE_PREFIX = `${LMQ_PREFIX}$`;
/** Prefix of system topics. */
export const SYSTEM_PREFIX = 'rmq_sys_';
/** The template for automatically created topics. */
export const DEFAULT_TOPIC = 'TBW102';
/** Stores messages with a delay level. Its queue units contain delivery times. */
export const SCHEDULE_TOPIC = 'SCHEDULE_TOPIC_XXXX';
/** Stores timer messages, which have an arbitrary delivery time. */
export const TIMER_TOPIC = `${SYSTEM_PREFIX}wheel_timer`;
/** Stores transactional half messages. */
export const HALF_TOPIC = 'RMQ_SYS_TRANS_HALF_TOPIC';
/** Records which half messages were committed or rolled back. */
export const OP_TOPIC = 'RMQ_SYS_TRANS_OP_HALF_TOPIC';
/** Stores half messages discarded after too many transaction checks. */
export const TRANS_CHECK_MAX_TIME_TOPIC = 'TRANS_CHECK_MAX_TIME_TOPIC';
/** The default topic for message traces. */
export const TRACE_TOPIC = 'RMQ_SYS_TRACE_TOPIC';

const NAME = /^[%|a-zA-Z0-9_-]+$/;
/** The half and op topics of a Java broker with `transRocksDBEnable`. */
const ROCKSDB_TRANSACTION_TOPICS = ['RMQ_SYS_ROCKSDB_TRANS_HALF_TOPIC', 'RMQ_SYS_ROCKSDB_TRANS_OP_HALF_TOPIC'];
const SYSTEM_TOPICS = new Set([
  ...ROCKSDB_TRANSACTION_TOPICS,
  DEFAULT_TOPIC,
  SCHEDULE_TOPIC,
  HALF_TOPIC,
  OP_TOPIC,
  TRANS_CHECK_MAX_TIME_TOPIC,
  TRACE_TOPIC,
  'BenchmarkTest',
  'SELF_TEST_TOPIC',
  'OFFSET_MOVED_EVENT',
  'CHECKPOINT_TOPIC',
]);
// RocketMQ allows sending to the timer topic, which lets a client forge a message for any topic.
const NOT_FOR_CLIENTS = new Set([
  ...ROCKSDB_TRANSACTION_TOPICS,
  SCHEDULE_TOPIC,
  TIMER_TOPIC,
  HALF_TOPIC,
  OP_TOPIC,
  TRANS_CHECK_MAX_TIME_TOPIC,
  'SELF_TEST_TOPIC',
  'OFFSET_MOVED_EVENT',
]);

/**
 * Validates a topic name: letters, digits and `_-%|`, up to 127 characters (255 for retry and dead-letter topics).
 * @returns an error message, or undefined if valid
 */
export function topicNameProblem(topic: string): string | undefined {
  if (topic.trim() === '') return 'the topic is blank';
  const limit = topic.startsWith(RETRY_PREFIX) || topic.startsWith(DLQ_PREFIX) ? 255 : 127;
  if (topic.length > limit) return `the topic has ${topic.length} characters, at most ${limit} are allowed`;
  return NAME.test(topic) ? undefined : `the topic "${topic}" has characters other than letters, digits, _ - % |`;
}

/**
 * Validates a group name: letters, digits and `_-%|`, up to 120 characters.
 * @returns an error message, or undefined if valid
 */
export function groupNameProblem(group: string): string | undefined {
  if (group.trim() === '') return 'the group is blank';
  if (group.length > 120) return `the group has ${group.length} characters, at most 120 are allowed`;
  return NAME.test(group) ? undefined : `the group "${group}" has characters other than letters, digits, _ - % |`;
}

/** Whether clients may not create, update or delete the topic. Cluster and broker names need a separate check. */
export const isSystemTopic = (topic: string): boolean => SYSTEM_TOPICS.has(topic) || topic.startsWith(SYSTEM_PREFIX);

/** Whether clients may not send to the topic. */
export const isForbiddenToSend = (topic: string): boolean => NOT_FOR_CLIENTS.has(topic);
