import { RequestCode, flag, int32, optional, orElse, text } from '@batonmq/remoting';
import { sentAs } from '@batonmq/remoting/internals';
import { jsonBody } from '../bodies/codecs';
import { dataVersion, groupConfig, topicConfig, type GroupConfig, type TopicConfig } from '../bodies/metadata';
import { topicList } from '../bodies/routes';
import { boolean, integer, list, maybe, number, object, or, string, unknown, largeTable } from '../bodies/schemas';
import { defineRequest } from '../define-request';
import { onGroup, onTopic, readAllGroups, readAllTopics } from '../permissions';

// Topics and subscription groups. Tools send a change to every replica and stop at the first rejection, so slaves
// forward it, and the master accepts a repetition.

/** BatonMQ extension: removed queues go at once, and their messages are given up. */
const allowsUnread = optional(flag(false));

const createTopicFields = {
  topic: text(),
  defaultTopic: optional(text()),
  readQueueNums: int32(),
  writeQueueNums: int32(),
  perm: int32(),
  topicFilterType: optional(text()),
  topicSysFlag: orElse(int32(), 0),
  order: flag(false),
  attributes: optional(text()),
  /** For static topics: overwrite a conflicting existing mapping. */
  force: optional(flag(false)),
};

export const UpdateAndCreateTopic = defineRequest({
  code: RequestCode.UPDATE_AND_CREATE_TOPIC,
  kind: 'change',
  header: { ...createTopicFields, allowsUnread },
  servedBy: 'master',
  retry: 'never',
  permissions: [onTopic('topic', 'Create')],
  audit: (details) => ({ details }),
});

export const UpdateAndCreateTopicList = defineRequest({
  code: RequestCode.UPDATE_AND_CREATE_TOPIC_LIST,
  kind: 'change',
  header: { allowsUnread },
  body: jsonBody(object({ topicConfigList: list(topicConfig) }), 2000),
  servedBy: 'master',
  retry: 'never',
  permissions: [onTopic('body.topicConfigList[].topicName', 'Create')],
});

export const UpdateAndCreateStaticTopic = defineRequest({
  code: RequestCode.UPDATE_AND_CREATE_STATIC_TOPIC,
  kind: 'change',
  header: createTopicFields,
  body: jsonBody(
    object({
      topic: or(string, ''),
      bname: maybe(string),
      epoch: maybe(number),
      totalQueues: maybe(integer),
      hostedQueues: unknown,
    }),
    2000,
  ),
  servedBy: 'master',
  retry: 'never',
  permissions: [onTopic('topic', 'Create')],
});

export const GetTopicConfig = defineRequest({
  code: RequestCode.GET_TOPIC_CONFIG,
  header: { topic: text(), lo: optional(flag(false)) },
  response: { body: jsonBody(topicConfig) },
  servedBy: 'broker',
  retry: 'idempotent',
  anyGroup: true,
  permissions: [onTopic('topic', 'Get')],
});

export const DeleteTopicInBroker = defineRequest({
  code: RequestCode.DELETE_TOPIC_IN_BROKER,
  kind: 'change',
  header: { topic: text() },
  servedBy: 'master',
  retry: 'never',
  permissions: [onTopic('topic', 'Delete')],
});

/** Since RocketMQ 5.5.1. */
export const DeleteTopicInBrokerList = defineRequest({
  code: RequestCode.DELETE_TOPIC_IN_BROKER_LIST,
  kind: 'change',
  body: jsonBody(object({ topicList: list(string) }), 2000),
  servedBy: 'master',
  retry: 'never',
  permissions: [onTopic('body.topicList[]', 'Delete')],
});

export const GetAllTopicConfig = defineRequest({
  code: RequestCode.GET_ALL_TOPIC_CONFIG,
  header: {
    from: sentAs('topicSeq', optional(int32())),
    count: sentAs('maxTopicNum', optional(int32())),
    /**
     * BatonMQ slaves: `status`, `snapshot`, or the id of a snapshot's next page. The response repeats it and has that
     * body instead. Other masters ignore it and return their topics, so the request also detects the kind of master.
     */
    metadataQuery: sentAs('batonMetadata', optional(text())),
    dataVersion: optional(text()),
  },
  response: {
    header: {
      totalTopicNum: optional(int32()),
      metadataQuery: sentAs('batonMetadata', optional(text())),
      /** With `metadataQuery`: the highest format that has been written to the master's store. */
      storeFormat: sentAs('batonStoreFormat', optional(int32())),
    },
    body: jsonBody(object({ topicConfigTable: largeTable<TopicConfig>(), dataVersion: maybe(dataVersion) })),
  },
  servedBy: 'broker',
  retry: 'idempotent',
  permissions: [readAllTopics],
});

