import { nodeCompression, runToCompletion } from '@batonmq/host/internals';
import { decompressStart } from './decompress-body';

const inflate = jest.fn(nodeCompression.inflate);
const startOf = (sysFlag: number, body: Buffer): string | undefined =>
  runToCompletion(decompressStart({ sysFlag, body }, { inflate }, 200))?.toString();

it('inflates little more than the start of a zlib stream', () => {
  expect(startOf(1, nodeCompression.deflate(Buffer.alloc(8 << 20, 'a')))).toBe('a'.repeat(200));
  expect(inflate.mock.results.reduce((sum, { value }) => sum + (value as Buffer).length, 0)).toBeLessThan(100_000);
});

it.each([
  ['an LZ4 match', 0x101, '04224d18604082' + '080000001f610100ffffff00' + '00000000'],
  ['a ZSTD run', 0x201, '28b52ffd0058' + '02001061' + '03001061'],
])('stops within %s', (_name, sysFlag, hex) => {
  expect(startOf(sysFlag, Buffer.from(hex, 'hex'))).toBe('a'.repeat(200));
});

it('returns a short body whole, and nothing of a corrupt one', () => {
  expect(startOf(1, nodeCompression.deflate(Buffer.from('short')))).toBe('short');
  for (const sysFlag of [1, 0x101, 0x201]) expect(startOf(sysFlag, Buffer.from('not compressed'))).toBeUndefined();
});
