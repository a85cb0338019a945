import { Snapshots } from './snapshots';

jest.mock('./snapshot-file', () => ({
  SnapshotFile: class {
    readonly bytes = 40 << 20;
  },
}));

it.each([
  [100, 100, false],
  [40_000, 100, true],
  [200, 4 << 20, true],
])('a large snapshot is due at once after %i records of %i B: %s', (records, bytes, isDue) => {
  const snapshots = new Snapshots({} as never, {} as never, {} as never);
  for (let at = 0; at < records; at++) snapshots.beforeChange(2 ** 40 + at * bytes);
  expect([snapshots.isDue(), snapshots.isDue()]).toEqual([isDue, false]);
});
