import { codeOf } from '@batonmq/host';
import { ChurnMap, copyString } from '@batonmq/host/internals';
import { type AppendResult, MAX_GAP_UNITS } from '../queue/consume-queue';
import { emptyHead, endingWith, type Head, NONE } from './journal-records';
import type { LmqCatalog, LmqInfo } from './lmq-catalog';
import { LmqDeletions } from './lmq-deletions';
import { isLmqName } from './lmq-name';
import { LmqQueue } from './lmq-queue';
import type { IndexedRecord, LmqTable } from './lmq-table';

/** Below the 2^24 entries that a Map can have. */
export const MAX_LMQS = 16_000_000;

/**
 * The queues of all light message queues (LMQs), in one journal instead of a directory each. Like the other queues, it
 * is derived from the commit log. Design: docs/decisions/0026-lmq-journal.md.
 */
export class LmqIndex implements LmqCatalog {
  /** False during the recovery of the log and the other queues. The index is recovered after them. */
  isLoaded = false;
  /** The first LMQ record that was dispatched before `isLoaded`. */
  firstSkipped = Infinity;
  private readonly deletions = new LmqDeletions();
  /** The next offset of each LMQ with an undispatched record, and the end of that record. */
  private readonly assigned = new ChurnMap<string, { readonly nextOffset: number; readonly recordEnd: number }>();

  constructor(
    readonly table: LmqTable,
    private readonly log: { readonly min: number },
  ) {}

  private get logStart(): number {
    return Math.max(0, this.log.min);
  }

  /** Whether this queue, if it exists, is in the index. */
  owns(topic: string, queueId: number): boolean {
    return queueId === 0 && isLmqName(topic);
  }

  // ---- reading ----

  find(name: string): LmqQueue | undefined {
    const id = this.table.heads.idOf(name);
    return id === undefined ? undefined : new LmqQueue(this.table, id, name, this.logStart);
  }

  *queues(): IterableIterator<LmqQueue> {
    const { heads } = this.table;
    for (const id of heads.ids('')) yield new LmqQueue(this.table, id, heads.nameOf(id) as string, this.logStart);
  }

  get(name: string): LmqInfo | undefined {
    const id = this.table.heads.idOf(name);
    return id === undefined ? undefined : this.infoOf(id);
  }

  count(prefix = ''): number {
    return this.table.heads.count(prefix);
  }

  *list(prefix = ''): IterableIterator<LmqInfo> {
    for (const id of this.table.heads.ids(prefix)) yield this.infoOf(id);
  }

  /** Yields the LMQs without a record at or after `phy`, and undefined for each other one. */
  *endingBelow(phy: number): IterableIterator<LmqInfo | undefined> {
    const { heads } = this.table;
    for (const id of heads.ids('')) yield heads.get(id).lastPhy < phy ? this.infoOf(id) : undefined;
  }

  private infoOf(id: number): LmqInfo {
    const { heads } = this.table;
    const { maxOffset, lastStoreTimestamp } = heads.get(id);
    return { name: heads.nameOf(id) as string, maxOffset, lastStoreTimestamp };
  }

  // ---- offsets for puts ----

  nextOffset(name: string): number {
    return this.assigned.get(name)?.nextOffset ?? this.get(name)?.maxOffset ?? 0;
  }

  /** Notes an undispatched record of the LMQ, unless the LMQ was deleted after it. */
  assign(name: string, nextOffset: number, recordEnd: number): void {
    // A copy: a slice would keep all properties of the request in memory.
    if (!this.deletions.covers(name, recordEnd - 1)) this.assigned.set(copyString(name), { nextOffset, recordEnd });
  }

  clearAssigned(): void {
    this.assigned.clear();
  }

  /** Whether a put to this LMQ would exceed {@link MAX_LMQS}. */
  hasNoRoomFor(name: string): boolean {
    return this.table.heads.size + this.assigned.size >= MAX_LMQS && this.nextOffset(name) === 0;
  }

  // ---- dispatch ----

  /**
   * Adds the unit of a record. Offset 0 restarts the queue, because it was deleted. As in `ConsumeQueue.append`, a
   * newer record replaces the units of the offsets from its own on.
   * @throws HostError; safe to retry
   */
  append(name: string, offset: number, record: IndexedRecord, tagsCode: number): AppendResult {
    const { table } = this;
    if (!this.isLoaded) this.firstSkipped = Math.min(this.firstSkipped, record.physicalOffset);
    if (!this.isLoaded || record.physicalOffset < table.journal.logEnd) return 'present';
    table.marker.cover(record.physicalOffset);
    if (table.journal.isFull) table.journal.flush();
    const recordEnd = record.physicalOffset + record.size;
    if ((this.assigned.get(name)?.recordEnd ?? Infinity) <= recordEnd) this.assigned.delete(name);
    if (this.deletions.covers(name, record.physicalOffset)) return 'present';
    const id = table.heads.idOf(name) ?? table.create(name, emptyHead(offset, record.storeTimestamp));
    const { maxOffset, lastPhy } = table.heads.get(id);
    const restart = offset === 0 || lastPhy < this.logStart;
    if (record.physicalOffset <= lastPhy) return 'present';
    if (!restart && offset < maxOffset) {
      const isEmptied = !this.removeFrom(id, offset);
      table.append(id, offset, record, tagsCode, isEmptied);
      return 'replaced';
    }
    if (!restart && offset - maxOffset > MAX_GAP_UNITS) return 'rejected';
    table.append(id, offset, record, tagsCode, restart);
    return restart || offset === maxOffset ? 'appended' : 'gap';
  }

