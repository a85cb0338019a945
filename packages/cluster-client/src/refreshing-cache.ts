import type { Host } from '@batonmq/host';
import { FairMap } from './fair-map';

interface CacheEntry<T> {
  value: T;
  loadedMs: number;
  /** The age at which the next refresh starts. */
  staleMs: number;
}

const RETRY_MS = 1000;

/** Ages and size of a {@link RefreshingCache}. */
export interface RefreshingCacheOptions {
  /** Older entries are still returned, but refreshed in the background. */
  readonly staleMs: number;
  /** Older entries are not returned. */
  readonly expiredMs: number;
  /** The least recently loaded entry of the user who has the most is evicted first. */
  readonly maxEntries: number;
}

/** A stale-while-revalidate cache. Failures are not cached. */
export class RefreshingCache<T> {
  private readonly known: FairMap<CacheEntry<T>>;
  private readonly inFlight = new Map<string, Promise<T>>();

  constructor(
    private readonly host: Pick<Host, 'clock'>,
    /** @param user on whose behalf, if the caller of `get` or `refresh` names one */
    private readonly load: (key: string, user?: string) => Promise<T>,
    private readonly options: RefreshingCacheOptions,
  ) {
    this.known = new FairMap(options.maxEntries);
  }

  /** The cached value, or a newly loaded one if it is missing or expired. Rejects with the error of `load`. */
  async get(key: string, user?: string): Promise<T> {
    return this.cached(key, user) ?? this.refresh(key, user);
  }

  /** Removes an entry, so that the next `get` loads it. */
  invalidate(key: string): void {
    this.known.delete(key);
  }

  /** The value if it is cached and has not expired. Starts a refresh if it is stale. */
  cached(key: string, user?: string): T | undefined {
    const entry = this.known.get(key);
    if (entry === undefined) return undefined;
    const ageMs = this.host.clock.monotonicMs() - entry.loadedMs;
    if (ageMs > this.options.expiredMs) return undefined;
    if (ageMs > entry.staleMs) {
      // If the refresh fails, the stale value is used until it expires.
      entry.staleMs = ageMs + RETRY_MS;
      this.refresh(key, user).catch(() => {});
    }
    return entry.value;
  }

  /** Reloads an entry. Concurrent calls of one user share a load; another user's may wait in that user's queue. */
  refresh(key: string, user?: string): Promise<T> {
    const id = JSON.stringify([key, user]);
    const running = this.inFlight.get(id);
    if (running !== undefined) return running;
    const loading = this.load(key, user)
      .then((value) => this.keep(key, value, user))
      .finally(() => this.inFlight.delete(id));
    this.inFlight.set(id, loading);
    return loading;
  }

  private keep(key: string, value: T, user: string | undefined): T {
    this.known.set(key, { value, staleMs: this.options.staleMs, loadedMs: this.host.clock.monotonicMs() }, user);
    return value;
  }
}
