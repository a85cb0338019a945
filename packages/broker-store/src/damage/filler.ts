import type { Checksums } from '@batonmq/host';
import { MAGIC_V1, SYS_FLAG, writeInt64 } from '@batonmq/message';

const TOPIC = Buffer.from('-');
const BODY_AT = 88;
/** No record with a topic is smaller, so any damaged record can be replaced. */
export const MIN_FILLER_BYTES = 92;

/**
 * A record that takes the place of damage that was given up. It is a rolled-back message with a body of zeros, which
 * RocketMQ too neither queues nor indexes, so the log stays valid and can be replicated.
 */
export function filler(checksums: Pick<Checksums, 'crc32'>, offset: number, size: number, timestamp: number): Buffer {
  const record = Buffer.alloc(size);
  const bodyEnd = BODY_AT + size - MIN_FILLER_BYTES;
  record.writeInt32BE(size, 0);
  record.writeInt32BE(MAGIC_V1, 4);
  record.writeInt32BE(checksums.crc32(record.subarray(BODY_AT, bodyEnd)) & 0x7fff_ffff, 8);
  writeInt64(record, offset, 28);
  record.writeInt32BE(SYS_FLAG.transactionRollback, 36);
  writeInt64(record, timestamp, 56);
  record.writeInt32BE(bodyEnd - BODY_AT, BODY_AT - 4);
  record.writeUInt8(TOPIC.length, bodyEnd);
  TOPIC.copy(record, bodyEnd + 1);
  return record;
}

/** Whether these bytes, which are one valid record, are a filler. */
export function isFiller(record: Buffer): boolean {
  const isRolledBack = record.readInt32BE(36) === SYS_FLAG.transactionRollback;
  return isRolledBack && record.readInt32BE(BODY_AT - 4) === record.length - MIN_FILLER_BYTES;
}
