import type { BrokerCore } from '@batonmq/broker/internals';
import type { TrustedOffset } from '@batonmq/message/internals';
import { runScenario } from '../../src';

const VICTIMS = ['transactions', 'timers', 'delay-levels'];

async function violationsWith(mutate: (core: BrokerCore) => void, seed = 1): Promise<string> {
  const { violations } = await runScenario(
    {
      cluster: { seed, brokers: 2, controllers: 1 },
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

it.each<[string, (core: BrokerCore) => void, RegExp]>([
  [
    'bytes that look like a record are one',
    ({ store }) => {
      store.indexedRecordAt = (offset) => store.recordAtTrustedOffset(offset as number as TrustedOffset);
    },
    /obtained a message that it did not send/,
  ],
  [
    'the topic behind an offset or a producer group is not authorized',
    (core) => Object.defineProperty(core, 'publishers', { get: () => undefined, set: () => {} }),
    /^transactions: /m,
  ],
])('it detects the mutant: %s', async (_name, mutate, expected) => {
  // The intruder picks its targets at random, and hits an open transaction in about one run of four.
  let violations = '';
  for (let seed = 1; seed <= 20 && !expected.test(violations); seed++) violations = await violationsWith(mutate, seed);
  expect(violations).toMatch(expected);
});
