import { RequestCode, flag, int32, int64, optional, orElse, text } from '@batonmq/remoting';
import { sentAs } from '@batonmq/remoting/internals';
import * as v from 'valibot';
import { jsonBody } from '../bodies/codecs';
import { replicasInfo, syncStateSet, unlistedBroker } from '../bodies/replication';
import { integer, lenient, maybe, object, or, string, table } from '../bodies/schemas';
import { defineRequest } from '../define-request';
import { isFromUser, manualChange } from '../manual-change';
import { readCluster, updateCluster } from '../permissions';

// Requests from brokers to the controller (controller.md 3).

export const BrokerHeartbeat = defineRequest({
  code: RequestCode.BROKER_HEARTBEAT,
  header: {
    clusterName: orElse(text(), ''),
    brokerName: orElse(text(), ''),
    brokerAddr: orElse(text(), ''),
    brokerId: optional(int64()),
    epoch: orElse(int32(), -1),
    maxOffset: orElse(int64(), -1),
    confirmOffset: orElse(int64(), -1),
    heartbeatTimeoutMills: optional(int64()),
    electionPriority: optional(int32()),
    /**
     * BatonMQ extension: why the broker is about to close its connection. `stop`; `transfer`, a stop after the whole
     * SyncStateSet has caught up; or `disk`.
     */
    leaving: optional(text()),
    /**
     * BatonMQ extension: for a minute after following a new master, the broker's last epoch before that, the bytes that
     * it truncated, and how many of those were confirmed under allAckInSyncStateSet.
     */
    truncatedEpoch: optional(int32()),
    truncatedBytes: optional(int64()),
    truncatedConfirmedBytes: optional(int64()),
    /** BatonMQ extension: end of the last message that the broker knows to be acknowledged. */
    acknowledgedOffset: optional(int64()),
    /**
     * BatonMQ extension: time since the broker registered, as long as it has neither led nor caught up with a master.
     */
    sinceRestartMs: optional(int64()),
    /** BatonMQ extension: the machine lost power, and the broker has neither led nor caught up with a master since. */
    hasLostTail: optional(flag(false)),
    /**
     * BatonMQ extension: the highest master epoch that the broker knows of. It no longer acknowledges earlier masters.
     */
    assignedEpoch: optional(int32()),
    /** BatonMQ extension: the broker's log has damage that is not repaired yet. */
    isDamaged: optional(flag(false)),
    /**
     * BatonMQ extension: why the broker could not serve as master (docs/internals/replication.md, "An unfit master").
     */
    unfit: optional(text()),
    /** BatonMQ extension: no slave reached the broker when it was last master. */
    wasUnreachable: optional(flag(false)),
    /** BatonMQ extension: asks the controller for any request, so that the broker sees whether its port is open. */
    asksForCall: optional(flag(false)),
    /** BatonMQ extension: for how long this slave has been without its master. */
    masterLostForMs: optional(int64()),
    /** BatonMQ extension: the broker closes this connection for lack of responses, and continues on a new one. */
    isReconnecting: optional(flag(false)),
    /** BatonMQ extension: the disk is above diskMaxUsedSpaceRatio. */
    isLowOnSpace: optional(flag(false)),
    /** BatonMQ extension: the offsets at which the broker's log, and its first unexpired file, begin. */
    logStart: optional(int64()),
    unexpiredStart: optional(int64()),
    /** BatonMQ extension: it has messages in kept files, which a RocketMQ broker cannot have. */
    hasKeptFiles: optional(flag(false)),
  },
  servedBy: 'controller',
  retry: 'idempotent',
  permissions: [updateCluster],
  nodesOnly: true,
});

/** BatonMQ extension: watchdog heartbeat. Its bytes are constant, so it can be sent while the broker is busy. */
export const BrokerWatchdogHeartbeat = defineRequest({
  code: RequestCode.BROKER_WATCHDOG_HEARTBEAT,
  header: {
    clusterName: text(),
    brokerName: text(),
    brokerId: int64(),
  },
  servedBy: 'controller',
  retry: 'idempotent',
  permissions: [updateCluster],
  nodesOnly: true,
});

export const ControllerAlterSyncStateSet = defineRequest({
  code: RequestCode.CONTROLLER_ALTER_SYNC_STATE_SET,
  header: {
    brokerName: text(),
    masterBrokerId: int64(),
    masterEpoch: int32(),
    invokeTime: optional(int64()),
    /**
     * BatonMQ extension: the master's confirm offset, which it will not raise while the response lists
     * `eligibleReplicas`.
     */
    heldConfirmOffset: optional(int64()),
    /** BatonMQ extension: the log end that the master has synced before it removes a member. */
    syncedOffset: optional(int64()),
  },
  body: jsonBody(object({ syncStateSet: v.array(integer), syncStateSetEpoch: or(integer, 0) })),
  response: { header: { newSyncStateSetEpoch: int32() }, body: jsonBody(syncStateSet) },
  servedBy: 'controller',
  retry: 'never',
  permissions: [updateCluster],
  nodesOnly: true,
  audit: manualChange,
});

