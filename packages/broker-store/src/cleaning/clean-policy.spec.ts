import { spawnSync } from 'node:child_process';
import { nodeHost, silentLog } from '@batonmq/host';
import { usedRatio } from './clean-policy';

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
