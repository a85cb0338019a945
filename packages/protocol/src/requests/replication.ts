import { RequestCode, flag, int32, int64, optional, text } from '@batonmq/remoting';
import { jsonBody } from '../bodies/codecs';
import {
  damage,
  epochCache,
  haStatus,
  missingFiles,
  owedMessages,
  owedMessagesQuery,
  queueEnds,
  releasedLog,
  syncStateSet,
} from '../bodies/replication';
import { defineRequest } from '../define-request';
import { manualChange } from '../manual-change';
import { ifNamed, onGroup, onTopic, readCluster, updateCluster } from '../permissions';

// Requests to a broker about its role and its replication.

const exchangeHaInfoFields = {
  masterHaAddress: optional(text()),
  masterFlushOffset: optional(int64()),
  masterAddress: optional(text()),
  /** BatonMQ extension, master to slave: a nonce that the slave echoes on its HA connection to that master. */
  linkProof: optional(int64()),
  masterBrokerId: optional(int64()),
  provenBrokerId: optional(int64()),
  /** BatonMQ extension, in the response: whether the nonce was echoed. provenBrokerId is then the responder's id. */
  linkProven: optional(flag(false)),
  /** BatonMQ extension: asks the receiver to send a request to this address, which is that of another replica. */
  callBackAt: optional(text()),
  /** BatonMQ extension, in the response: whether that request got a response. */
  hasCalledBack: optional(flag(false)),
  /** BatonMQ extension, in the response: a `syncFromLastFile` slave also gets older files with pending messages. */
  sendsHeldLog: optional(flag(false)),
  /** BatonMQ extension, in the response: this broker's HA port accepts TLS like its other ports. */
  haTls: optional(flag(false)),
  /** BatonMQ extension, in a master's response: its `mappedFileSizeCommitLog`, which a slave must have too. */
  commitLogFileSize: optional(int64()),
  /** BatonMQ extension, in a master's response: the other settings that a slave must have too, as text. */
  sharedSettings: optional(text()),
  /** BatonMQ extension, slave to master: the offset up to which their epochs say that their logs are equal. */
  commonOffset: optional(int64()),
  /**
   * BatonMQ extension, in the response: CRC-32 of the last record before `commonOffset`, if the master has it intact.
   */
  commonChecksum: optional(int64()),
  /** BatonMQ extension, in the response: the start of the master's log; -1 if it is empty. */
  logStart: optional(int64()),
  /** BatonMQ extension, in the response: the random id that the group chose when its log began. */
  historyId: optional(text()),
};

export const NotifyBrokerRoleChanged = defineRequest({
  code: RequestCode.NOTIFY_BROKER_ROLE_CHANGED,
  header: {
    masterAddress: optional(text()),
    masterEpoch: optional(int32()),
    syncStateSetEpoch: optional(int32()),
    masterBrokerId: optional(int64()),
  },
  body: jsonBody(syncStateSet),
  servedBy: 'broker',
  retry: 'idempotent',
  permissions: [updateCluster],
  nodesOnly: true,
});

/** BatonMQ extension: the master stops accepting messages and responds once `successorId` has caught up. */
export const TransferMastership = defineRequest({
  code: RequestCode.TRANSFER_MASTERSHIP,
  header: { masterEpoch: int32(), successorId: int64() },
  servedBy: 'broker',
  retry: 'never',
  permissions: [updateCluster],
  nodesOnly: true,
  audit: manualChange,
});

export const ExchangeBrokerHaInfo = defineRequest({
  code: RequestCode.EXCHANGE_BROKER_HA_INFO,
  header: exchangeHaInfoFields,
  response: { header: exchangeHaInfoFields },
  servedBy: 'broker',
  retry: 'idempotent',
  permissions: [updateCluster],
  nodesOnly: true,
});

export const GetBrokerEpochCache = defineRequest({
  code: RequestCode.GET_BROKER_EPOCH_CACHE,
  response: { body: jsonBody(epochCache) },
  servedBy: 'broker',
  retry: 'idempotent',
  permissions: [readCluster],
});

/**
 * BatonMQ extension, slave to master: the end offsets of the queues without a record at or after `logStart`. Pages
 * count from 0 and must be requested in sequence on one connection.
 */
export const GetQueueEnds = defineRequest({
  code: RequestCode.GET_QUEUE_ENDS,
  /** With `forRepair`, a slave responds too. */
  header: { logStart: int64(), page: int32(), forRepair: optional(flag(false)) },
  response: { body: jsonBody(queueEnds) },
  servedBy: 'broker',
  retry: 'never',
  permissions: [readCluster],
  nodesOnly: true,
});

