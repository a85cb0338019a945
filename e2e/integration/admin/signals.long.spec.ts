import { Admin } from '@batonmq/admin';
import { Consumer, Producer, SimpleConsumer, type ConsumerOptions } from '@batonmq/client';
import { Requests } from '@batonmq/protocol';
import { RemotingClient, signWith } from '@batonmq/remoting';
import { SimulatedCluster, type SimulatedClusterOptions } from '@batonmq/testing';
import { A, RelayedCluster, send as rawSend } from '../support/relayed-cluster';
import { settle } from '../support/traffic';

const topic = 'orders';
const group = 'billing';
const SIGNALS = ['rejected-requests', 'slow-sends', 'growing-lag', 'repeated-messages'];
const ignore = (): void => {};

/** The warnings about applications, from one reading. */
async function signalsOf(cluster: SimulatedCluster, admin: Admin) {
  const { warnings } = await settle(cluster, admin.doctor({ gracePeriodMs: 0 }));
  return warnings.filter(({ section }) => SIGNALS.includes(section));
}

async function start(options: Partial<SimulatedClusterOptions> = {}) {
  const cluster = new SimulatedCluster({ seed: 1, brokers: 1, controllers: 1, pace: 'default', ...options });
  await cluster.start();
  await cluster.createTopic(topic, 2);
  const { world, namesrvAddress: nameServers } = cluster;
  const host = cluster.client('application');
  const admin = new Admin({ host, nameServers, controllers: cluster.controllerAddress });
  const producer = new Producer({ host, nameServers });
  const send = (more = {}) => producer.send({ topic, body: Buffer.from('order'), ...more });
  const sleep = (ms: number) => new Promise<void>((resolve) => void world.after(ms, resolve));
  const signals = () => signalsOf(cluster, admin);
  return {
    cluster,
    world,
    host,
    admin,
    sleep,
    signals,
    sendMany: (count: number) => settle(cluster, Promise.all(Array.from({ length: count }, () => send()))),
    keepSending: (everyMs: number, more = {}) => host.timers.every(everyMs, () => void send(more).catch(ignore)),
    consume(handler: () => Promise<void> | void, more: Partial<ConsumerOptions> = {}) {
      const consumer = new Consumer({ host, nameServers, group, topic, ...more }, handler);
      consumer.on('error', ignore);
      return settle(cluster, consumer.start()).then(() => consumer);
    },
    /** Starts a pop consumer that needs `workMs` for each batch. @returns its warnings */
    pop(invisibleMs: number, workMs: () => number, max = 32, name = group): string[] {
      const consumer = new SimpleConsumer({ host, nameServers, group: name, topic, invisibleMs });
      const warnings: string[] = [];
      consumer.on('warning', ({ code, message }) => warnings.push(`${code}: ${message}`));
      const work = async (): Promise<void> => {
        for (;;) {
          const messages = await consumer.receive({ max });
          await sleep(workMs());
          await consumer.acknowledge(...messages);
        }
      };
      work().catch(ignore);
      return warnings;
    },
    async expectQuietFor(ms: number): Promise<void> {
      for (let passedMs = 0; passedMs < ms; passedMs += 5000) {
        await world.run(5000);
        expect((await signals()).map(({ what }) => what)).toEqual([]);
      }
    },
  };
}

