import { findConsistentPoint } from './consistent-point';
import type { EpochEntry } from './epoch-entry';
import { advertisedEpochs } from './advertised-epochs';

const entries = (text: string): EpochEntry[] =>
  text.split(' ').map((entry) => ({ epoch: Number(entry.split('-')[0]), startOffset: Number(entry.split('-')[1]) }));
const shown = (epochs: readonly EpochEntry[]): string => epochs.map((e) => `${e.epoch}-${e.startOffset}`).join(' ');

it.each([
  ['epochs that left nothing in an empty log', '3-0', 9, '1-0 2-0 3-0'],
  ['a log with data since', '3-0 4-700', 9, '1-0 2-0 3-0 4-700'],
  ['the first epoch had data', '1-0 4-700', 9, '1-0 4-700'],
  ['old files of the log are gone', '3-500 4-700', 9, '3-500 4-700'],
  ['the log has records from before controller mode', '3-600 4-700', 9, '1-600 2-600 3-600 4-700'],
  ['no more than there is room for', '5-0 6-10', 3, '4-0 5-0 6-10'],
  ['more of its own than there is room for', '5-0 6-10 7-20', 2, '6-10 7-20'],
])('%s', (_what, own, atMost, told) => {
  expect(shown(advertisedEpochs(entries(own), 500, atMost))).toBe(told);
});

it('a slave that has only an empty epoch matches at offset 0', () => {
  expect(findConsistentPoint(entries('2-0'), 0, advertisedEpochs(entries('3-0 4-700'), 0, 9), 900)).toBe(0);
});
