import { errorFields, type Logger } from '@batonmq/host';
import { rowsOf } from '../sync/replicated-table';
import type { Metadata } from './metadata';
import type { MetadataChange, MetadataTable, Rows, TableDefinition } from './metadata-table';

const MAX_TOMBSTONES = 10_000;
const MAX_EVICTED_AT_ONCE = 5000;

export type DeletionListener = (name: string, logOffset: number) => void;

/**
 * The log offset of the last deletion of each name. A tombstone outlives re-creation, so a replica that installs a
 * snapshot also learns of "deleted, then created again". Create it before the table that it covers.
 */
export class Tombstones {
  readonly table: MetadataTable<number>;
  private readonly holds: (() => number)[] = [];
  private readonly listeners: DeletionListener[] = [];
  private isAdopting = false;
  private covered: { readonly table: MetadataTable<unknown>; isExempt(name: string): boolean } | undefined;

  /** @param polled where a master that writes no records lists the covered table */
  constructor(
    private readonly log: Logger,
    metadata: Metadata,
    fileName: string,
    name: string,
    polled?: { readonly code: number; readonly field: string },
  ) {
    const poll: TableDefinition<number>['poll'] = polled && {
      code: polled.code,
      rows: (body, logEnd) => this.infer(new Map(rowsOf(body, polled.field)), logEnd),
    };
    this.table = metadata.journaledTable(fileName, { name, parse: Number, rewind: Math.min, ...(poll && { poll }) });
    this.table.onChange(({ key, value, previous = -1 }) => {
      if (value === undefined || value <= previous || this.isAdopting) return;
      if (this.covered?.table.confirmed.has(key) === true) this.covered.table.apply(key, null, value);
      else this.notify(key, value);
    });
  }

  /** Ties the tombstones to a table. @param isExempt rows that can disappear without being deleted */
  cover<V>(table: MetadataTable<V>, isExempt: (name: string) => boolean = () => false): void {
    this.covered = { table: table as MetadataTable<unknown>, isExempt };
    table.onChange(({ key, value, logOffset }) => {
      if (value === undefined && !isExempt(key)) this.notify(key, logOffset);
    });
  }

  /** Keeps the tombstones from the commit log offset that `from` returns. `TableLimits` limits their number. */
  hold(from: () => number): void {
    this.holds.push(from);
  }

  /** The commit log offset from which no tombstone is evicted. */
  keptFrom(): number {
    return Math.min(...this.holds.map((from) => from()));
  }

  onDeleted(listener: DeletionListener): void {
    this.listeners.push(listener);
  }

  /** The changes that delete `names`, and evict the oldest tombstones if there are too many. */
  changes(names: readonly string[], logOffset: number): MetadataChange[] {
    const { table, covered } = this;
    const keptFrom = this.keptFrom();
    const all = table.confirmed.size < MAX_TOMBSTONES ? [] : [...table.confirmed];
    const evicted = all
      .filter(([name, offset]) => offset < keptFrom && table.get(name) === offset)
      .sort((a, b) => a[1] - b[1])
      .slice(0, Math.min(all.length - 0.9 * MAX_TOMBSTONES, MAX_EVICTED_AT_ONCE));
    return [
      ...evicted.map(([name]) => table.change(name, undefined)),
      ...names.flatMap((name) => [
        table.change(name, logOffset),
        ...(covered ? [covered.table.change(name, undefined)] : []),
      ]),
    ];
  }

  /**
   * Records a deletion that has already had its effects, so the covered row, if any, belongs to a later creation.
   * No listener is called, and no metadata record is written.
   */
  adopt(name: string, deletedAt: number): void {
    if (deletedAt <= (this.table.confirmed.get(name) ?? 0)) return;
    this.isAdopting = true;
    try {
      this.table.apply(name, deletedAt, deletedAt);
    } finally {
      this.isAdopting = false;
    }
  }

  /** A polled table has no history: a row that it lacks was deleted at about `logEnd`. */
  private infer(polled: ReadonlyMap<string, unknown>, logEnd: number): Rows {
    const kept = [...this.table.confirmed].filter(([name]) => !polled.has(name));
    const missing = [...(this.covered?.table.confirmed.keys() ?? [])].filter(
      (key) => !polled.has(key) && !this.covered?.isExempt(key),
    );
    return [...kept, ...missing.map((name) => [name, logEnd] as const)].slice(-MAX_TOMBSTONES);
  }

  private notify(name: string, logOffset: number): void {
    for (const listener of this.listeners) {
      try {
        listener(name, logOffset);
      } catch (error) {
        this.log.error({ name, ...errorFields(error) }, 'deletion listener failed');
      }
    }
  }
}
