import { crc32 } from 'node:zlib';
import { RecordHeader } from './layout';
import { RecordCheck } from './record-check';

const check = new RecordCheck({ crc32 }, false);

/** A record with a topic of one byte, whose properties begin at a position of the log. */
function isTorn(properties: string, position: number): boolean {
  const buffer = Buffer.from(`t${properties}`);
  const places = { topicStart: 0, topicEnd: 1, propertiesStart: 1, propertiesEnd: buffer.length, size: buffer.length };
  return check.isTorn(Object.assign(new RecordHeader(), places, { physicalOffset: position - 1 }), buffer, 0);
}

it('takes a few zeros in the properties for a torn write only at the end of a sector', () => {
  const properties = 'KEYS\u0001a\0\0\u0002';
  expect([1016, 1017, 1018, 1019].map((position) => isTorn(properties, position))).toEqual([true, true, false, false]);
  expect(isTorn('KEYS\u0001abc\u0002', 1016)).toBe(false);
});