export const ControllerElectMaster = defineRequest({
  code: RequestCode.CONTROLLER_ELECT_MASTER,
  header: {
    clusterName: orElse(text(), ''),
    brokerName: orElse(text(), ''),
    /** -1: the controller chooses. */
    brokerId: orElse(int64(), -1),
    designateElect: flag(false),
    invokeTime: optional(int64()),
    /** BatonMQ extension, with designateElect: allow a broker that lacks acknowledged messages. */
    unclean: optional(flag(false)),
    /** BatonMQ extension, with designateElect: allow a broker that lacks old files with pending or unread messages. */
    allowMissingFiles: optional(flag(false)),
    /** BatonMQ extension: `brokerId` was elected in this master epoch, has synced its log, and is about to serve. */
    acceptedEpoch: optional(int32()),
    /**
     * BatonMQ extension, with acceptedEpoch: it will confirm nothing beyond its log while the response lists
     * `eligibleReplicas`.
     */
    holdsConfirmOffset: optional(flag(false)),
    /** BatonMQ extension, with acceptedEpoch: the log end that it has synced. */
    syncedOffset: optional(int64()),
    /** BatonMQ extension: `brokerId` was elected in this master epoch, has not served in it, and never will. */
    declinedEpoch: optional(int32()),
    /** BatonMQ extension: `brokerId` is the master of this epoch and is stopping. All members have its whole log. */
    resignedEpoch: optional(int32()),
    /** BatonMQ extension, with resignedEpoch: it is unfit instead of stopping, so only a fit replica may replace it. */
    isUnfit: optional(flag(false)),
  },
  response: {
    header: {
      masterBrokerId: optional(int64()),
      masterAddress: optional(text()),
      masterEpoch: optional(int32()),
      syncStateSetEpoch: optional(int32()),
    },
    body: jsonBody(syncStateSet),
  },
  servedBy: 'controller',
  retry: 'at-least-once',
  permissions: [updateCluster],
  // Brokers send it too, whenever their group has no master.
  audit: ({ brokerName, brokerId, designateElect, unclean }, _body, request) =>
    designateElect || isFromUser(request)
      ? { resource: `Broker:${brokerName}`, details: { brokerId, unclean } }
      : undefined,
});

export const ControllerRegisterBroker = defineRequest({
  code: RequestCode.CONTROLLER_REGISTER_BROKER,
  header: {
    clusterName: optional(text()),
    brokerName: text(),
    brokerId: int64(),
    brokerAddress: text(),
    /** BatonMQ extension: `brokerIP2:listenPort`, for peers that cannot reach `brokerAddress`. */
    internalAddress: optional(text()),
    invokeTime: optional(int64()),
    /** BatonMQ extension: once elected, this broker accepts its master role with the controller before serving. */
    acceptsElections: optional(flag(false)),
    /** BatonMQ extension: the broker's inSyncReplicas; absent with allAckInSyncStateSet. */
    ackReplicas: optional(int32()),
    /** BatonMQ extension: the broker's asyncLearner. */
    learner: optional(flag(false)),
    /** BatonMQ extension: this process has registered before, and has since found its group to be unknown. */
    isRepeated: optional(flag(false)),
    /** BatonMQ extension: the broker has no id, and only reports why it does not apply for one yet. */
    waitReason: optional(text()),
    /** BatonMQ extension: the broker is about to exit, because its store belongs to another cluster or group. */
    hasForeignStore: optional(flag(false)),
  },
  response: {
    header: {
      clusterName: optional(text()),
      brokerName: optional(text()),
      masterBrokerId: optional(int64()),
      masterAddress: optional(text()),
      masterEpoch: optional(int32()),
      syncStateSetEpoch: optional(int32()),
    },
    body: jsonBody(syncStateSet),
  },
  servedBy: 'controller',
  retry: 'idempotent',
  permissions: [updateCluster],
  nodesOnly: true,
  audit: manualChange,
});

export const ControllerGetReplicaInfo = defineRequest({
  code: RequestCode.CONTROLLER_GET_REPLICA_INFO,
  header: {
    brokerName: text(),
    /** BatonMQ extension: asks for the extensions in the response header. */
    withExtensions: optional(flag(false)),
  },
  response: {
    header: {
      masterBrokerId: optional(int64()),
      masterAddress: optional(text()),
      masterEpoch: optional(int32()),
      /**
       * BatonMQ extension: the last epoch whose master may lack confirmed messages, as the table of guarantees allows.
       */
      lossyEpoch: optional(int32()),
      /** BatonMQ extension: the last epoch whose master may lack any amount, so that no replica truncates for it. */
      unprovenEpoch: optional(int32()),
      /** BatonMQ extension: the group has no Java broker, so its elections compare final reports of the logs. */
      comparesLogs: optional(flag(false)),
      /** BatonMQ extension: the responding controller is the only voter of its Raft group. */
      isOnlyVoter: optional(flag(false)),
    },
    body: jsonBody(syncStateSet),
  },
  servedBy: 'controller',
  retry: 'idempotent',
  permissions: [readCluster],
});