describe('errors', () => {
  it('are reported for oversized messages until they stop, and are no problem', async () => {
    const { cluster, admin, world, keepSending, signals } = await start({
      brokerProperties: { maxMessageSize: '1024' },
    });
    const stop = keepSending(1000, { body: Buffer.alloc(2000) });
    await world.run(20_000);
    expect(await signals()).toMatchObject([{ kind: 'requests-invalid', values: { topics: topic } }]);
    expect((await settle(cluster, admin.doctor({ gracePeriodMs: 0 }))).findings).toEqual([]);
    stop();
    await world.run(10_000);
    expect(await signals()).toEqual([]);
  });

  it('are reported for a rare send that needs a feature that is off, while other sends succeed', async () => {
    const { world, keepSending, signals } = await start({ brokerProperties: { timerWheelEnable: 'false' } });
    keepSending(1000);
    keepSending(90_000, { delayMs: 5000 });
    await world.run(330_000);
    expect(await signals()).toMatchObject([{ kind: 'requests-failing', values: { topics: topic } }]);
  });

  it('are reported for a consumer of a misspelt topic, with its group', async () => {
    const { world, consume, signals } = await start();
    await consume(ignore, { topic: 'ordres' });
    await world.run(45_000);
    expect(await signals()).toMatchObject([{ kind: 'topics-not-found', values: { topics: 'ordres', groups: group } }]);
  });

  it('are reported for an SQL filter without enablePropertyFilter', async () => {
    const { world, consume, signals } = await start();
    for (let attempt = 0; attempt < 4; attempt++) {
      await expect(consume(ignore, { subscription: { sql: 'a > 1' } })).rejects.toThrow('SQL92');
      await world.run(10_000);
    }
    expect(await signals()).toMatchObject([{ kind: 'filters-rejected', values: { topics: topic, groups: group } }]);
  });

  it('are reported for a group that does not exist', async () => {
    const { cluster, world, host, signals } = await start({
      brokerProperties: { autoCreateSubscriptionGroup: 'false' },
    });
    const client = new RemotingClient(host);
    const request = Requests.GetConsumerListByGroup.request({ consumerGroup: group });
    host.timers.every(20_000, () => void client.invoke(cluster.master!.address, request, 3000));
    await world.run(65_000);
    expect(await signals()).toMatchObject([{ kind: 'groups-not-found', values: { groups: group } }]);
  });

  it('are reported for wrong credentials at a proxy that doctor was not told of', async () => {
    const { cluster, proxy } = await RelayedCluster.start({ hasAccessControl: true, pace: 'default' });
    const host = cluster.client('shop');
    const client = new RemotingClient(host, { sign: signWith(host.checksums, { accessKey: 'shop', secretKey: 'x' }) });
    const stop = host.timers.every(1000, () => void client.invoke(proxy.nameServer, rawSend(A), 3000).catch(ignore));
    const credentials = { accessKey: 'cluster', secretKey: 'cluster-secret' };
    const admin = new Admin({ host, nameServers: cluster.namesrvAddress, credentials });
    await cluster.world.run(25_000);
    expect(await signalsOf(cluster, admin)).toMatchObject([
      { kind: 'requests-denied', values: { topics: 'Orders', addresses: proxy.host.machine.address } },
    ]);
    stop();
    await cluster.world.run(15_000);
    expect(await signalsOf(cluster, admin)).toEqual([]);
  });
});

describe('latency', () => {
  const brokerProperties = { allAckInSyncStateSet: 'true', minInSyncReplicas: '2' };

  it('names a slow slave until it has recovered', async () => {
    const { cluster, world, keepSending, signals } = await start({ brokers: 2, brokerProperties });
    const slave = cluster.brokers.find((node) => node !== cluster.master)!;
    keepSending(1000);
    world.slowLink(cluster.master!.name, slave.name, 150);
    await world.run(40_000);
    expect(await signals()).toMatchObject([{ kind: 'sends-slow-replica', values: { slave: slave.address } }]);
    cluster.heal();
    await world.run(8000);
    expect(await signals()).toEqual([]);
  });

  it('names a slow disk', async () => {
    const { cluster, world, keepSending, signals } = await start({ brokerProperties: { flushDiskType: 'SYNC_FLUSH' } });
    keepSending(500);
    cluster.master!.machine.disk.slow(300);
    await world.run(40_000);
    expect(await signals()).toMatchObject([{ kind: 'sends-slow-disk', values: { name: 'broker-a' } }]);
  });

  it('names a throttled master, whose own counters show fast sends', async () => {
    const { cluster, world, host, keepSending, signals } = await start();
    keepSending(200);
    host.timers.every(500, () => cluster.master?.machine.freeze(450));
    await world.run(45_000);
    expect(await signals()).toMatchObject([{ kind: 'sends-slow-process' }]);
  });
});

describe('lag', () => {
  it('is reported with the member of a slow pull consumer, until it catches up', async () => {
    const { cluster, world, sleep, keepSending, consume, signals, expectQuietFor } = await start();
    let workMs = 1000;
    const slow = cluster.client('slow');
    await consume(() => sleep(workMs), { concurrency: 1, host: slow });
    await consume(ignore);
    keepSending(200);
    await expectQuietFor(55_000);
    await world.run(65_000);
    const [found] = await signals();
    expect(found).toMatchObject({ kind: 'group-behind', values: { group, topics: topic } });
    expect(String(found?.values['members']).split(', ')).toEqual([expect.stringContaining(slow.machine.address)]);
    workMs = 100;
    await world.run(25_000);
    expect(await signals()).toEqual([]);
  });

  it('is reported at every reading for a producer that sends in batches', async () => {
    const { world, sleep, sendMany, consume, signals } = await start();
    await consume(() => sleep(1000), { concurrency: 1 });
    const kinds: string[] = [];
    for (let reading = 0; reading < 16; reading++) {
      if (reading % 4 === 0) await sendMany(200);
      await world.run(15_000);
      kinds.push((await signals()).map(({ kind }) => kind).join());
    }
    expect(kinds.slice(8)).toEqual(Array(8).fill('group-behind'));
  });

  it('is reported for a slow pop consumer', async () => {
    const { world, keepSending, pop, signals } = await start();
    pop(30_000, () => 1000, 1);
    keepSending(200);
    await world.run(100_000);
    expect(await signals()).toMatchObject([{ kind: 'group-behind', values: { group } }]);
  });

  it('is reported for offsets beyond the queues', async () => {
    const { cluster, admin, sendMany, signals } = await start();
    const { address } = cluster.master!;
    const commit = (offset: number) =>
      settle(cluster, admin.groups.commit(address, group, { topic, brokerName: 'broker-a', queueId: 0 }, offset));
    await sendMany(4);
    await settle(cluster, admin.groups.save(address, { groupName: group }));
    await commit(1000);
    expect(await signals()).toMatchObject([
      { kind: 'no-consumers' },
      { kind: 'offsets-beyond', values: { group, offset: 1000 } },
    ]);
    const detail = await settle(cluster, admin.views.group(group));
    expect(admin.views.groupWarnings(group, detail)).toMatchObject([
      { kind: 'no-consumers' },
      { kind: 'offsets-beyond' },
    ]);
    await commit(0);
    expect(await signals()).toMatchObject([{ kind: 'no-consumers' }]);
  });
});

