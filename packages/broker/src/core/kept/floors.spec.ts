import { Fullness } from '@batonmq/broker-store/internals';
import { LEVELS, evictable, isWorthConverting, suffices } from './floors';

const { SHORT, NEARLY_FULL } = Fullness;

it.each([
  ['keep', 'forced', NEARLY_FULL, []],
  ['if-unneeded', 'unowed', SHORT, ['needed']],
  ['if-unowed', 'unowed', NEARLY_FULL, ['needed', 'owed']],
  ['for-space', 'unowed', NEARLY_FULL, ['needed', 'owed', 'pinned']],
  ['delete', 'forced', SHORT, ['needed', 'owed', 'pinned']],
  ['delete', 'forced', NEARLY_FULL, LEVELS],
] as const)(
  'a log file that is to %s, in the mode %s at fullness %d, may go with %j',
  (verdict, mode, fullness, levels) => {
    expect(LEVELS.filter((level) => suffices(level, verdict, { mode, fullness }))).toEqual(levels);
  },
);

it.each([
  ['unowed', SHORT, ['none', 'none', 'none', 'none']],
  ['unowed', NEARLY_FULL, ['none', 'all', 'expired', 'none']],
  ['never', NEARLY_FULL, ['none', 'expired', 'expired', 'none']],
  ['forced', SHORT, ['none', 'all', 'all', 'none']],
  ['forced', NEARLY_FULL, ['none', 'all', 'all', 'all']],
] as const)('the mode %s at fullness %d evicts %j', (mode, fullness, victims) => {
  expect(LEVELS.map((level) => evictable(level, { mode, fullness }))).toEqual(victims);
});

it.each([
  [0, 100, true],
  [60, 100, false],
  [940, 1000, true],
  [9600, 10_000, false],
])('copying %d bytes to delete %d, in files of 100, is worth it: %s', (keptBytes, dueBytes, isWorth) => {
  expect(isWorthConverting(keptBytes, dueBytes, 100)).toBe(isWorth);
});
