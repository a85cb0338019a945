import * as fc from 'fast-check';
import { endOf, type Run, extendTrail, type Trail } from '@batonmq/broker-store/internals';
import { RunFinder } from './run-finder';

/** A queue with one message in each of the segments `own`, which ascend. */
function archiveOf(own: readonly number[], extend: typeof extendTrail = extendTrail) {
  const runs = new Map<number, Partial<Run>[]>();
  let trail: Trail | undefined;
  for (const [queueOffset, number] of own.entries()) {
    runs.set(number, [{ queueOffset, count: 1, logOffset: number, trail }]);
    if (queueOffset > 0) trail = extend(trail, number);
  }
  const firstRun = own[0] ?? 0;
  const lastRun = own.at(-1) ?? 0;
  const segments = Array.from({ length: lastRun - firstRun + 1 }, (_, at) => ({ number: firstRun + at }));
  const queue = { minOffset: 0, firstRun, lastRun, trail };
  return async (offset: number, likely = 0) => {
    let reads = 0;
    const reader = {
      runs: async ({ number }: { number: number }) => {
        reads++;
        return runs.get(number) ?? [];
      },
    };
    const finder = new RunFinder({ between: () => segments } as never, reader as never);
    const found = await finder.find(
      'T',
      0,
      queue as never,
      (run) => endOf(run) > offset,
      ({ number }) => number >= likely,
    );
    return { number: found?.segment.number, reads };
  };
}

it.each([
  [2, 2],
  [300, 11],
])('finds each of %i messages with at most %i reads, however many segments lie between', async (length, maxReads) => {
  const find = archiveOf(Array.from({ length }, (_, at) => 7 + 100 * at));
  for (let offset = 0; offset < length; offset++) {
    const { number, reads } = await find(offset);
    expect(number).toBe(7 + 100 * offset);
    expect(reads).toBeLessThanOrEqual(maxReads);
  }
});

it('finds the right segment whatever the trails say', () =>
  fc.assert(
    fc.property(
      fc.uniqueArray(fc.nat(40), { minLength: 1 }),
      fc.func(fc.array(fc.nat(45))),
      fc.nat(45),
      async (own, wrong, likely) => {
        own.sort((a, b) => a - b);
        const find = archiveOf(own, (_, number) => [1, ...wrong(number)]);
        for (let offset = 0; offset <= own.length; offset++) {
          expect((await find(offset, likely)).number).toBe(own[offset]);
        }
      },
    ),
  ));
