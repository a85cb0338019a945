import type { Host } from '@batonmq/host';
import { ChurnMap, copyString, type LimitName } from '@batonmq/host/internals';
import { LimitExceeded, Pool } from '@batonmq/remoting/internals';

/** A table whose rows outlive the requests that create them. A large row counts as several entries. */
export interface SharedTableDefinition {
  /** Names the limit in a rejection. */
  readonly limit: LimitName;
  maxEntries(): number;
  /** The entries of the whole table, or a lower bound. Rows that nobody is charged for still take room. */
  size(): number;
  /** 0 if there is no such row. */
  entriesOf(key: string): number;
}

interface Charge {
  readonly user: string;
  entries: number;
  /** Monotonic. Until then the row may still be created. */
  keepUntilMs: number;
}

/** Longer than a change takes to be confirmed and dispatched. */
const KEEP_MS = 30_000;
/** More than one, so that the charges of deleted rows cannot accumulate. */
const CHECKED_PER_CHARGE = 4;
/** Before a rejection, at most once per second. */
const CHECKED_WHEN_FULL = 10_000;

/**
 * Applies a `Pool` to a table. A row is charged to the user who last made it grow. Charges are compared with
 * the table in passing, so no way of deleting a row has to release one. Create it with `core.budgets.share`.
 */
export class SharedTable {
  private readonly pool: Pool;
  private readonly charges = new ChurnMap<string, Charge>();
  private unchecked = this.charges.entries();
  private checkedMs = -Infinity;
  /**
   * Entries that nobody is charged for, as after a restart. Remembered, because charges for absent rows would hide
   * them.
   */
  private uncharged = 0;
  private recountAtMs = -Infinity;

  constructor(
    private readonly host: Pick<Host, 'clock' | 'limits'>,
    private readonly isEnabled: () => boolean,
    private readonly table: SharedTableDefinition,
  ) {
    this.pool = new Pool(host.limits, table.limit, 0);
  }

  /**
   * Call before rows are created or changed. Charges for all of them or none, and always succeeds if none grows.
   * @param user all callers without one count as one user
   * @param rows each with the entries that it will have
   * @param dueInMs how much later the rows may be created
   */
  tryCharge(user = '', rows: readonly (readonly [key: string, entries: number])[], dueInMs = 0): boolean {
    if (!this.isEnabled()) return true;
    // A row that is replaced while its deletion is unconfirmed can appear larger than its charge.
    const grown = rows.filter(
      ([key, entries]) => entries > Math.min(this.table.entriesOf(key), this.charges.get(key)?.entries ?? Infinity),
    );
    if (grown.length === 0) return true;
    const nowMs = this.host.clock.monotonicMs();
    if (!this.hasRoom(user, grown) && !(this.checkMany(nowMs) && this.hasRoom(user, grown))) return false;
    for (const [key, wanted] of grown) {
      const earlier = this.charges.get(key);
      // Only `check` lowers a charge: the earlier change may still take effect.
      const entries = earlier?.user === user ? Math.max(wanted, earlier.entries) : wanted;
      if (earlier !== undefined) this.pool.add(earlier.user, -earlier.entries);
      else this.uncharged -= this.table.entriesOf(key);
      this.pool.add(user, entries);
      const keepUntilMs = Math.max(earlier?.keepUntilMs ?? 0, nowMs + dueInMs + KEEP_MS);
      this.charges.set(earlier === undefined ? copyString(key) : key, { user, entries, keepUntilMs });
    }
    this.check(CHECKED_PER_CHARGE * grown.length, nowMs);
    return true;
  }

  /** Like `tryCharge`. @throws RequestRejected SYSTEM_BUSY */
  charge(...wanted: Parameters<SharedTable['tryCharge']>): void {
    if (this.tryCharge(...wanted)) return;
    const reason = `the table has no room for this user within its ${this.table.maxEntries()} entries`;
    throw new LimitExceeded(this.host.limits, this.table.limit, wanted[0], reason);
  }

  /** Whether somebody has been charged for a row, which may not exist yet. */
  isCharged(key: string): boolean {
    return this.charges.has(key);
  }

  /** Whether the callers without a user could not add this many entries. */
  lacksRoomForOwn(entries: number): boolean {
    return !this.hasRoom('', [['', entries]]);
  }

  private hasRoom(user: string, rows: Parameters<SharedTable['tryCharge']>[1]): boolean {
    let growth = 0;
    for (const [key, entries] of rows) {
      const earlier = this.charges.get(key);
      growth += earlier?.user === user ? Math.max(0, entries - earlier.entries) : entries;
    }
    if (growth === 0) return true;
    this.uncharged = Math.max(0, this.uncharged, this.table.size() - this.pool.used);
    this.pool.capacity = this.table.maxEntries() - this.uncharged;
    return this.pool.hasRoom(user, growth);
  }

  /** @returns false if it is too early */
  private checkMany(nowMs: number): boolean {
    if (nowMs - this.checkedMs < 1000) return false;
    this.checkedMs = nowMs;
    this.check(CHECKED_WHEN_FULL, nowMs);
    if (this.uncharged > 0 && nowMs >= this.recountAtMs) this.recount(nowMs);
    return true;
  }

  /** Notices the deletion of uncharged rows. It visits all charges, so the more there are, the later it is repeated. */
  private recount(nowMs: number): void {
    this.recountAtMs = nowMs + (1000 * this.charges.size) / CHECKED_WHEN_FULL;
    this.uncharged = this.table.size();
    for (const [key, { entries }] of this.charges) this.uncharged -= Math.min(entries, this.table.entriesOf(key));
  }

  /** Lowers the next charges to what their rows have now. */
  private check(count: number, nowMs: number): void {
    for (let left = Math.min(count, this.charges.size); left > 0; left -= 1) {
      let next = this.unchecked.next().value;
      if (next === undefined) {
        this.unchecked = this.charges.entries();
        next = this.unchecked.next().value;
      }
      if (next === undefined) return;
      const [key, charge] = next;
      if (nowMs < charge.keepUntilMs) continue;
      const entries = Math.min(charge.entries, this.table.entriesOf(key));
      this.pool.add(charge.user, entries - charge.entries);
      charge.entries = entries;
      if (entries === 0) this.charges.delete(key);
    }
  }
}
