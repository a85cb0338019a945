import { Chaos } from './world/chaos';

const FIRST = Number(process.env['SEED'] ?? 1);
const DEPTH = Number(process.env['BATONMQ_DEPTH'] ?? 1);
const COUNT = Number(process.env['SEEDS'] ?? (process.env['SEED'] === undefined ? 2 * DEPTH : 1));
const seeds = Array.from({ length: COUNT }, (_, i) => FIRST + i);

/** To rerun one seed: SEED=17 npx jest test/simulation */
describe('replicas under faults', () => {
  it.each(seeds)('all acks, seed %i', (seed) => new Chaos(seed).run(15_000));
  it.each(seeds)('all acks, two replicas at least, seed %i', (seed) =>
    new Chaos(seed, { minInSyncReplicas: 2 }).run(15_000),
  );
  it.each(seeds)('own ack only, seed %i', (seed) =>
    new Chaos(seed, { allAckInSyncStateSet: false, haTruncateBelowConfirm: true }).run(15_000),
  );
});
