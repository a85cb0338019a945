import { BatonError } from '@batonmq/host';

/** The `code` of an {@link HaError}. */
export type HaErrorCode =
  /** A peer violated the HA protocol; its connection is closed. */
  | 'HA_PROTOCOL'
  /** The peer's last epoch is below one this replica has seen: an older master, or the wrong broker. */
  | 'HA_STALE_MASTER'
  /** Own and master's epochs have no entry in common. */
  | 'HA_NO_COMMON_EPOCH'
  /** The epochs match, but the records differ: the logs are from different installations. */
  | 'HA_FOREIGN_HISTORY'
  /** A setting that replicas must share differs from the master's. */
  | 'HA_SETTINGS_DIFFER'
  /** Following the master would truncate confirmed messages. */
  | 'HA_TRUNCATE_BELOW_CONFIRM'
  /** The master's retention has deleted the log that a slave needs next. */
  | 'HA_LOG_EXPIRED'
  /** The HA address of the master is not known yet. */
  | 'HA_NO_ADDRESS'
  /** TLS is enabled, but the master's HA port is not known to support it. */
  | 'HA_NO_TLS'
  /** Epoch entries must ascend. */
  | 'HA_EPOCH_ORDER'
  /** The identity file belongs to another cluster or broker name. */
  | 'HA_IDENTITY_MISMATCH'
  /** An HA connection claims a replica id that could not be verified. */
  | 'HA_UNTRUSTED_PEER'
  /** brokerRole and brokerId are inconsistent. */
  | 'HA_ROLE'
  /** An option is missing or unusable. */
  | 'HA_BAD_OPTION'
  /** The log does not implement `ReplicaLog`. */
  | 'HA_BAD_LOG'
  /** A write was rejected, because this replica is not the master, or is handing over that role. */
  | 'HA_NOT_MASTER'
  /** A write was rejected, because the SyncStateSet is smaller than `minInSyncReplicas`. */
  | 'HA_NOT_ENOUGH_IN_SYNC'
  /** The log refused a write, for example because it is too large or the disk is full. `cause` is the log's result. */
  | 'HA_APPEND_REFUSED'
  /** A write was appended but not acknowledged. It may or may not be kept. */
  | 'HA_OUTCOME_UNKNOWN'
  /** A replica was started again after it had stopped. */
  | 'HA_STOPPED'
  /** Started without a role listener. */
  | 'HA_NO_LISTENER'
  /** The controller rejected a request, or there is no controller leader. */
  | 'HA_CONTROLLER';

/** The error type of this package. Branch on `code`. */
export class HaError extends BatonError<HaErrorCode> {}

/** The remedy for a slave that cannot follow its master. Its store may have the only copy of some messages. */
export const SET_STORE_ASIDE =
  'if the master has the messages that you need, stop the slave, move its store directory aside, and start it with only its identity file';
