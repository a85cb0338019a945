import { RefreshingCache, type RefreshingCacheOptions } from '@batonmq/cluster-client/internals';
import type { Host } from '@batonmq/host';
import { turnOf } from '../call';

/** A cache whose callers continue in their user's turn after a miss, because one response can wake thousands of them. */
export class LookupCache<T> extends RefreshingCache<T> {
  constructor(
    private readonly turns: Pick<Host, 'clock' | 'network'>,
    load: (key: string, user?: string) => Promise<T>,
    options: RefreshingCacheOptions,
  ) {
    super(turns, load, options);
  }

  override async get(key: string, user: string | undefined): Promise<T> {
    return this.cached(key, user) ?? this.current(key, user);
  }

  /** Like `get`, but always loads. */
  current(key: string, user: string | undefined): Promise<T> {
    return this.refresh(key, user).finally(() => turnOf(this.turns, user));
  }
}
