import { codeOf } from '@batonmq/host';
import { runToCompletion } from '@batonmq/host/internals';
import { ORDERS, ZSTD_ORDERS } from '../../test/orders';
import { decompressLz4 } from './lz4';
import { decompressZstd } from './zstd';

const MAX_BYTES = 1024 * 1024;
const hex = (text: string): Buffer => Buffer.from(text.replaceAll(' ', ''), 'hex');
const LZ4 = '04224d18 604000';
const ZSTD = '28b52ffd 00';
/** A ZSTD block with 32,512 matches of 3 bytes. */
const SHORT_MATCHES = '4c0000 00 ff0000 54 000000 01';

/** The decompressed text, or the error's code. */
function outcome(decompress: typeof decompressLz4, bytes: Buffer): string | undefined {
  try {
    return runToCompletion(decompress(bytes, MAX_BYTES)).toString();
  } catch (error) {
    return codeOf(error);
  }
}

describe('LZ4', () => {
  it.each([
    ['an overlapping match', `${LZ4} 06000000 2f 6162 0200 29 00000000`, 'ab'.repeat(31)],
    ['a match in the previous block', `${LZ4} 02000080 6162 03000000 00 0200 00000000`, 'ababab'],
    ['several frames', `${LZ4} 01000080 61 00000000 502a4d18 01000000 ff ${LZ4} 01000080 62 00000000`, 'ab'],
    ['a block that is longer than the input', `${LZ4} ffffff7f`, 'CORRUPT'],
    ['literals that are longer than their block', `${LZ4} 03000000 f0ff00 00000000`, 'CORRUPT'],
    ['a match before the output', `${LZ4} 04000000 10 61 0200 00000000`, 'CORRUPT'],
    ['a match at distance 0', `${LZ4} 04000000 10 61 0000 00000000`, 'CORRUPT'],
    ['no end mark', `${LZ4} 01000080 61`, 'CORRUPT'],
    ['a match beyond the limit', `${LZ4} 05200000 1f 61 0100 ${'ff'.repeat(0x2000)} 00 00000000`, 'TOO_LARGE'],
  ])('handles %s', (_name, frames, expected) => expect(outcome(decompressLz4, hex(frames))).toBe(expected));
});

describe('ZSTD', () => {
  it('decompresses entropy-coded blocks', () => expect(outcome(decompressZstd, ZSTD_ORDERS)).toBe(ORDERS));

  it.each([
    ['raw and repeated bytes in several frames', `${ZSTD} 00 090000 61 ${ZSTD} 00 1b0000 62`, 'abbb'],
    ['many empty blocks in a window of 1 GiB', `${ZSTD} a0 ${'000000'.repeat(10_000)} 090000 61`, 'a'],
    ['many compressed blocks without output', `${ZSTD} 00 ${'140000 0000'.repeat(300)} 010000`, 'CORRUPT'],
    ['repeated bytes beyond the limit', `${ZSTD} 00 ${'020010 61'.repeat(9)} 010000`, 'TOO_LARGE'],
    // One block with 32,512 matches of 64 KiB.
    ['matches beyond the limit', `${ZSTD} 00 420000 61 4d0000 00 ff0000 54 000034 01`, 'TOO_LARGE'],
    [
      'many matches that take no bits',
      `${ZSTD} 00 400000 ${'61'.repeat(8)} ${SHORT_MATCHES.repeat(3)} 010000`,
      'CORRUPT',
    ],
    ['a few of them', `${ZSTD} 00 400000 ${'61'.repeat(8)} ${SHORT_MATCHES} 010000`, 'a'.repeat(8 + 3 * 32_512)],
    ['a dictionary', '28b52ffd 01 00 07 010000', 'CORRUPT'],
  ])('handles %s', (_name, frames, expected) => expect(outcome(decompressZstd, hex(frames))).toBe(expected));

  it('rejects every truncation, and fails only with its own errors when any byte changes', () => {
    for (let at = 0; at < ZSTD_ORDERS.length; at += 1) {
      expect(outcome(decompressZstd, ZSTD_ORDERS.subarray(0, at))).toBe('CORRUPT');
      const changed = Buffer.from(ZSTD_ORDERS).fill(~ZSTD_ORDERS.readUInt8(at), at, at + 1);
      expect(outcome(decompressZstd, changed) ?? 'ERR_').not.toMatch(/^ERR_/);
    }
  });
});

it.each([
  ['LZ4', decompressLz4, `${LZ4} ${'01000080 61'.repeat(10)} 00000000`],
  ['ZSTD', decompressZstd, `${ZSTD} 00 ${'080000 61'.repeat(10)} 010000`],
])('%s takes a step per block', (_name, decompress, frames) => {
  expect([...decompress(hex(frames), MAX_BYTES)].length).toBeGreaterThanOrEqual(10);
});
