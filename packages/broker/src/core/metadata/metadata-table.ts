import { errorFields, type Host } from '@batonmq/host';
import { ChurnMap } from '@batonmq/host/internals';

export type Json = Record<string, unknown>;
export type Rows = Iterable<readonly [key: string, value: unknown]>;

/** One row of a metadata record. A null value deletes the row. */
export type MetadataChange = readonly [table: string, key: string, value: unknown];

/** Describes a table that is replicated through the commit log. */
export interface TableDefinition<V> {
  /** Identifies the table in records and snapshots, so it must never change. */
  readonly name: string;
  /** Reads a row from JSON. Must be deterministic: replicas compare the results. */
  parse(value: unknown, key: string): V;
  /** The inverse of `parse`. Not needed if rows are plain JSON. */
  toJson?(value: V): unknown;
  /** Returns the saved rows, at startup. */
  load(): Rows;
  /** Saves the table to the journal or to its own file (see `Metadata.saveAfter`). A failure is retried. */
  save(changed: Rows): void;
  /** How to fetch the table from a master that writes no records. Without it, the table is left unchanged. */
  readonly poll?: {
    readonly code: number;
    /** @param logEnd the local log end before the request */
    rows(body: Json, logEnd: number): Rows;
  };
  /**
   * Leaves the table out of `Metadata.digest`. A release that lacks the table would otherwise take the files for
   * edited, and so would the first start after an upgrade.
   * @internal
   */
  readonly isOutsideDigest?: boolean;
  /** For rows that contain a log offset: lowers it after the log was truncated to `logEnd`. */
  rewind?(value: V, logEnd: number): V;
}

export interface RowChange<V> {
  readonly key: string;
  /** Undefined if the row was deleted. */
  readonly value: V | undefined;
  readonly previous: V | undefined;
  /** The commit log offset at which the change takes effect. */
  readonly logOffset: number;
}

const DIGEST_BYTES = 6;
const DIGEST_RANGE = 2 ** (8 * DIGEST_BYTES);

/** A key-value table that every replica derives from the same records. Create it with `core.metadata.table`. */
export class MetadataTable<V> {
  private readonly rows = new ChurnMap<string, V>();
  /** On the master: the latest change of each row that is in the log but not yet confirmed. */
  private readonly pending = new ChurnMap<string, { readonly value: V | undefined; readonly logEnd: number }>();
  private readonly unsaved = new Set<string>();
  private readonly listeners: ((change: RowChange<V>) => void)[] = [];
  private sum = 0;

  constructor(
    private readonly host: Pick<Host, 'checksums' | 'log'>,
    readonly definition: TableDefinition<V>,
  ) {}

  /** The confirmed rows. */
  get confirmed(): ReadonlyMap<string, V> {
    return this.rows;
  }

  /** Whether there is no row, not even an unconfirmed one. */
  get isEmpty(): boolean {
    return this.rows.size === 0 && this.pending.size === 0;
  }

  /** @returns a function that sums the weights of the confirmed rows. Only its first call, after loading, scans them */
  weigh(weightOf: (value: V, key: string) => number): () => number {
    let total: number | undefined;
    this.onChange(({ key, value, previous }) => {
      if (total === undefined) return;
      if (value !== undefined) total += weightOf(value, key);
      if (previous !== undefined) total -= weightOf(previous, key);
    });
    return () => {
      total ??= [...this.confirmed].reduce((sum, [key, value]) => sum + weightOf(value, key), 0);
      return total;
    };
  }

  /** A hash of the confirmed rows, independent of their order. Updated in constant time. */
  get digest(): string {
    return this.sum.toString(36);
  }

  /** The keys of the confirmed rows and of the unconfirmed changes; some may appear twice. */
  keys(): string[] {
    return [...this.rows.keys(), ...this.pending.keys()];
  }

  /** The row as of the end of the log: on the master, this includes unconfirmed changes. */
  get(key: string): V | undefined {
    const pending = this.pending.size === 0 ? undefined : this.pending.get(key);
    return pending === undefined ? this.rows.get(key) : pending.value;
  }

