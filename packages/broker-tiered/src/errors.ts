import { BatonError } from '@batonmq/host';

/**
 * - TIERED_UNAVAILABLE: the object store did not respond in time, or reported a temporary failure
 * - TIERED_DENIED: it rejected the credentials or the form of the request, or the bucket does not exist
 * - TIERED_CORRUPT: an object is missing, or differs from what was uploaded
 * - TIERED_LOCAL_CORRUPT: the local commit log has an invalid record, so its segment cannot be uploaded
 * - TIERED_BUSY: the read cache is taken up by downloads in progress
 * - TIERED_STOPPED: the broker has stopped
 * - TIERED_RESTORE: a restore cannot start, or did not finish
 */
export type TieredErrorCode =
  | 'TIERED_UNAVAILABLE'
  | 'TIERED_DENIED'
  | 'TIERED_CORRUPT'
  | 'TIERED_LOCAL_CORRUPT'
  | 'TIERED_BUSY'
  | 'TIERED_STOPPED'
  | 'TIERED_RESTORE';

/** A failure of tiered storage. Branch on `code`. */
export class TieredError extends BatonError<TieredErrorCode> {}

/** The error for an object that is missing or invalid. */
export const corruptObject = (key: string, problem: string): TieredError =>
  new TieredError('TIERED_CORRUPT', `object ${key} ${problem}`, {
    hint: 'restore it from a backup or an earlier version; consumers wait for it until their offsets are reset',
  });
