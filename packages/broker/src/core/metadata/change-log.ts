import { ChurnMap, ChurnSet, firstIndex } from '@batonmq/host/internals';

/** Consecutively changed keys. A batch is sealed when it is read; later changes go into the next one. */
interface Batch {
  readonly number: number;
  readonly keys: Set<string>;
  /** Of each key. A heavier key than 1 has a batch of its own. */
  readonly weight: number;
}

export interface Changes {
  readonly keys: readonly string[];
  /** The position to resume from. */
  readonly position: number;
  readonly more: boolean;
}

export interface Pages {
  readonly pages: (readonly string[])[];
  /** The position to resume from, after all pages. */
  readonly position: number;
}

const BATCH_KEYS = 256;
const MAX_TOMBSTONES = 10_000;

/**
 * Orders a table's keys by their last change, to list the changes after a position. Position 0 yields the whole table.
 * The cost of a change or a query is practically independent of the table size.
 */
export class ChangeLog {
  private readonly batchOf = new ChurnMap<string, Batch>();
  /** Sorted by number. Some may be empty. */
  private batches: Batch[] = [];
  private compactAt = 64;
  private number = 0;
  private open: Batch | undefined;
  /** Deleted keys, kept so that deletions replicate. The oldest are evicted. */
  private readonly tombstones = new ChurnSet<string>();
  /** A reader before this position may have missed an evicted tombstone. */
  private horizon = 0;

  /** @param weight how many keys this one counts as in {@link after}, because its row is large */
  touch(key: string, weight = 1): void {
    if (this.tombstones.size > 0) this.tombstones.delete(key);
    this.move(key, weight);
  }

  remove(key: string): void {
    this.move(key);
    this.tombstones.add(key);
    if (this.tombstones.size <= MAX_TOMBSTONES) return;
    // Several at once: V8 steps over all deleted entries to find the first of a Set.
    let left = BATCH_KEYS;
    for (const oldest of this.tombstones) {
      const batch = this.batchOf.get(oldest);
      this.horizon = Math.max(this.horizon, batch?.number ?? 0);
      batch?.keys.delete(oldest);
      this.batchOf.delete(oldest);
      this.tombstones.delete(oldest);
      if (--left === 0) return;
    }
  }

  /** Records the key's last change or deletion again. An unknown key is recorded as deleted. */
  repeat(key: string): void {
    const batch = this.batchOf.get(key);
    if (batch !== undefined) this.move(key, batch.weight);
    else this.remove(key);
  }

  /** The current position. Reading it seals the open batch. */
  get position(): number {
    this.open = undefined;
    return this.number;
  }

  /** Whether a delta from `position` is available. If not, a full sync is needed. */
  knows(position: number): boolean {
    return position >= this.horizon && position <= this.number;
  }

  /** Returns about `limit` distinct keys that changed after `position`. */
  after(position: number, limit: number): Changes {
    this.open = undefined;
    const keys: string[] = [];
    let at = this.firstAfter(position);
    let reached = position;
    for (let weight = 0; at < this.batches.length && weight < limit; at += 1) {
      const batch = this.batches[at] as Batch;
      for (const key of batch.keys) keys.push(key);
      weight += batch.keys.size * batch.weight;
      reached = batch.number;
    }
    const more = at < this.batches.length;
    return { keys, position: more ? reached : this.number, more };
  }

  /**
   * Lists all keys that changed after `position`, in pages of about `limit`. A reader that calls {@link after} page by
   * page never reaches a key that changes more often than the reader gets through the keys before it.
   */
  pagesAfter(position: number, limit: number): Pages {
    const pages: (readonly string[])[] = [];
    for (let page = this.after(position, limit); ; page = this.after(page.position, limit)) {
      if (page.keys.length > 0) pages.push(page.keys);
      if (!page.more) return { pages, position: page.position };
    }
  }

  private move(key: string, weight = 1): void {
    const former = this.batchOf.get(key);
    const capacity = weight > 1 ? 1 : BATCH_KEYS;
    if (this.open?.weight !== weight || (this.open.keys.size >= capacity && former !== this.open)) {
      this.number += 1;
      this.open = { number: this.number, keys: new Set(), weight };
      this.batches.push(this.open);
      if (this.batches.length > this.compactAt) this.compact();
    }
    if (former === this.open) return;
    former?.keys.delete(key);
    this.open.keys.add(key);
    this.batchOf.set(key, this.open);
  }

  private compact(): void {
    this.batches = this.batches.filter((batch) => batch.keys.size > 0 || batch === this.open);
    this.compactAt = Math.max(64, 2 * this.batches.length);
  }

  private firstAfter(position: number): number {
    return firstIndex(this.batches.length, (index) => (this.batches[index] as Batch).number > position);
  }
}
