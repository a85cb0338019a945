/**
 * Consumer offsets: the queue offset at which each group continues in each queue.
 *
 * An offset that is too low repeats messages, which is allowed. One that is too high skips messages, which is a loss. A
 * missing offset can skip messages too, because the consumer may then start at the end of the queue. That is why
 * offsets reach the other replicas in two ways:
 *
 * - Routine commits are frequent, and losing the latest ones only repeats messages. They change the table in memory
 *   (`ConsumerOffsets`), which is saved periodically. Slaves poll the master for the changes (`OffsetSyncState`).
 * - Resets, removals and the start of a group at the end of a queue must survive a failover. They are records in the
 *   commit log, and take effect when they are confirmed (`OffsetChanges`).
 *
 * The table is thus saved and copied independently of the log, and the replicas' tables can differ. Three cases need a
 * correction:
 *
 * 1. After a truncation or a power loss, an offset can be past the end of its queue. Once new messages arrive, it would
 *    look valid and skip them. `OffsetClamp` lowers it durably before the log continues in a new epoch. `OffsetCheck`
 *    examines the offsets in advance, so that a failover does not wait for a scan of the whole table.
 * 2. The file of the offsets was deleted. A master then collects the offsets of the other replicas (`LostOffsets`), and
 *    takes the highest for each queue. If a consumer has meanwhile started beyond that offset, its group is moved back
 *    (`OffsetMerge`).
 * 3. Without a controller, consumers commit at a slave while the master is down. `SlaveCommits` passes those offsets to
 *    the master when it returns.
 *
 * `Backlogs` only reads the offsets, to decide which topics count towards a group's lag.
 */
import { isLmqTopic } from '@batonmq/broker-store/internals';
import type { Host } from '@batonmq/host';
import { copyString, sleep } from '@batonmq/host/internals';
import type { JsonContent } from '@batonmq/remoting/internals';
import { type DataVersion, nextVersion, NO_VERSION, toVersion, splitTopicGroup } from '@batonmq/message';
import { LRUCache } from '@batonmq/host/lru-cache';
import type { Pages } from '../metadata/change-log';
import { tableOf } from '../metadata/patch';
import { KeyIndex } from './key-index';
import { OffsetSyncState } from './offset-sync-state';
import type { TableFile } from '../metadata/tables';
import { OffsetCheck, type MaxOffset } from './offset-check';
import { OffsetTable } from './offset-table';

type Row = Readonly<Record<string, number>>;

/** An operator moved a group's offset in one queue. */
export interface OffsetReset {
  readonly topic: string;
  readonly group: string;
  readonly queueId: number;
  readonly offset: number;
  /** The commit log offset of the reset. State derived from records below it is obsolete. */
  readonly logOffset: number;
  /** Set if it moved the offset backwards, and so skipped nothing: the offset below which earlier resets have. */
  readonly skippedEarlier?: number;
}

export type StartOffset = Omit<OffsetReset, 'logOffset' | 'skippedEarlier'>;

export const resetKey = (topic: string, group: string, queueId: number): string => `${topic}@${group}@${queueId}`;

/** The usual maximum size of a row in the JSON file. @param key `topic@group` */
export const offsetRowBytes = (key: string, queues: number): number =>
  queues === 0 ? 0 : Buffer.byteLength(JSON.stringify(key)) + QUEUE_BYTES * queues;

const QUEUE_BYTES = 24;
/** Keys per journal line: about a millisecond of work. */
const SAVED_AT_ONCE = 250;
/** More than any topic has. Even a row from a file or a Java master then fits in a frame, at up to 31 B per queue. */
const MAX_ROW_QUEUES = 131_072;
/** A row counts as one key in a page or a journal line for each so many queues. */
const QUEUES_PER_KEY = 256;
const MAX_REMEMBERED_STARTS = 10_000;
/** Pairs of LMQ and group in metrics and overviews. There may be millions. */
export const MAX_REPORTED_LMQ_PAIRS = 10_000;

/**
 * Consumer offsets by topic@group and queue, stored in config/consumerOffset.json. With LMQ enabled, all offsets are
 * stored in config/lmqConsumerOffset.json, which is initialized from the former.
 * @source ConsumerOffsetManager, LmqConsumerOffsetManager
 */
