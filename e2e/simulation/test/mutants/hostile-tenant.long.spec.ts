import type { BrokerCore } from '@batonmq/broker/internals';
import { HALF_TOPIC, type TrustedOffset } from '@batonmq/message';
import { runScenario } from '../../src';
import { INTRUDER, Intruder, targetOf } from '../../src/clients/intruder';
import { round } from '../../src/mutants/script';
import type { Scene } from '../../src/scenario/incidents';
import { WorkloadContext } from '../../src/scenario/workload-context';
import { inBrokers, itDetects } from './it-detects';

const VICTIMS = ['transactions', 'timers', 'delay-levels'];

async function violationsWith(mutate: (core: BrokerCore) => void): Promise<string> {
  const { violations } = await runScenario(
    {
      cluster: { seed: 1, brokers: 2, controllers: 1 },
      settings: ['acl'],
      workloads: ['hostile-tenant', ...VICTIMS],
      rounds: [{ durationMs: 3000, faults: [], quiet: [] }],
      drainLimitMs: 15_000,
    },
    ({ brokers }) => brokers.forEach((node) => node.onCreated(({ core }) => mutate(core))),
  );
  return violations.join('\n');
}

it('a hostile tenant exceeds its memory budget, and harms no other', async () => {
  const cores: BrokerCore[] = [];
  expect(await violationsWith((core) => cores.push(core))).toBe('');
  expect(cores.some(({ host }) => host.limits.counts().some(({ limit }) => limit === 'memory.state'))).toBe(true);
});

itDetects({
  name: 'bytes that look like a record are one',
  script: { settings: ['acl'], workloads: ['hostile-tenant'], rounds: [round(3000)] },
  mutate: inBrokers(({ store }) => {
    store.indexedRecordAt = (offset) => store.recordAtTrustedOffset(offset as number as TrustedOffset);
  }),
  detectedBy: /obtained a message that it did not send/,
});

/** The workload's own intruder picks its targets at random, and rarely hits a transaction that is still open. */
async function attackEveryTransaction({ environment }: Scene): Promise<void> {
  const context = new WorkloadContext('attack', environment);
  const client = context.admin.as({ accessKey: INTRUDER, secretKey: `${INTRUDER}-password` });
  const intruder = new Intruder(context, client);
  for (let count = 0; count < 30; count++) {
    const halves = context.writtenRecords().filter(({ message }) => message.topic === HALF_TOPIC);
    const targets = halves.slice(-4).map(({ message }) => targetOf(context, message, [INTRUDER]));
    await Promise.all(targets.flatMap((target) => intruder.useOffsets(target)));
    await context.sleep(200);
  }
}

itDetects({
  name: 'the topic behind an offset or a producer group is not authorized',
  script: {
    settings: ['acl'],
    workloads: ['hostile-tenant', 'transactions'],
    rounds: [{ ...round(0), quiet: ['hostile-tenant'], steps: attackEveryTransaction }],
  },
  mutate: inBrokers(({ core }) => Object.defineProperty(core, 'publishers', { get: () => undefined, set: () => {} })),
  detectedBy: /^transactions: /,
});
