import { simulate } from './simulation';

/** Any number of seeds: `npx nx run broker-store:simulate --seeds N`. */
const SEEDS = 50 * Number(process.env['BATONMQ_DEPTH'] ?? 1);
const PER_TEST = 50;

describe('store crash simulation', () => {
  it.each(Array.from({ length: SEEDS / PER_TEST }, (_, index) => 1 + index * PER_TEST))(
    'maintains its invariants, seeds from %d',
    async (from) => {
      for (let seed = from; seed < from + PER_TEST; seed++) {
        const outcome = await simulate(seed);
        if (outcome.failed) {
          throw new Error(
            `seed ${seed}: ${outcome.why}\n${JSON.stringify(outcome.runConfig)}\n${outcome.trace.join('\n')}`,
          );
        }
      }
    },
  );

  it('keeps the units that recovery rebuilt through a second power loss', async () => {
    expect((await simulate(599, undefined, { options: { enableLmq: false } })).why).toBe('');
  });

  it('exports no unit for an LMQ that a deletion and a truncation have emptied', async () => {
    expect((await simulate(1960)).why).toBe('');
  });

  it('is deterministic for a seed', async () => {
    const first = await simulate(77);
    const second = await simulate(77);
    expect(second.trace).toEqual(first.trace);
    expect(first.trace.length).toBeGreaterThan(10);
  });
});
