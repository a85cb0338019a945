import { RequestCode, flag, optional, orElse, text } from '@batonmq/remoting';
import { sentAs } from '@batonmq/remoting/internals';
import { configurationBody, jsonBody, textBody } from '../bodies/codecs';
import { brokerData, clusterInfo, topicList, topicRouteData } from '../bodies/routes';
import { object, or } from '../bodies/schemas';
import { keyValues } from '../bodies/stats';
import { configChange } from '../config-change';
import { defineRequest } from '../define-request';
import { onTopic, readAllTopics, readCluster, updateCluster } from '../permissions';

// Queries to a name server, and its configuration (namesrv.md 3).

export const GetRouteInfoByTopic = defineRequest({
  code: RequestCode.GET_ROUTEINFO_BY_TOPIC,
  kind: 'control',
  header: {
    topic: orElse(text(), 'null'),
    acceptStandardJsonOnly: optional(flag(false)),
    zoneMode: sentAs('__ZONE_MODE', optional(flag(false))),
    zoneName: sentAs('__ZONE_NAME', optional(text())),
  },
  response: { body: jsonBody(topicRouteData) },
  servedBy: 'namesrv',
  retry: 'idempotent',
  // Producers fetch the route of TBW102 to find a broker that auto-creates topics.
  permissions: [{ ...onTopic('topic', 'Pub', 'Sub', 'Get'), except: 'TBW102' }],
});

export const GetBrokerClusterInfo = defineRequest({
  code: RequestCode.GET_BROKER_CLUSTER_INFO,
  kind: 'control',
  header: {
    /** BatonMQ extension: also returns each broker's `brokerIP2:listenPort`. */
    withInternalAddresses: optional(flag(false)),
    /** BatonMQ extension: also returns the name server's release. */
    withRelease: optional(flag(false)),
    /** BatonMQ extension: also returns `batonmqDiagnostics`. */
    withDiagnostics: optional(flag(false)),
  },
  response: { body: jsonBody(clusterInfo) },
  servedBy: 'namesrv',
  retry: 'idempotent',
  permissions: [readCluster],
});

export const GetBrokerMemberGroup = defineRequest({
  code: RequestCode.GET_BROKER_MEMBER_GROUP,
  header: {
    clusterName: optional(text()),
    brokerName: text(),
  },
  response: { body: jsonBody(object({ brokerMemberGroup: or(brokerData, {}) })) },
  servedBy: 'namesrv',
  retry: 'idempotent',
  permissions: [readCluster],
});

export const GetAllTopicListFromNameServer = defineRequest({
  code: RequestCode.GET_ALL_TOPIC_LIST_FROM_NAMESERVER,
  response: { body: jsonBody(topicList) },
  servedBy: 'namesrv',
  retry: 'idempotent',
  permissions: [readAllTopics],
});

export const GetTopicsByCluster = defineRequest({
  code: RequestCode.GET_TOPICS_BY_CLUSTER,
  header: { cluster: text() },
  response: { body: jsonBody(topicList) },
  servedBy: 'namesrv',
  retry: 'idempotent',
  permissions: [readAllTopics],
});

export const GetSystemTopicListFromNs = defineRequest({
  code: RequestCode.GET_SYSTEM_TOPIC_LIST_FROM_NS,
  response: { body: jsonBody(topicList) },
  servedBy: 'namesrv',
  retry: 'idempotent',
  permissions: [readAllTopics],
});

export const GetUnitTopicList = defineRequest({
  code: RequestCode.GET_UNIT_TOPIC_LIST,
  response: { body: jsonBody(topicList) },
  servedBy: 'namesrv',
  retry: 'idempotent',
  permissions: [readAllTopics],
});

export const GetHasUnitSubTopicList = defineRequest({
  code: RequestCode.GET_HAS_UNIT_SUB_TOPIC_LIST,
  response: { body: jsonBody(topicList) },
  servedBy: 'namesrv',
  retry: 'idempotent',
  permissions: [readAllTopics],
});

export const GetHasUnitSubUnunitTopicList = defineRequest({
  code: RequestCode.GET_HAS_UNIT_SUB_UNUNIT_TOPIC_LIST,
  response: { body: jsonBody(topicList) },
  servedBy: 'namesrv',
  retry: 'idempotent',
  permissions: [readAllTopics],
});

export const PutKvConfig = defineRequest({
  code: RequestCode.PUT_KV_CONFIG,
  header: {
    namespace: optional(text()),
    key: optional(text()),
    value: optional(text()),
  },
  servedBy: 'namesrv',
  retry: 'never',
  permissions: [updateCluster],
  audit: ({ namespace, key }) => ({ resource: `KvConfig:${namespace}/${key}` }),
});

export const GetKvConfig = defineRequest({
  code: RequestCode.GET_KV_CONFIG,
  header: { namespace: optional(text()), key: optional(text()) },
  response: { header: { value: optional(text()) } },
  servedBy: 'namesrv',
  retry: 'idempotent',
  permissions: [readCluster],
});

export const DeleteKvConfig = defineRequest({
  code: RequestCode.DELETE_KV_CONFIG,
  header: { namespace: optional(text()), key: optional(text()) },
  servedBy: 'namesrv',
  retry: 'never',
  permissions: [updateCluster],
  audit: ({ namespace, key }) => ({ resource: `KvConfig:${namespace}/${key}` }),
});

export const GetKvListByNamespace = defineRequest({
  code: RequestCode.GET_KVLIST_BY_NAMESPACE,
  header: { namespace: optional(text()) },
  response: { body: jsonBody(keyValues) },
  servedBy: 'namesrv',
  retry: 'idempotent',
  permissions: [readCluster],
});

export const UpdateNamesrvConfig = defineRequest({
  code: RequestCode.UPDATE_NAMESRV_CONFIG,
  body: textBody,
  servedBy: 'namesrv',
  retry: 'never',
  // Could disable access control.
  permissions: 'super',
  audit: configChange,
});

export const GetNamesrvConfig = defineRequest({
  code: RequestCode.GET_NAMESRV_CONFIG,
  response: { body: configurationBody },
  servedBy: 'namesrv',
  retry: 'idempotent',
  permissions: [readCluster],
});
