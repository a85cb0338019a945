import { ClientBatchReader, countBatch } from '../batch';
import { LMQ_PREFIX } from '../names';
import { PROPERTY } from '../properties/names';
import { propertyOf } from '../properties/text';
import { writeInt64 } from './int64';
import { RecordHeader, SYS_FLAG } from './layout';
import { propertiesOf } from './properties-of';

/** The offset of a message in the LMQ `lmq`; undefined if it was not dispatched there. */
export function lmqOffsetOf(properties: string, lmq: string): number | undefined {
  if (!lmq.startsWith(LMQ_PREFIX)) return undefined;
  const index = propertyOf(properties, PROPERTY.lmqNames)?.split(',').indexOf(lmq) ?? -1;
  const offset = Number(propertyOf(properties, PROPERTY.lmqOffsets)?.split(',')[index]);
  return Number.isSafeInteger(offset) ? offset : undefined;
}

/** Copies a complete record with `edit` applied to its properties. The result must not exceed 32,767 bytes. */
export function withEditedProperties(record: Buffer, edit: (properties: string) => string): Buffer {
  const header = new RecordHeader();
  header.read(record, 0, record.length);
  const properties = Buffer.from(edit(propertiesOf(record)));
  const copy = Buffer.concat([record.subarray(0, header.propertiesStart), properties]);
  copy.writeInt32BE(copy.length, 0);
  copy.writeUInt16BE(properties.length, header.topicEnd);
  return copy;
}

/** Copies a complete record with another topic, which must not be longer than 127 bytes. */
export function withTopic(record: Buffer, topic: string): Buffer {
  const header = new RecordHeader();
  header.read(record, 0, record.length);
  const name = Buffer.from(topic);
  const copy = Buffer.concat([record.subarray(0, header.topicStart), name, record.subarray(header.topicEnd)]);
  copy.writeInt32BE(copy.length, 0);
  copy.writeUIntBE(name.length, header.bodyEnd, header.topicStart - header.bodyEnd);
  return copy;
}

/**
 * Splits an inner batch (`queue.type=BatchCQ`) into one record per message, with consecutive queue offsets. Any other
 * record, and a malformed batch, is yielded unchanged.
 * @param from skips the messages of a batch below this queue offset
 */
export function* splitRecord(
  record: Buffer,
  checksums: { crc32(bytes: Buffer): number },
  from = 0,
): Generator<Buffer, void> {
  const header = new RecordHeader();
  const isBatch = header.read(record, 0, record.length) > 0 && (header.sysFlag & SYS_FLAG.innerBatch) !== 0;
  const batch = record.subarray(header.bodyStart, header.bodyEnd);
  if (!isBatch || countBatch(batch) === undefined) return yield record;
  const reader = new ClientBatchReader(batch);
  for (let offset = header.queueOffset; reader.next() === 'message'; offset++) {
    if (offset < from) continue;
    const body = batch.subarray(reader.bodyStart, reader.bodyEnd);
    const topic = record.subarray(header.bodyEnd, header.topicEnd);
    const properties = batch.subarray(reader.bodyEnd, reader.propertiesEnd);
    const single = Buffer.concat([record.subarray(0, header.bodyStart), body, topic, properties]);
    single.writeInt32BE(single.length, 0);
    single.writeInt32BE(checksums.crc32(body) & 0x7fff_ffff, 8);
    single.writeInt32BE(reader.flag, 16);
    writeInt64(single, offset, 20);
    single.writeInt32BE(header.sysFlag & ~(SYS_FLAG.innerBatch | SYS_FLAG.needsUnwrap), 36);
    single.writeInt32BE(body.length, header.bodyStart - 4);
    yield single;
  }
}