/** BatonMQ extension: the files of this broker's commit log that a replica lacks whose log begins at `logStart`. */
export const GetMissingFiles = defineRequest({
  code: RequestCode.GET_MISSING_FILES,
  /** `withUnread` makes the broker examine every backlog. */
  header: { logStart: int64(), withUnread: flag(false) },
  response: { body: jsonBody(missingFiles) },
  servedBy: 'broker',
  retry: 'idempotent',
  permissions: [readCluster],
});

/** BatonMQ extension: a slave that is about to delete log files asks which of them readers still need. */
export const ReleaseLog = defineRequest({
  code: RequestCode.RELEASE_LOG,
  header: {
    /** The master may first append a few dead letters or timer messages again that lie below this offset. */
    wantedOffset: int64(),
    /** The slave keeps needed messages from here on, even expired ones. Absent: it keeps no expired message. */
    keptFrom: optional(int64()),
    /** Where the slave's log begins. What the master has moved to kept files holds it too. */
    logStart: optional(int64()),
  },
  response: { body: jsonBody(releasedLog) },
  servedBy: 'broker',
  retry: 'never',
  permissions: [readCluster],
  nodesOnly: true,
});

/** BatonMQ extension: a reader is owed none of a topic's messages on this replica group, until it reads again. */
export const GiveUpMessages = defineRequest({
  code: RequestCode.GIVE_UP_MESSAGES,
  kind: 'change',
  /** Without a group: the messages that wait for the topic's first group, or the letters of a dead-letter topic. */
  header: { topic: text(), group: optional(text()) },
  servedBy: 'master',
  retry: 'idempotent',
  permissions: [onTopic('topic', 'Update'), ifNamed(onGroup('group', 'Update'))],
  audit: (details) => ({ details }),
});

/** BatonMQ extension: a full disk may delete the pending messages of one kind that this replica group has now. */
export const GiveUpPending = defineRequest({
  code: RequestCode.GIVE_UP_PENDING,
  kind: 'change',
  /** As in `SpaceHolder`, or with hyphens between its words. */
  header: { work: text() },
  servedBy: 'master',
  retry: 'idempotent',
  permissions: [updateCluster],
  audit: (details) => ({ details }),
});

/** BatonMQ extension: what consumers would never get if the replica group were removed now. */
export const GetOwedMessages = defineRequest({
  code: RequestCode.GET_OWED_MESSAGES,
  body: jsonBody(owedMessagesQuery),
  response: { body: jsonBody(owedMessages) },
  servedBy: 'master',
  retry: 'idempotent',
  permissions: [readCluster],
});

/**
 * BatonMQ extension: the corrupt ranges that a broker knows in its commit log, at most 16, and its damaged compacted
 * queues.
 */
export const GetDamage = defineRequest({
  code: RequestCode.GET_DAMAGE,
  response: { body: jsonBody(damage) },
  servedBy: 'broker',
  retry: 'idempotent',
  permissions: [readCluster],
});

/**
 * BatonMQ extension: gives up the messages of the corrupt range that begins at `offset`, or else of a compacted queue,
 * on this broker.
 */
export const GiveUpDamage = defineRequest({
  code: RequestCode.GIVE_UP_DAMAGE,
  header: { offset: optional(int64()), topic: optional(text()), queueId: optional(int32()) },
  servedBy: 'broker',
  retry: 'never',
  permissions: [updateCluster],
  audit: (details) => ({ details }),
});

export const GetBrokerHaStatus = defineRequest({
  code: RequestCode.GET_BROKER_HA_STATUS,
  response: { body: jsonBody(haStatus) },
  servedBy: 'broker',
  retry: 'idempotent',
  permissions: [readCluster],
});

export const ResetMasterFlushOffset = defineRequest({
  code: RequestCode.RESET_MASTER_FLUSH_OFFSET,
  header: { masterFlushOffset: optional(int64()) },
  servedBy: 'broker',
  retry: 'never',
  permissions: [updateCluster],
});

export const NotifyMinBrokerIdChange = defineRequest({
  code: RequestCode.NOTIFY_MIN_BROKER_ID_CHANGE,
  header: {
    brokerName: optional(text()),
    minBrokerId: optional(int64()),
    minBrokerAddr: optional(text()),
    haBrokerAddr: optional(text()),
    offlineBrokerAddr: optional(text()),
  },
  servedBy: 'broker',
  retry: 'never',
  permissions: [updateCluster],
  nodesOnly: true,
});