export const GetSystemTopicListFromBroker = defineRequest({
  code: RequestCode.GET_SYSTEM_TOPIC_LIST_FROM_BROKER,
  response: { body: jsonBody(topicList) },
  servedBy: 'broker',
  retry: 'idempotent',
  permissions: [readAllTopics],
});

export const UpdateAndCreateSubscriptionGroup = defineRequest({
  code: RequestCode.UPDATE_AND_CREATE_SUBSCRIPTIONGROUP,
  kind: 'change',
  body: jsonBody(groupConfig),
  servedBy: 'master',
  retry: 'never',
  permissions: [onGroup('body.groupName', 'Create')],
});

export const UpdateAndCreateSubscriptionGroupList = defineRequest({
  code: RequestCode.UPDATE_AND_CREATE_SUBSCRIPTIONGROUP_LIST,
  kind: 'change',
  body: jsonBody(object({ groupConfigList: list(groupConfig) }), 2000),
  servedBy: 'master',
  retry: 'never',
  permissions: [onGroup('body.groupConfigList[].groupName', 'Create')],
});

export const DeleteSubscriptionGroup = defineRequest({
  code: RequestCode.DELETE_SUBSCRIPTIONGROUP,
  kind: 'change',
  header: {
    groupName: text(),
    cleanOffset: flag(false),
  },
  servedBy: 'master',
  retry: 'never',
  permissions: [onGroup('groupName', 'Delete')],
});

/** Since RocketMQ 5.5.1. */
export const DeleteSubscriptionGroupList = defineRequest({
  code: RequestCode.DELETE_SUBSCRIPTION_GROUP_LIST,
  kind: 'change',
  body: jsonBody(object({ groupNameList: list(string), cleanOffset: or(boolean, false) }), 2000),
  servedBy: 'master',
  retry: 'never',
  permissions: [onGroup('body.groupNameList[]', 'Delete')],
});

/** Forbids or allows a group to read a topic. Without `readable`, it only reports the state. */
export const UpdateAndGetGroupForbidden = defineRequest({
  code: RequestCode.UPDATE_AND_GET_GROUP_FORBIDDEN,
  kind: 'change',
  header: { group: text(), topic: text(), readable: optional(flag(false)) },
  response: { body: jsonBody(object({ group: string, topic: string, readable: boolean })) },
  servedBy: 'master',
  retry: 'never',
  // A replica without a master can still report the state. Its handler rejects a change.
  classicSlaveFallback: true,
  permissions: [onGroup('group', 'Update'), onTopic('topic', 'Update')],
  audit: ({ readable }) => (readable === undefined ? undefined : { details: { readable } }),
});

export const GetSubscriptionGroupConfig = defineRequest({
  code: RequestCode.GET_SUBSCRIPTIONGROUP_CONFIG,
  header: {
    group: text(),
    /** BatonMQ extension: does not create a missing group. RocketMQ ignores it. */
    existingOnly: optional(flag(false)),
  },
  response: { body: jsonBody(groupConfig) },
  servedBy: 'broker',
  retry: 'idempotent',
  anyGroup: true,
  permissions: [onGroup('group', 'Get')],
});

export const GetAllSubscriptionGroupConfig = defineRequest({
  code: RequestCode.GET_ALL_SUBSCRIPTIONGROUP_CONFIG,
  header: {
    from: sentAs('groupSeq', optional(int32())),
    count: sentAs('maxGroupNum', optional(int32())),
    dataVersion: optional(text()),
  },
  response: {
    header: { totalGroupNum: optional(int32()) },
    body: jsonBody(object({ subscriptionGroupTable: largeTable<GroupConfig>(), dataVersion: maybe(dataVersion) })),
  },
  servedBy: 'broker',
  retry: 'idempotent',
  permissions: [readAllGroups],
});
