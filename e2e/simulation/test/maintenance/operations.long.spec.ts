import { planReplication, runScenario } from '../../src';
import { operations } from './operations';

const SEEDS = Number(process.env['BATONMQ_SEEDS'] ?? 2 * Number(process.env['BATONMQ_DEPTH'] ?? 1));
const FROM = Number(process.env['BATONMQ_FROM'] ?? 1);

/** Maintenance operations on a running group, under faults. */
it.each(operations)('$name, and nothing is lost', async ({ adjust, begin }) => {
  const violations: string[] = [];
  let times = 0;
  for (let seed = FROM; seed < FROM + SEEDS; seed++) {
    let done = (): number => 0;
    const plan = planReplication(seed);
    const report = await runScenario(adjust?.(plan) ?? plan, (cluster) => {
      done = begin(cluster);
      return done;
    });
    times += done();
    violations.push(...report.violations.map((violation) => `seed ${seed}: ${violation}`));
  }
  expect(violations).toEqual([]);
  expect(times).toBeGreaterThan(0);
});