export const ControllerGetMetadataInfo = defineRequest({
  code: RequestCode.CONTROLLER_GET_METADATA_INFO,
  header: {
    /** BatonMQ extension: asks for `stateDigest` at this index of the log. */
    digestIndex: optional(int64()),
    /** BatonMQ extension: also returns `batonmqDiagnostics`. */
    withDiagnostics: optional(flag(false)),
  },
  response: {
    header: {
      group: optional(text()),
      controllerLeaderId: optional(text()),
      controllerLeaderAddress: optional(text()),
      isLeader: flag(false),
      /** `n0:host:port;n1:host:port;` */
      peers: optional(text()),
      /** BatonMQ extension: the release of the responding controller, and the highest format that it reads. */
      batonmqRelease: optional(text()),
      batonmqFormatVersion: optional(int64()),
      /** BatonMQ extension: controllerDLegerSelfId of the responding controller. */
      selfId: optional(text()),
      /** BatonMQ extension: last index of this controller's Raft log; 0 if it has no history. */
      lastIndex: optional(int64()),
      /** BatonMQ extension: index of the last entry that this controller's state reflects. */
      appliedIndex: optional(int64()),
      /** BatonMQ extension: digest of the state at `digestIndex`; absent if that is not applied yet, or is too old. */
      stateDigest: optional(text()),
      /** BatonMQ extension: the last exception while applying a command, if it occurred within an hour. */
      applyFailure: optional(text()),
      /** BatonMQ extension: `consensusProblem` is a command that this controller's release does not know. */
      needsNewerRelease: optional(flag(false)),
      /** BatonMQ extension: this controller's Raft term. */
      term: optional(int64()),
      /** BatonMQ extension: the random identity of this controller's Raft group; absent until it is founded. */
      historyId: optional(text()),
      /** BatonMQ extension: when a certificate of this controller expires, in epoch ms, if that is soon. */
      certificateExpiresMs: optional(int64()),
      /** BatonMQ extension: the configuration warnings and log summary of the responding server, as JSON. */
      batonmqDiagnostics: optional(text()),
      /** BatonMQ extension: ids of the non-voting `peers`, joined with `;`. */
      learners: optional(text()),
      /** BatonMQ extension: `etcd` if the state is kept there; absent with Raft. */
      consensus: optional(text()),
      /** BatonMQ extension: why the responding controller cannot use etcd or its Raft store. */
      consensusProblem: optional(text()),
      /** BatonMQ extension: the responding controller has no cluster credentials, so its requests are unsigned. */
      lacksCredentials: optional(flag(false)),
    },
  },
  servedBy: 'controller',
  retry: 'idempotent',
  permissions: [readCluster],
});

export const ControllerGetSyncStateData = defineRequest({
  code: RequestCode.CONTROLLER_GET_SYNC_STATE_DATA,
  header: {
    /** BatonMQ extension: return every group, `clusterNames` by broker name, and `unlisted`. RocketMQ ignores it. */
    allGroups: sentAs('batonAllGroups', optional(flag(false))),
    /** BatonMQ extension: also returns each broker's `brokerIP2:listenPort`. */
    withInternalAddresses: optional(flag(false)),
  },
  body: jsonBody(lenient(v.array(string), [])),
  response: {
    body: jsonBody(
      object({
        replicasInfoTable: table(replicasInfo),
        clusterNames: maybe(table(string).wrapped),
        unlisted: maybe(v.array(unlistedBroker)),
        /** BatonMQ extension: the addresses of the brokers whose last start has ended with `hasForeignStore`. */
        foreignStores: maybe(v.array(v.string())),
      }),
    ),
  },
  servedBy: 'controller',
  retry: 'idempotent',
  permissions: [readCluster],
});

export const ControllerGetNextBrokerId = defineRequest({
  code: RequestCode.CONTROLLER_GET_NEXT_BROKER_ID,
  header: { clusterName: optional(text()), brokerName: text() },
  response: {
    header: {
      clusterName: optional(text()),
      brokerName: optional(text()),
      nextBrokerId: int64(),
    },
  },
  servedBy: 'controller',
  retry: 'idempotent',
  permissions: [readCluster],
  nodesOnly: true,
});

export const ControllerApplyBrokerId = defineRequest({
  code: RequestCode.CONTROLLER_APPLY_BROKER_ID,
  header: {
    clusterName: optional(text()),
    brokerName: text(),
    appliedBrokerId: int64(),
    /** `ip:port;ms` */
    registerCheckCode: text(),
  },
  response: {
    header: {
      clusterName: optional(text()),
      brokerName: optional(text()),
    },
  },
  servedBy: 'controller',
  retry: 'idempotent',
  permissions: [updateCluster],
  nodesOnly: true,
  audit: manualChange,
});
