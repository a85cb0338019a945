import { NotCached, NotLoaded } from '@batonmq/broker-store/internals';
import { errorFields } from '@batonmq/host';
import type { BrokerCore } from '../../../core/core';
import type { Now } from '../../../state/state-machine';
import { batchLimit, blockedMs, committedOf, endBatch, skipBelow, type Cursor } from '../cursors/cursor';
import type { GroupSession, LiteClient } from './group-session';
import type { MasterState } from './master-state';
import { entriesOf } from './own-records';

/** Per event-loop tick. After a failover every subscription is a candidate once. */
const MAX_EXAMINED = 256;
const LOADED_AT_ONCE = 16;
const MAX_RESPONSE_BYTES = 4 * 1024 * 1024;
/**
 * A push consumer handles the lite topics of one response in sequence, but a response for each is too slow for a
 * burst. So it gets one for every so many that wait, which still gives work to most of the 20 threads of Java's
 * client. With 32, a burst of 2,000 would take 159 responses instead of 110.
 */
const WAITING_PER_LITE_TOPIC = 16;
/** A lite topic that could not be read, or whose cursor could not be written, is tried again after this time. */
export const RETRY_MS = 500;

export interface PopCall {
  readonly state: MasterState;
  readonly session: GroupSession;
  readonly client: LiteClient;
  readonly maxCount: number;
  readonly invisibleMs: number;
  readonly attemptId: string | undefined;
  readonly wantsOneLiteTopic?: boolean | undefined;
}

/** A lite topic whose next batch may be delivered now. */
interface Due {
  readonly queue: string;
  /** After {@link endBatch}. */
  readonly cursor: Cursor;
}

/** The next batch of one lite topic. */
export interface Found {
  readonly liteTopic: string;
  readonly cursor: Cursor;
  readonly records: readonly Buffer[];
  readonly offsets: readonly number[];
}

/** Chooses the batches of a response from a consumer's inbox (news-5.5.md 3.5). */
export class BatchFinder {
  constructor(private readonly core: Pick<BrokerCore, 'host' | 'queues' | 'store'>) {}

  /**
   * Removes the lite topics of the result from the inbox, so the caller must lease them or add them again.
   * @throws NotCached if the first lite topic with messages must be loaded
   */
  find(call: PopCall, now: Now): Found[] {
    const { session, client, attemptId } = call;
    const { inbox } = client;

    // Also with many candidates: lite topics with a backlog must not keep new ones from being found.
    const scanned = session.scan?.advance(client);
    const openCount = session.scan?.openCount;
    for (const liteTopic of scanned ?? []) session.arrived(liteTopic);

    const isSubscribed = (liteTopic: string): boolean => session.group.isWildcard || client.liteTopics.has(liteTopic);
    const lost = new Set(session.blockedBy(attemptId).filter(isSubscribed));
    if (call.wantsOneLiteTopic) this.confirmCandidates(call, now, lost);
    const found = this.collect(call, now, lost);

    session.scan?.save(client);
    if (!inbox.isEmpty || scanned !== undefined || session.scan?.openCount !== openCount) inbox.wake();
    else if (session.scan?.isPaused) session.resumeScanLater();
    return found;
  }

  /**
   * Finds out which candidates wait. Their own number says nothing about a burst, because each new subscription and
   * each acknowledged batch adds one.
   * @param lost gets those that an earlier attempt of this pop has taken from the previous master
   */
  private confirmCandidates(call: PopCall, now: Now, lost: Set<string>): void {
    const { client, attemptId } = call;
    const { inbox } = client;
    let examined = 0;
    for (const liteTopic of inbox.candidates) {
      if (examined++ >= MAX_EXAMINED) break;
      try {
        const due = this.attempt(call, liteTopic, () => this.dueOf(call, liteTopic, now));
        if (due === undefined) inbox.delete(liteTopic);
        else inbox.confirm(liteTopic);
        if (attemptId !== undefined && due?.cursor.attemptId === attemptId) lost.add(liteTopic);
      } catch (error) {
        if (!(error instanceof NotCached)) throw error;
        this.loadAhead(error, call, inbox.candidates);
        if (inbox.waiting.size === 0 && lost.size === 0) throw error;
        break;
      }
    }
  }

