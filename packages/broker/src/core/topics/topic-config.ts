/** Permissions of a topic, and of the broker as a whole (PermName). */
export const PERM_INHERIT = 1;
export const PERM_WRITE = 2;
export const PERM_READ = 4;

/** Every pop visits all queues of its retry topic, whose name may also belong to another tenant's group. */
export const MAX_RETRY_QUEUES = 1024;

/** A topic's configuration, in its disk and wire format (broker.md 3.1). */
export interface TopicConfig {
  readonly topicName: string;
  readonly readQueueNums: number;
  readonly writeQueueNums: number;
  readonly perm: number;
  readonly topicFilterType: string;
  readonly topicSysFlag: number;
  readonly order: boolean;
  readonly attributes: Readonly<Record<string, string>>;
}

/** Whether the topic stores each batch as one record (BatchCQ). Fixed at creation. */
export const hasBatchQueues = (topic: TopicConfig | undefined): boolean =>
  topic?.attributes['queue.type'] === 'BatchCQ';

const NO_ATTRIBUTES: TopicConfig['attributes'] = Object.freeze({});

/** Shares one empty object among all topics without attributes. */
export const attributesFrom = (found: TopicConfig['attributes'] | null | undefined): TopicConfig['attributes'] =>
  Object.keys(found ?? {}).length > 0 ? (found as TopicConfig['attributes']) : NO_ATTRIBUTES;

export function topicConfig(topicName: string, queues: number, perm: number): TopicConfig {
  return {
    topicName,
    readQueueNums: queues,
    writeQueueNums: queues,
    perm,
    topicFilterType: 'SINGLE_TAG',
    topicSysFlag: 0,
    order: false,
    attributes: NO_ATTRIBUTES,
  };
}

/** Parses an entry from a file or a peer. Missing fields get RocketMQ's defaults. */
export function toTopicConfig(topicName: string, value: unknown): TopicConfig {
  const fields = (value ?? {}) as Partial<TopicConfig>;
  const number = (item: unknown, absent: number): number => (typeof item === 'number' ? item : absent);
  return {
    topicName,
    readQueueNums: number(fields.readQueueNums, 16),
    writeQueueNums: number(fields.writeQueueNums, 16),
    perm: number(fields.perm, PERM_READ | PERM_WRITE),
    topicFilterType: typeof fields.topicFilterType === 'string' ? fields.topicFilterType : 'SINGLE_TAG',
    topicSysFlag: number(fields.topicSysFlag, 0),
    order: fields.order === true,
    attributes: attributesFrom(fields.attributes),
  };
}