export class ConsumerOffsets {
  /** Replicas may keep newer offsets from a previous master, even if this one did not sync them. */
  readonly share: OffsetSyncState;
  /** The last reset of each queue, by {@link resetKey}. Set by `OffsetChanges`. */
  resets: ReadonlyMap<string, OffsetReset> = new Map();
  /** The sum of {@link offsetRowBytes}. */
  bytes = 0;
  private readonly table = new OffsetTable();
  private readonly byGroup = new KeyIndex();
  private readonly byTopic = new KeyIndex();
  /** Where groups have begun that did not ask for the first message, by {@link resetKey}. Only for operators. */
  private readonly starts = new LRUCache<string, number>({ maxSize: MAX_REMEMBERED_STARTS, sizeCalculation: () => 1 });
  private readonly check: OffsetCheck;
  private version: DataVersion = NO_VERSION;
  /** The changes that are being journaled, and the position in `share.order` that they reach. */
  private unsaved: Pages = { pages: [], position: 0 };
  private stateVersion = 0;
  /** Keys changed by a metadata record. They are journaled with it, because it is not replayed afterwards. */
  private readonly confirmed = new Set<string>();
  private readonly resetListeners: ((reset: OffsetReset) => void)[] = [];
  private readonly removalListeners: ((topic: string, group: string) => void)[] = [];
  private readonly overwriteListeners: ((key: string, offset: number) => void)[] = [];

  constructor(
    private readonly host: Pick<Host, 'clock' | 'random' | 'timers'>,
    private readonly file: TableFile,
    /** consumerOffset.json; set only if LMQ is enabled. */
    private readonly nonLmqFile?: TableFile,
  ) {
    this.share = new OffsetSyncState(host.random);
    this.check = new OffsetCheck(this.share.order, this.table);
    file.holds(() => this.content());
  }

  load(): void {
    const own = this.file.read();
    const saved = own ?? this.nonLmqFile?.read() ?? {};
    this.applyFullTable(saved);
    this.version = toVersion(saved['dataVersion']);
    // Journal all migrated offsets in one atomic entry.
    if (own === undefined && this.table.size > 0) this.file.change(this.page([...this.table.keys()]));
    this.unsaved = { pages: [], position: this.share.order.position };
  }

  /** The number of topic and group pairs. */
  get size(): number {
    return this.table.size;
  }

  /** The number of queues with an offset. @param key `topic@group` */
  width(key: string): number {
    return this.table.width(key);
  }

  query(topic: string, group: string, queueId: number): number | undefined {
    return this.table.get(`${topic}@${group}`, queueId);
  }

  /** A group's offsets in one topic. */
  queuesOf(topic: string, group: string): Iterable<[queueId: number, offset: number]> {
    return this.table.queues(`${topic}@${group}`);
  }

  /** No comparison with the old value or the queue's bounds: a reset moves backwards (broker.md 7.2). */
  commit(topic: string, group: string, queueId: number, offset: number): void {
    this.set(`${topic}@${group}`, queueId, offset, false);
  }

  /** Adds a listener that is called after an offset was reset. */
  onReset(listener: (reset: OffsetReset) => void): void {
    this.resetListeners.push(listener);
  }

  /**
   * Adds a listener that gets the {@link resetKey} and old value of each offset that a copy from the master changes.
   */
  onOverwritten(listener: (key: string, offset: number) => void): void {
    this.overwriteListeners.push(listener);
  }

  /** Adds a listener that is called after a group's offsets in a topic were removed. */
  onRemoved(listener: (topic: string, group: string) => void): void {
    this.removalListeners.push(listener);
  }

  lastReset(topic: string, group: string, queueId: number): OffsetReset | undefined {
    return this.resets.get(resetKey(topic, group, queueId));
  }

  /** Remembers, until the broker stops, that a new group may begin as late as `offset`. */
  noteStart({ topic, group, queueId, offset }: StartOffset): void {
    const key = resetKey(topic, group, queueId);
    if (offset > 0) this.starts.set(copyString(key), offset);
    else this.starts.delete(key);
  }

  /** The offset below which the group may have skipped messages, by its resets or its start, if one is known. */
  skippedBelow(topic: string, group: string, queueId: number): number | undefined {
    const key = resetKey(topic, group, queueId);
    const reset = this.resets.get(key);
    const start = this.starts.get(key);
    if (reset === undefined) return start;
    const skipped = reset.skippedEarlier ?? reset.offset;
    return skipped > 0 ? skipped : start && Math.min(start, reset.offset);
  }

