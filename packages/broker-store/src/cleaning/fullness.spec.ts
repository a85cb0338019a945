import { spawnSync } from 'node:child_process';
import { nodeHost, silentLog } from '@batonmq/host';
import { Fullness, fullnessOf, usedRatio } from './fullness';

it.each([
  ['half', 50, 50, 0.5],
  ['of 1000 blocks 690 reserved: they do not count', 43, 267, 0.14],
  ['rounded up', 101, 899, 0.11],
  ['full', 10, 0, 1],
  ['not known', 0, 0, -1],
])('%s', (_name, usedBytes, availableBytes, ratio) => {
  expect(usedRatio({ usedBytes, availableBytes })).toBe(ratio);
});

const df = () => spawnSync('df', ['--output=pcent', '/'], { encoding: 'utf8' });

(df().status === 0 ? it : it.skip)('matches the output of df (needs GNU df)', () => {
  const percent = Number(/(\d+)%/.exec(df().stdout)?.[1]);
  // Other processes may write to the disk between the two measurements.
  expect(Math.abs(usedRatio(nodeHost(silentLog).files.diskUsage('/')) * 100 - percent)).toBeLessThanOrEqual(1.001);
});

const GIB = 2 ** 30;
const UNSET = { diskMaxUsedSpaceRatio: 75, diskSpaceSufficientBytes: 0 };
const SET = { ...UNSET, diskSpaceCleanForciblyRatio: 85, diskSpaceWarningLevelRatio: 90 };

const levelOf = (totalGib: number, freeGib: number, limits: Parameters<typeof fullnessOf>[1]) => {
  const level = fullnessOf({ usedBytes: (totalGib - freeGib) * GIB, availableBytes: freeGib * GIB }, limits);
  return Object.keys(Fullness)[level];
};

it.each([
  [0, 'ROOMY'],
  [75, 'ROOMY'],
  [76, 'LOW'],
  [85, 'LOW'],
  [86, 'NEEDED'],
  [89, 'NEEDED'],
  [90, 'NEARLY_FULL'],
  [91, 'FULL'],
  [98, 'FULL'],
  [99, 'EXHAUSTED'],
])('at %d percent, a small disk, and a large one with set limits, are %s', (percent, level) => {
  expect(levelOf(25, (100 - percent) / 4, UNSET)).toBe(level);
  expect(levelOf(1000, (100 - percent) * 10, SET)).toBe(level);
});

it.each([
  [200, 'LOW'],
  [100, 'SHORT'],
  [8, 'SHORT'],
  [7, 'NEEDED'],
  [4, 'NEARLY_FULL'],
  [3.5, 'FULL'],
  [1, 'FULL'],
  [0.5, 'EXHAUSTED'],
])('with unset limits, a disk of 1,000 GiB that has %d GiB free is %s', (freeGib, level) => {
  expect(levelOf(1000, freeGib, UNSET)).toBe(level);
});

it.each([UNSET, SET, { ...UNSET, diskSpaceWarningLevelRatio: 99 }, { ...UNSET, diskSpaceSufficientBytes: GIB }])(
  'always leaves consumers room after sends have stopped: %j',
  (limits) => {
    for (const totalGib of [1, 40, 1000, 20_000]) {
      const levels = Array.from({ length: 400 }, (_, step) => levelOf(totalGib, totalGib * 0.97 ** step, limits));
      expect(levels.filter((level) => level === 'FULL').length).toBeGreaterThan(20);
      expect(levels.lastIndexOf('FULL')).toBeLessThan(levels.includes('EXHAUSTED') ? levels.indexOf('EXHAUSTED') : 400);
    }
  },
);

it('ignores the usage while a configured number of bytes is free', () => {
  const levels = [10, 11].map((gib) => levelOf(125, 10, { ...SET, diskSpaceSufficientBytes: gib * GIB }));
  expect(levels).toEqual(['ROOMY', 'FULL']);
});

it('deletes only expired files while the usage is unknown', () => {
  expect(levelOf(0, 0, UNSET)).toBe('LOW');
});