describe('wasted work', () => {
  it('is reported for late acknowledgements, of which the client warns too', async () => {
    const { world, sendMany, pop, signals } = await start();
    let workMs = 8000;
    await sendMany(5);
    const warnings = pop(3000, () => workMs);
    await world.run(75_000);
    expect(await signals()).toMatchObject([{ kind: 'messages-repeated', values: { group, topics: topic } }]);
    expect(warnings[0]).toMatch(/^ACK_TOO_LATE: .* invisibleMs was 3000/);
    workMs = 0;
    await world.run(45_000);
    expect(await signals()).toEqual([]);
  });

  it('is reported for a handler that always fails', async () => {
    const { world, keepSending, consume, signals } = await start();
    await consume(() => Promise.reject(new Error('a bug')));
    keepSending(1000);
    await world.run(70_000);
    expect(await signals()).toMatchObject([{ kind: 'messages-repeated', values: { group, topics: topic } }]);
  });
});

describe('no signal is raised by', () => {
  it('outages that have ended', async () => {
    const brokerProperties = { allAckInSyncStateSet: 'true', minInSyncReplicas: '2' };
    const { cluster, world, keepSending, expectQuietFor } = await start({ brokers: 2, brokerProperties });
    const slave = cluster.brokers.find((node) => node !== cluster.master)!;
    keepSending(300);
    for (let round = 0; round < 3; round++) {
      slave.kill();
      await world.run(60_000);
      slave.start();
      await expectQuietFor(30_000);
    }
  });

  it('bursts that a group works off for minutes while more messages arrive', async () => {
    const { sleep, sendMany, keepSending, consume, expectQuietFor } = await start();
    await consume(() => sleep(400), { concurrency: 1 });
    await sendMany(300);
    keepSending(1000);
    await expectQuietFor(80_000);
    await sendMany(200);
    await expectQuietFor(70_000);
  });

  it('a retry, a rare tag, a broadcast, a group without members, or a long invisible time', async () => {
    const { cluster, host, sleep, keepSending, consume, pop, expectQuietFor } = await start();
    const failsTwice = ({ reconsumeTimes }: { reconsumeTimes: number }): void => {
      if (reconsumeTimes < 2) throw new Error('not yet');
    };
    const retrying = new Consumer({ host, nameServers: cluster.namesrvAddress, group, topic }, failsTwice);
    retrying.on('error', ignore);
    await settle(cluster, retrying.start());
    await consume(ignore, { group: 'rare', subscription: 'never' });
    await consume(() => sleep(5000), { group: 'broadcast', broadcast: true, concurrency: 1 });
    await settle(cluster, (await consume(ignore, { group: 'gone' })).stop());
    const warnings = Array.from({ length: 130 }, () => pop(600_000, () => 100_000, 1, 'patient'));
    keepSending(1000);
    await expectQuietFor(120_000);
    expect(warnings.flat()).toEqual([]);
  });

  it('one failover after another', async () => {
    const brokerProperties = { allAckInSyncStateSet: 'true', minInSyncReplicas: '2' };
    const { cluster, keepSending, consume, pop, expectQuietFor } = await start({ brokers: 3, brokerProperties });
    await consume(ignore);
    pop(30_000, () => 0, 32, 'popping');
    keepSending(200);
    for (let round = 0; round < 3; round++) {
      const master = cluster.master!;
      master.kill();
      await expectQuietFor(5000);
      master.start();
      await expectQuietFor(15_000);
    }
  });
});