  /** Removes the units from `offset` on. @returns whether earlier ones are left */
  private removeFrom(id: number, offset: number): boolean {
    const { table } = this;
    try {
      const first = table.chains.earliest(id, table.heads.get(id), (unit) => unit.offset >= offset);
      const head = this.headBelow(id, first?.phy ?? 0);
      table.replace(id, head);
      return head.last !== NONE;
    } catch (error) {
      // A corrupt unit must not block dispatch. It has invalidated the index, which the next start rebuilds.
      if (codeOf(error) === 'STORE_CORRUPT') return false;
      throw error;
    }
  }

  /** Called after all units of the record that ends at `logEnd` were appended. */
  advanceTo(logEnd: number): void {
    const { journal } = this.table;
    if (this.isLoaded && logEnd > journal.logEnd) journal.logEnd = logEnd;
  }

  // ---- deletion, truncation and state transfer ----

  /**
   * Removes the messages of an LMQ below `logEnd`, dispatched or not, and the LMQ itself unless it has later ones.
   * The result is the same whether those are dispatched before or after the call.
   * @throws StoreError STORE_CORRUPT; HostError
   */
  delete(name: string, logEnd: number): void {
    const { table } = this;
    this.deletions.add(name, logEnd, table.journal.logEnd);
    if ((this.assigned.get(name)?.recordEnd ?? Infinity) <= logEnd) this.assigned.delete(name);
    const id = table.heads.idOf(name);
    if (id === undefined) return;
    const head = table.heads.get(id);
    if (head.minPhy >= logEnd) return;
    if (head.lastPhy < logEnd) return table.remove(id);
    const first = table.chains.earliest(id, head, (unit) => unit.phy >= logEnd);
    if (first !== undefined) table.replace(id, { ...head, minOffset: first.offset, minPhy: first.phy });
  }

  /** Called when the log ends at `logEnd` again: the records that follow were not deleted. */
  limitDeletions(logEnd: number): void {
    this.deletions.truncateTo(logEnd);
  }

  /** Follows a truncation of the commit log. Durable after `sync`. @throws StoreError STORE_CORRUPT; HostError */
  truncateAbove(phy: number): void {
    if (this.isLoaded) this.rewindTo(phy);
  }

  /** Removes the units of the records from `phy` on, all or none. @throws StoreError STORE_CORRUPT; HostError */
  rewindTo(phy: number): void {
    const { table } = this;
    const changes = Array.from(table.heads.reaching(phy), (id) => [id, this.headBelow(id, phy)] as const);
    for (const [id, head] of changes) {
      // If no message can have expired, the earlier ones were deleted, and so is the queue.
      if (head.last === NONE && (head.maxOffset === 0 || this.logStart === 0)) table.remove(id);
      else table.replace(id, head);
    }
    table.journal.logEnd = Math.min(table.journal.logEnd, phy);
  }

  private headBelow(id: number, phy: number): Head {
    const { heads, chains } = this.table;
    const head = heads.get(id);
    const removed = head.minPhy >= phy ? undefined : chains.earliest(id, head, (unit) => unit.phy >= phy);
    const last = removed === undefined ? undefined : chains.at(id, removed.previous);
    if (last !== undefined) return endingWith(head, last);
    return emptyHead(removed?.offset ?? head.minOffset, head.lastStoreTimestamp);
  }

  /**
   * Makes an LMQ without a record in the log continue at `maxOffset`, unless it was deleted since the log's start.
   * @throws HostError
   */
  restoreEnd({ name, maxOffset, lastStoreTimestamp }: LmqInfo): void {
    const { table, logStart } = this;
    if (maxOffset <= 0 || this.deletions.covers(name, logStart)) return;
    const id = table.heads.idOf(name);
    const head = id === undefined ? undefined : table.heads.get(id);
    if (head !== undefined && (head.maxOffset >= maxOffset || head.lastPhy >= logStart)) return;
    table.marker.cover(logStart);
    if (id === undefined) table.create(name, emptyHead(maxOffset, lastStoreTimestamp));
    else table.replace(id, emptyHead(maxOffset, lastStoreTimestamp));
  }

  // ---- durability ----

  /** A store that never had an LMQ has no files for the index. */
  private get isInUse(): boolean {
    return this.isLoaded && this.table.marker.offset < Infinity;
  }

  /** Writes the changes without syncing. @throws HostError */
  flush(): void {
    if (this.isInUse) this.table.journal.flush();
  }

  /** @throws HostError */
  async sync(): Promise<void> {
    if (!this.isInUse) return;
    await this.table.marker.sync();
    await this.table.journal.sync(this.logStart);
  }

  /** See {@link LmqTable.snapshotSome}. */
  snapshotSome(): boolean {
    return this.isInUse && this.table.snapshotSome();
  }
}
