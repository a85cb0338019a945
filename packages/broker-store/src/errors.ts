import { BatonError } from '@batonmq/host';

/**
 * - STORE_LOCKED: the directory is in use by another process, or by another store in this process
 * - STORE_CORRUPT: the directory violates the format and cannot be repaired without data loss
 * - STORE_UNSUPPORTED: the directory contains an unsupported format (RocksDB, DLedger)
 * - FORMAT_UNKNOWN: a later release has written the store, or the replicated bytes, in a newer format
 * - STORE_FAILED: a write or sync failed; writes are rejected until the disk recovers
 * - STORE_STOPPED: the store is not running, or the awaited offset was truncated
 * - NOT_A_MESSAGE_BOUNDARY: the truncation offset is not the start of a record, or a truncation is in progress
 * - OFFSET_MISMATCH: replicated bytes do not start at the log end, or cross a file boundary
 * - INVALID_RECORD: replicated bytes are not valid records of this log
 * - RECORD_DAMAGED: the requested record is corrupt; it can be read again when it has been repaired
 * - BAD_OFFSET: the awaited offset is not a position in the log, typically because the put was rejected
 * - BAD_OPTION: an option is invalid
 */
export type StoreErrorCode =
  | 'STORE_LOCKED'
  | 'STORE_CORRUPT'
  | 'STORE_UNSUPPORTED'
  | 'FORMAT_UNKNOWN'
  | 'STORE_FAILED'
  | 'STORE_STOPPED'
  | 'NOT_A_MESSAGE_BOUNDARY'
  | 'OFFSET_MISMATCH'
  | 'INVALID_RECORD'
  | 'RECORD_DAMAGED'
  | 'BAD_OFFSET'
  | 'BAD_OPTION';

/** An error from the message store. Branch on `code`; see {@link StoreErrorCode}. */
export class StoreError extends BatonError<StoreErrorCode> {}
