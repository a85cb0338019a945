import { codeOf, textOf, type Host } from '@batonmq/host';
import type { Metric } from '@batonmq/metrics';
import { isTransient } from './etcd-error';

type Access = 'read' | 'write';

/** Tracks whether etcd is usable. Reads and writes are separate: with a full quota, only writes may fail. */
export class EtcdHealth {
  private readonly failingSinceMs = new Map<Access, number>();
  private readonly problems = new Map<Access, unknown>();
  private failures = 0;

  /** @param graceMs how long transient failures last before they are a problem */
  constructor(
    private readonly host: Pick<Host, 'clock' | 'log'>,
    private readonly graceMs: number,
  ) {}

  get problem(): string | undefined {
    const error = this.problems.get('read') ?? this.problems.get('write');
    return error === undefined ? undefined : textOf(error);
  }

  /** Whether the last attempt failed. */
  isFailing(access: Access): boolean {
    return this.failingSinceMs.has(access);
  }

  hasProblem(access: Access): boolean {
    return this.problems.has(access);
  }

  succeeded(access: Access): void {
    this.failingSinceMs.delete(access);
    if (this.problems.delete(access) && this.problems.size === 0) this.host.log.info({}, 'etcd is usable again');
  }

  failed(access: Access, error: unknown): void {
    const nowMs = this.host.clock.monotonicMs();
    const sinceMs = this.failingSinceMs.getOrInsert(access, nowMs);
    this.failures += 1;
    if (isTransient(error) && nowMs - sinceMs < this.graceMs) return;
    const code = codeOf(error);
    if (!this.problems.has(access) || codeOf(this.problems.get(access)) !== code) {
      const level = isTransient(error) || code === 'RAFT_IN_USE' ? 'warn' : 'error';
      this.host.log[level]({ access, code, error: textOf(error) }, 'this controller cannot use etcd');
    }
    this.problems.set(access, error);
  }

  metrics(): Metric[] {
    return [
      {
        name: 'batonmq_etcd_usable',
        kind: 'gauge',
        help: '0 while this controller cannot read or write etcd',
        read: () => (this.problems.size === 0 ? 1 : 0),
      },
      {
        name: 'batonmq_etcd_failures_total',
        kind: 'counter',
        help: 'failed attempts to read or write etcd',
        read: () => this.failures,
      },
    ];
  }
}
