import { codeOf } from '@batonmq/host';
import type { Fault } from './simulated-etcd';
import { IDS, TestGroup } from './test-group';

const SEEDS = 10 * Number(process.env['BATONMQ_DEPTH'] ?? 1);
const FAULTS: readonly Fault[] = ['request-lost', 'response-lost', 'late'];

/**
 * Proposes and reads at every member that believes it leads, with lost and late requests, early lease expiries, pauses
 * and restarts. @throws if a result contradicts the final log
 */
async function simulate(group: TestGroup): Promise<void> {
  const { world, etcd } = group.start(...IDS);
  const chance = (probability: number): boolean => world.random.next() < probability;
  const pick = <T>(items: readonly T[]): T => items[Math.floor(world.random.next() * items.length)] as T;
  const acknowledged = new Map<string, number>();
  const rejected: string[] = [];
  let highest = 0;
  let staleReads = 0;
  etcd.fault = () => (chance(0.03) ? pick(FAULTS) : 'none');
  for (let step = 0; step < 1500; step++) {
    for (const { id, consensus, state } of group.leaders) {
      const command = `${id}-${step}`;
      const before = highest;
      if (chance(0.5)) {
        consensus.readIndex().then(
          () => {
            staleReads += Number(state.commands.length < before);
          },
          () => {},
        );
      } else {
        consensus.propose(Buffer.from(command)).then(
          (result) => {
            acknowledged.set(command, Number(result.toString()));
            highest = Math.max(highest, Number(result.toString()));
          },
          (error: unknown) => ['NOT_LEADER', 'DROPPED'].includes(codeOf(error) ?? '') && rejected.push(command),
        );
      }
    }
    const id = pick(IDS);
    if (chance(0.02)) {
      etcd.revokeAll();
    } else if (chance(0.006)) {
      world.machine(id).freeze(world.random.next() * 6000);
    } else if (chance(0.005)) {
      group.kill(id);
      group.start(id);
    }
    await world.run(50);
  }
  group.heal();
  await world.run(20_000);
  group.kill('n0');
  await group.start('n0').commit('last');
  const { commands } = (await group.leader()).state;
  await group.allHave(commands);
  expect(acknowledged.size).toBeGreaterThan(100);
  expect({
    lost: [...acknowledged].filter(([command, number]) => commands[number - 1] !== command),
    applied: rejected.filter((command) => commands.includes(command)),
    duplicates: commands.length - new Set(commands).size,
    staleReads,
  }).toEqual({ lost: [], applied: [], duplicates: 0, staleReads: 0 });
}

const seeds = Array.from({ length: SEEDS }, (_, at) => at + 1);

test.each(seeds)('seed %i keeps every promise', (seed) => simulate(new TestGroup(seed)));

test('the simulation catches writes without conditions', async () => {
  const group = new TestGroup(1);
  const connect = group.etcd.client.bind(group.etcd);
  group.etcd.client = (name, host) => {
    const client = connect(name, host);
    const isCampaign = (key: string | undefined): boolean => key?.endsWith('/leader') === true;
    return {
      ...client,
      transact: (all) => client.transact(isCampaign(all.success[0]?.key) ? all : { ...all, conditions: [] }),
    };
  };
  await expect(simulate(group)).rejects.toThrow();
});
