import type { Host } from '@batonmq/host';

interface CacheEntry<T> {
  value: T;
  user: string | undefined;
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
  private readonly known = new Map<string, CacheEntry<T>>();
  private readonly keysByUser = new Map<string | undefined, Set<string>>();
  private readonly inFlight = new Map<string, Promise<T>>();

  constructor(
    private readonly host: Pick<Host, 'clock'>,
    /** @param user on whose behalf, if the caller of `get` or `refresh` names one */
    private readonly load: (key: string, user?: string) => Promise<T>,
    private readonly options: RefreshingCacheOptions,
  ) {}

  /** The cached value, or a newly loaded one if it is missing or expired. Rejects with the error of `load`. */
  async get(key: string, user?: string): Promise<T> {
    return this.cached(key, user) ?? this.refresh(key, user);
  }

  /** Removes an entry, so that the next `get` loads it. */
  invalidate(key: string): void {
    const user = this.known.get(key)?.user;
    const keys = this.keysByUser.get(user);
    if (keys?.delete(key) && keys.size === 0) this.keysByUser.delete(user);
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

  /** Reloads an entry. Concurrent calls share one load. */
  refresh(key: string, user?: string): Promise<T> {
    const running = this.inFlight.get(key);
    if (running !== undefined) return running;
    const loading = this.load(key, user)
      .then((value) => this.keep(key, value, user))
      .finally(() => this.inFlight.delete(key));
    this.inFlight.set(key, loading);
    return loading;
  }

  private keep(key: string, value: T, user: string | undefined): T {
    this.invalidate(key);
    if (this.known.size >= this.options.maxEntries) this.evict();
    this.known.set(key, { value, user, staleMs: this.options.staleMs, loadedMs: this.host.clock.monotonicMs() });
    this.keysByUser.set(user, (this.keysByUser.get(user) ?? new Set<string>()).add(key));
    return value;
  }

  private evict(): void {
    let most = new Set<string>();
    for (const keys of this.keysByUser.values()) if (keys.size > most.size) most = keys;
    const [oldest] = most;
    if (oldest !== undefined) this.invalidate(oldest);
  }
}
