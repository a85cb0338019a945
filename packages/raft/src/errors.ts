import { BatonError } from '@batonmq/host';
import type { ChangeRejection } from './core/effect';

/**
 * - NOT_LEADER: nothing was proposed; retry at `leaderHint`, if set.
 * - TIMEOUT: the outcome is unknown; the operation may still take effect.
 * - DROPPED: the operation will never take effect (queue full, leadership transfer, entry overwritten).
 * - STOPPED: the node was stopped or has failed; the outcome is unknown.
 * - CORRUPT: the storage is damaged or outdated; the node must not start with it.
 * - STORAGE: a disk operation failed.
 * - LOCKED: another process has the storage open.
 * - PROTOCOL: a peer sent an invalid message.
 * - CONFIG: an option or argument is invalid; nothing was changed.
 * - INVARIANT: a Raft invariant was violated; the node stops.
 */
export type RaftErrorCode =
  | 'NOT_LEADER'
  | 'TIMEOUT'
  | 'DROPPED'
  | 'STOPPED'
  | 'CORRUPT'
  | 'STORAGE'
  | 'LOCKED'
  | 'PROTOCOL'
  | 'CONFIG'
  | 'INVARIANT';

/** The error type of this package. Branch on `code`. */
export class RaftError extends BatonError<RaftErrorCode> {
  /** With NOT_LEADER: the leader's id, if known. */
  readonly leaderHint: string | undefined;
  /** With DROPPED: why a membership change was rejected. */
  readonly because: ChangeRejection | undefined;

  constructor(
    code: RaftErrorCode,
    message: string,
    options: { hint?: string; cause?: unknown; leaderHint?: string; because?: ChangeRejection } = {},
  ) {
    super(code, message, options);
    this.leaderHint = options.leaderHint;
    this.because = options.because;
  }
}

/** @throws RaftError INVARIANT unless `holds`. Cheap and always on. */
export function invariant(holds: boolean, what: string): asserts holds {
  if (!holds) throw new RaftError('INVARIANT', what);
}
