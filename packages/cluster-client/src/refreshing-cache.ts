import type { Host } from '@batonmq/host';
import { LRUCache } from '@batonmq/host/lru-cache';

interface CacheEntry<T> {
  value: T;
  loadedMs: number;
  /** The age at which the next refresh starts. */
  staleMs: number;
  isInvalid: boolean;
}

const RETRY_MS = 1000;

/** Ages and size of a {@link RefreshingCache}. */
export interface RefreshingCacheOptions {
  /** Older entries are still returned, but refreshed in the background. */
  readonly staleMs: number;
  /** Older entries are not returned. */
  readonly expiredMs: number;
  /** The least recently used entry is evicted first. */
  readonly maxEntries: number;
}

/** A stale-while-revalidate cache. Failures are not cached. */
export class RefreshingCache<T> {
  private readonly known: LRUCache<string, CacheEntry<T>>;
  private readonly inFlight = new Map<string, Promise<T>>();

  constructor(
    private readonly host: Pick<Host, 'clock'>,
    private readonly load: (key: string) => Promise<T>,
    private readonly options: RefreshingCacheOptions,
  ) {
    this.known = new LRUCache({ maxSize: options.maxEntries, sizeCalculation: () => 1 });
  }

  /** The cached value, or a newly loaded one if it is missing or expired. Rejects with the error of `load`. */
  async get(key: string): Promise<T> {
    return this.cached(key) ?? this.refresh(key);
  }

  /** Makes the next `get` load the entry. */
  invalidate(key: string): void {
    // Not deleted: clients could have one key deleted and added until its lookups are slow (see ChurnMap).
    const entry = this.known.peek(key);
    if (entry !== undefined) entry.isInvalid = true;
  }

  /** The value if it is cached and has not expired. Starts a refresh if it is stale. */
  cached(key: string): T | undefined {
    const entry = this.known.get(key);
    if (entry === undefined || entry.isInvalid) return undefined;
    const ageMs = this.host.clock.monotonicMs() - entry.loadedMs;
    if (ageMs > this.options.expiredMs) return undefined;
    if (ageMs > entry.staleMs) {
      // If the refresh fails, the stale value is used until it expires.
      entry.staleMs = ageMs + RETRY_MS;
      this.refresh(key).catch(() => {});
    }
    return entry.value;
  }

  /** Reloads an entry. Concurrent calls share a load. */
  refresh(key: string): Promise<T> {
    const running = this.inFlight.get(key);
    if (running !== undefined) return running;
    const loading = this.load(key)
      .then((value) => this.keep(key, value))
      .finally(() => this.inFlight.delete(key));
    this.inFlight.set(key, loading);
    return loading;
  }

  private keep(key: string, value: T): T {
    const loadedMs = this.host.clock.monotonicMs();
    this.known.set(key, { value, loadedMs, staleMs: this.options.staleMs, isInvalid: false });
    return value;
  }
}
