import { codeOf, textOf } from '@batonmq/host';
import type { StandardSchemaV1 } from '@standard-schema/spec';
import { parseValue } from '../message/json';
import type { Delivery } from '../message/received';
import { NonRetryableError, type Failure } from './retry-policy';

const MAX_MESSAGES = 1000;
const MAX_BYTES = 64 * 1024 * 1024;

/** A message that waits for the handler. */
export interface Entry {
  readonly message: Delivery & { readonly value?: unknown };
  /** Why its payload could not be parsed. */
  readonly invalid?: Error;
  /** A failure that the broker has not stored. The handler is not called before its retry is due. */
  readonly failure?: Failure;
  /** Never part of a batch. */
  readonly alone?: boolean;
}

/** Never rejects. An invalid payload is not retried, but a schema that throws is. */
export async function parsedEntry(message: Delivery, schema: StandardSchemaV1): Promise<Entry> {
  try {
    return { message: { ...message, value: await parseValue(message, schema) } };
  } catch (cause) {
    const ErrorType = codeOf(cause) === 'INVALID_PAYLOAD' ? NonRetryableError : Error;
    return { message, invalid: new ErrorType(textOf(cause), { cause }), alone: true };
  }
}

/** Buffers a queue's pulled messages and tracks the offset that is safe to commit. */
export class ProcessQueue {
  /** Set while an ordered consumer waits to retry a message. */
  isSuspended = false;
  private readonly waiting: Entry[] = [];
  /** The sizes of waiting and running messages, by ascending offset. */
  private readonly open = new Map<number, number>();
  private openBytes = 0;
  private wake: (() => void) | undefined;

  constructor(
    private next: number,
    private readonly maxMessages = MAX_MESSAGES,
  ) {}

  /** The next offset to pull. */
  get nextOffset(): number {
    return this.next;
  }

  /** All messages below this offset have been processed. */
  get commitOffset(): number {
    for (const offset of this.open.keys()) return offset;
    return this.next;
  }

  /** Number of waiting and running messages. */
  get count(): number {
    return this.open.size;
  }

  /** The next message to process, if any. */
  get head(): Delivery | undefined {
    return this.isSuspended ? undefined : this.waiting[0]?.message;
  }

  add(entries: readonly Entry[]): void {
    for (const entry of entries) {
      this.begin(entry.message.queueOffset, entry.message.body.length);
      this.waiting.push(entry);
    }
  }

  /** Removes up to `max` waiting messages of one topic; a retry queue holds several topics. */
  take(max: number): Entry[] {
    const first = this.waiting.shift();
    if (first === undefined) return [];
    const taken = [first];
    while (taken.length < max && !first.alone && !this.waiting[0]?.alone && this.head?.topic === first.message.topic) {
      taken.push(this.waiting.shift() as Entry);
    }
    return taken;
  }

  /** Returns taken messages to the front, for a retry. */
  putBack(entries: readonly Entry[]): void {
    this.waiting.unshift(...entries);
  }

  begin(offset: number, bytes: number): void {
    this.openBytes += bytes - (this.open.get(offset) ?? 0);
    this.open.set(offset, bytes);
  }

  end(offset: number): void {
    this.openBytes -= this.open.get(offset) ?? 0;
    this.open.delete(offset);
    if (!this.isFull()) this.release();
  }

  /** Advances the pull position, including past messages that were filtered out. */
  readTo(next: number): void {
    this.next = Math.max(this.next, next);
  }

  /** Flow control: waits while `maxMessages` or 64 MiB are unprocessed. */
  waitForCapacity(): Promise<void> | undefined {
    return this.isFull()
      ? new Promise((resolve) => {
          this.wake = resolve;
        })
      : undefined;
  }

  /** Wakes a reader that is waiting for capacity. */
  release(): void {
    this.wake?.();
    this.wake = undefined;
  }

  private isFull(): boolean {
    return this.open.size >= this.maxMessages || this.openBytes >= MAX_BYTES;
  }
}
