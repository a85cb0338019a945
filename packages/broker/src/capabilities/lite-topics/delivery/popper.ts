import { NotCached } from '@batonmq/broker-store/internals';
import { errorFields } from '@batonmq/host';
import { decodeMessage, lmqOffsetOf } from '@batonmq/message';
import type { BrokerCore } from '../../../core/core';
import { nowOf, type Now } from '../../../state/state-machine';
import {
  batchLimit,
  blockedMs,
  committedOf,
  deliver,
  endBatch,
  nextPopTime,
  skipBelow,
  standingOf,
  suspend,
  type Cursor,
} from '../cursors/cursor';
import type { GroupSession, LiteClient } from './group-session';
import type { MasterState } from './master-state';

/** Per event-loop tick. After a failover every subscription is a candidate once. */
const MAX_EXAMINED = 256;
const LOADED_AT_ONCE = 16;
const MAX_RESPONSE_BYTES = 4 * 1024 * 1024;
/** A lite topic that could not be read, or whose cursor could not be written, is tried again after this time. */
const RETRY_MS = 500;

export interface PopCall {
  readonly state: MasterState;
  readonly session: GroupSession;
  readonly client: LiteClient;
  readonly maxCount: number;
  readonly invisibleMs: number;
  readonly attemptId: string | undefined;
  readonly wantsOneLiteTopic?: boolean | undefined;
}

/** The next batch of one lite topic. */
interface Found {
  readonly liteTopic: string;
  readonly cursor: Cursor;
  readonly records: readonly Buffer[];
  readonly offsets: readonly number[];
}

export interface Popped {
  readonly popTime: number;
  readonly batches: readonly Found[];
  /** The failed attempts of each record. */
  readonly failures: readonly number[];
}

/** Turns a consumer's candidates into batches (news-5.5.md 3.5). */
export class Popper {
  constructor(private readonly core: Pick<BrokerCore, 'host' | 'queues' | 'store'>) {}

  /**
   * Leases up to `maxCount` messages.
   * @throws RequestRejected SYSTEM_BUSY if there are some, but none could be leased
   * @throws NotCached if the first lite topic with messages must be loaded
   */
  pop(call: PopCall): Popped {
    const { state, session, client, attemptId, invisibleMs } = call;
    const now = nowOf(this.core.host.clock);
    const found = this.collect(call, now);
    const popTime = nextPopTime(
      found.map(({ cursor }) => cursor),
      now.wallMs,
    );

    const owner = session.group.isExclusive ? client.id : undefined;
    const batches: Found[] = [];
    const failures: number[] = [];
    let rejection: unknown;
    for (const one of found) {
      const cursor = { ...deliver(one.cursor, one.offsets, { popTime, attemptId, now, invisibleMs }), owner };
      try {
        state.cursors.set(session.group, one.liteTopic, cursor, client.payer);
        session.block(one.liteTopic, invisibleMs, attemptId);
        client.latestBatch = { liteTopic: one.liteTopic, attemptId };
        batches.push(one);
        failures.push(...cursor.leases.slice(0, one.offsets.length).map((lease) => lease.failures));
      } catch (error) {
        session.block(one.liteTopic, RETRY_MS, attemptId);
        rejection = error;
      }
    }

    if (batches.length === 0 && rejection !== undefined) throw rejection;
    return { popTime, batches, failures };
  }

  /** Whether a pop would find a message. */
  hasMessages(call: PopCall): boolean {
    const found = this.collect(call, nowOf(this.core.host.clock));
    for (const { liteTopic } of found) call.client.inbox.add(liteTopic);
    return found.length > 0;
  }

  /** Releases batches that were not sent to the consumer. */
  withdraw({ state, session }: PopCall, { popTime, batches }: Popped): void {
    for (const {
      liteTopic,
      offsets: [first = 0],
    } of state.isClosed ? [] : batches) {
      try {
        const { cursor } = state.cursors.get(session.group, liteTopic);
        if (standingOf(cursor, first, popTime) !== 'leased') continue;
        state.cursors.set(session.group, liteTopic, suspend(cursor, first, nowOf(this.core.host.clock), 0));
        session.recheck(liteTopic);
      } catch {
        // The batch returns when its invisible time ends.
      }
    }
  }

