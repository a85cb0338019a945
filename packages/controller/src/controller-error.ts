import { BatonError } from '@batonmq/host';

/**
 * - COMMAND_UNSUPPORTED: the replicated log has a command whose rules this release does not know.
 * - SNAPSHOT_UNREADABLE: a snapshot or saved state is malformed or has an unsupported version.
 * - STORE_DAMAGED: the Raft store is damaged, and there is no other controller to copy it from.
 */
export type ControllerErrorCode = 'COMMAND_UNSUPPORTED' | 'SNAPSHOT_UNREADABLE' | 'STORE_DAMAGED';

/** The error type of this package. Branch on `code`. */
export class ControllerError extends BatonError<ControllerErrorCode> {}
