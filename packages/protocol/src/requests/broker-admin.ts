import { RequestCode, flag, optional, text } from '@batonmq/remoting';
import { sentAs } from '@batonmq/remoting/internals';
import { configurationBody, jsonBody, textBody } from '../bodies/codecs';
import { object, unknown } from '../bodies/schemas';
import { configChange } from '../config-change';
import { defineRequest } from '../define-request';
import { readCluster, updateCluster } from '../permissions';

// Configuration and maintenance of one broker.

export const UpdateBrokerConfig = defineRequest({
  code: RequestCode.UPDATE_BROKER_CONFIG,
  body: textBody,
  response: { header: { version: optional(text()) } },
  servedBy: 'broker',
  retry: 'never',
  // Could disable access control.
  permissions: 'super',
  audit: configChange,
});

export const GetBrokerConfig = defineRequest({
  code: RequestCode.GET_BROKER_CONFIG,
  header: {
    /** BatonMQ extension: a broker container, which has no status request, also returns `batonmqDiagnostics`. */
    withDiagnostics: optional(flag(false)),
  },
  response: { header: { version: optional(text()), batonmqDiagnostics: optional(text()) }, body: configurationBody },
  servedBy: 'broker',
  retry: 'idempotent',
  permissions: [readCluster],
});

export const CleanExpiredConsumeQueue = defineRequest({
  code: RequestCode.CLEAN_EXPIRED_CONSUMEQUEUE,
  servedBy: 'broker',
  retry: 'idempotent',
  permissions: [updateCluster],
});

export const CleanUnusedTopic = defineRequest({
  code: RequestCode.CLEAN_UNUSED_TOPIC,
  servedBy: 'broker',
  retry: 'idempotent',
  permissions: [updateCluster],
});

export const DeleteExpiredCommitLog = defineRequest({
  code: RequestCode.DELETE_EXPIRED_COMMITLOG,
  servedBy: 'broker',
  retry: 'idempotent',
  permissions: [updateCluster],
});

export const UpdateColdDataFlowCtrConfig = defineRequest({
  code: RequestCode.UPDATE_COLD_DATA_FLOW_CTR_CONFIG,
  body: textBody,
  servedBy: 'broker',
  retry: 'never',
  permissions: [updateCluster],
  audit: configChange,
});

export const RemoveColdDataFlowCtrConfig = defineRequest({
  code: RequestCode.REMOVE_COLD_DATA_FLOW_CTR_CONFIG,
  body: textBody,
  servedBy: 'broker',
  retry: 'never',
  permissions: [updateCluster],
  audit: (_header, group) => ({ resource: `Group:${group.trim()}` }),
});

export const GetColdDataFlowCtrInfo = defineRequest({
  code: RequestCode.GET_COLD_DATA_FLOW_CTR_INFO,
  response: { body: jsonBody(object({ runtimeTable: unknown, configTable: unknown })) },
  servedBy: 'broker',
  retry: 'idempotent',
  permissions: [readCluster],
});

export const SetCommitLogReadMode = defineRequest({
  code: RequestCode.SET_COMMITLOG_READ_MODE,
  header: { mode: sentAs('READ_AHEAD_MODE', optional(text())) },
  servedBy: 'broker',
  retry: 'never',
  permissions: [updateCluster],
  audit: (details) => ({ details }),
});