  private collect(call: PopCall, now: Now): Found[] {
    const {
      session,
      client: { inbox },
    } = call;
    const { candidates } = inbox;
    const { reads } = this.core.store;

    // Also with many candidates: lite topics with a backlog must not keep new ones from being found.
    const scanned = session.scan?.advance(call.client);
    const openCount = session.scan?.openCount;
    for (const liteTopic of scanned ?? []) session.arrived(liteTopic);

    const found: Found[] = [];
    let count = 0;
    let bytes = 0;
    let examined = 0;
    for (const liteTopic of call.wantsOneLiteTopic ? this.lostBatchFirst(call) : candidates) {
      if (call.wantsOneLiteTopic && found.length > 0) break;
      if (count >= call.maxCount || bytes >= MAX_RESPONSE_BYTES || examined++ >= MAX_EXAMINED) break;
      try {
        const one = reads.attempt(() =>
          this.examine(call, liteTopic, now, call.maxCount - count, MAX_RESPONSE_BYTES - bytes),
        );
        candidates.delete(liteTopic);
        if (one === undefined) continue;
        found.push(one);
        count += one.records.length;
        for (const { length } of one.records) bytes += length;
      } catch (error) {
        if (error instanceof NotCached) {
          // The lite topic stays the first candidate, so that those with recent messages cannot overtake it for good.
          this.addCandidates(error, call);
          if (found.length === 0) throw error;
          break;
        }

        candidates.delete(liteTopic);
        this.core.host.log.warn(
          { group: session.group.name, liteTopic, ...errorFields(error) },
          'failed to read a lite topic; retrying',
        );
        session.block(liteTopic, RETRY_MS);
      }
    }

    session.scan?.save(call.client);
    if (candidates.size > 0 || scanned !== undefined || session.scan?.openCount !== openCount) inbox.wake();
    else if (session.scan?.isPaused) session.resumeScanLater();
    return found;
  }

  /**
   * The candidates, beginning with the one whose batch an earlier attempt of this pop has taken. If a pop of one lite
   * topic returned another one, the client would go on to its next attempt id, and that batch would wait for the end of
   * its invisible time.
   */
  private *lostBatchFirst(call: PopCall): Iterable<string> {
    const { candidates } = call.client.inbox;
    const lost = this.liteTopicOfAttempt(call);
    if (lost !== undefined && candidates.has(lost)) yield lost;
    yield* candidates;
  }

  private liteTopicOfAttempt({ state, session, client, attemptId }: PopCall): string | undefined {
    const { latestBatch, inbox } = client;
    if (attemptId === undefined) return undefined;
    if (latestBatch !== undefined) return latestBatch.attemptId === attemptId ? latestBatch.liteTopic : undefined;

    // The earlier attempt may have been served by the previous master, and then only a cursor has its id.
    let examined = 0;
    for (const liteTopic of inbox.candidates) {
      if (examined++ >= MAX_EXAMINED) break;
      try {
        const { cursor } = this.core.store.reads.attempt(() => state.cursors.get(session.group, liteTopic));
        if (cursor.attemptId === attemptId) return liteTopic;
      } catch {
        // A cursor that must be loaded is not recent, and `collect` reports any other failure.
      }
    }
    return undefined;
  }

  /** Adds to a load what the next candidates need, so that they are loaded in parallel. */
  private addCandidates(load: NotCached, { state, session, client, maxCount }: PopCall): void {
    const { store } = this.core;
    let left = LOADED_AT_ONCE;
    for (const liteTopic of client.inbox.candidates) {
      if (left-- === 0) return;
      const read = (): void => {
        const { queue, cursor } = state.cursors.get(session.group, liteTopic);
        store.getMessages(queue, 0, committedOf(cursor), maxCount, MAX_RESPONSE_BYTES / LOADED_AT_ONCE).release?.();
      };
      load.addRead(() => store.reads.attempt(read));
    }
  }

  /** Unless it returns a batch, the lite topic is finished, or a timer will make it a candidate again. */
  private examine(call: PopCall, liteTopic: string, now: Now, maxCount: number, maxBytes: number): Found | undefined {
    const { state, session, client, attemptId } = call;
    const { group } = session;
    const { queue, end, cursor: stored } = state.cursors.get(group, liteTopic);
    if (group.isExclusive && (stored.owner ?? client.id) !== client.id) {
      session.unsubscribe(client, liteTopic);
      session.notifyEvicted(client, liteTopic);
      return undefined;
    }
    const waitMs = blockedMs(stored, now, attemptId);
    if (waitMs > 0) return void session.block(liteTopic, waitMs, stored.attemptId);
    const cursor = endBatch(stored, attemptId);
    const from = committedOf(cursor);
    if (from >= end) return void session.scan?.finish(liteTopic);

    const limit = batchLimit(cursor);
    const read = this.core.queues.read(group.name, queue, 0, from, Math.min(maxCount, limit), maxBytes);
    const all = read.chunks.flatMap(recordsIn).map((record) => {
      return { record, offset: lmqOffsetOf(decodeMessage(record).properties, queue) ?? -1 };
    });
    const wanted = all.filter(({ offset }) => offset >= from && offset < from + limit);
    if (wanted.length > 0) {
      return {
        liteTopic,
        cursor,
        records: wanted.map(({ record }) => record),
        offsets: wanted.map(({ offset }) => offset),
      };
    }
    // The store has skipped messages that are expired or corrupt.
    const next = Math.min(read.nextBeginOffset, from + limit);
    if (next > from) state.cursors.set(group, liteTopic, skipBelow(cursor, next), client.payer);
    return void session.block(liteTopic, next > from ? 0 : RETRY_MS);
  }
}

function recordsIn(bytes: Buffer): Buffer[] {
  const records: Buffer[] = [];
  for (let at = 0; at < bytes.length; at += bytes.readInt32BE(at)) {
    records.push(bytes.subarray(at, at + bytes.readInt32BE(at)));
  }
  return records;
}
