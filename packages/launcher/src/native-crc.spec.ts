import { randomBytes } from 'node:crypto';
import { crc32 } from 'node:zlib';
import { nodeHost, silentLog } from '@batonmq/host';
import { withNativeCrc } from './native-crc';

const host = nodeHost(silentLog);
const { buffer } = randomBytes(100_000);

it.each([0, 1023, 1024, 65_537])('agrees with zlib on a view of %i bytes, also when it continues a CRC', (length) => {
  const bytes = new Uint8Array(buffer, 3, length);
  for (const previous of [undefined, 1, 0xffff_fffe]) {
    expect(withNativeCrc(host).crc32(bytes, previous)).toBe(crc32(bytes, previous));
  }
});

it('falls back to zlib after one failure to load the module', () => {
  const load = jest.fn(() => {
    throw new Error('Cannot find native binding');
  });
  const checksums = withNativeCrc(host, load);
  const bytes = Buffer.from(buffer);
  expect([checksums.crc32(bytes), checksums.crc32(bytes)]).toEqual([crc32(bytes), crc32(bytes)]);
  expect(load).toHaveBeenCalledTimes(1);
});
