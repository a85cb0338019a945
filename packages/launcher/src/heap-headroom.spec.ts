import { spawnSync } from 'node:child_process';
import { FullCollections, childExecArgv } from './heap-headroom';

const MIB = 2 ** 20;

it.each<[string, number, number, (number | undefined)[]]>([
  ['frequent collections of a small heap allow it 64 MiB more', 200, 16 * MIB, [400, 400]],
  ['a large heap is not held to 64 MiB', 200, 1024 * MIB, [30, 30]],
  ['one collection per second changes nothing', 1000, 16 * MIB, []],
])('%s', (_, periodMs, heapBytes, expected) => {
  const collections = new FullCollections();
  const percents = Array.from({ length: 10 }, (_, index) => collections.record(index * periodMs, heapBytes));
  expect(percents.filter((percent) => percent !== undefined)).toEqual(expected);
});

it('passes a child only flags that its V8 knows', () => {
  expect(childExecArgv(['--trace-gc'], '14.6.202.34')).toEqual(['--no-memory-reducer', '--trace-gc']);
  expect(childExecArgv(['--trace-gc'], '99.1.1')).toEqual(['--trace-gc']);
  expect(spawnSync(process.execPath, [...childExecArgv([]), '--eval', '']).status).toBe(0);
});