  /** @param lost the lite topics of an earlier attempt's response. They come first, however few others wait */
  private collect(call: PopCall, now: Now, lost: ReadonlySet<string>): Found[] {
    const { inbox } = call.client;
    const maxLiteTopics = call.wantsOneLiteTopic
      ? Math.max(1, Math.ceil(inbox.waiting.size / WAITING_PER_LITE_TOPIC))
      : Infinity;

    const found: Found[] = [];
    let count = 0;
    let bytes = 0;
    let examined = 0;
    for (const liteTopic of concat(lost, inbox)) {
      if (found.length >= maxLiteTopics && !lost.has(liteTopic)) break;
      if (count >= call.maxCount || bytes >= MAX_RESPONSE_BYTES || examined++ >= MAX_EXAMINED) break;
      try {
        const one = this.attempt(call, liteTopic, () =>
          this.examine(call, liteTopic, now, call.maxCount - count, MAX_RESPONSE_BYTES - bytes),
        );
        inbox.delete(liteTopic);
        if (one === undefined) continue;
        found.push(one);
        count += one.records.length;
        for (const { length } of one.records) bytes += length;
      } catch (error) {
        if (!(error instanceof NotCached)) throw error;
        // The lite topic stays the first in the inbox, so that those with recent messages cannot overtake it for good.
        this.loadAhead(error, call, inbox);
        if (found.length === 0) throw error;
        break;
      }
    }
    return found;
  }

  /**
   * @returns undefined if the lite topic cannot be read. A timer then makes it a candidate again
   * @throws NotCached
   */
  private attempt<T>({ session }: PopCall, liteTopic: string, read: () => T): T | undefined {
    try {
      return this.core.store.reads.attempt(read);
    } catch (error) {
      if (error instanceof NotCached) throw error;
      if (error instanceof NotLoaded) {
        // The other lite topics go on meanwhile. A damaged kept file reports itself.
        error.loaded.then(
          () => session.hasten(liteTopic),
          () => {},
        );
        return void session.block(liteTopic, RETRY_MS);
      }
      this.core.host.log.warn(
        { group: session.group.name, liteTopic, ...errorFields(error) },
        'failed to read a lite topic; retrying',
      );
      return void session.block(liteTopic, RETRY_MS);
    }
  }

  /** Adds to a load what the next lite topics need, so that they are loaded in parallel. */
  private loadAhead(load: NotCached, { state, session, maxCount }: PopCall, liteTopics: Iterable<string>): void {
    const { store } = this.core;
    let left = LOADED_AT_ONCE;
    for (const liteTopic of liteTopics) {
      if (left-- === 0) return;
      const read = (): void => {
        const { queue, cursor } = state.cursors.get(session.group, liteTopic);
        store.getMessages(queue, 0, committedOf(cursor), maxCount, MAX_RESPONSE_BYTES / LOADED_AT_ONCE).release?.();
      };
      load.addRead(() => store.reads.attempt(read));
    }
  }

  /** Unless it is due, the lite topic is finished, or a timer will make it a candidate again. */
  private dueOf(call: PopCall, liteTopic: string, now: Now): Due | undefined {
    const { state, session, client } = call;
    const { group } = session;
    const { queue, end, cursor: stored } = state.cursors.get(group, liteTopic);
    if (group.isExclusive && (stored.owner ?? client.id) !== client.id) {
      session.unsubscribe(client, liteTopic);
      session.notifyEvicted(client, liteTopic);
      return undefined;
    }

    const attemptId = session.wasLostInFailover(stored) ? stored.attemptId : call.attemptId;
    const waitMs = blockedMs(stored, now, attemptId);
    if (waitMs > 0) return void session.block(liteTopic, waitMs, stored.attemptId);
    const cursor = endBatch(stored, attemptId);
    if (committedOf(cursor) >= end) return void session.scan?.finish(liteTopic);
    return { queue, cursor };
  }

  /** Unless it returns a batch, the lite topic is finished, or a timer will make it a candidate again. */
  private examine(call: PopCall, liteTopic: string, now: Now, maxCount: number, maxBytes: number): Found | undefined {
    const { state, session, client } = call;
    const { group } = session;
    const due = this.dueOf(call, liteTopic, now);
    if (due === undefined) return undefined;

    const { queue, cursor } = due;
    const from = committedOf(cursor);
    const limit = batchLimit(cursor);
    const read = this.core.queues.read(group.name, queue, 0, from, Math.min(maxCount, limit), maxBytes);
    const records: Buffer[] = [];
    const offsets: number[] = [];
    for (const { record, offset } of entriesOf(read.chunks, queue, group)) {
      if (record === undefined || offset < from || offset >= from + limit) continue;
      records.push(record);
      offsets.push(offset);
    }
    if (records.length > 0) return { liteTopic, cursor, records, offsets };

    // The messages are expired, corrupt, or redriven to another group.
    const next = Math.min(read.nextBeginOffset, from + limit);
    if (next > from) state.cursors.set(group, liteTopic, skipBelow(cursor, next), client.payer);
    return void session.block(liteTopic, next > from ? 0 : RETRY_MS);
  }
}

function* concat<T>(...parts: Iterable<T>[]): Iterable<T> {
  for (const part of parts) yield* part;
}
