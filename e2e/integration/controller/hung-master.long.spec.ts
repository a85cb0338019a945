import type { SimMachine } from '@batonmq/simulator';
import { SimulatedCluster } from '@batonmq/testing';
import { FixedRouteClient } from '../support/fixed-route-client';
import { Traffic } from '../support/traffic';
import { allowErrorLogs } from '../support/error-logs';

beforeEach(() => allowErrorLogs(/the disk has not responded/));

const machineOfMaster = (cluster: SimulatedCluster): SimMachine => cluster.master?.machine as SimMachine;

const allAck = { allAckInSyncStateSet: 'true' };
const weak = { allAckInSyncStateSet: 'false', inSyncReplicas: '1' };

/** Starts a cluster with default settings, except for `brokerProperties`. */
async function begin(
  seed: number,
  brokerProperties: Record<string, string> = {},
): Promise<[SimulatedCluster, Traffic]> {
  const cluster = new SimulatedCluster({ seed, pace: 'default', brokerProperties });
  await cluster.start();
  const traffic = await Traffic.on(cluster);
  await traffic.flows();
  return [cluster, traffic];
}

// Known losses `hung-master` and `ten-seconds`: connections stay open, and the heartbeat timeout is 10 s.
describe('hung-master: another broker accepts messages within 1.5 s when the master', () => {
  it.each<[string, Record<string, string>, (machine: SimMachine) => void]>([
    ['is stopped', allAck, (machine) => machine.freeze(1e6)],
    ['is stopped, with weak acknowledgements', weak, (machine) => machine.freeze(1e6)],
    [
      'waits for a dead disk in its event loop',
      allAck,
      (machine) => {
        machine.disk.slow(1e6);
        machine.stall(1e6);
      },
    ],
    [
      'has a dead disk under SYNC_FLUSH',
      { ...allAck, flushDiskType: 'SYNC_FLUSH' },
      (machine) => machine.disk.slow(1e6),
    ],
  ])('%s', async (_what, properties, trouble) => {
    const [cluster, traffic] = await begin(11, properties);
    const former = cluster.master;
    trouble(machineOfMaster(cluster));
    const startMs = cluster.world.now();
    const successor = () =>
      cluster.brokers.find((node) => node !== former && node.service?.core.acks.rejection() === undefined);
    await cluster.until('there is a successor', 20_000, () => successor() !== undefined);
    expect(cluster.world.now() - startMs).toBeLessThan(1600);
    const before = traffic.acknowledged.size;
    await cluster.until('messages flow', 20_000, () => traffic.acknowledged.size > before + 20);
    // Messages acknowledged without replication can be lost with the master.
    if (properties !== weak) expect(await traffic.missing()).toEqual([]);
  });

  it('a request forwarded to a hung master is retried on the new master in time', async () => {
    const [cluster] = await begin(14, allAck);
    const slave = cluster.brokers.find((node) => node !== cluster.master);
    const client = new FixedRouteClient(cluster, slave?.address ?? '');
    await client.sendAll(3);
    machineOfMaster(cluster).freeze(1e6);
    await client.sendAll(10);
    expect(client.responses).toEqual(new Array(13).fill('ok'));
  });

  // By default RocketMQ acknowledges without replication. That must stop once another broker may be master.
  it('a partitioned master stops acknowledging once it has a successor', async () => {
    const [cluster] = await begin(12, weak);
    const { name = '', address = '' } = cluster.master ?? {};
    const others = cluster.nodes.filter((node) => node.name !== name).map((node) => node.name);
    cluster.partition([name], others);
    await cluster.until('there is a successor', 20_000, () => cluster.groupState()?.masterEpoch === 2);
    const client = new FixedRouteClient(cluster, address);
    await client.sendAll(3);
    expect(client.responses).not.toContain('ok');
  });

  it('long GC pauses and slow disks cause no election', async () => {
    const [cluster, traffic] = await begin(13, { flushDiskType: 'SYNC_FLUSH' });
    for (let round = 0; round < 5; round++) {
      for (const { machine } of cluster.brokers) {
        machine.disk.slow(round * 80);
        machine.stall(round * 500);
      }
      await cluster.world.run(4000);
    }
    await traffic.flows();
    expect(cluster.groupState()?.masterEpoch).toBe(1);
    expect(await traffic.missing()).toEqual([]);
  });
});
