import { planReplication, runScenario } from '../../src';
import { mutants } from './mutants';

const SEEDS = 80;
const isDeep = Number(process.env['BATONMQ_DEPTH'] ?? 1) > 1;

describe('mutants are detected', () => {
  it.each(mutants.filter(({ rare }) => isDeep || !rare))('$name', async ({ mutate, adjust, detectedBy, from = 1 }) => {
    const seen = new Set<string>();
    for (let seed = from; seed < from + SEEDS; seed += 1) {
      const plan = planReplication(seed);
      const { violations } = await runScenario(adjust?.(plan) ?? plan, mutate);
      if (violations.some((line) => detectedBy.test(line))) return;
      for (const line of violations) seen.add(line);
    }
    throw new Error(`not detected within ${SEEDS} seeds; seen instead: ${[...seen].slice(0, 5).join('\n')}`);
  });
});
