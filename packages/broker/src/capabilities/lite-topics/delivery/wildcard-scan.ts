import { ChurnMap, copyString } from '@batonmq/host/internals';
import { PROPERTY, decodeMessages, liteQueueName } from '@batonmq/message';
import { Pool, type Payer, type Reservation } from '@batonmq/remoting/internals';
import type { BrokerCore } from '../../../core/core';
import { MAX_LMQ_NAME, type GroupRecords } from '../cursors/group-records';
import type { BoundGroup } from '../topics/catalog';

/** The name under which the scan's position is stored. No lite topic can have it. */
export const WILDCARD = '*';

/** Lite topics with unacknowledged messages per group. Further ones wait. */
const MAX_OPEN = 100_000;
/** One full pop. A group can open so many even if other groups have used up the budget for backlogs. */
const MIN_OPEN = 32;
/** An open lite topic without its name: the entries here and in the inbox, and the timer of its batch. */
const OPEN_BYTES = 1024;
const READ_COUNT = 256;
const READ_BYTES = 1 << 20;
const SAVE_MS = 1000;

/**
 * Stands for a queue id while a lite topic has work that the parent's queues do not show. A scan that finds it in its
 * position lists all lite topics.
 */
const REOPENED = -1;

/** The next offset by queue id of the parent; absent if 0. */
type Offsets = Record<number, number>;

/** A lite topic that is not finished, with the position from which a scan finds it again. */
interface Open {
  readonly name: string;
  readonly queueId: number;
  readonly from: number;
  readonly reservation: Reservation;
}

/** A visit of all lite topics, for those with kept messages or for the reopened ones. */
interface Listing {
  readonly lmqs: Iterator<{ readonly name: string }>;
  next: IteratorResult<{ readonly name: string }>;
  /** Where the parent's queues began when it did, and one whose position lay before that, or REOPENED. */
  readonly starts: readonly number[];
  readonly queueId: number;
}

/** The client whose request advances the scan. */
interface Consumer {
  readonly payer: Payer;
}

/**
 * Finds the lite topics that have work for a wildcard group by reading the parent's own queues, which list every
 * message. A new master continues at the oldest unfinished one, however many lite topics there are.
 */
export class WildcardScan {
  /** Whether the last read stopped at a lite topic for which there was no memory. */
  isPaused = false;
  private readonly offsets: Offsets;
  /** One more than the highest queue id that the parent has had. */
  private width = 0;
  private saved: string;
  private savedMs = -Infinity;
  private nextQueue = 0;
  private listing: Listing | undefined;
  private readonly open = new ChurnMap<string, Open>();

  /** @throws HostError */
  constructor(
    private readonly core: Pick<BrokerCore, 'host' | 'store' | 'queues' | 'topics'>,
    private readonly records: GroupRecords,
    private readonly group: BoundGroup,
    private readonly backlogs: Pool,
  ) {
    const record = records.get<Offsets>(group, WILDCARD);
    const isCurrent = record !== undefined && record.logEnd >= (core.topics.deletedAt(group.parent) ?? 0);
    this.offsets = isCurrent ? { ...record.value } : {};
    this.width = Object.keys(this.offsets).reduce((width, queueId) => Math.max(width, Number(queueId) + 1), 0);
    this.saved = JSON.stringify(this.offsets);
  }

  /**
   * Reads some messages of the next queue that has any.
   * @returns their lite topics; undefined if it made no progress
   * @throws NotCached, after which the same queue is next
   */
  advance(consumer: Consumer): string[] | undefined {
    const { store, topics } = this.core;
    const { parent } = this.group;
    const { readQueueNums = 0, writeQueueNums = 0 } = topics.get(parent) ?? {};
    const length = Math.max(readQueueNums, writeQueueNums, this.width);
    this.width = length;

    const listed = this.advanceListing(consumer);
    if (listed !== undefined) return listed.length === 0 && this.isPaused ? undefined : listed;

    const openBefore = this.open.size;
    for (let tried = 0; tried < length && this.open.size < MAX_OPEN; tried++) {
      const queueId = this.nextQueue % length;
      const from = this.offsets[queueId] ?? 0;
      if (from >= store.maxOffsetInQueue(parent, queueId)) {
        this.nextQueue++;
        continue;
      }

      const count = this.isPaused ? MIN_OPEN : READ_COUNT;
      const { status, chunks, nextBeginOffset, release } = store.reads.attempt(() =>
        store.scan(parent, queueId, from, count, READ_BYTES),
      );
      this.nextQueue++;
      if (status === 'DAMAGED') continue;

      const decoded = chunks.flatMap(decodeMessages);
      const names: string[] = [];
      const waiting = decoded.find(({ properties }) => {
        const name = properties.get(PROPERTY.liteTopic);
        // A send is validated by the first occurrence of the property, and this is the last.
        if (name === undefined || name.length > MAX_LMQ_NAME) return false;
        if (!this.open.has(name) && !this.tryOpen(name, queueId, from, consumer)) return true;
        names.push(name);
        return false;
      });

      const next = waiting?.queueOffset ?? Math.max(from + 1, nextBeginOffset);
      release?.();
      this.isPaused = waiting !== undefined;
      this.offsets[queueId] = Math.max(from, next);
      if (next > from || this.open.size > openBefore) return names;

      // This queue keeps its turn, or the others could take all the room that becomes free.
      this.nextQueue--;
      return undefined;
    }
    return undefined;
  }

