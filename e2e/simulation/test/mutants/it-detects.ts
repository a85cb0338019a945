import type { Broker } from '@batonmq/broker';
import type { SimulatedCluster } from '@batonmq/testing';
import { runScenario, type ScenarioPlan } from '../../src';
import { planScript, type Script } from '../../src/mutants/script';
import { seeds } from '../seeds/depth';

/** A bug that is injected into production code, to verify that the checks detect it. */
export interface Mutant<Subject = SimulatedCluster> {
  readonly name: string;
  /** Brings about the situation in which the bug shows. */
  readonly script: Script;
  /** Runs before the cluster starts, with and without the bug. */
  readonly prepare?: (cluster: SimulatedCluster) => void;
  readonly mutate?: (subject: Subject) => void;
  /** For a bug that is a setting. */
  readonly adjust?: (plan: ScenarioPlan) => ScenarioPlan;
  /** Patches a class for one run. @returns undoes that */
  readonly patch?: () => () => void;
  /** Matches the expected violation. */
  readonly detectedBy: RegExp;
}

/** Declares a test: the script passes without the bug, and fails with it. A deep run shows that for more seeds. */
export function itDetects({ name, script, prepare, mutate, adjust, patch, detectedBy }: Mutant): void {
  it.each(seeds(1, 5))(`detects: ${name} (seed %i)`, async (seed) => {
    const plan = planScript(script, seed);
    expect((await runScenario(plan, prepare)).violations).toEqual([]);

    const undo = patch?.();
    try {
      const { violations } = await runScenario(adjust?.(plan) ?? plan, (cluster) => {
        prepare?.(cluster);
        mutate?.(cluster);
      });
      expect(violations).toContainEqual(expect.stringMatching(detectedBy));
    } finally {
      undo?.();
      jest.restoreAllMocks();
    }
  });
}

/** Injects a bug into each broker process before it starts. */
export const inBrokers =
  (mutate: (broker: Broker) => void) =>
  ({ brokers }: SimulatedCluster): void => {
    for (const node of brokers) node.onCreated(mutate);
  };
