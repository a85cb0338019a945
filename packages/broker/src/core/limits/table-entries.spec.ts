import { declareLimit } from '@batonmq/host';
import { silentLimits } from '@batonmq/host/internals';
import { SharedTable } from './shared-table';
import { groupEntries, offsetEntries, topicEntries } from './table-entries';

it('counts rows by their bytes, in the file or in memory', () => {
  const group = (other: unknown): number => groupEntries({ groupName: 'g', other } as never);
  expect([group('x'.repeat(600)), group('订'.repeat(600)), group(Array(200).fill([]))]).toEqual([1, 3, 8]);
  expect([offsetEntries('x'.repeat(60), 1), offsetEntries('\ud800'.repeat(60), 1)]).toEqual([1, 5]);
});

it('leaves room for the widest topic in half of the default limit', () => {
  const entries = [0, 16, 1024, 65_536].map((readQueueNums) => topicEntries({ readQueueNums } as never));
  expect(entries).toEqual([1, 1, 33, 256_065]);
});

it.each(['\ufffd', '\ud800'])('does not replace a charge with a smaller one for %j', (name) => {
  const definition = {
    limit: declareLimit('maxTopicEntries'),
    maxEntries: () => 11,
    size: () => 0,
    entriesOf: () => 0,
  };
  const table = new SharedTable(
    { clock: { monotonicMs: () => 0, wallMs: () => 0 }, limits: silentLimits() },
    () => true,
    definition,
  );
  table.charge('user', [['\ud800', 9]]);
  table.charge('user', [[name, 1]]);
  expect(table.tryCharge('user', [['other', 2]])).toBe(false);
});
