import { BatonError } from '@batonmq/host';

/**
 * - COMMAND_UNSUPPORTED: the replicated log has a command whose rules this release does not know.
 * - SNAPSHOT_UNREADABLE: a snapshot or saved state is malformed or has an unsupported version.
 * - STORE_DAMAGED: the Raft store is damaged, and there is no other controller to copy it from.
 * - OTHER_HISTORY: at least half of the known controllers belong to a Raft group that was founded separately.
 * - PEERS_CHANGED: the list of peers was edited, and no longer names a majority of the stored voters.
 */
export type ControllerErrorCode =
  | 'COMMAND_UNSUPPORTED'
  | 'SNAPSHOT_UNREADABLE'
  | 'STORE_DAMAGED'
  | 'OTHER_HISTORY'
  | 'PEERS_CHANGED';

/** The error type of this package. Branch on `code`. */
export class ControllerError extends BatonError<ControllerErrorCode> {}
