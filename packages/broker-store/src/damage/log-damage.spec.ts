import { silentLog } from '@batonmq/host';
import type { CommitLog } from '../log/commit-log';
import { LogDamage } from './log-damage';
import type { RecordChecksums } from './record-checksums';

const GIB = 2 ** 30;

it('tells missing files from one with a zeroed beginning without reading them whole', () => {
  let readBytes = 0;
  const log = {
    fileSize: GIB,
    series: { starts: [0, GIB, 2 * GIB, 3 * GIB], last: 3 * GIB },
    readInto(target: Buffer, start: number, length: number, offset: number): number {
      target.fill(offset < 2.9 * GIB ? 0 : 1, start, start + length);
      readBytes += length;
      return length;
    },
  };
  const damage = new LogDamage(log as unknown as CommitLog, {} as RecordChecksums, silentLog);
  expect(damage.firstPresentOffset()).toBe(2 * GIB);
  expect(damage.ranges.map(({ to }) => to)).toEqual([GIB, 2 * GIB]);
  expect(readBytes).toBeLessThan(4 << 20);
});
