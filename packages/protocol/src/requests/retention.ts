import { RequestCode, flag, int32, int64, optional, text } from '@batonmq/remoting';
import { bytesBody, jsonBody } from '../bodies/codecs';
import { queueFloors, retention } from '../bodies/retention';
import { defineRequest } from '../define-request';
import { readCluster, updateCluster } from '../permissions';

// BatonMQ extensions for the retention of topics and for kept files (docs/decisions/0049-kept-files.md).

/** For how long a replica keeps its topics, and what fills its disk. */
export const GetRetention = defineRequest({
  code: RequestCode.GET_RETENTION,
  header: { topic: optional(text()) },
  response: { body: jsonBody(retention) },
  servedBy: 'broker',
  retry: 'idempotent',
  permissions: [readCluster],
});

/** Starts or ends the keeping of files in a replica group. Files that exist stay for as long as they are needed. */
export const SetKeptFiles = defineRequest({
  code: RequestCode.SET_KEPT_FILES,
  kind: 'change',
  header: { isOn: flag(false) },
  servedBy: 'master',
  retry: 'idempotent',
  permissions: [updateCluster],
  audit: (details) => ({ details }),
});

/** Slave to master: from which offset on readers need each queue, below `wantedOffset` of the commit log. */
export const GetQueueFloors = defineRequest({
  code: RequestCode.GET_QUEUE_FLOORS,
  header: {
    /** Where the slave's log begins, where the files end that it wants to delete now, and where all due files end. */
    logStart: int64(),
    wantedOffset: int64(),
    dueOffset: int64(),
    /** The slave's `fileReservedTime`, if that is set. */
    reservedHours: optional(int32()),
    /** The slave has saved the records. The master then moves what else holds those files, such as timer messages. */
    isFinal: flag(false),
    /** The slave accepts uncertain floors, because the master may need it in the SyncStateSet to confirm anything. */
    isJoining: flag(false),
    /** For the further pages of a search, which count from 1. */
    searchId: optional(int64()),
    page: optional(int32()),
  },
  response: { body: jsonBody(queueFloors) },
  servedBy: 'broker',
  retry: 'never',
  permissions: [readCluster],
  nodesOnly: true,
});

/**
 * Between replicas: the next records that a broker has of a range of the commit log, in log order. Below the start of
 * its log, those are only the kept ones.
 */
export const ReadKeptRecords = defineRequest({
  code: RequestCode.READ_KEPT_RECORDS,
  header: { from: int64(), to: int64() },
  /** `next` is where to continue. `crc` is the CRC-32 of the body. */
  response: { header: { next: int64(), crc: int64() }, body: bytesBody },
  servedBy: 'broker',
  retry: 'idempotent',
  permissions: [readCluster],
  nodesOnly: true,
});
