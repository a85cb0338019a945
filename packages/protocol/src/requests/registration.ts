import { RequestCode, flag, int32, int64, optional, orElse, text } from '@batonmq/remoting';
import { sentAs } from '@batonmq/remoting/internals';
import { jsonBody, largeJsonBody } from '../bodies/codecs';
import { dataVersion } from '../bodies/metadata';
import { topicRouteData } from '../bodies/routes';
import { maybe } from '../bodies/schemas';
import { keyValues } from '../bodies/stats';
import { defineRequest } from '../define-request';
import { manualChange } from '../manual-change';
import { onTopic, readCluster, updateCluster } from '../permissions';

// Requests that change a name server's routes (namesrv.md 2).

export const RegisterBroker = defineRequest({
  code: RequestCode.REGISTER_BROKER,
  header: {
    brokerName: text(),
    brokerAddr: text(),
    clusterName: text(),
    haServerAddr: optional(text()),
    brokerId: int64(),
    heartbeatTimeoutMillis: optional(int64()),
    /** Not sent by 4.x brokers. */
    enableActingMaster: optional(flag(false)),
    compressed: flag(false),
    bodyCrc32: optional(int32()),
    zoneName: sentAs('__ZONE_NAME', optional(text())),
    topicsSince: sentAs('batonTopicsSince', optional(text())),
    topicsUpTo: sentAs('batonTopicsUpTo', optional(text())),
    topicsMore: sentAs('batonTopicsMore', optional(flag(false))),
  },
  body: largeJsonBody(250_000),
  response: {
    header: {
      haServerAddr: optional(text()),
      masterAddr: optional(text()),
      topicsUpTo: sentAs('batonTopicsUpTo', optional(text())),
    },
    body: jsonBody(keyValues),
  },
  servedBy: 'namesrv',
  retry: 'idempotent',
  permissions: [updateCluster],
  nodesOnly: true,
});

export const UnregisterBroker = defineRequest({
  code: RequestCode.UNREGISTER_BROKER,
  header: {
    brokerName: text(),
    brokerAddr: text(),
    clusterName: optional(text()),
    brokerId: optional(int64()),
  },
  servedBy: 'namesrv',
  retry: 'never',
  permissions: [updateCluster],
  nodesOnly: true,
  audit: manualChange,
});

export const QueryDataVersion = defineRequest({
  code: RequestCode.QUERY_DATA_VERSION,
  header: {
    brokerName: text(),
    brokerAddr: text(),
    clusterName: optional(text()),
    brokerId: optional(int64()),
    topicsUpTo: sentAs('batonTopicsUpTo', optional(text())),
  },
  body: jsonBody(maybe(dataVersion)),
  response: {
    header: { changed: flag(false), topicsUpTo: sentAs('batonTopicsUpTo', optional(text())) },
    body: jsonBody(maybe(dataVersion)),
  },
  servedBy: 'namesrv',
  retry: 'idempotent',
  permissions: [readCluster],
  nodesOnly: true,
});

export const WipeWritePermOfBroker = defineRequest({
  code: RequestCode.WIPE_WRITE_PERM_OF_BROKER,
  header: { brokerName: text() },
  response: { header: { topicCount: sentAs('wipeTopicCount', orElse(int32(), 0)) } },
  servedBy: 'namesrv',
  retry: 'never',
  permissions: [updateCluster],
  audit: ({ brokerName }) => ({ resource: `Broker:${brokerName}` }),
});

export const AddWritePermOfBroker = defineRequest({
  code: RequestCode.ADD_WRITE_PERM_OF_BROKER,
  header: { brokerName: text() },
  response: { header: { topicCount: sentAs('addTopicCount', orElse(int32(), 0)) } },
  servedBy: 'namesrv',
  retry: 'never',
  permissions: [updateCluster],
  audit: ({ brokerName }) => ({ resource: `Broker:${brokerName}` }),
});

export const DeleteTopicInNamesrv = defineRequest({
  code: RequestCode.DELETE_TOPIC_IN_NAMESRV,
  header: { topic: text(), clusterName: optional(text()) },
  servedBy: 'namesrv',
  retry: 'never',
  permissions: [onTopic('topic', 'Delete')],
  audit: ({ topic, ...details }) => ({ resource: `Topic:${topic}`, details }),
});

export const RegisterTopicInNamesrv = defineRequest({
  code: RequestCode.REGISTER_TOPIC_IN_NAMESRV,
  header: { topic: text() },
  body: jsonBody(topicRouteData),
  servedBy: 'namesrv',
  retry: 'idempotent',
  permissions: [updateCluster],
  nodesOnly: true,
});
