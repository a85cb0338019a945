import { seeds } from '../support/depth';
import { repeatedIn, runProxied, type End } from '../support/proxied-run';

const ENDS: readonly End[] = ['kill', 'switch', 'hang'];

describe('5.x clients of a proxy whose brokers lose their masters', () => {
  it.each(seeds(1, 8).flatMap((seed) => ENDS.map((end) => [end, seed] as const)))(
    'are unaffected by a %s: no failed call, loss or duplicate (seed %i)',
    async (end, seed) => {
      const run = await runProxied(seed, 1, end);
      expect(run.sent.length).toBeGreaterThan(100);
      expect(run.failed).toEqual([]);
      expect(repeatedIn(run)).toEqual([]);
    },
  );
});
