import { SharedCount } from '@batonmq/remoting/internals';
import { TieredError } from '../errors';

/** Charged for each entry's key and bookkeeping. */
const ENTRY_BYTES = 512;
const MAX_LOADS = 1024;

/** A least-recently-used cache with a limit in bytes, which includes downloads in progress. */
export class ReadCache {
  /** In order of use. */
  private readonly entries = new Map<string, { readonly value: unknown; readonly bytes: number }>();
  private readonly loads = new Map<string, Promise<unknown>>();
  private storedBytes = 0;
  private readonly loadingBytes = new SharedCount();
  private readonly loadCount = new SharedCount();

  constructor(private readonly maxBytes: number) {}

  get bytes(): number {
    return this.storedBytes + this.loadingBytes.total;
  }

  /** Whether reading ahead would leave enough room for reads that a client waits for. */
  get hasSpareCapacity(): boolean {
    return this.loadingBytes.total < this.maxBytes / 4 && this.loads.size < MAX_LOADS / 16;
  }

  /** Whether the value is present or being loaded. */
  knows(key: string): boolean {
    return this.entries.has(key) || this.loads.has(key);
  }

  get<T>(key: string): T | undefined {
    const entry = this.entries.get(key);
    if (entry === undefined) return undefined;
    this.entries.delete(key);
    this.entries.set(key, entry);
    return entry.value as T;
  }

  set(key: string, value: unknown, valueBytes: number): void {
    this.remove(key);
    const bytes = valueBytes + ENTRY_BYTES;
    this.makeRoom(bytes);
    this.entries.set(key, { value, bytes });
    this.storedBytes += bytes;
  }

  /**
   * Returns the cached value, or loads it once for all concurrent callers. Failures are not cached.
   * @param account gets at most half of the capacity for downloads that is free
   * @throws TieredError TIERED_BUSY; the error of `fetch`
   */
  async load<T>(key: string, bytes: number, fetch: () => Promise<T>, account?: string): Promise<T> {
    const known = this.get<T>(key) ?? (this.loads.get(key) as Promise<T> | undefined);
    if (known !== undefined) return known;
    if (
      !this.loadCount.allows(account, MAX_LOADS) ||
      (this.loads.size > 0 && !this.loadingBytes.allows(account, this.maxBytes, bytes))
    )
      throw new TieredError('TIERED_BUSY', 'too many downloads from the object store are in progress', {
        hint: 'try again, or raise tieredReadCacheSize',
      });
    this.makeRoom(bytes);
    this.loadingBytes.add(account, bytes);
    this.loadCount.add(account, 1);
    const loading = fetch();
    this.loads.set(key, loading);
    let value: T;
    try {
      value = await loading;
    } finally {
      this.loads.delete(key);
      this.loadingBytes.add(account, -bytes);
      this.loadCount.add(account, -1);
    }
    this.set(key, value, bytes);
    return value;
  }

  private makeRoom(bytes: number): void {
    for (const key of this.entries.keys()) {
      if (this.bytes + bytes <= this.maxBytes) return;
      this.remove(key);
    }
  }

  private remove(key: string): void {
    this.storedBytes -= this.entries.get(key)?.bytes ?? 0;
    this.entries.delete(key);
  }
}
