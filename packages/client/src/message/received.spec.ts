import { nodeCompression } from '@batonmq/host/internals';
import { RecordEncoder, encodeBatch } from '@batonmq/message';
import { decodeLazily, type Buffered } from './buffered';
import { deliveryOf, readDeliveries } from './received';

const MIB = 1024 * 1024;
const COMPRESSED = 0x1;
const INNER_BATCH = 0xc0;

function record(sysFlag: number, body: Buffer): Buffer {
  const host = Buffer.alloc(8);
  const encoder = new RecordEncoder(host);
  const bytes = Buffer.alloc(encoder.measure(Buffer.from('orders'), false, host, body, 0, body.length, ''));
  const envelope = { queueId: 0, sysFlag, bornTimestamp: 1, reconsumeTimes: 0, preparedTransactionOffset: 0 };
  encoder.write(bytes, new DataView(bytes.buffer, bytes.byteOffset), 0, envelope, 0, host, 0, 7, 0, 1);
  return bytes;
}

const [small, large] = [3, 5].map((size) => nodeCompression.deflate(Buffer.alloc(size * MIB), 1)) as [Buffer, Buffer];

const decompressed = (records: Buffer[], budgetBytes?: number): boolean[] =>
  readDeliveries(Buffer.concat(records), 'broker-a', nodeCompression, budgetBytes).map(
    ({ sysFlag }) => (sysFlag & COMPRESSED) === 0,
  );

it('the messages of a batch share one decompression limit', () => {
  const batch = record(COMPRESSED | INNER_BATCH, encodeBatch(Array(14).fill({ body: large, properties: '' })));
  expect(decompressed([batch, record(COMPRESSED, large)])).toEqual([...Array(12).fill(true), false, false, true]);
});

it('beyond the budget, only bodies of the usual size are decompressed', () => {
  const records = [large, large, small].map((body) => record(COMPRESSED, body));
  expect(decompressed(records, 6 * MIB)).toEqual([true, false, true]);
});

it.each([-22, -1, 1])('an inner batch with a properties length of %i is delivered as it is', (length) => {
  const body = encodeBatch([{ body: Buffer.alloc(0), properties: '' }]);
  body.writeInt16BE(length, 20);
  expect(readDeliveries(record(INNER_BATCH, body), 'broker-a', nodeCompression)).toMatchObject([{ body }]);
});

it('a small message does not keep the whole network read in memory', () => {
  const response = record(0, Buffer.from('paid'));
  const read = Buffer.concat([response], 1 << 16);
  const [delivery] = decodeLazily(read.subarray(0, response.length), 'broker-a', nodeCompression);
  expect([delivery?.body.toString(), delivery?.body.buffer.byteLength]).toEqual(['paid', response.length]);
});

it('builds plain objects that share no memory, from a message that stays as it was', () => {
  const [message] = [...decodeLazily(record(0, Buffer.from('paid')), 'broker-a', nodeCompression)] as [Buffered];
  const stored = { ...message, properties: 'KEYS\u0001a  b\u0002TAGS\u0001new\u0002', extra: { value: 7 } };
  const first = deliveryOf(stored);
  const json = JSON.stringify(first);
  expect({ ...first }).toMatchObject({ topic: 'orders', keys: ['a', 'b'], tags: 'new', attempt: 1, value: 7 });

  first.body.fill(0);
  (first.properties as Map<string, string>).clear();
  const second = deliveryOf(stored);
  expect([JSON.stringify(second), second.properties.size, second.body.buffer.byteLength]).toEqual([json, 2, 4]);
});
