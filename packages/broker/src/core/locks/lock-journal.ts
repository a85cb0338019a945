import type { MessageStore } from '@batonmq/broker-store';
import { textOf, type Cancel, type Host } from '@batonmq/host';
import { decodeMessages } from '@batonmq/message';

const TAIL_MS = 100;
const RECORDS_PER_TICK = 512;
const READ_BYTES = 1 << 20;
const NOWHERE = { host: '127.0.0.1', port: 0 };

export interface LockSnapshot<Row> {
  /** Queue offset of the first record that `rows` does not reflect. */
  readonly position: number;
  readonly rows: readonly (readonly [key: string, row: Row])[];
}

/**
 * Replicates a table of consumer locks through the commit log. The master appends each changed row to a system topic,
 * as JSON `[key, row | null]`, and every replica applies the confirmed records to `rows`.
 */
export class LockJournal<Row> {
  /** The owner removes rows that have expired. */
  readonly rows = new Map<string, Row>();
  private position = 0;
  /** Commit log offset of the last applied record. */
  private appliedAt = -1;
  private savedPosition = 0;
  private unsaved: (LockSnapshot<Row> & { readonly appliedAt: number }) | undefined;
  private cancelTail: Cancel | undefined;
  private subscriptions: Cancel[] = [];
  private write: (snapshot: LockSnapshot<Row>) => void = () => {};

  /** @param parse validates a row; undefined removes it */
  constructor(
    private readonly host: Pick<Host, 'clock' | 'timers' | 'log'>,
    private readonly store: MessageStore,
    private readonly topic: string,
    private readonly parse: (json: unknown) => Row | undefined,
  ) {}

  /** Call once the store is running. @param write durably replaces the saved snapshot */
  start(snapshot: LockSnapshot<unknown> | undefined, write: (snapshot: LockSnapshot<Row>) => void): void {
    const { store } = this;
    this.write = write;
    this.position = this.savedPosition = snapshot?.position ?? 0;
    for (const [key, json] of snapshot?.rows ?? []) this.set(key, json);
    this.subscriptions = [
      store.onArrival((topic) => topic === this.topic && this.tailAfter(TAIL_MS)),
      store.beforeTruncate((offset) => this.discardSnapshotAbove(store.queueOffsetAt(this.topic, 0, offset))),
      store.onTruncate(() => this.rewindIfAhead()),
    ];
    this.discardSnapshotAbove(store.recoveredEndOfQueue(this.topic, 0));
    this.rewindIfAhead();
    this.tailAfter(0);
  }

  /** Cancels the journal's subscriptions and stops following the log. */
  stop(): void {
    for (const cancel of this.subscriptions.splice(0)) cancel();
    this.cancelTail?.();
  }

  /** @returns the log end offset of the record, or why it was not stored */
  append(key: string, row: Row | null): number | string {
    const { status, endOffset, reason } = this.store.put({
      topic: this.topic,
      queueId: 0,
      flag: 0,
      sysFlag: 0,
      bornTimestamp: this.host.clock.wallMs(),
      bornHost: NOWHERE,
      reconsumeTimes: 0,
      preparedTransactionOffset: 0,
      body: Buffer.from(JSON.stringify([key, row])),
      properties: '',
    });
    return status === 'PUT_OK' ? endOffset : (reason ?? status);
  }

  /** Applies a bounded number of records. @returns whether `rows` now reflects the log up to `logEnd` */
  catchUp(logEnd = 0): boolean {
    const { store, topic } = this;
    for (let count = 0; this.position < store.maxOffsetInQueue(topic, 0);) {
      if (count >= RECORDS_PER_TICK) return false;
      const found = store.scan(topic, 0, this.position, RECORDS_PER_TICK, READ_BYTES);
      for (const { body, physicalOffset } of found.messages.flatMap(decodeMessages)) this.apply(body, physicalOffset);
      this.position = Math.max(this.position + 1, found.nextBeginOffset);
      count += Math.max(1, found.count);
    }
    return store.dispatchedOffset() >= logEnd;
  }

  /** Writes a snapshot that depends on no record past `safeEnd`. Under load that is the one taken by the previous call. */
  save(safeEnd: number): void {
    const { position, appliedAt } = this;
    if (position === this.savedPosition || this.store.isTruncating) return;
    if (this.unsaved === undefined || appliedAt < safeEnd) this.unsaved = { position, appliedAt, rows: [...this.rows] };
    if (this.unsaved.appliedAt >= safeEnd) return;
    this.write({ position: this.unsaved.position, rows: this.unsaved.rows });
    this.savedPosition = this.unsaved.position;
    this.unsaved = undefined;
  }

  private apply(body: Buffer, logOffset: number): void {
    this.appliedAt = logOffset;
    try {
      const [key, json] = JSON.parse(String(body)) as unknown[];
      this.set(String(key), json);
    } catch (error) {
      this.host.log.warn({ topic: this.topic, logOffset, error: textOf(error) }, 'skipping a malformed lock record');
    }
  }

  private set(key: string, json: unknown): void {
    const row = json === null ? undefined : this.parse(json);
    if (row === undefined) this.rows.delete(key);
    else this.rows.set(key, row);
  }

  /** After a crash, a snapshot past the end of the queue would hide the records that reuse its offsets. */
  private discardSnapshotAbove(queueEnd: number): void {
    if (this.savedPosition <= queueEnd) return;
    this.write({ position: 0, rows: [] });
    this.savedPosition = 0;
  }

  /** Rebuilds the table if the log has lost records that were applied. */
  private rewindIfAhead(): void {
    if (this.position <= this.store.maxOffsetInQueue(this.topic, 0)) return;
    this.rows.clear();
    this.position = 0;
    this.appliedAt = -1;
    this.unsaved = undefined;
    this.tailAfter(0);
  }

  private tailAfter(delayMs: number): void {
    this.cancelTail ??= this.host.timers.after(delayMs, () => {
      this.cancelTail = undefined;
      try {
        if (!this.catchUp()) this.tailAfter(0);
      } catch (error) {
        this.host.log.error({ topic: this.topic, error: textOf(error) }, 'failed to read lock records');
      }
    });
  }
}
