import type { Decoded } from './codecs';
import { boolean, integer, list, maybe, number, object, or, string, table, unknown } from './schemas';

/** @source DataVersion */
export const dataVersion = object({ counter: or(number, 0), stateVersion: or(number, 0), timestamp: maybe(number) });

const topicMembers = {
  topicName: or(string, ''),
  readQueueNums: or(integer, 16),
  writeQueueNums: or(integer, 16),
  /** Bit mask: 1 template for auto-creation, 2 writable, 4 readable. */
  perm: or(integer, 6),
  topicFilterType: maybe(string),
  topicSysFlag: maybe(integer),
  order: maybe(boolean),
  attributes: maybe(table(string)),
};
export const topicConfig = object(topicMembers);
/** The members of a {@link TopicConfig}, its name first. */
export const TOPIC_KEYS: readonly string[] = Object.keys(topicMembers);
/** @source TopicConfig */
export type TopicConfig = Decoded<typeof topicConfig>;

const groupMembers = {
  groupName: or(string, ''),
  consumeEnable: maybe(boolean),
  consumeFromMinEnable: maybe(boolean),
  consumeBroadcastEnable: maybe(boolean),
  consumeMessageOrderly: maybe(boolean),
  retryQueueNums: maybe(integer),
  retryMaxTimes: maybe(integer),
  groupRetryPolicy: unknown,
  brokerId: maybe(integer),
  whichBrokerWhenConsumeSlowly: maybe(integer),
  notifyConsumerIdsChangedEnable: maybe(boolean),
  attributes: maybe(table(string)),
};
export const groupConfig = object(groupMembers);
/** The members of a {@link GroupConfig}, its name first. */
export const GROUP_KEYS: readonly string[] = Object.keys(groupMembers);
/** Absent members take the broker's defaults. @source SubscriptionGroupConfig */
export type GroupConfig = Decoded<typeof groupConfig>;

export const userInfo = object({
  username: or(string, ''),
  /** In responses, only for super users. */
  password: maybe(string),
  /** `Super` or `Normal`. */
  userType: maybe(string),
  /** `enable` or `disable`. */
  userStatus: maybe(string),
});
/** @source UserInfo */
export type UserInfo = Decoded<typeof userInfo>;

const policyEntry = object({
  /** For example `Topic:orders`, `Group:shop*` or `*`. */
  resource: or(string, ''),
  actions: list(string),
  sourceIps: maybe(list(string)),
  /** `Allow` or `Deny`. */
  decision: or(string, ''),
});

export const aclInfo = object({
  /** `User:<name>` */
  subject: or(string, ''),
  policies: list(object({ policyType: maybe(string), entries: list(policyEntry) })),
});
/** @source AclInfo */
export type AclInfo = Decoded<typeof aclInfo>;
