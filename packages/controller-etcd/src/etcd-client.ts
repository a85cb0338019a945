import type { Lifecycle } from '@batonmq/host';

/** Holds if the key has this value; with undefined, if the key does not exist. */
export interface Condition {
  readonly key: string;
  readonly value: Buffer | undefined;
}

/** One key, or with `end` the keys from `key` up to but excluding `end`. */
export type Operation =
  | { readonly kind: 'get'; readonly key: string; readonly end?: string; readonly limit?: number }
  | { readonly kind: 'delete'; readonly key: string; readonly end: string }
  | { readonly kind: 'put'; readonly key: string; readonly value: Buffer; readonly leaseId?: string };

/** Atomically runs `success` if all conditions hold, else `failure`. */
export interface Transaction {
  readonly conditions?: readonly Condition[];
  readonly success: readonly Operation[];
  readonly failure?: readonly Operation[];
}

/** A stored key. */
export interface KeyValue {
  readonly key: string;
  readonly value: Buffer;
  /** The revision of the etcd cluster at which the key was created. */
  readonly createRevision: number;
}

/** `results` has one list for each operation that ran, sorted by key; it is empty except for `get`. */
export interface TransactionResult {
  readonly succeeded: boolean;
  readonly results: readonly (readonly KeyValue[])[];
}

/** A granted lease. etcd may raise the requested time to live to its minimum. */
export interface Lease {
  readonly id: string;
  readonly ttlMs: number;
}

/**
 * The part of etcd's API that the controllers use. All requests are linearizable and have a timeout; callers retry.
 * They throw EtcdError ETCD_UNAVAILABLE, ETCD_DENIED or ETCD_REJECTED.
 */
export interface EtcdClient extends Lifecycle {
  transact(transaction: Transaction): Promise<TransactionResult>;
  grantLease(ttlSeconds: number): Promise<Lease>;
  /** @returns false if the lease has expired */
  renewLease(id: string): Promise<boolean>;
  /** Also deletes the keys of the lease. */
  revokeLease(id: string): Promise<void>;
}
