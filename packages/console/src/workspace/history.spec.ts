import type { Topology } from '@batonmq/admin';
import { History } from './history';

/** One replica group for each entry: its master's address and rate, or undefined if it has no master. */
const topologyOf = (...masters: (readonly [string, number] | undefined)[]) =>
  ({
    groups: masters.map((one) => ({
      replicas: one ? [{ address: one[0], role: 'master', summary: { incoming: { tps: one[1] } } }] : [],
    })),
  }) as unknown as Topology;

it('leaves a gap instead of a partial rate, until a new master has served for its whole window', () => {
  const history = new History();
  const readings = [['a1', 20], undefined, ['a2', 3], ['a2', 12], ['a2', 20], ['a2', 20]] as const;
  for (const [at, master] of readings.entries()) {
    history.add(at * 5000, topologyOf(master, ['b', 1]), undefined, undefined);
  }
  expect(history.samples.map(({ incomingTps }) => incomingTps)).toEqual([21, null, null, null, null, 21]);
});
