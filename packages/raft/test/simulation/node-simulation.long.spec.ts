import { simulateNodes } from './node-simulation';

const seeds = Number(process.env['RAFT_NODE_SEEDS'] ?? 10 * Number(process.env['BATONMQ_DEPTH'] ?? 1));
const from = Number(process.env['RAFT_FROM'] ?? 1);

it(`complete nodes pass ${seeds} seeds from ${from}`, async () => {
  let committed = 0;
  let changes = 0;
  for (let seed = from; seed < from + seeds; seed++) {
    try {
      const outcome = await simulateNodes(seed);
      committed += outcome.committed;
      changes += outcome.changes;
    } catch (error) {
      throw new Error(`seed ${seed}: ${String((error as Error).stack)}`, { cause: error });
    }
  }
  expect(committed).toBeGreaterThan(seeds * 5);
  expect(changes).toBeGreaterThan(seeds / 10);
});

it('a seed reproduces its run exactly', async () => {
  expect(await simulateNodes(5)).toEqual(await simulateNodes(5));
});
