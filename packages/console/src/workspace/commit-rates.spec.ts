import type { GroupEntry } from '@batonmq/admin/internals';
import { CommitRates } from './commit-rates';

type Reading = [committed: number, queues?: number, unreachable?: string[]];

it.each<[string, Reading[], number | undefined]>([
  ['one reading', [[50]], undefined],
  ['a replica group that is missing', [[50], [60], [20, 4, ['b']]], undefined],
  ['steady progress', [[50], [60], [70]], 2],
  ['a reset to an earlier offset', [[50], [0], [10]], 1],
  ['a new subscription', [[50], [9000, 8], [9010, 8]], 1],
  ['a replica group that is missing for a while', [[50], [20, 4, ['b']], [70], [80]], 2],
  ['only the last 30 s', [[0], [900], [900], [900], [900], [900], [900], [900]], 0],
])('the rate of commits with %s', (_, readings, expected) => {
  const rates = new CommitRates();
  readings.forEach(([committed, queues = 4, unreachable = []], at) =>
    rates.add(at * 5000, { items: [{ name: 'billing', committed, queues } as GroupEntry], unreachable }),
  );
  expect([rates.rateOf('billing'), rates.rateOf()]).toEqual([expected, expected]);
});
