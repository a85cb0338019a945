import { nodeHost, silentLog } from '@batonmq/host';
import { OffsetMap } from './offset-map';

it('keeps only a digest of a long key', () => {
  const map = new OffsetMap(1000, nodeHost(silentLog).checksums);
  const keys = ['a', 'b', 'a'].map((last) => last.padStart(20_000, 'k'));
  expect(keys.map((key, offset) => map.add(key, offset))).toEqual([true, true, true]);
  expect(keys.map((key, base) => map.keeps({ key, base, hasBody: true }))).toEqual([false, true, true]);
});
