import { LockJournal } from '@batonmq/broker';
import type { MessageStore } from '@batonmq/broker-store';
import type { Host } from '@batonmq/host';
import { SYSTEM_PREFIX } from '@batonmq/message';
import { generationOf, type GroupQueue, type History } from '../history';
import { keyOf, type GroupOffsets } from '../in-flight/in-flight-batches';
import { nonNegativeInteger } from '../records/check-point';
import { OrderedBatch, type OrderedBatchJson } from './ordered-batch';
import type { BatchLog, LockedQueue } from './ordered-queues';

export const ORDER_INFO_TOPIC = `${SYSTEM_PREFIX}POP_ORDER_INFO`;

/** @source ConsumerOrderInfoManager.CLEAN_SPAN_FROM_LAST */
const KEEP_MS = 24 * 3600 * 1000;
/** Consumer offsets catch up with a batch within this time. One that is still behind was moved back. */
const OFFSET_LAG_MS = 60_000;

/** `g` is the queue's generation; see {@link generationOf}. */
type Row = OrderedBatchJson & { readonly g?: number };

/** consumerOrderInfo.json: by `topic@group`, then by queue. Java brokers ignore `batonPosition`. */
export interface OrderInfoJson {
  readonly table: Record<string, Record<string, Row>>;
  readonly batonPosition: number;
}

interface Deps extends History {
  readonly host: Pick<Host, 'clock' | 'timers' | 'log'>;
  readonly store: MessageStore;
  readonly offsets: GroupOffsets & History['offsets'];
}

/** The replicated copy of the FIFO locks, on every replica. consumerOrderInfo.json is its snapshot. */
export class OrderInfo implements BatchLog {
  private readonly journal: LockJournal<Row>;
  /** The log end when this broker became master; Infinity on a slave. */
  private inheritedEnd = Infinity;

  constructor(private readonly deps: Deps) {
    this.journal = new LockJournal(
      deps.host,
      deps.store,
      ORDER_INFO_TOPIC,
      (json) => OrderedBatch.fromJson(json ?? {}) && (json as Row),
    );
  }

  /**
   * @param json the content of the snapshot file; malformed rows are ignored
   * @param write durably replaces that content
   */
  start(json: unknown, write: (json: OrderInfoJson) => void): void {
    const { table, batonPosition } = (json ?? {}) as Partial<OrderInfoJson>;
    const rows = Object.entries(table ?? {}).flatMap(([key, queues]) =>
      Object.entries(queues ?? {}).map(([queueId, row]) => [`${key}@${queueId}`, row] as const),
    );
    this.journal.start({ position: nonNegativeInteger(batonPosition) ?? 0, rows }, (snapshot) => {
      const table: OrderInfoJson['table'] = {};
      for (const [key, row] of snapshot.rows) {
        const { topic, group, queueId } = queueOf(key);
        (table[`${topic}@${group}`] ??= {})[queueId] = row;
      }
      write({ table, batonPosition: snapshot.position });
    });
  }

  stop(): void {
    this.journal.stop();
    this.journal.catchUp();
  }

  lead(): void {
    this.inheritedEnd = this.deps.store.log.maxOffset();
  }

  follow(): void {
    this.inheritedEnd = Infinity;
  }

  append(queue: GroupQueue, batch: OrderedBatch | undefined): number | string {
    const row = batch === undefined ? null : { ...batch.toJson(), g: generationOf(this.deps, queue) };
    return this.journal.append(keyOf(queue.topic, queue.group, queue.queueId), row);
  }

  inherited(): LockedQueue[] | undefined {
    if (!this.journal.catchUp(this.inheritedEnd)) return undefined;
    return this.prune(true).filter(
      ({ topic, queueId, batch }) => batch.end <= this.deps.store.maxOffsetInQueue(topic, queueId),
    );
  }

  /** Commit log offset of the oldest unacked message, ignoring abandoned locks; Infinity if there is none. */
  lowestLogOffset(): number {
    const { host, store, offsets } = this.deps;
    if (!this.journal.catchUp()) return 0;
    let lowest = Infinity;
    for (const { topic, group, queueId, batch } of this.prune(false)) {
      const next = Math.max(
        batch.next,
        offsets.query(topic, group, queueId) ?? 0,
        store.minOffsetInQueue(topic, queueId),
      );
      if (next < batch.end && host.clock.wallMs() - batch.expiresMs <= KEEP_MS)
        lowest = Math.min(lowest, store.logOffsetOf(topic, queueId, next));
    }
    return lowest;
  }

  save(safeEnd: number): void {
    this.prune(false);
    this.journal.save(safeEnd);
  }

  /**
   * Removes the rows that are obsolete.
   * @param byAge only at a takeover, so that a wrong clock on a slave drops no lock
   * @returns the others
   */
  private prune(byAge: boolean): LockedQueue[] {
    const { host, offsets } = this.deps;
    const now = host.clock.wallMs();
    const kept: LockedQueue[] = [];
    for (const [key, row] of this.journal.rows) {
      const queue = queueOf(key);
      const batch = OrderedBatch.fromJson(row) as OrderedBatch;
      const committed = offsets.query(queue.topic, queue.group, queue.queueId) ?? -1;
      const isExpired = byAge && now - batch.expiresMs > (committed < batch.next ? OFFSET_LAG_MS : KEEP_MS);
      const isDone = batch.next === batch.end && committed >= batch.end;
      if (isExpired || isDone || (row.g ?? -1) < generationOf(this.deps, queue)) this.journal.rows.delete(key);
      else kept.push({ ...queue, batch });
    }
    return kept;
  }
}

function queueOf(key: string): GroupQueue {
  const parts = key.split('@');
  const [group = '', queueId] = parts.splice(-2);
  return { topic: parts.join('@'), group, queueId: Number(queueId) };
}
