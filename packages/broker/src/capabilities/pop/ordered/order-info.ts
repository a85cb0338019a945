import { ChurnMap } from '@batonmq/host/internals';
import { SYSTEM_PREFIX, splitTopicGroup } from '@batonmq/message';
import type { BrokerCore } from '../../../core/core';
import { LockJournal } from '../../../core/locks/lock-journal';
import type { Now } from '../../../state/state-machine';
import { generationOf, type GroupQueue, type History } from '../history';
import { keyOf, type GroupOffsets } from '../in-flight/in-flight-batches';
import { OrderedBatch, type OrderedBatchJson } from './ordered-batch';
import type { BatchLog, LockedQueue } from './ordered-queues';

const ORDER_INFO_TOPIC = `${SYSTEM_PREFIX}POP_ORDER_INFO`;

/** @source ConsumerOrderInfoManager.CLEAN_SPAN_FROM_LAST */
const KEEP_MS = 24 * 3600 * 1000;
/**
 * A replica's consumer offset catches up with a logged batch within this time. An offset that is still behind after
 * that was moved back on purpose, and the batch must not move it forward again.
 */
const OFFSET_LAG_MS = 60_000;
/** The number of rows that one round of maintenance checks. */
const MAX_CHECKED = 5000;

/** `g` is the queue's generation; see {@link generationOf}. */
type Row = OrderedBatchJson & { readonly g?: number };

/** consumerOrderInfo.json: by `topic@group`, then by queue. */
type OrderInfoTable = Record<string, Record<string, Row>>;

export interface OrderInfoDeps extends History, Pick<BrokerCore, 'store' | 'state'> {
  readonly host: Pick<BrokerCore['host'], 'clock' | 'log'>;
  readonly offsets: GroupOffsets & History['offsets'];
  /** consumerOrderInfo.json. */
  readonly orderFile: Pick<ReturnType<BrokerCore['file']>, 'read' | 'save'>;
}

/** An upper bound on the JSON of a lock, however its invisible times are changed. */
export const lockBytes = (key: string, messageCount: number, attemptId = ''): number =>
  256 + key.length + JSON.stringify(attemptId).length + 96 * messageCount;

/**
 * The FIFO locks as they are recorded in the log, on every replica. Without this copy, a new master would hand a locked
 * queue to a second consumer while the first one still processes its batch. A row is the state of one group's lock on
 * one queue.
 */
export class OrderInfo implements BatchLog {
  /** The {@link lockBytes} of all rows at the master's last maintenance. Rows outlast the acks of their messages. */
  bytes = 0;
  private readonly journal: LockJournal<Row>;
  /**
   * The log end offsets of the records that this master has appended but that are not applied yet, by key. The
   * journal's rows for these keys are outdated, so maintenance must not remove them.
   */
  private readonly appended = new ChurnMap<string, number>();
  /** The keys that maintenance has yet to check in this pass. */
  private unchecked: string[] = [];

  /** @param restore `OrderedQueues.restore` */
  constructor(
    private readonly deps: OrderInfoDeps,
    restore: () => boolean,
  ) {
    const file = deps.orderFile;
    this.journal = new LockJournal<Row>(deps, {
      name: 'fifo-locks',
      topic: ORDER_INFO_TOPIC,
      // Restore the locks first, without waiting for a pop. That brings the consumer offsets up to date with the rows.
      // Removing a finished row before then would lose its acks.
      maintain: (now) => restore() && this.maintain(now),
      file: {
        read: () => rowsOf(file.read()?.['table'] as OrderInfoTable | undefined),
        write: (rows) => file.save({ table: tableOf(rows) }),
      },
    });
  }

  append(queue: GroupQueue, batch: OrderedBatch | undefined): number | string {
    const row = batch === undefined ? null : { ...batch.toJson(), g: generationOf(this.deps, queue) };
    const key = keyOf(queue.topic, queue.group, queue.queueId);
    const end = this.journal.append(key, row);
    if (typeof end === 'number') this.appended.set(key, end);
    return end;
  }

  /** The {@link lockBytes} of a row; 0 if there is none. */
  bytesOf(key: string): number {
    const row = this.journal.rows.get(key);
    return row === undefined ? 0 : lockBytes(key, row.o.length, row.a ?? '');
  }

  inherited(): LockedQueue[] | undefined {
    if (!this.journal.isLeading) return undefined;
    const nowMs = this.deps.host.clock.wallMs();
    return [...this.current()].filter(
      (queue) =>
        !this.isExpired(queue, nowMs) &&
        queue.batch.end <= this.deps.store.maxOffsetInQueue(queue.topic, queue.queueId),
    );
  }

