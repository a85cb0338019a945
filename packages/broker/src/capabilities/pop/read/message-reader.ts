import type { MessageFilter, MessageStore } from '@batonmq/broker-store';
import { type GetResult, filterBudget, skipCost } from '@batonmq/broker-store/internals';
import type { Checksums } from '@batonmq/host';
import {
  RecordHeader,
  SYS_FLAG,
  withoutProperty,
  LMQ_PREFIX,
  lmqOffsetOf,
  propertiesOf,
  readInt64,
  readdressed,
  splitRecord,
  withEditedProperties,
  writeInt64,
} from '@batonmq/message';
import { recordsOf } from './pop-accumulator';

export type QueueReader = Pick<MessageStore, 'getMessages' | 'minOffsetInQueue' | 'maxOffsetInQueue'>;

/** `storedBytes`: the {@link splitCost} of extracting the messages, if they are not the stored records. */
export type MessagesRead = GetResult & { readonly storedBytes?: number };

const QUEUE_OFFSET_AT = 20;
const SYS_FLAG_AT = 36;
const HANDLE_PROPERTY = Buffer.from('POP_CK\u0001');

/** Stepping over a message in an inner batch takes about as long as reading this much. */
const BYTES_PER_STEP = 256;
/** Each read decodes the batch's own properties, which no message in it is charged for. */
const BYTES_PER_PROPERTY_BYTE = 32;

/** The work of extracting any message from these records, as a number of bytes read. */
function splitCost({ bytes, count, chunks }: Pick<GetResult, 'bytes' | 'count' | 'chunks'>): number {
  let cost = bytes + count * BYTES_PER_STEP;
  const header = new RecordHeader();
  for (const records of chunks) {
    for (const { at, size } of recordsOf(records)) {
      if (isInnerBatch(records, at) && header.read(records, at, at + size) > 0) {
        // Stored handles are removed before their messages are weighed.
        const hasHandles = records.subarray(at, at + size).includes(HANDLE_PROPERTY);
        cost += BYTES_PER_PROPERTY_BYTE * (hasHandles ? size : header.propertiesEnd - header.propertiesStart);
      }
    }
  }
  return cost;
}

const isInnerBatch = (bytes: Buffer, at: number): boolean =>
  (bytes.readInt32BE(at + SYS_FLAG_AT) & SYS_FLAG.innerBatch) !== 0;

/**
 * Reads every type of queue as one record per message, addressed by the queue that was read, which is what handles and
 * checkpoints refer to. Splits inner batches, readdresses LMQ records and removes stored receipt handles, which clients
 * would use in place of the real one.
 */
export class MessageReader implements QueueReader {
  constructor(
    private readonly source: QueueReader,
    private readonly checksums: Checksums,
    /** For a caller that uses only some of the messages, and removes the handles of those. */
    private readonly keepsHandles = false,
  ) {}

  minOffsetInQueue(topic: string, queueId: number): number {
    return this.source.minOffsetInQueue(topic, queueId);
  }

  maxOffsetInQueue(topic: string, queueId: number): number {
    return this.source.maxOffsetInQueue(topic, queueId);
  }

  getMessages(
    topic: string,
    queueId: number,
    offset: number,
    maxCount: number,
    maxBytes: number,
    filter?: MessageFilter,
  ): MessagesRead {
    const isLmq = topic.startsWith(LMQ_PREFIX);
    const found = this.source.getMessages(topic, queueId, offset, maxCount, maxBytes, forStoredRecords(filter, isLmq));
    if (!isLmq && !found.chunks.some(needsRewrite)) return found;

    const messages: Buffer[] = [];
    let { nextBeginOffset } = found;
    let rejectedBytes = 0;
    const isSpent = filterBudget(filter);
    for (const record of this.rewrite(topic, offset, found.chunks)) {
      if (messages.length >= Math.max(1, maxCount) || isSpent(rejectedBytes)) {
        nextBeginOffset = readInt64(record, QUEUE_OFFSET_AT);
        break;
      }
      if (filter?.matchesMessage?.(record, 0) !== false) messages.push(record);
      else rejectedBytes += skipCost(record.length);
    }

    const bytes = messages.reduce((sum, { length }) => sum + length, 0);
    const skippedBytes = (found.skippedBytes ?? 0) + Math.max(rejectedBytes, found.bytes - bytes);
    return {
      ...found,
      chunks: messages,
      count: messages.length,
      bytes,
      skippedBytes,
      nextBeginOffset,
      storedBytes: splitCost(found),
    };
  }

  private *rewrite(topic: string, from: number, buffers: readonly Buffer[]): Generator<Buffer> {
    for (const bytes of buffers) {
      for (const { at, size } of recordsOf(bytes)) {
        const record = bytes.subarray(at, at + size);
        const lmqOffset = topic.startsWith(LMQ_PREFIX) ? lmqOffsetOf(propertiesOf(record), topic) : undefined;
        const singles =
          lmqOffset === undefined ? splitRecord(record, this.checksums, from) : [inLmq(record, topic, lmqOffset)];
        for (const single of singles) {
          yield !this.keepsHandles && single.includes(HANDLE_PROPERTY)
            ? withEditedProperties(single, (text) => withoutProperty(text, 'POP_CK'))
            : single;
        }
      }
    }
  }
}

function needsRewrite(bytes: Buffer): boolean {
  for (const { at } of recordsOf(bytes)) if (isInnerBatch(bytes, at)) return true;
  return bytes.includes(HANDLE_PROPERTY);
}

function inLmq(record: Buffer, lmq: string, offset: number): Buffer {
  const copy = readdressed(record, lmq, 0);
  writeInt64(copy, offset, QUEUE_OFFSET_AT);
  return copy;
}

/** Lets through the records that can only be matched after they are rewritten. */
function forStoredRecords(filter: MessageFilter | undefined, isLmq: boolean): MessageFilter | undefined {
  if (filter?.matchesMessage === undefined) return filter;
  return {
    ...(filter.matchesTags && { matchesTags: (tagsCode) => filter.matchesTags?.(tagsCode) !== false }),
    work: filter.work,
    matchesMessage: (bytes, at) => isLmq || isInnerBatch(bytes, at) || filter.matchesMessage?.(bytes, at) !== false,
  };
}