  /**
   * Kept files have the messages of lite topics, but not the parent's queues. So a scan whose position has left the log
   * first lists the lite topics. Its position stays until they are finished, so that the next master does the same.
   * @returns undefined if that is not needed
   */
  private advanceListing(consumer: Consumer): string[] | undefined {
    const { queues } = this.core;
    const prefix = liteQueueName(this.group.parent, '');
    this.listing ??= this.dueListing(prefix);
    if (this.listing === undefined) return undefined;

    const { listing } = this;
    const names: string[] = [];
    for (let count = 0; listing.next.done !== true && count < READ_COUNT; count++) {
      const queue = listing.next.value.name;
      const name = queue.slice(prefix.length);
      if ((listing.queueId === REOPENED || queues.hasKept(queue, 0)) && !this.open.has(name)) {
        const from = this.offsets[listing.queueId] ?? 0;
        this.isPaused = this.open.size >= MAX_OPEN || !this.tryOpen(name, listing.queueId, from, consumer);
        if (this.isPaused) return names;
        names.push(name);
      }
      listing.next = listing.lmqs.next();
    }

    this.isPaused = false;
    if (listing.next.done !== true) return names;
    for (const [queueId, start] of listing.starts.entries()) {
      this.offsets[queueId] = Math.max(start, this.offsets[queueId] ?? 0);
    }
    if (listing.queueId === REOPENED) delete this.offsets[REOPENED];
    this.listing = undefined;
    return names;
  }

  private dueListing(prefix: string): Listing | undefined {
    const { store, queues } = this.core;
    const { parent } = this.group;
    const listingOf = (starts: readonly number[], queueId: number): Listing => {
      const lmqs = store.lmqs.list(prefix)[Symbol.iterator]();
      return { lmqs, next: lmqs.next(), starts, queueId };
    };
    if (REOPENED in this.offsets) return listingOf([], REOPENED);
    if (!queues.hasKeptFiles) return undefined;
    const starts = Array.from({ length: this.width }, (_, queueId) => store.minOffsetInQueue(parent, queueId));
    const queueId = starts.findIndex((start, id) => start > (this.offsets[id] ?? 0));
    return queueId < 0 ? undefined : listingOf(starts, queueId);
  }

  /**
   * Gives the group a lite topic that it may have finished. The position is stored at once, for the next master.
   * @throws RequestRejected SYSTEM_BUSY
   */
  reopen(liteTopic: string, consumer: Consumer): void {
    const saved = JSON.parse(this.saved) as Offsets;
    if (!(REOPENED in saved)) this.store({ ...saved, [REOPENED]: 0 }, consumer);

    // An open one keeps its position, from which a scan finds it too.
    if (this.open.has(liteTopic)) return;
    if (this.open.size < MAX_OPEN && this.tryOpen(liteTopic, REOPENED, 0, consumer)) return;
    this.offsets[REOPENED] = 0;
    this.listing = undefined;
  }

  private tryOpen(liteTopic: string, queueId: number, from: number, { payer }: Consumer): boolean {
    const bytes = OPEN_BYTES + 2 * liteTopic.length;
    const reservation =
      this.backlogs.payer(payer.user).tryReserve(bytes) ??
      (this.open.size < MIN_OPEN ? payer.tryReserve(bytes) : undefined);
    if (reservation === undefined) return false;
    // A copy: a slice would keep all properties of the message in memory.
    const name = copyString(liteTopic);
    this.open.set(name, { name, queueId, from, reservation });
    return true;
  }

  get openCount(): number {
    return this.open.size;
  }

  /** The copy of the name that has been charged for; undefined unless the lite topic is open. */
  openName(liteTopic: string): string | undefined {
    return this.open.get(liteTopic)?.name;
  }

  /** Call when all messages of a lite topic are acknowledged. */
  finish(liteTopic: string): void {
    this.open.get(liteTopic)?.reservation.release();
    this.open.delete(liteTopic);
  }

  close(): void {
    for (const { reservation } of this.open.values()) reservation.release();
  }

  /** Stores the position, at most once a second. */
  save(consumer: Consumer): void {
    const nowMs = this.core.host.clock.monotonicMs();
    if (nowMs - this.savedMs < SAVE_MS) return;
    this.savedMs = nowMs;
    // With its last queue, so that the next master reads all of them even if the parent has fewer by then.
    const oldest: Offsets = { [Math.max(0, this.width - 1)]: 0, ...this.offsets };
    for (const { queueId, from } of this.open.values()) oldest[queueId] = Math.min(from, oldest[queueId] ?? 0);
    if (JSON.stringify(oldest) === this.saved) return;
    try {
      this.store(oldest, consumer);
    } catch {
      // The log is not writable, or the user has no room. An older position only makes the next scan longer.
    }
  }

  private store(position: Offsets, { payer }: Consumer): void {
    this.records.charge(this.group, WILDCARD, payer.user);
    this.records.set(this.group, WILDCARD, position);
    this.saved = JSON.stringify(position);
  }
}
