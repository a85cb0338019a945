import * as v from 'valibot';
import type { DeepReadonly } from './codecs';
import { boolean, integer, list, maybe, name, number, object, or, string, table } from './schemas';

// Bodies of the requests about lite topics (news-5.5.md 3.3, 3.8).

/** The values of an offset option of type POLICY. */
export const LITE_POLICY = { committed: 0, first: 1, end: 2 } as const;

const offsetOption = object({ type: v.picklist(['POLICY', 'OFFSET', 'TAIL_N', 'TIMESTAMP']), value: or(number, 0) });

/** Where a new subscription continues. TAIL_N counts back from the committed offset; TIMESTAMP is in epoch ms. */
export type LiteOffsetOption = DeepReadonly<v.InferOutput<typeof offsetOption>>;

export const liteSubscriptionChange = object({
  /**
   * PARTIAL actions change the listed names; COMPLETE_ADD lists all that the client has; COMPLETE_REMOVE forgets it.
   */
  action: v.picklist(['PARTIAL_ADD', 'PARTIAL_REMOVE', 'COMPLETE_ADD', 'COMPLETE_REMOVE']),
  clientId: or(name, ''),
  group: or(name, ''),
  /** The parent topic. */
  topic: or(name, ''),
  liteTopicSet: list(name),
  offsetOption: maybe(offsetOption),
  /**
   * BatonMQ extension: the names that are sent to another broker. This one ignores them unless it has their messages.
   */
  batonForeignSet: list(name),
});

/** One entry of LITE_SUBSCRIPTION_CTL. */
export type LiteSubscriptionChange = DeepReadonly<v.InferOutput<typeof liteSubscriptionChange>>;

const count = or(integer, 0);

export const brokerLiteInfo = object({
  storeType: or(string, ''),
  maxLmqNum: count,
  currentLmqNum: count,
  liteSubscriptionCount: count,
  /** Lite topics with messages in flight. */
  orderInfoCount: count,
  cqTableSize: count,
  offsetTableSize: count,
  /** Lite consumers. */
  eventMapSize: count,
  /** Expiration in minutes, by parent topic. */
  topicMeta: table(integer),
  /** Lite groups, by parent topic. */
  groupMeta: table(list(string)),
});

export const parentTopicInfo = object({
  topic: or(string, ''),
  /** In minutes; not positive: never. */
  ttl: count,
  groups: list(string),
  lmqNum: count,
  liteTopicCount: count,
});

export const liteTopicInfo = object({
  parentTopic: or(string, ''),
  liteTopic: or(string, ''),
  subscriber: list(object({ clientId: string, group: string })),
  topicOffset: maybe(object({ minOffset: count, maxOffset: count, lastUpdateTimestamp: count })),
  shardingToBroker: or(boolean, false),
});

export const liteClientInfo = object({
  parentTopic: or(string, ''),
  group: or(string, ''),
  clientId: or(string, ''),
  lastAccessTime: count,
  lastConsumeTime: count,
  /** -1 for an unknown client. */
  liteTopicCount: count,
  /** LMQ names. */
  liteTopicSet: list(string),
});

const liteLag = object({
  liteTopic: string,
  lagCount: count,
  earliestUnconsumedTimestamp: count,
  /** BatonMQ extension: the first unacknowledged offset. */
  batonOffset: maybe(integer),
});

export const liteGroupInfo = object({
  group: or(string, ''),
  parentTopic: or(string, ''),
  liteTopic: maybe(string),
  /** Epoch ms; -1 without lag. */
  earliestUnconsumedTimestamp: count,
  totalLagCount: count,
  lagCountTopK: list(liteLag),
  lagTimestampTopK: list(liteLag),
  liteTopicOffsetWrapper: maybe(object({ brokerOffset: count, consumerOffset: count, lastTimestamp: count })),
  /** BatonMQ extension: when the lag was measured, in epoch ms; 0 while there is no recent measurement. */
  batonMeasuredAt: maybe(integer),
  /** BatonMQ extension: the ids of up to 1000 connected consumers. */
  batonClients: list(string),
});

/** The result of RESET_LITE_TOPICS. Offsets and messages are summed over the lite topics that it has found. */
export const liteReset = object({
  liteTopicCount: count,
  brokerOffset: count,
  consumerOffset: count,
  resetOffset: count,
  replayed: count,
  skipped: count,
  /** The longest time for which one of them still waits for a handler or a retry. */
  blockedMs: count,
});
