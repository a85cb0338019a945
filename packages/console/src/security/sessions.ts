import { randomBytes } from 'node:crypto';
import { LRUCache } from '@batonmq/host/lru-cache';
import { refusal } from '../refusals';

export const SESSION_LIMITS = { idleMs: 30 * 60_000, lifetimeMs: 12 * 3_600_000, perUser: 8, total: 64 };

export type SessionEnd = 'revoked' | 'expired';

interface Entry<T> {
  readonly user: string;
  readonly value: T;
  readonly openedMs: number;
  usedMs: number;
}

/** Login sessions by a random token, in memory only. A session's value is stopped when the session ends. */
export class Sessions<T extends { stop(): Promise<void> }> {
  private readonly entries = new Map<string, Entry<T>>();
  private readonly revoked = new LRUCache<string, true>({ max: SESSION_LIMITS.total });

  constructor(private readonly nowMs: () => number = () => performance.now()) {}

  /**
   * Ends the user's oldest session if there are too many, but never that of another user.
   * @param create gets a function that ends the session because its credentials are no longer valid
   * @returns the token
   * @throws ConsoleError TOO_MANY_REQUESTS
   */
  open(user: string, create: (revoke: () => void) => T): string {
    this.expire();
    const own = [...this.entries].filter(([, entry]) => entry.user === user);
    if (own.length >= SESSION_LIMITS.perUser) this.close(own[0]?.[0]);
    if (this.entries.size >= SESSION_LIMITS.total) {
      throw refusal('too-many-sessions', { count: this.entries.size });
    }
    const token = randomBytes(32).toString('base64url');
    this.entries.set(token, {
      user,
      value: create(() => this.revoke(token)),
      openedMs: this.nowMs(),
      usedMs: this.nowMs(),
    });
    return token;
  }

  /** Restarts the idle time. */
  find(token: string | undefined): { readonly user: string; readonly value: T } | undefined {
    this.expire();
    const entry = this.entries.get(token ?? '');
    if (entry !== undefined) entry.usedMs = this.nowMs();
    return entry;
  }

  close(token = ''): void {
    void this.entries.get(token)?.value.stop();
    this.entries.delete(token);
  }

  /** Why a token has no session. `expired` includes a restart of the console. */
  endOf(token: string): SessionEnd {
    return this.revoked.has(token) ? 'revoked' : 'expired';
  }

  expire(): void {
    const nowMs = this.nowMs();
    for (const [token, { openedMs, usedMs }] of this.entries) {
      if (nowMs - usedMs > SESSION_LIMITS.idleMs || nowMs - openedMs > SESSION_LIMITS.lifetimeMs) this.close(token);
    }
  }

  async stop(): Promise<void> {
    await Promise.all([...this.entries.values()].map(({ value }) => value.stop()));
    this.entries.clear();
  }

  private revoke(token: string): void {
    this.revoked.set(token, true);
    this.close(token);
  }
}
