import * as v from 'valibot';
import type { Decoded } from './codecs';
import { messageQueue } from './routes';
import {
  anyCaseObject,
  boolean,
  integer,
  javaEnum,
  lenient,
  list,
  maybe,
  name,
  number,
  object,
  objectMap,
  or,
  string,
  table,
  unknown,
} from './schemas';

export const subscriptionData = anyCaseObject({
  classFilterMode: unknown,
  codeSet: unknown,
  expressionType: or(string, 'TAG'),
  subString: or(string, '*'),
  /** Increases when the client changes the subscription. */
  subVersion: lenient(number, 0),
  tagsSet: unknown,
  topic: or(name, ''),
});
/** @source SubscriptionData */
export type SubscriptionData = Decoded<typeof subscriptionData>;

const START_POSITIONS = [
  'CONSUME_FROM_LAST_OFFSET',
  'CONSUME_FROM_LAST_OFFSET_AND_FROM_MIN_WHEN_BOOT_FIRST',
  'CONSUME_FROM_MIN_OFFSET',
  'CONSUME_FROM_MAX_OFFSET',
  'CONSUME_FROM_FIRST_OFFSET',
  'CONSUME_FROM_TIMESTAMP',
];

const consumerSettings = {
  consumeType: lenient(javaEnum(['CONSUME_ACTIVELY', 'CONSUME_PASSIVELY', 'CONSUME_POP']), 'CONSUME_PASSIVELY'),
  messageModel: lenient(javaEnum(['BROADCASTING', 'CLUSTERING', 'LITE_SELECTIVE']), 'CLUSTERING'),
  consumeFromWhere: lenient(javaEnum(START_POSITIONS), 'CONSUME_FROM_LAST_OFFSET'),
};

export const consumerData = anyCaseObject({
  groupName: or(name, ''),
  ...consumerSettings,
  subscriptionDataSet: list(subscriptionData),
  unitMode: unknown,
});
/** @source ConsumerData */
export type ConsumerData = Decoded<typeof consumerData>;

/** Each group in a heartbeat may create a subscription group and a retry topic. */
const MAX_GROUPS = 1000;

export const heartbeatData = v.pipe(
  anyCaseObject({
    clientID: or(name, ''),
    consumerDataSet: list(consumerData),
    heartbeatFingerprint: maybe(number),
    producerDataSet: list(anyCaseObject({ groupName: or(name, '') })),
    withoutSub: maybe(boolean),
  }),
  v.rawCheck(({ dataset, addIssue }) => {
    const groups = dataset.typed ? dataset.value.consumerDataSet.length + dataset.value.producerDataSet.length : 0;
    if (groups > MAX_GROUPS) addIssue({ message: `${groups} groups in one heartbeat, at most ${MAX_GROUPS}` });
  }),
);
/** The groups and subscriptions of one client. @source HeartbeatData */
export type HeartbeatData = Decoded<typeof heartbeatData>;

export const connection = object({
  clientId: string,
  clientAddr: string,
  language: or(string, 'OTHER'),
  version: or(number, 0),
});
/** @source Connection */
export type ClientConnection = Decoded<typeof connection>;

export const consumerConnection = object({
  connectionSet: list(connection),
  subscriptionTable: table(subscriptionData),
  ...consumerSettings,
  /** BatonMQ extension: where the members' subscriptions differ. Absent if the broker does not know those of each. */
  differingTopics: maybe(v.array(string)),
  /** BatonMQ extension, with `withComparison`: the topics of the members that pop, if there are any. */
  poppedTopics: maybe(v.array(string)),
});
/** @source ConsumerConnection */
export type ConsumerConnection = Decoded<typeof consumerConnection>;

/** @source LockBatchRequestBody */
export const queueLocks = object({
  consumerGroup: name,
  clientId: name,
  onlyThisBroker: maybe(boolean),
  mqSet: list(messageQueue),
});

/** @source SetMessageRequestModeRequestBody */
export const requestMode = object({
  topic: name,
  consumerGroup: name,
  mode: v.picklist(['PULL', 'POP']),
  popShareQueueNum: or(integer, 0),
});

export const queueOffsets = objectMap(messageQueue, number);

export const consumerRunningInfo = object({
  properties: unknown,
  subscriptionSet: list(subscriptionData),
  mqTable: objectMap(
    messageQueue,
    object({ commitOffset: maybe(number), cachedMsgCount: maybe(number), locked: maybe(boolean) }),
  ),
  mqPopTable: unknown,
  statusTable: table(table(number)),
  jstack: maybe(string),
});
/** A consumer's assigned queues (`mqTable`) and rates by topic (`statusTable`). @source ConsumerRunningInfo */
export type ConsumerRunningInfo = Decoded<typeof consumerRunningInfo>;
