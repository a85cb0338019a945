import { SYS_FLAG, MAGIC_V2, readInt64, storeTimestampPosition } from '@batonmq/message';
import type { RecordReader } from './record-reader';

/** Up to the body, with two IPv6 hosts. */
const HEAD_BYTES = 112;
/** With its length. */
const MAX_TOPIC_BYTES = 257;
/** A smaller record is cheaper to read whole. */
const MIN_RECORD_BYTES = 4096;

/**
 * Reads the position of a large record in its queue, without reading the body. Nothing is verified.
 * @returns undefined for a small or malformed record
 */
export function claimedPosition(
  reader: RecordReader,
  phy: number,
): [topic: string, queueId: number, queueOffset: number] | undefined {
  const read = (at: number, size: number): Buffer | undefined =>
    reader.seek(phy + at, size) ? reader.bytes.subarray(reader.start, reader.start + size) : undefined;
  reader.begin();
  reader.expectGap(Infinity);
  const head = read(0, HEAD_BYTES);
  if (head === undefined || head.readInt32BE(0) < MIN_RECORD_BYTES) return undefined;
  const size = head.readInt32BE(0);
  const queueId = head.readInt32BE(12);
  const queueOffset = readInt64(head, 20);
  const lengthBytes = head.readInt32BE(4) === MAGIC_V2 ? 2 : 1;
  const sysFlag = head.readInt32BE(36);
  const bodyStart = storeTimestampPosition(sysFlag) + ((sysFlag & SYS_FLAG.storeHostV6) === 0 ? 32 : 44);
  const bodyEnd = bodyStart + head.readUInt32BE(bodyStart - 4);
  const tail = read(bodyEnd, Math.min(MAX_TOPIC_BYTES, size - bodyEnd));
  if (tail === undefined || tail.length < lengthBytes) return undefined;
  return [tail.toString('utf8', lengthBytes, lengthBytes + tail.readUIntBE(0, lengthBytes)), queueId, queueOffset];
}