  /** Commit log offset of the oldest unacked message, ignoring abandoned locks; Infinity if there is none. */
  lowestLogOffset(): number {
    const { store } = this.deps;
    if (!this.journal.catchUp()) return 0;
    const logOffsets = store.reads.map(this.unacked(), ({ topic, queueId, offset, end }) => {
      const next = Math.max(offset, store.minOffsetInQueue(topic, queueId));
      return next < end ? store.logOffsetOf(topic, queueId, next) : Infinity;
    });
    return logOffsets.reduce((a, b) => Math.min(a, b), Infinity);
  }

  /** The unacked queue offsets of each lock that is not abandoned. */
  unacked(): { topic: string; queueId: number; offset: number; end: number }[] {
    const { host, offsets } = this.deps;
    const nowMs = host.clock.wallMs();
    return [...this.current()].flatMap(({ topic, group, queueId, batch }) => {
      const offset = Math.max(batch.next, offsets.query(topic, group, queueId) ?? 0);
      const isNeeded = offset < batch.end && nowMs - batch.expiresMs(nowMs) <= KEEP_MS;
      return isNeeded ? [{ topic, queueId, offset, end: batch.end }] : [];
    });
  }

  /** The rows that no deletion or offset reset has invalidated. */
  private *current(keys: Iterable<string> = this.journal.rows.keys()): Iterable<LockedQueue> {
    for (const key of keys) {
      const row = this.journal.rows.get(key);
      const queue = queueOf(key);
      if (row !== undefined && (row.g ?? -1) >= generationOf(this.deps, queue)) {
        yield { ...queue, batch: OrderedBatch.fromJson(row) as OrderedBatch };
      }
    }
  }

  private isExpired({ topic, group, queueId, batch }: LockedQueue, nowMs: number): boolean {
    const isBehind = (this.deps.offsets.query(topic, group, queueId) ?? -1) < batch.next;
    return nowMs - batch.expiresMs(nowMs) > (isBehind || batch.next === batch.end ? OFFSET_LAG_MS : KEEP_MS);
  }

  /** Only the master removes and corrects rows, so that a wrong clock on a slave drops no lock. */
  private maintain({ wallMs }: Now): void {
    const { store, offsets } = this.deps;
    const { journal, appended } = this;
    if (!journal.catchUp()) return;
    for (const [key, end] of appended) {
      if (end <= store.dispatchedOffset() || end > store.log.maxOffset()) appended.delete(key);
    }

    // An unfinished batch is kept for a day after it expires. A fully acknowledged batch is kept only until the slaves
    // have copied the consumer offset, because until then its row is their only record of the acks.
    const isObsolete = (queue: LockedQueue): boolean =>
      queue.batch.next < queue.batch.end
        ? wallMs - queue.batch.expiresMs(wallMs) > KEEP_MS
        : wallMs - queue.batch.expiresMs(wallMs) > OFFSET_LAG_MS ||
          (offsets.query(queue.topic, queue.group, queue.queueId) ?? -1) < queue.batch.next;
    if (this.unchecked.length === 0) this.unchecked = [...journal.rows.keys()];
    for (const key of this.unchecked.splice(0, MAX_CHECKED)) {
      if (!journal.rows.has(key) || appended.has(key)) continue;
      const [queue] = this.current([key]);
      if (queue === undefined || isObsolete(queue)) this.append(queueOf(key), undefined);
      else this.noticeFutureStart(queue, wallMs);
    }

    this.bytes = 0;
    for (const key of journal.rows.keys()) this.bytes += this.bytesOf(key);
  }

  /**
   * Logs that a lock starts in the future (decision 17). If it was taken while a clock was ahead, and its group never
   * returns, it would otherwise stop retention until the wrong time arrives.
   */
  private noticeFutureStart(queue: LockedQueue, wallMs: number): void {
    const { batch } = queue;
    if (batch.next < batch.end && batch.noticeFutureStart(wallMs)) this.append(queue, batch);
  }
}

/** Malformed rows are ignored. */
const rowsOf = (table: OrderInfoTable = {}): [string, Row][] =>
  Object.entries(table)
    .flatMap(([key, queues]) => Object.entries(queues ?? {}).map(([id, row]): [string, Row] => [`${key}@${id}`, row]))
    .filter(([, row]) => OrderedBatch.fromJson(row ?? {}) !== undefined);

function tableOf(rows: Iterable<readonly [string, Row]>): OrderInfoTable {
  const table: OrderInfoTable = {};
  for (const [key, row] of rows) {
    const { topic, group, queueId } = queueOf(key);
    const name = `${topic}@${group}`;
    table[name] ??= {};
    table[name][queueId] = row;
  }
  return table;
}

function queueOf(key: string): GroupQueue {
  const beforeQueueId = key.lastIndexOf('@');
  const { topic, group } = splitTopicGroup(key.slice(0, beforeQueueId));
  return { topic, group, queueId: Number(key.slice(beforeQueueId + 1)) };
}
