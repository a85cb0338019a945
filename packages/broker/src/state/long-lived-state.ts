import type { MessageStore, RetentionHold } from '@batonmq/broker-store';
import { codeOf, errorFields, type Cancel, type Logger, type Timers } from '@batonmq/host';
import type { StoredMessage } from '@batonmq/message';
import { isSystemRecord } from '../core/records/record-marks';
import { LogReader, endOf } from './log-reader';

/**
 * State that is still needed after retention has deleted the records that it came from, such as the table of topics.
 * The log cannot rebuild such state. Unlike a `StateMachine`, it therefore keeps its own files, and must undo truncated
 * records itself.
 */
export interface LongLivedState extends Pick<RetentionHold, 'refresh' | 'yieldsToFullDisk' | 'yieldsToForcedCleaning'> {
  /** In kebab case. */
  readonly name: string;
  readonly input?: OrderedInput;
  /**
   * Durably forgets whatever came from the log at or after a commit log offset. Called before a truncation, which is
   * abandoned if this fails, and again after it.
   */
  rewind?(offset: number): void;
  /** The commit log offset from which retention must keep the log; Infinity if none is needed. */
  neededFrom?(): number;
  /**
   * Whether this replica should not join the SyncStateSet yet, because it would serve late as master. Must be cheap.
   */
  isBehind?(): boolean;
  /** Equal on replicas that have dispatched the same log; undefined while that does not hold. */
  digest?(): number | undefined;
}

/**
 * A system topic whose records are applied during dispatch. A record therefore takes effect after the messages that
 * precede it in the log, and before those that follow it, at the same point on every replica.
 */
export interface OrderedInput {
  readonly topic: string;
  /** Whether `apply` authenticates records itself. Otherwise it gets only those made by `systemRecord`. */
  readonly isEncrypted?: boolean;
  /** The commit log offset of the first record to apply; undefined to apply none for now. */
  from(): number | undefined;
  /** If it throws, the next `catchUp` repeats it. */
  apply(record: StoredMessage): void;
  /** Called after one or more records. */
  applied?(): void;
}

const REPAIR_POLL_MS = 100;

/** Reads the input of a long-lived state. */
export class InputReader {
  /** The end of the last record that was read, valid or not. */
  private readTo = 0;
  private cancelRetry: Cancel = () => {};

  constructor(
    private readonly deps: { readonly store: MessageStore; readonly log: Logger; readonly timers: Timers },
    private readonly input: OrderedInput,
  ) {}

  /** The commit log offset of the first dispatched record that is not applied; Infinity if there is none. */
  get nextOffset(): number {
    return this.open()?.nextOffset ?? Infinity;
  }

  /**
   * Applies all dispatched records. At a damaged record it stops and polls for the repair, because skipping the record
   * would leave this replica with another state than the others.
   * @throws HostError; what `apply` throws
   */
  catchUp(): void {
    const { input, readTo } = this;
    const from = this.from();
    const apply = (record: StoredMessage): void => {
      const { topic, physicalOffset: offset } = record;
      if (offset < (from ?? Infinity)) return;
      if (input.isEncrypted === true || isSystemRecord(record)) input.apply(record);
      else this.deps.log.warn({ topic, offset }, 'ignoring a record that a client wrote to a system topic');
      this.readTo = endOf(record);
    };
    this.cancelRetry();
    try {
      for (const reader = this.open(); reader?.take(apply) === true;);
    } catch (error) {
      if (codeOf(error) !== 'RECORD_DAMAGED') throw error;
      this.cancelRetry = this.deps.timers.after(REPAIR_POLL_MS, () => this.retry());
    }
    if (this.readTo > readTo) input.applied?.();
  }

  stop(): void {
    this.cancelRetry();
  }

  private retry(): void {
    try {
      this.catchUp();
    } catch (error) {
      this.deps.log.error({ topic: this.input.topic, ...errorFields(error) }, 'failed to apply a record');
    }
  }

  /** Makes the next `catchUp` start at `OrderedInput.from`. */
  restart(): void {
    this.readTo = 0;
  }

  private from(): number | undefined {
    const from = this.input.from();
    return from === undefined ? undefined : Math.max(from, this.readTo);
  }

  private open(): LogReader | undefined {
    const from = this.from();
    return from === undefined ? undefined : new LogReader(this.deps.store, [this.input.topic], from);
  }
}
