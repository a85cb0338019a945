import { SimulatedCluster, type SimulatedClusterOptions } from '@batonmq/testing';

const MIB = 2 ** 20;

/** A group without `mappedFileSizeCommitLog`, whose first replica starts alone. */
async function groupOn(volumesMib: readonly number[], options: Partial<SimulatedClusterOptions> = {}) {
  const brokerProperties = { mappedFileSizeCommitLog: undefined };
  const cluster = new SimulatedCluster({
    seed: 1,
    brokers: volumesMib.length,
    controllers: 1,
    brokerProperties,
    ...options,
  });
  for (const [index, mib] of volumesMib.entries()) cluster.brokers[index]!.machine.disk.capacityBytes = mib * MIB;
  const [first, ...others] = cluster.brokers;
  for (const node of cluster.nodes) if (!others.some((other) => other === node)) node.start();
  await cluster.until('the first replica is master', 60_000, () => cluster.master === first);
  for (const node of others) node.start();
  await cluster.createTopic('orders', 1);
  const sizes = () => cluster.brokers.map(({ service }) => service!.config.mappedFileSizeCommitLog / MIB);
  const ends = () => new Set(cluster.brokers.map(({ service }) => service?.store.log.maxOffset()));
  const untilCopied = () =>
    cluster.until('the log is copied', 120_000, () => cluster.isComplete() && ends().size === 1);
  await untilCopied();
  return { cluster, sizes, untilCopied };
}

describe.each([
  ['in controller mode', {}],
  ['in a classic group', { controllers: 0, classic: 'SYNC_MASTER' as const }],
])('%s', (_name, options) => {
  it.each([
    [[1000, 64_000], 32],
    [[64_000, 1000], 1024],
  ])('volumes of %j MiB get the size that fits the first master, and keep it', async (volumes, mib) => {
    const { cluster, sizes, untilCopied } = await groupOn(volumes, options);
    expect(sizes()).toEqual([mib, mib]);

    for (const node of cluster.brokers) node.machine.disk.capacityBytes = 4000 * MIB;
    for (const node of cluster.brokers) node.start();
    await cluster.world.run(20_000);
    await untilCopied();
    expect(sizes()).toEqual([mib, mib]);
  });
});