  /** Applies a confirmed start offset, unless the group already has an offset. */
  applyStart({ topic, group, queueId, offset }: StartOffset): void {
    this.noteStart({ topic, group, queueId, offset });
    if (this.query(topic, group, queueId) === undefined) this.commit(topic, group, queueId, offset);
    this.confirmed.add(`${topic}@${group}`);
  }

  /** Applies a confirmed reset. To request one, use `core.offsetChanges.reset`. */
  applyReset(reset: OffsetReset): void {
    const { topic, group, queueId, offset } = reset;
    this.commit(topic, group, queueId, offset);
    this.confirmed.add(`${topic}@${group}`);
    for (const listener of this.resetListeners) listener(reset);
  }

  private set(key: string, queueId: number, offset: number, isCopied: boolean): void {
    const width = this.table.width(key);
    if (width === 0) this.index(key, 'add');
    if (width >= MAX_ROW_QUEUES && this.table.get(key, queueId) === undefined) return;
    const old = isCopied ? this.table.get(key, queueId) : undefined;
    if (old !== undefined && old !== offset) {
      for (const listener of this.overwriteListeners) listener(`${key}@${queueId}`, old);
    }
    if (!this.table.set(key, queueId, offset)) return;
    this.bytes += width === 0 ? offsetRowBytes(key, 1) : QUEUE_BYTES * (this.table.width(key) - width);
    this.share.changed(key, true, isCopied, Math.ceil((width + 1) / QUEUES_PER_KEY));
  }

  private index(key: string, change: 'add' | 'delete'): void {
    const { topic, group } = splitTopicGroup(key);
    this.byGroup[change](group, key);
    this.byTopic[change](topic, key);
  }

  /**
   * Yields the queue offsets of every topic and group pair.
   * @param maxLmqPairs further pairs with an LMQ are left out
   */
  *all(
    maxLmqPairs = Infinity,
  ): IterableIterator<{ topic: string; group: string; queues: Iterable<[queueId: number, offset: number]> }> {
    let lmqPairs = 0;
    for (const key of this.table.keys()) {
      if (isLmqTopic(key) && ++lmqPairs > maxLmqPairs) continue;
      const { topic, group } = splitTopicGroup(key);
      yield { topic, group, queues: this.table.queues(key) };
    }
  }

  /** Topics a group has offsets for. */
  topicsOf(group: string): string[] {
    return [...this.eachTopicOf(group)];
  }

  *eachTopicOf(group: string): IterableIterator<string> {
    for (const key of this.byGroup.of(group)) yield key.slice(0, -group.length - 1);
  }

  groupsOf(topic: string): string[] {
    return Array.from(this.byTopic.of(topic), (key) => key.slice(topic.length + 1));
  }

  removeTopic(topic: string): void {
    for (const group of this.groupsOf(topic)) this.remove(`${topic}@${group}`, false);
  }

  /** Moves all groups to the start of a queue that has just got its first message. */
  restartQueue(topic: string, queueId: number): void {
    for (const group of this.groupsOf(topic)) {
      if (this.query(topic, group, queueId) !== undefined) this.commit(topic, group, queueId, 0);
    }
  }

  removeGroup(group: string): void {
    for (const topic of this.topicsOf(group)) this.remove(`${topic}@${group}`, false);
  }

  private remove(key: string, isCopied: boolean): void {
    this.bytes -= offsetRowBytes(key, this.table.width(key));
    if (this.table.delete(key)) this.index(key, 'delete');
    // Record synced deletions of unknown keys too: a replica that still has them may later sync from this one.
    else if (!isCopied) return;
    if (!isCopied) this.confirmed.add(key);
    this.share.changed(key, false, isCopied);
    const { topic, group } = splitTopicGroup(key);
    for (const listener of this.removalListeners) listener(topic, group);
  }

  page(keys: readonly string[]): Record<string, unknown> {
    return { dataVersion: this.version, offsetTable: tableOf(keys.map((key) => [key, this.rowOf(key)])) };
  }

  /** On a slave, overwrites local entries with the master's. */
  applyPage(body: Record<string, unknown>): readonly string[] {
    const rows = Object.entries((body['offsetTable'] ?? {}) as Record<string, Row | null>);
    for (const [key, row] of rows) {
      if (row === null) this.remove(key, true);
      else if (splitTopicGroup(key).topic !== '') this.takeRow(key, row);
    }
    return rows.map(([key]) => key);
  }

