import { MEMORY_PARTS, declareLimit, type MemoryName } from './limit-name';
import { Limits, defaultClientMemory, silentLimits } from './limits';

it('counts by limit and user, and logs each limit at most every ten seconds', () => {
  let nowMs = 0;
  const warn = jest.fn();
  const limits = new Limits({ clock: { monotonicMs: () => nowMs }, log: { warn } }, 0);
  for (; nowMs <= 10_000; nowMs += 1000) limits.reached(declareLimit('quota.changes'), 'shop', 'too many');
  expect(limits.reached(declareLimit('openFiles'), undefined, 'too few')).toBe('[LIMIT openFiles] too few');
  expect(warn.mock.calls.map(([{ limit, count }]) => `${limit} ${count}`)).toEqual([
    'quota.changes 1',
    'quota.changes 10',
    'openFiles 1',
  ]);
  expect(limits.counts()).toEqual([
    { limit: 'quota.changes', user: 'shop', count: 11 },
    { limit: 'openFiles', user: '', count: 1 },
  ]);
});

it('bounds the users that it names', () => {
  const limits = silentLimits();
  for (let user = 0; user < 1500; user++) limits.reached(declareLimit('recalls'), `u${user}`, '');
  expect(limits.counts().slice(1000)).toEqual([{ limit: 'recalls', user: '', count: 500 }]);
});

it.each([
  [1024, 544],
  [4096, 2048],
  [65_536, 3072],
])('in %i MiB, has parts that add up to %i MiB', (availableMiB, totalMiB) => {
  const limits = silentLimits(defaultClientMemory(availableMiB * 2 ** 20));
  const names = Object.keys(MEMORY_PARTS) as MemoryName[];
  expect(names.reduce((sum, name) => sum + limits.bytesOf(name), 0)).toBe(totalMiB * 2 ** 20);
});
