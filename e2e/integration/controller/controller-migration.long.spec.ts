import type { Controller } from '@batonmq/controller';
import { SimulatedCluster } from '@batonmq/testing';
import { TORN_RECORD, allowErrorLogs } from '../support/error-logs';
import { Traffic } from '../support/traffic';

const CONTROLLERS = ['controller-1', 'controller-2', 'controller-3'];

/** Erases all controller stores at once, to emulate a new controller group. */
function replaceControllers(cluster: SimulatedCluster): void {
  for (const name of CONTROLLERS) cluster.loseStore(name);
  for (const name of CONTROLLERS) cluster.restart(name);
}

/** A mutant that the test must detect. */
function acceptAnyMaster(controller: Controller): void {
  const { probe } = controller as unknown as {
    probe: { inspect(address: string, brokerId: number): Promise<object | undefined> };
  };
  const hear = probe.inspect.bind(probe);
  probe.inspect = async (...broker) => {
    const said = await hear(...broker);
    return said && { ...said, isMaster: true };
  };
}

describe('empty controllers adopt an existing group', () => {
  beforeEach(() => allowErrorLogs(TORN_RECORD));

  it.each([1])(
    'with kills before and after, and a network that loses packets; seed %i',
    async (seed) => {
      const cluster = new SimulatedCluster({ seed });
      await cluster.start();
      const traffic = await Traffic.on(cluster);
      for (let round = 0; round < 3; round++) {
        await traffic.flows();
        const { name } = cluster.master as { name: string };
        const other = cluster.brokers[(seed + round) % 3]?.name as string;
        if (round === 1) cluster.kill(name);
        replaceControllers(cluster);
        await cluster.world.run(seed * 700 * round);
        if (round === 2) cluster.kill(other);
        await cluster.world.run(3000);
        for (const broker of cluster.brokers) if (!broker.machine.running) cluster.restart(broker.name);
      }
      await traffic.flows();
      expect(await traffic.missing()).toEqual([]);
    },
    300_000,
  );

  it.each([
    ['a lagging broker is not elected just because it registers first', false],
    ['detects a mutant that adopts the first broker as master', true],
  ])(
    '%s',
    async (_name, isMutated) => {
      const cluster = new SimulatedCluster({ seed: 9 });
      if (isMutated) cluster.controllers.forEach((node) => node.onCreated(acceptAnyMaster));
      await cluster.start();
      const traffic = await Traffic.on(cluster);
      await traffic.flows();
      const master = cluster.master?.name as string;
      const [behind, second] = cluster.brokers.map(({ name }) => name).filter((name) => name !== master) as [
        string,
        string,
      ];
      cluster.kill(behind);
      const before = traffic.acknowledged.size;
      await cluster.until('it is behind', 60_000, () => traffic.acknowledged.size > before + 100);
      for (const name of [master, second]) cluster.kill(name);
      replaceControllers(cluster);
      cluster.restart(behind);
      await cluster.world.run(30_000, () => cluster.master !== undefined);
      expect(cluster.master?.name).toBe(isMutated ? behind : undefined);
      if (isMutated) return;
      for (const name of [master, second]) cluster.restart(name);
      await traffic.flows();
      expect(await traffic.missing()).toEqual([]);
    },
    300_000,
  );
});
