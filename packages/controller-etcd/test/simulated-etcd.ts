import type { Host } from '@batonmq/host';
import type { World } from '@batonmq/simulator';
import { EtcdError, type EtcdClient } from '../src';
import type { KeyValue, Operation, Transaction } from '../src/etcd-client';

const TIMEOUT_MS = 1000;
/** The smallest `--max-request-bytes` that the documentation allows. */
const MAX_REQUEST_BYTES = 512 << 10;

/** What happens to one request. `late` requests take effect after their caller has timed out. */
export type Fault = 'none' | 'request-lost' | 'response-lost' | 'late';

/**
 * An etcd cluster in virtual time. e2e/suites/failover/etcd-conformance.e2e.ts runs the same suite against a real one.
 */
export class SimulatedEtcd {
  keys = new Map<string, KeyValue & { readonly leaseId?: string | undefined }>();
  /** Decides on each request; `transaction` is undefined for leases. */
  fault: (client: string, transaction?: Transaction) => Fault = () => 'none';
  /** Fails transactions that put a key. */
  writeError: EtcdError | undefined;
  private readonly leases = new Map<string, { readonly ttlMs: number; expiresMs: number }>();
  private revision = 0;

  constructor(private readonly world: World) {}

  client(name: string, { timers }: Host): EtcdClient {
    const call = <T>(work: () => T, transaction?: Transaction): Promise<T> =>
      new Promise((resolve, reject) => {
        const cancel = timers.after(TIMEOUT_MS, () => reject(new EtcdError('ETCD_UNAVAILABLE', 'no response')));
        const fault = this.fault(name, transaction);
        if (fault === 'request-lost') return;
        const delayMs = fault === 'late' ? TIMEOUT_MS + this.world.random.next() * 5000 : 1;
        this.world.after(delayMs, () => {
          this.expireLeases();
          const result = new Promise<T>((done) => done(work()));
          result.catch(() => {});
          if (fault === 'none') timers.after(1, () => void result.then(resolve, reject).finally(cancel));
        });
      });
    return {
      start: async () => {},
      stop: async () => {},
      transact: (transaction) => call(() => this.transact(transaction), transaction),
      grantLease: (ttlSeconds) =>
        call(() => {
          const id = String(++this.revision);
          const ttlMs = ttlSeconds * 1000;
          this.leases.set(id, { ttlMs, expiresMs: this.world.now() + ttlMs });
          return { id, ttlMs };
        }),
      renewLease: (id) =>
        call(() => {
          const lease = this.leases.get(id);
          if (lease !== undefined) lease.expiresMs = this.world.now() + lease.ttlMs;
          return lease !== undefined;
        }),
      revokeLease: (id) => call(() => this.revoke(id)),
    };
  }

  /** Expires all leases early, as if etcd's clock ran fast. */
  revokeAll(): void {
    for (const id of this.leases.keys()) this.revoke(id);
  }

  /** The stored keys that contain `part`, sorted. */
  named(part: string): string[] {
    return [...this.keys.keys()].filter((key) => key.includes(part)).sort();
  }

  private transact({ conditions = [], success, failure = [] }: Transaction) {
    const puts = success.filter((operation) => operation.kind === 'put');
    if (puts.length > 0 && this.writeError !== undefined) throw this.writeError;
    if (puts.reduce((sum, { value }) => sum + value.length, 0) > MAX_REQUEST_BYTES) {
      throw new EtcdError('ETCD_REJECTED', 'request is too large');
    }
    const succeeded = conditions.every(({ key, value }) => {
      const stored = this.keys.get(key)?.value;
      return value === undefined ? stored === undefined : stored?.equals(value) === true;
    });
    if (succeeded && puts.some(({ leaseId }) => leaseId !== undefined && !this.leases.has(leaseId))) {
      throw new EtcdError('ETCD_UNAVAILABLE', 'requested lease not found');
    }
    this.revision += 1;
    return { succeeded, results: (succeeded ? success : failure).map((operation) => this.run(operation)) };
  }

  private run(operation: Operation): KeyValue[] {
    const { key } = operation;
    if (operation.kind === 'put') {
      const createRevision = this.keys.get(key)?.createRevision ?? this.revision;
      this.keys.set(key, { key, value: operation.value, createRevision, leaseId: operation.leaseId });
      return [];
    }
    const { end = `${key}\0` } = operation;
    const found = this.named('').filter((one) => one >= key && one < end);
    if (operation.kind === 'get') return found.slice(0, operation.limit).map((one) => this.keys.get(one) as KeyValue);
    for (const one of found) this.keys.delete(one);
    return [];
  }

  private expireLeases(): void {
    for (const [id, { expiresMs }] of this.leases) if (expiresMs <= this.world.now()) this.revoke(id);
  }

  private revoke(id: string): void {
    this.leases.delete(id);
    for (const { key, leaseId } of this.keys.values()) if (leaseId === id) this.keys.delete(key);
  }
}
