import { planScenario } from '../scenario/deployment-plan';
import { runScenario } from '../scenario/scenario';
import type { DeploymentMutant } from './deployment-mutants';

/** A mutant that loses messages would otherwise cost the whole wait for them. */
const DRAIN_LIMIT_MS = 20_000;

/** The first of these seeds that fails with the mutant in the expected way, and passes without it. */
export async function detect(
  mutant: DeploymentMutant,
  seeds: Iterable<number>,
): Promise<{ readonly seed: number; readonly violation: string } | undefined> {
  for (const seed of seeds) {
    const plan = { ...planScenario(seed), drainLimitMs: DRAIN_LIMIT_MS };
    if (plan.settings.includes('hours') || !mutant.isPromising(plan)) continue;
    const undo = mutant.patch?.();
    const { violations } = await runScenario(plan, ({ brokers }) => {
      for (const node of brokers) node.onCreated(mutant.mutate);
    }).finally(undo);
    const violation = violations.find((line) => mutant.detectedBy.test(line));
    if (violation !== undefined && (await runScenario(plan)).violations.length === 0) return { seed, violation };
  }
  return undefined;
}
