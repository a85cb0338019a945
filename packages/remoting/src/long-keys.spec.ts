import { encodeFrame, FrameReader } from './frame';
import { readJson } from './json';

const FITS = 'k'.repeat(16_383);
const LONG = 'k'.repeat(16_384);
const ALLOWED = { a: `${LONG}":\\`, [FITS]: ':' };

it('rejects long names in a body, but not long values', () => {
  const read = (value: object): unknown => readJson(Buffer.from(JSON.stringify(value)));
  expect(read(ALLOWED)).toEqual(ALLOWED);
  expect(() => read({ a: '"', [LONG]: '' })).toThrow('16383 characters');
});

it.each(['JSON', 'ROCKETMQ'] as const)('rejects long, numeric and too many names in a %s header', (serializeType) => {
  const read = (header: Record<string, string>) => () => {
    const reader = new FrameReader();
    encodeFrame({ code: 1, opaque: 1, flag: 0, header, serializeType }, (bytes) => reader.push(bytes, () => {}));
  };
  expect(read(ALLOWED)).not.toThrow();
  const fields = (length: number) => Object.fromEntries(Array.from({ length }, (_, at) => [`f${at}`, '",[{']));
  expect(read(fields(240))).not.toThrow();
  expect(read(fields(257))).toThrow('more than 256');
  for (const name of [LONG, '1023']) {
    expect(read({ [name]: 'v' })).toThrow(expect.objectContaining({ code: 'HEADER_MALFORMED' }));
  }
});
