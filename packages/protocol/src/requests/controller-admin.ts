import { RequestCode, flag, int32, int64, optional, orElse, text } from '@batonmq/remoting';
import { configurationBody, jsonBody, largeJsonBody, textBody } from '../bodies/codecs';
import { electionHistory, electionPreview } from '../bodies/replication';
import { configChange } from '../config-change';
import { defineRequest } from '../define-request';
import { readCluster, updateCluster } from '../permissions';

// Requests from operators and peers to the controller. Codes from 30000 are BatonMQ's own.

export const UpdateControllerConfig = defineRequest({
  code: RequestCode.UPDATE_CONTROLLER_CONFIG,
  body: textBody,
  servedBy: 'controller',
  retry: 'never',
  // Could disable access control.
  permissions: 'super',
  audit: configChange,
});

export const GetControllerConfig = defineRequest({
  code: RequestCode.GET_CONTROLLER_CONFIG,
  response: { body: configurationBody },
  servedBy: 'controller',
  retry: 'idempotent',
  permissions: [readCluster],
});

export const CleanBrokerData = defineRequest({
  code: RequestCode.CLEAN_BROKER_DATA,
  header: {
    clusterName: optional(text()),
    brokerName: text(),
    /** Ids joined with `;`. */
    brokerControllerIdsToClean: optional(text()),
    isCleanLivingBroker: flag(false),
    invokeTime: optional(int64()),
  },
  servedBy: 'controller',
  retry: 'never',
  permissions: [updateCluster],
  audit: ({ brokerName, ...details }) => ({ resource: `Broker:${brokerName}`, details }),
});

export const ControllerReadmit = defineRequest({
  code: RequestCode.CONTROLLER_READMIT,
  header: { group: optional(text()), id: orElse(text(), ''), blank: flag(false) },
  response: { header: { asFounder: flag(false) } },
  servedBy: 'controller',
  retry: 'idempotent',
  permissions: [updateCluster],
  nodesOnly: true,
});

/** BatonMQ extension: adds a controller as a learner. It becomes a voter once it has caught up. */
export const ControllerAddPeer = defineRequest({
  code: RequestCode.CONTROLLER_ADD_PEER,
  header: { id: text(), address: text() },
  servedBy: 'controller',
  retry: 'never',
  permissions: [updateCluster],
  audit: ({ id, ...details }) => ({ resource: `Controller:${id}`, details }),
});

export const ControllerRemovePeer = defineRequest({
  code: RequestCode.CONTROLLER_REMOVE_PEER,
  header: { id: text() },
  servedBy: 'controller',
  retry: 'never',
  permissions: [updateCluster],
  audit: ({ id, ...details }) => ({ resource: `Controller:${id}`, details }),
});

export const ControllerSaveState = defineRequest({
  code: RequestCode.CONTROLLER_SAVE_STATE,
  response: { body: textBody },
  servedBy: 'controller',
  retry: 'idempotent',
  permissions: [updateCluster],
  // A backup changes nothing.
  audit: () => undefined,
});

/** BatonMQ extension. `overwrite` also replaces replica groups that already exist. */
export const ControllerRestoreState = defineRequest({
  code: RequestCode.CONTROLLER_RESTORE_STATE,
  header: { overwrite: flag(false) },
  body: largeJsonBody(),
  response: { header: { restored: int32() } },
  servedBy: 'controller',
  retry: 'never',
  permissions: [updateCluster],
  audit: (details) => ({ details }),
});

/** BatonMQ extension: lists elections and SyncStateSet changes, newest first, optionally of one cluster or group. */
export const ControllerGetElections = defineRequest({
  code: RequestCode.CONTROLLER_GET_ELECTIONS,
  header: {
    clusterName: optional(text()),
    brokerName: optional(text()),
    count: orElse(int32(), 100),
  },
  response: { body: jsonBody(electionHistory) },
  servedBy: 'controller',
  retry: 'idempotent',
  permissions: [readCluster],
});

/** BatonMQ extension: reports the candidates of an election without holding it. */
export const ControllerPreviewElection = defineRequest({
  code: RequestCode.CONTROLLER_PREVIEW_ELECTION,
  header: { brokerName: text() },
  response: { body: jsonBody(electionPreview) },
  servedBy: 'controller',
  retry: 'idempotent',
  permissions: [readCluster],
});