  applyFullTable(body: Record<string, unknown>): void {
    this.applyPage(body);
    const light = Object.entries((body['lmqOffsetTable'] ?? {}) as Record<string, number>);
    for (const [key, offset] of light) this.takeRow(key, { 0: offset });
  }

  private takeRow(key: string, row: Row): void {
    for (const [queueId, offset] of Object.entries(row)) {
      if (typeof offset === 'number') this.set(key, Number(queueId), offset, true);
    }
  }

  private rowOf(key: string): Row | null {
    return this.table.has(key) ? Object.fromEntries(this.table.queues(key)) : null;
  }

  /**
   * Checks a batch of offsets in advance, to keep {@link clampTo} fast.
   * @returns whether more remain
   */
  checkSome(maxOffsetOf: MaxOffset): boolean {
    return this.check.some(maxOffsetOf);
  }

  /** Called after log truncation, when any offset may be past the end of its queue. */
  invalidateChecks(): void {
    this.check.restart();
  }

  /**
   * Clamps offsets to the end of their queues. After truncation a larger offset would make consumers skip new messages
   * (known loss `offset-above-log`).
   * @returns whether any offset changed
   */
  clampTo(maxOffsetOf: MaxOffset): boolean {
    const above = this.check.above(maxOffsetOf);
    for (const [key, queueId, max] of above) this.set(key, queueId, max, false);
    return above.length > 0;
  }

  enterEpoch(epoch: number): void {
    this.share.lead();
    this.stateVersion = epoch;
  }

  /**
   * Journals one batch of changes now and the rest in later event-loop ticks.
   * @throws HostError
   */
  saveIfChanged(): void {
    if (this.saveBatch()) this.host.timers.after(0, () => this.saveMore());
  }

  /** Resolves when all changes so far are journaled, one batch per event-loop tick. @throws HostError */
  async saveAll(): Promise<void> {
    const { position } = this.share.order;
    while (this.saveBatch() && (this.unsaved.position < position || this.unsaved.pages.length > 0)) {
      await sleep(this.host.timers, 0);
    }
  }

  /** @returns whether more changes remain */
  private saveBatch(): boolean {
    const { order } = this.share;
    if (this.unsaved.pages.length === 0) this.unsaved = order.pagesAfter(this.unsaved.position, SAVED_AT_ONCE);
    const { pages, position } = this.unsaved;
    const [keys] = pages;
    if (keys === undefined) return false;
    const version = nextVersion(this.version, this.stateVersion, this.host.clock);
    this.file.change({ ...this.page(keys), dataVersion: version });
    this.version = version;
    pages.shift();
    return pages.length > 0 || position < order.position;
  }

  /** Journals resets and removals. @returns a function to call once the journal has them */
  saveConfirmed(): () => void {
    if (this.confirmed.size > 0) this.file.change(this.page([...this.confirmed]));
    return () => this.confirmed.clear();
  }

  private saveMore(): void {
    try {
      this.saveIfChanged();
    } catch {
      // The next periodic save retries and logs the error.
    }
  }

  /** The full table, for the file or a response. */
  content(): JsonContent {
    const { version, table, nonLmqFile } = this;
    /** The single offset of an LMQ group; undefined for other groups. */
    const lmqOffset = (key: string): number | undefined => {
      if (nonLmqFile === undefined || !isLmqTopic(splitTopicGroup(key).group)) return undefined;
      const [first, second] = table.queues(key);
      return second === undefined && first?.[0] === 0 ? first[1] : undefined;
    };
    function* rows(): IterableIterator<[string, unknown]> {
      for (const key of table.keys()) {
        if (lmqOffset(key) === undefined) yield [key, Object.fromEntries(table.queues(key))];
      }
    }
    function* lmqRows(): IterableIterator<[string, unknown]> {
      for (const key of table.keys()) {
        const offset = lmqOffset(key);
        if (offset !== undefined) yield [key, offset];
      }
    }
    const lmqOffsetTable = nonLmqFile === undefined ? {} : { lmqOffsetTable: lmqRows };
    return { dataVersion: version, offsetTable: rows, ...lmqOffsetTable };
  }
}
