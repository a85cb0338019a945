import { MAGIC_V1 } from '@batonmq/message';

/** A stored record of the topic `T`. */
export function recordOf(body: Buffer, properties: string): Buffer {
  const tail = Buffer.from(`\u0001T00${properties}`);
  tail.writeUInt16BE(properties.length, 2);
  const record = Buffer.concat([Buffer.alloc(88), body, tail]);
  record.writeInt32BE(record.length, 0);
  record.writeInt32BE(MAGIC_V1, 4);
  record.writeInt32BE(body.length, 84);
  return record;
}
