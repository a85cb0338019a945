import { declareLimit } from '@batonmq/host';
import { silentLimits } from '@batonmq/host/internals';
import { SharedTable } from './shared-table';

function tableOf(max: number, inherited: readonly string[] = []) {
  const rows = new Map(inherited.map((key) => [key, 1]));
  const clock = { nowMs: 0, monotonicMs: () => clock.nowMs };
  const definition = { limit: declareLimit('maxTopicEntries'), maxEntries: () => max, size: () => rows.size };
  const table = new SharedTable({ clock, limits: silentLimits() } as never, () => true, {
    ...definition,
    entriesOf: (key) => rows.get(key) ?? 0,
  });
  const put = (user: string, key: string, entries = 1): boolean =>
    table.tryCharge(user, [[key, entries]]) && rows.set(key, entries).has(key);
  const fill = (user: string): number => {
    let count = 0;
    while (put(user, `${user} ${clock.nowMs} ${count}`)) count += 1;
    return count;
  };
  return { rows, clock, table, put, fill };
}

it('gives each user seven eighths of what is free, also next to rows that nobody is charged for', () => {
  const { fill, put } = tableOf(18, ['x', 'y']);
  expect([fill('a'), fill('b')]).toEqual([14, 2]);
  expect([put('a', 'x'), put('a', 'x', 2)]).toEqual([true, false]);
});

it('frees the share of deleted rows, but not of those that are still due', () => {
  const { rows, clock, table, fill } = tableOf(16);
  table.charge('a', [['later', 3]], 100_000);
  expect(fill('a')).toBe(11);
  rows.clear();
  clock.nowMs = 60_000;
  expect(fill('a')).toBe(11);
  rows.clear();
  clock.nowMs = 200_000;
  expect(fill('a')).toBe(14);
});

it('counts uncharged rows also next to charges whose rows do not exist yet, until they are deleted', () => {
  const { rows, clock, table, fill } = tableOf(16, [...'abcdefgh']);
  expect([...'stuvwxyz'].filter((key) => table.tryCharge('a', [[key, 1]], 100_000))).toHaveLength(7);
  rows.clear();
  clock.nowMs = 1000;
  expect(fill('a')).toBe(7);
});

it('charges for growth beyond the charge, whatever size the table reports', () => {
  const { rows, put } = tableOf(16);
  put('a', 'x');
  rows.set('x', 15);
  expect(put('a', 'x', 15)).toBe(false);
});
