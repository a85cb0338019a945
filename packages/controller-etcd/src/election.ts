import type { Peer } from '@batonmq/config';
import type { Cancel, Host } from '@batonmq/host';
import type { EtcdClient, KeyValue } from './etcd-client';
import { decodeRecord, encodeRecord, type LeaderRecord } from './records';

const RENEWALS_PER_LEASE = 6;
const RENEWAL_RETRY_MS = 100;

export interface ElectionDeps {
  readonly etcd: EtcdClient;
  readonly key: string;
  readonly self: Pick<Peer, 'id' | 'address'>;
  readonly leaseSeconds: number;
  /** Called when `leader` or `term` may have changed. */
  readonly changed: () => void;
}

interface Candidacy {
  readonly record: LeaderRecord;
  readonly ttlMs: number;
  /** Whether a renewal has succeeded within the time to live. */
  isFresh: boolean;
  cancelExpiry: Cancel;
  cancelRenewal: Cancel;
}

/**
 * Elects the controller that creates the leader key, which etcd deletes when its lease expires. A leader that cannot
 * renew in time steps down, and resumes if the lease turns out to have survived, as it does when etcd elects a leader.
 * Safety does not depend on these timers: etcd checks the key in every write.
 */
export class Election {
  /** The revision that created the leader key; it grows with each new leader. */
  term = 0;
  private holder: LeaderRecord | undefined;
  private own: Candidacy | undefined;

  constructor(
    private readonly host: Pick<Host, 'clock' | 'timers'>,
    private readonly deps: ElectionDeps,
  ) {}

  /** This controller's record, while it is the leader. */
  get writer(): LeaderRecord | undefined {
    const { own, holder } = this;
    return own?.isFresh === true && own.record.leaseId === holder?.leaseId ? own.record : undefined;
  }

  /** Undefined also while the key belongs to an expiring lease of this controller, or to its previous process. */
  get leader(): LeaderRecord | undefined {
    return this.holder?.id === this.deps.self.id ? this.writer : this.holder;
  }

  /** Call with the leader key whenever the state is up to date, and with undefined if it is unknown. */
  observe(stored: KeyValue | undefined): void {
    this.holder = stored && decodeRecord<LeaderRecord>(stored);
    this.term = stored?.createRevision ?? this.term;
    if (this.holder !== undefined && this.holder.leaseId !== this.own?.record.leaseId) this.abandonLease();
    this.deps.changed();
  }

  /** Tries to create the leader key. The next `observe` tells the outcome, even if this throws. */
  async campaign(): Promise<void> {
    const { etcd, key, self, leaseSeconds } = this.deps;
    this.abandonLease();
    const sentMs = this.host.clock.monotonicMs();
    const { id: leaseId, ttlMs } = await etcd.grantLease(leaseSeconds);
    const record = { id: self.id, address: self.address, leaseId };
    this.own = { record, ttlMs, isFresh: true, cancelExpiry: () => {}, cancelRenewal: () => {} };
    this.renewed(this.own, sentMs);
    await etcd.transact({
      conditions: [{ key, value: undefined }],
      success: [{ kind: 'put', key, value: encodeRecord(record), leaseId }],
    });
  }

  /** Steps down, and lets another controller take over at once. If etcd is unreachable, the lease expires. */
  async resign(): Promise<void> {
    const { own } = this;
    this.abandonLease();
    this.observe(undefined);
    if (own !== undefined) await this.deps.etcd.revokeLease(own.record.leaseId).catch(() => {});
  }

  private abandonLease(): void {
    this.own?.cancelExpiry();
    this.own?.cancelRenewal();
    this.own = undefined;
  }

  /** @param sentMs etcd started the time to live no earlier than this */
  private renewed(own: Candidacy, sentMs: number): void {
    const { clock, timers } = this.host;
    const leftMs = sentMs + own.ttlMs - clock.monotonicMs();
    own.cancelExpiry();
    own.isFresh = leftMs > 0;
    own.cancelExpiry = timers.after(leftMs, () => {
      own.isFresh = false;
      this.deps.changed();
    });
    own.cancelRenewal = timers.after(own.ttlMs / RENEWALS_PER_LEASE, () => void this.renew(own));
  }

  private async renew(own: Candidacy): Promise<void> {
    const sentMs = this.host.clock.monotonicMs();
    const isAlive = await this.deps.etcd.renewLease(own.record.leaseId).catch(() => undefined);
    if (this.own !== own) return;
    if (isAlive === undefined) own.cancelRenewal = this.host.timers.after(RENEWAL_RETRY_MS, () => void this.renew(own));
    else if (isAlive) this.renewed(own, sentMs);
    else this.abandonLease();
    this.deps.changed();
  }
}
