import { spawnSync } from 'node:child_process';
import { nodeHost, silentLog } from '@batonmq/host';
import { decideByUse, effectiveRatio, isDeleteHour, usedRatio } from './clean-policy';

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

it.each([
  { ratio: -1, wasFull: true, decided: ['atAnyHour'] },
  { ratio: 0, wasFull: false, decided: [] },
  { ratio: 0.75, wasFull: false, decided: [] },
  { ratio: 0.85, wasFull: true, decided: ['atAnyHour'] },
  { ratio: 0.86, wasFull: true, decided: ['diskFull', 'nearlyFull', 'immediately', 'atAnyHour'] },
  { ratio: 0.89, wasFull: false, decided: ['immediately', 'atAnyHour'] },
  { ratio: 0.9, wasFull: false, decided: ['nearlyFull', 'immediately', 'atAnyHour'] },
  { ratio: 0.91, wasFull: false, decided: ['diskFull', 'nearlyFull', 'immediately', 'atAnyHour'] },
])('takes each step only above its limit: %j', ({ ratio, wasFull, decided }) => {
  const limits = { diskMaxUsedSpaceRatio: 75, diskSpaceCleanForciblyRatio: 85, diskSpaceWarningLevelRatio: 90 };

  const steps = Object.entries(decideByUse(ratio, limits, wasFull)).filter(([, isTaken]) => isTaken);

  expect(steps.map(([name]) => name)).toEqual(decided);
});

it('ignores the usage while a configured number of bytes is free', () => {
  const usage = { totalBytes: 100, usedBytes: 90, availableBytes: 10 };

  expect([0, 10, 11].map((sufficientBytes) => effectiveRatio(usage, sufficientBytes))).toEqual([0.9, 0, 0.9]);
});

it('deletes only in the listed hours, and does not take an empty entry for midnight', () => {
  expect([0, 4, 5, 16].filter((hour) => isDeleteHour('04;16; ', hour))).toEqual([4, 16]);
});
