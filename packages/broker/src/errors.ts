import { BatonError } from '@batonmq/host';

/**
 * - BAD_CONFIG: the configuration is invalid or needs a missing capability
 * - METADATA_UNREADABLE: a metadata file is corrupt and has no usable backup
 * - QUEUE_DAMAGED: a file of a compacted queue is corrupt
 * - STORE_NOT_FOUND: the directory that a `StoppedStore` was given has no store
 */
export type BrokerErrorCode =
  | 'BAD_CONFIG'
  | 'METADATA_UNREADABLE'
  | 'QUEUE_DAMAGED'
  | 'STORE_NOT_FOUND'
  | 'TRANSFER_FAILED';

/** A failure to construct or start a broker. Branch on `code`. */
export class BrokerError extends BatonError<BrokerErrorCode> {}
