import { Lease } from '@batonmq/broker-ha/internals';
import { Prng } from '@batonmq/simulator';
import { planReplication, runScenario, withSiteRestart } from '../../src';
import { TestTopic } from '../../src/clients/test-topic';
import { acksOf, at, isolate, kill, planScript, round, type Script } from '../../src/mutants/script';
import type { Scene } from '../../src/scenario/incidents';
import { WorkloadContext } from '../../src/scenario/workload-context';
import { itDetects } from './it-detects';

/** With default acknowledgements, the master loses its peers while clients still reach it. */
const isolatedMaster = (controllers: number): Script => ({
  cluster: { controllers, brokerProperties: acksOf(1) },
  settings: ['default-timeouts'],
  rounds: [round(6000, at(300, isolate('master', 'servers')))],
});

/** The same after a reset, which starts an election while the master's lease still runs. */
const resetMaster = (seenBy: 'peers' | 'both', from: 'controllers' | 'brokers'): Script => ({
  ...isolatedMaster(3),
  settings: ['default-timeouts', 'heavy-load'],
  rounds: [
    round(
      1500,
      at(300, isolate('master', 'servers')),
      at(301, { kind: 'reset', target: 'master', from, seenBy }),
      at(302, { kind: 'reset', target: 'master', from: 'servers', seenBy: 'peers' }),
    ),
  ],
});

const ignoreLease = () => jest.spyOn(Lease.prototype, 'needsAllMembers').mockReturnValue(false);

for (const check of ['one master acknowledges at a time', 'loss is bounded']) {
  itDetects({
    name: `a master without a lease, by the check "${check}"`,
    script: isolatedMaster(3),
    mutate: ignoreLease,
    detectedBy: new RegExp(`^${check}`),
  });
}

for (const peers of ['controllers', 'brokers'] as const) {
  itDetects({
    name: `a master keeps its lease although its connections to the ${peers} have closed`,
    script: resetMaster('both', peers),
    mutate: () => {
      const { needsAllMembers } = Lease.prototype;
      jest.spyOn(Lease.prototype, 'needsAllMembers').mockImplementation(function (this: Lease, { msSinceContact }) {
        return needsAllMembers.call(this, { msSinceContact, hasSeenClose: false });
      });
    },
    detectedBy: /^one master acknowledges at a time/,
  });
}

it('a master that cannot see a reset may acknowledge beside its successor', async () => {
  let epochs: number[] = [];
  const steps = async ({ environment }: Scene): Promise<void> => {
    epochs = environment.history.brokerAcks.map(({ epoch }) => epoch);
  };
  const script = resetMaster('peers', 'controllers');
  const plan = planScript({ ...script, rounds: script.rounds.map((one) => ({ ...one, steps })) }, 1);
  expect((await runScenario(plan)).violations).toEqual([]);
  expect(epochs).not.toEqual(epochs.toSorted((a, b) => a - b));
});

it('a master that continues while it is cut off passes', async () => {
  expect((await runScenario(planScript(isolatedMaster(1), 1))).violations).toEqual([]);
});

/** The successor confirms a message and dies. The replaced master then confirms one at the same queue offset. */
async function sendToBothMasters({ environment, runner, master, slaves: [successor = master] }: Scene): Promise<void> {
  const context = new WorkloadContext('both-masters', environment);
  const topic = await TestTopic.create(context);
  const clientOf = ({ address }: Scene['master']) => context.admin.to(address);
  runner.injectNow(isolate('master', 'servers'), master);
  await environment.sleep(5000);
  Object.assign(topic, { producer: clientOf(successor) });
  expect(await topic.append(topic.model.add())).toBe(true);
  runner.injectNow(kill('master'), successor);
  Object.assign(topic, { producer: clientOf(master) });
  expect(await topic.append(topic.model.add())).toBe(true);
}

itDetects({
  name: 'a replaced master repeats a queue offset, although its settings do not let it continue',
  script: { ...isolatedMaster(1), rounds: [{ ...round(0), steps: sendToBothMasters }] },
  adjust: (plan) => ({ ...plan, cluster: { ...plan.cluster, controllers: 3 } }),
  mutate: ignoreLease,
  detectedBy: /confirmed at queue offset 0, after offset 0/,
});

it.each(['stop', 'kill', 'crash'] as const)('a whole site returns without an operator after a %s', async (how) => {
  const fault = { kind: 'site', how, downMs: 20_000, spreadMs: 5000, silent: true } as const;
  const plan = withSiteRestart(
    { ...planReplication(1), settings: ['default-timeouts', 'site-restart'], rounds: [] },
    new Prng(1),
    fault,
  );
  expect(await runScenario(plan)).toMatchObject({ violations: [], operatorActs: 0 });
});
