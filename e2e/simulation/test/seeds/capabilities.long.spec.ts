import { capabilities } from '@batonmq/broker';
import { runScenario, workloads } from '../../src';

describe.each(capabilities.map((capability) => [capability.keys.name, capability] as const))(
  'capability "%s"',
  (name, capability) => {
    it('has a workload, which passes with it and fails without it', async () => {
      const workload = workloads.find((one) => one.capabilities?.includes(capability));
      if (workload === undefined) throw new Error(`add a workload for "${name}" to src/workloads`);
      const run = async (installed: typeof capabilities) => {
        const { violations } = await runScenario({
          cluster: { seed: 1, brokers: 2, controllers: 1, capabilities: installed },
          settings: workload.requires === undefined ? [] : [workload.requires],
          workloads: [workload.name],
          rounds: [{ durationMs: 1000, faults: [], quiet: [] }],
          drainLimitMs: 15_000,
        });
        return violations;
      };
      expect(await run(capabilities)).toEqual([]);
      // It stays in the list, so that the checks of dependencies at startup are not what fails.
      const disabled = { ...capability, build: () => ({}) };
      expect(await run(capabilities.map((one) => (one === capability ? disabled : one)))).not.toEqual([]);
    });
  },
);
