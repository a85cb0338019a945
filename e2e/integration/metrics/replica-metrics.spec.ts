import { Producer } from '@batonmq/client';
import { prometheusText } from '@batonmq/metrics';
import { SimulatedCluster } from '@batonmq/testing';

it('a master reports the lag of each replica in bytes and in time', async () => {
  const cluster = new SimulatedCluster({ seed: 5, brokers: 2, controllers: 1 });
  await cluster.start();
  await cluster.createTopic('orders', 1);
  await cluster.until('both are in sync', 60_000, () => cluster.isComplete());
  const master = cluster.master!;
  const slave = cluster.brokers.find(({ name }) => name !== master.name)!;
  /** Of the only replica. */
  const told = async (): Promise<number[]> => {
    let text = '';
    const machine = {
      clock: { monotonicMs: () => 0 },
      timers: { endOfTick: (task: () => void) => queueMicrotask(task) },
    };
    for await (const piece of prometheusText(machine, master.service!.core.metrics)) text += piece;
    const names = ['lag_bytes', 'delay_milliseconds', 'in_sync'];
    return names.map((name) =>
      Number(new RegExp(`^batonmq_replica_${name}\\{replica=".*"\\} (\\d+)$`, 'm').exec(text)?.[1]),
    );
  };
  expect(await told()).toEqual([0, 0, 1]);
  cluster.partition([master.name], [slave.name]);
  const producer = new Producer({ host: cluster.client('producer'), nameServers: cluster.namesrvAddress });
  void producer.send({ topic: 'orders', body: Buffer.alloc(1000) }).catch(() => {});
  await cluster.world.run(1000);
  const [bytes, ms] = (await told()) as [number, number];
  expect(bytes).toBeGreaterThan(1000);
  expect(ms).toBeGreaterThan(500);
  expect(ms).toBeLessThan(2000);
});
