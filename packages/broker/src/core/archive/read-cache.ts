import type { Limits } from '@batonmq/host';
import { ChurnMap, type LimitName } from '@batonmq/host/internals';
import { Pool } from '@batonmq/remoting/internals';

/** What a cache knows of the source that it loads from. */
export interface CacheSource {
  readonly limit: LimitName;
  /** The error for a load that has no room. */
  busy(text: string): Error;
  /** Whether an error means that the waiting loads would fail too. */
  isOutage(error: unknown): boolean;
}

/** Charged for each entry's key and bookkeeping. */
const ENTRY_BYTES = 512;
const MAX_LOADS = 1024;
/** All downloads share a thread, and the 50 connections of the AWS SDK. */
const ACCOUNT_LOADS = 16;
/** Of those, the ones that reading ahead leaves free. */
const RESERVED_LOADS = 4;

/** This part of an equal share of the cache is never evicted for others. */
const KEPT_SHARE = 1 / 4;

interface Entry {
  readonly value: unknown;
  readonly bytes: number;
  readonly account: string | undefined;
}

/** The downloads of an account. */
interface Lane {
  running: number;
  bytes: number;
  readonly waiting: { readonly bytes: number; readonly start: () => void; readonly fail: (error: unknown) => void }[];
}

/**
 * A least-recently-used cache with a limit in bytes, which includes downloads in progress. A read needs several entries
 * at once, so accounts that have little keep theirs, however fast another one loads.
 */
export class ReadCache {
  /** In order of use. */
  private readonly entries = new ChurnMap<string, Entry>();
  private readonly bytesByAccount = new Map<string | undefined, number>();
  private readonly loads = new Map<string, Promise<unknown>>();
  private storedBytes = 0;
  private readonly loadingBytes: Pool;
  private readonly lanes = new Map<string | undefined, Lane>();

  constructor(
    private readonly maxBytes: number,
    private readonly limits: Limits,
    private readonly source: CacheSource,
  ) {
    this.loadingBytes = new Pool(limits, source.limit, maxBytes);
  }

  get bytes(): number {
    return this.storedBytes + this.loadingBytes.used;
  }

  /** Whether reading ahead would leave enough room for reads that a client waits for. */
  hasSpareCapacity(account?: string, bytes = 0): boolean {
    const { running = 0, bytes: held = 0, waiting = [] } = this.lanes.get(account) ?? {};
    const { used } = this.loadingBytes;
    if (waiting.length > 0 || running >= ACCOUNT_LOADS - RESERVED_LOADS || this.loads.size >= MAX_LOADS / 16) {
      return false;
    }
    // One account can hold half, which must not end the reading ahead of others.
    return used < this.maxBytes / 4 || held + bytes <= (this.maxBytes - used) / 8;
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

  /** Forgets all values. Loads in progress go on. */
  clear(): void {
    for (const key of [...this.entries.keys()]) this.remove(key);
  }

  set(key: string, value: unknown, valueBytes: number, account?: string): void {
    this.remove(key);
    const bytes = valueBytes + ENTRY_BYTES;
    this.makeRoom(bytes);
    this.entries.set(key, { value, bytes, account });
    this.count(account, bytes);
  }

  /**
   * Returns the cached value, or loads it once for all concurrent callers. Failures are not cached.
   * @param account gets a few downloads at a time, and most of the free bytes. The caller limits how many wait
   * @throws the error of `CacheSource.busy` or of `fetch`
   */
  async load<T>(key: string, bytes: number, fetch: () => Promise<T>, account?: string): Promise<T> {
    const known = this.get<T>(key) ?? (this.loads.get(key) as Promise<T> | undefined);
    if (known !== undefined) return known;

    const lane = this.lanes.get(account) ?? { running: 0, bytes: 0, waiting: [] };
    // Not in `loads` yet: another account that needs the same key must not wait in this lane.
    if (this.mustWait(lane, account, bytes)) {
      return new Promise((resolve, fail) =>
        lane.waiting.push({ bytes, start: () => resolve(this.load(key, bytes, fetch, account)), fail }),
      );
    }

    if (this.loads.size >= MAX_LOADS || (this.loads.size > 0 && !this.loadingBytes.hasRoom(account, bytes))) {
      const { source, limits } = this;
      throw source.busy(limits.reached(source.limit, account, 'too many loads of archived messages are in progress'));
    }

    this.makeRoom(bytes);
    this.loadingBytes.add(account, bytes);
    this.lanes.set(account, lane);
    lane.running++;
    lane.bytes += bytes;

    const loading = fetch();
    this.loads.set(key, loading);
    try {
      const value = await loading.finally(() => this.loadingBytes.add(account, -bytes));
      this.set(key, value, bytes, account);
      return value;
    } catch (error) {
      // Otherwise they would wait for one timeout after another.
      if (this.source.isOutage(error)) for (const { fail } of lane.waiting.splice(0)) fail(error);
      throw error;
    } finally {
      this.loads.delete(key);
      lane.running--;
      lane.bytes -= bytes;
      while (lane.waiting[0] !== undefined && !this.mustWait(lane, account, lane.waiting[0].bytes)) {
        lane.waiting.shift()?.start();
      }
      if (lane.running === 0) this.lanes.delete(account);
    }
  }

  private mustWait({ running }: Lane, account: string | undefined, bytes: number): boolean {
    return running >= ACCOUNT_LOADS || (running > 0 && !this.loadingBytes.hasRoom(account, bytes));
  }

  private makeRoom(bytes: number): void {
    const { bytesByAccount } = this;
    for (const [key, { account }] of this.entries) {
      if (this.bytes + bytes <= this.maxBytes) return;
      // The largest account is never kept, so the loop ends although `get` appends.
      const isKept = (bytesByAccount.get(account) ?? 0) < (KEPT_SHARE * this.storedBytes) / bytesByAccount.size;
      if (isKept) this.get(key);
      else this.remove(key);
    }
  }

  private remove(key: string): void {
    const entry = this.entries.get(key);
    if (entry !== undefined) this.count(entry.account, -entry.bytes);
    this.entries.delete(key);
  }

  private count(account: string | undefined, bytes: number): void {
    const held = (this.bytesByAccount.get(account) ?? 0) + bytes;
    if (held === 0) this.bytesByAccount.delete(account);
    else this.bytesByAccount.set(account, held);
    this.storedBytes += bytes;
  }
}
