import { BatonError, codeOf } from '@batonmq/host';

/**
 * Of a request to etcd:
 * - ETCD_UNAVAILABLE: no response, or no quorum. A write may still take effect.
 * - ETCD_DENIED: wrong credentials, or missing permissions.
 * - ETCD_REJECTED: etcd rejected the request, for example because its quota is exceeded.
 * - ETCD_CORRUPT: the stored keys are inconsistent.
 * - ETCD_ROLLED_BACK: the stored log lacks committed commands.
 *
 * Of a proposal or read:
 * - NOT_LEADER, DROPPED, TOO_LARGE: it will never be applied.
 * - TIMEOUT, OUTCOME_UNKNOWN: it may still be applied.
 *
 * Of the controller:
 * - RAFT_IN_USE: a peer still runs Raft, or this controller still has a Raft store.
 * - OTHER_GROUP: a peer leads or has commands that this controller does not find in etcd.
 */
export type EtcdErrorCode =
  | 'ETCD_UNAVAILABLE'
  | 'ETCD_DENIED'
  | 'ETCD_REJECTED'
  | 'ETCD_CORRUPT'
  | 'ETCD_ROLLED_BACK'
  | 'NOT_LEADER'
  | 'DROPPED'
  | 'TOO_LARGE'
  | 'TIMEOUT'
  | 'OUTCOME_UNKNOWN'
  | 'RAFT_IN_USE'
  | 'OTHER_GROUP';

/** The error type of this package. Branch on `code`. */
export class EtcdError extends BatonError<EtcdErrorCode> {}

/** Whether a retry may succeed without an operator. OTHER_GROUP also occurs when a peer has just won the election. */
export const isTransient = (error: unknown): boolean =>
  ['ETCD_UNAVAILABLE', 'OTHER_GROUP'].includes(codeOf(error) ?? '');
