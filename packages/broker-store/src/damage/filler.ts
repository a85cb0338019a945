import type { Checksums } from '@batonmq/host';
import {
  SYS_FLAG,
  MAGIC_V1,
  MAGIC_V2,
  readInt64,
  takesQueueOffset,
  writeInt64,
  type RecordHeader,
} from '@batonmq/message';

const PREPARED_AT = 76;
const BODY_AT = 88;
/** In `preparedTransactionOffset`, which no request can set: the filler keeps the queue offset of a message. */
const KEEPS_PLACE = -0x4c4f5354;
/** No record with a topic is smaller, so any damaged record can be replaced. */
export const MIN_FILLER_BYTES = 92;

/** Where a message was. */
export interface Place {
  readonly topic: string;
  readonly queueId: number;
  readonly queueOffset: number;
}

/**
 * Builds a record that replaces damage that was given up. It is a rolled-back message with a body of zeros, which
 * neither BatonMQ nor RocketMQ delivers or indexes. The log is thereby valid again, and can be replicated and recovered
 * without a list of exceptions.
 * @param place the queue offset of the lost message. The filler gets a unit there, which reads skip. Otherwise a
 *   replica that rebuilds the queue from the log could give that offset to a new message.
 */
export function filler(
  checksums: Pick<Checksums, 'crc32'>,
  offset: number,
  size: number,
  timestamp: number,
  place?: Place,
): Buffer {
  const record = Buffer.alloc(size);
  const topic = Buffer.from(place?.topic ?? '-');
  const lengthBytes = topic.length > 127 ? 2 : 1;
  const bodyEnd = size - lengthBytes - topic.length - 2;
  record.writeInt32BE(size, 0);
  record.writeInt32BE(lengthBytes === 1 ? MAGIC_V1 : MAGIC_V2, 4);
  record.writeInt32BE(checksums.crc32(record.subarray(BODY_AT, bodyEnd)) & 0x7fff_ffff, 8);
  record.writeInt32BE(place?.queueId ?? 0, 12);
  writeInt64(record, place?.queueOffset ?? 0, 20);
  writeInt64(record, offset, 28);
  record.writeInt32BE(SYS_FLAG.transactionRollback, 36);
  writeInt64(record, timestamp, 56);
  writeInt64(record, place === undefined ? 0 : KEEPS_PLACE, PREPARED_AT);
  record.writeInt32BE(bodyEnd - BODY_AT, BODY_AT - 4);
  record.writeUIntBE(topic.length, bodyEnd, lengthBytes);
  topic.copy(record, bodyEnd + lengthBytes);
  return record;
}

/** Whether these bytes, which are one valid record, are a filler. */
export function isFiller(record: Buffer): boolean {
  if (record.readInt32BE(36) !== SYS_FLAG.transactionRollback) return false;
  return keepsPlace(record, 0) || record.readInt32BE(BODY_AT - 4) === record.length - MIN_FILLER_BYTES;
}

/** Whether a record has a unit in a queue. */
export function hasUnit(bytes: Buffer, { sysFlag, propertiesEnd, size }: RecordHeader): boolean {
  return (
    takesQueueOffset(sysFlag) || (sysFlag === SYS_FLAG.transactionRollback && keepsPlace(bytes, propertiesEnd - size))
  );
}

function keepsPlace(bytes: Buffer, at: number): boolean {
  return readInt64(bytes, at + PREPARED_AT) === KEEPS_PLACE;
}