  /** Describes a change for `metadataLog.commit` or `append`. Undefined deletes the row. */
  change(key: string, value: V | undefined): MetadataChange {
    return [this.definition.name, key, this.jsonOf(value)];
  }

  /** Adds a listener for confirmed changes. It runs on every replica, in log order, and must not write to the log. */
  onChange(listener: (change: RowChange<V>) => void): void {
    this.listeners.push(listener);
  }

  /**
   * Changes a row on this replica only. Capabilities call it only from listeners, where all replicas do the same.
   * @param json null deletes the row
   */
  apply(key: string, json: unknown, logOffset: number): void {
    const previous = this.rows.get(key);
    const value = this.parse(key, json);
    if (!this.set(key, value)) return;
    this.unsaved.add(key);
    for (const listener of this.listeners) {
      try {
        listener({ key, value, previous, logOffset });
      } catch (error) {
        this.host.log.error({ table: this.definition.name, key, ...errorFields(error) }, 'metadata listener failed');
      }
    }
  }

  /** A row's value as it appears in records and snapshots; null for undefined (a deleted row). */
  jsonOf(value: V | undefined): unknown {
    return value === undefined ? null : (this.definition.toJson?.(value) ?? value);
  }

  /** Reads the saved rows without notifying listeners. Errors of the definition's `load` and `parse` propagate. */
  load(): void {
    for (const [key, json] of this.definition.load()) this.set(key, this.parse(key, json));
  }

  /** Passes the rows changed since `markSaved`, if any, to the definition's `save`, whose errors propagate. */
  save(): void {
    if (this.unsaved.size === 0) return;
    this.definition.save([...this.unsaved].map((key) => [key, this.jsonOf(this.rows.get(key))]));
  }

  /** Marks all changes as saved. Call it only after they are durable. */
  markSaved(): void {
    if (this.unsaved.size > 0) this.unsaved.clear();
  }

  /**
   * Records a change that is in the log but not yet confirmed, so that `get` returns it.
   * @param json null deletes the row
   * @param logEnd commit log offset of the end of its record, in bytes
   */
  addPending(key: string, json: unknown, logEnd: number): void {
    // Re-inserting keeps the map ordered by log offset.
    this.pending.delete(key);
    this.pending.set(key, { value: this.parse(key, json), logEnd });
  }

  /** Discards the pending changes whose records end at or before the commit log offset `upTo`. */
  dropPending(upTo: number): void {
    for (const [key, { logEnd }] of this.pending) {
      if (logEnd > upTo) return;
      this.pending.delete(key);
    }
  }

  /**
   * Applies the definition's `rewind` to each row after the log was truncated to `logEnd`. Does not notify listeners.
   */
  rewind(logEnd: number): void {
    const { definition } = this;
    if (definition.rewind === undefined) return;
    for (const [key, value] of this.rows) if (this.set(key, definition.rewind(value, logEnd))) this.unsaved.add(key);
  }

  private parse(key: string, json: unknown): V | undefined {
    return json === null ? undefined : this.definition.parse(json, key);
  }

  /** @returns whether the row changed */
  private set(key: string, value: V | undefined): boolean {
    const before = this.textOf(key, this.rows.get(key));
    const after = this.textOf(key, value);
    if (before === after) return false;
    this.sum = (this.sum - this.hash(before) + this.hash(after) + DIGEST_RANGE) % DIGEST_RANGE;
    if (value === undefined) this.rows.delete(key);
    else this.rows.set(key, value);
    return true;
  }

  private textOf(key: string, value: V | undefined): string {
    return value === undefined ? '' : JSON.stringify([key, this.jsonOf(value)]);
  }

  private hash(text: string): number {
    return text === '' ? 0 : this.host.checksums.md5(Buffer.from(text)).readUIntBE(0, DIGEST_BYTES);
  }
}
