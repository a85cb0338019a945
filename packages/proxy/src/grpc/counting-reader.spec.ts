import { Type, Writer } from 'protobufjs/light';
import { CountingReader } from './counting-reader';

const readerOf = (writer: Writer): CountingReader =>
  new CountingReader(Buffer.from(writer.finish()), 100, new Type('Empty'));

it.each(['stringVerify', 'int32s'] as const)('rejects an oversized value before %s decodes it', (method) => {
  const reader = readerOf(Writer.create().bytes(Buffer.alloc(13 << 20, 1)));
  expect(() => reader[method]()).toThrow('it has more than');
  expect(reader.pos).toBe(0);
});

it('accepts the most text in the widest characters', () => {
  expect(readerOf(Writer.create().string('单'.repeat(4 << 20))).stringVerify()).toHaveLength(4 << 20);
});

it('skips an unknown varint of ten bytes, but no longer one', () => {
  expect(readerOf(Writer.create().int64(-1)).skipType(0).pos).toBe(10);
  expect(() => new CountingReader(Buffer.alloc(20, 0x80).fill(0, 19), 100, new Type('Empty')).skipType(0)).toThrow(
    'invalid varint',
  );
});
