import { Admin, type DoctorOptions } from '@batonmq/admin';
import { Consumer, Producer, SimpleConsumer } from '@batonmq/client';
import { prometheusText, type Metric } from '@batonmq/metrics';
import { SimulatedCluster, type SimulatedClusterOptions } from '@batonmq/testing';
import { settle } from '../support/traffic';

const topic = 'orders';

async function start(options: Partial<SimulatedClusterOptions> = {}) {
  const cluster = new SimulatedCluster({
    seed: 1,
    brokers: 2,
    controllers: 1,
    pace: 'default',
    onErrorLog: () => {},
    ...options,
  });
  await cluster.start();
  await cluster.createTopic(topic, 1);
  const { world, namesrvAddress: nameServers } = cluster;
  const host = cluster.client('application');
  const admin = new Admin({ host, nameServers, controllers: cluster.controllerAddress });
  const producer = new Producer({ host, nameServers });
  const master = cluster.master!;
  const send = (more = {}) => producer.send({ topic, body: Buffer.from('order'), ...more });
  const doctor = (more: DoctorOptions = {}) => settle(cluster, admin.doctor({ gracePeriodMs: 0, ...more }));
  async function scrape(metrics: Iterable<Metric>): Promise<string> {
    let text = '';
    for await (const piece of prometheusText(host, metrics)) text += piece;
    return text;
  }
  return {
    cluster,
    world,
    admin,
    master,
    doctor,
    slave: cluster.brokers.find((node) => node !== master)!,
    send: (more = {}) => settle(cluster, send(more)),
    keepSending: () => host.timers.every(1000, () => void send().catch(() => {})),
    consume: (name: string, handler: () => Promise<void> | void, more = {}) =>
      settle(
        cluster,
        new Consumer({ host: cluster.client(name), nameServers, group: 'billing', topic, ...more }, handler).start(),
      ),
    /** The kind of each finding, followed by those of its symptoms. */
    kinds: async (more?: DoctorOptions) =>
      (await doctor(more)).findings.map((one) => [one, ...one.symptoms].map(({ kind }) => kind).join(', ')),
    /** The kinds of the warnings about the consumer group, which must not be a problem of the cluster. */
    async groupWarnings(): Promise<string[]> {
      const { findings, warnings } = await doctor();
      expect(findings).toEqual([]);
      return warnings.filter(({ values }) => values['group'] === 'billing').map(({ kind }) => kind);
    },
    async metric(series: string, metrics: Iterable<Metric> = master.service!.metrics): Promise<number> {
      const text = await settle(cluster, scrape(metrics));
      return Number(new RegExp(`^batonmq_${series}.* (\\S+)$`, 'm').exec(text)?.[1]);
    },
  };
}

describe('sends', () => {
  it('that fail for an unknown cause are reported until they succeed', async () => {
    let isBroken = true;
    const sendMessageBefore = (): void => {
      if (isBroken) throw new Error('a bug');
    };
    const { world, kinds, keepSending, metric } = await start({
      hooks: { sendHooks: [{ name: 'broken', sendMessageBefore }] },
    });
    expect(await kinds()).toEqual([]);
    expect(await kinds({ probe: true })).toEqual(['probe-failed']);
    keepSending();
    await world.run(10_000);
    expect(await kinds()).toEqual(['sends-failing']);
    expect(await metric('sends_failing')).toBeGreaterThan(5000);
    isBroken = false;
    expect(await kinds({ gracePeriodMs: 5000, probe: true })).toEqual([]);
  });

  it('of a disabled kind are no failure of the broker', async () => {
    const { send, kinds } = await start({ brokerProperties: { timerWheelEnable: 'false' } });
    await expect(send({ delayMs: 1000 })).rejects.toThrow('timerWheelEnable');
    expect(await kinds()).toEqual([]);
  });

  it('that wait for a hung disk are one finding with it', async () => {
    const { world, master, slave, kinds, keepSending, metric } = await start();
    keepSending();
    master.machine.disk.hangSyncs(world.now() + 600_000);
    await world.run(25_000);
    expect(await kinds()).toEqual(['sync-overdue']);
    slave.kill();
    await world.run(20_000);
    expect(await kinds()).toEqual(['sync-overdue, acknowledgement-overdue, sends-failing', 'replica-down']);
    expect(await metric('oldest_wait.*"sync"')).toBeGreaterThan(30_000);
  });

  it.each(['true', 'false'])(
    'are made only by a probe, one per group, with brokerTopicEnable=%s',
    async (brokerTopicEnable) => {
      const { master, doctor } = await start({ brokerProperties: { brokerTopicEnable } });
      const { allProduced } = master.service!.core.traffic;
      await doctor();
      expect(allProduced.messages).toBe(0);
      expect(await doctor({ probe: true })).toMatchObject({ findings: [], checked: { probes: 1 } });
      expect(allProduced.messages).toBe(1);
    },
  );
});

it.each([
  ['timer', { delayMs: 5000 }],
  ['delay', { delayLevel: 2 }],
])('reports an overdue %s message', async (work, delay) => {
  const { world, master, send, kinds, metric } = await start({ brokers: 1 });
  await send(delay);
  await world.run(1000);
  master.service!.store.fence(true);
  await world.run(40_000);
  expect(await kinds()).toEqual(['timers-overdue']);
  expect(await metric(`oldest_wait.*"${work}"`)).toBeGreaterThan(30_000);
  master.service!.store.fence(false);
  expect(await kinds({ gracePeriodMs: 10_000 })).toEqual([]);
});

describe('a running broker is reported', () => {
  it('if it returns after its id was removed', async () => {
    const { cluster, world, admin, slave, kinds, metric } = await start();
    slave.kill();
    await world.run(20_000);
    await settle(cluster, admin.controllers.clean(undefined, 'broker-a', [cluster.brokerIdOf(slave.name)!], false));
    slave.start();
    await world.run(5000);
    expect(await kinds()).toEqual(['broker-unlisted']);
    expect(await metric('unlisted_brokers', cluster.controllers[0]!.service!.metrics())).toBe(1);
    expect(await metric('broker_has_role', slave.service!.metrics)).toBe(0);
    slave.kill();
    expect(await kinds({ gracePeriodMs: 15_000 })).toEqual([]);
  });

  it('if an empty master has replaced its history', async () => {
    const { cluster, world, master, slave, send, kinds } = await start();
    await send();
    slave.kill();
    master.machine.boot().files.removeTree('/store');
    cluster.loseStore('controller-1');
    cluster.restart('controller-1');
    master.start();
    await world.run(15_000);
    await cluster.createTopic(topic, 1);
    await send({ body: Buffer.alloc(1000) });
    slave.start();
    await world.run(5000);
    expect(await kinds()).toEqual(['history-replaced']);
  });

  it('without advice for an unclean election, if it is the last member', async () => {
    const { cluster, world, master, slave, doctor } = await start();
    cluster.partition([master.name], [slave.name]);
    await world.run(30_000);
    cluster.partition([master.name], ['controller-1']);
    await world.run(30_000);
    expect((await doctor()).findings[0]).toMatchObject({ kind: 'master-cut-off', commands: [] });
  });

  it('if it is a classic slave that does not reach its master', async () => {
    const { cluster, world, master, slave, kinds } = await start({ classic: 'ASYNC_MASTER', controllers: 0 });
    expect(await kinds()).toEqual([]);
    cluster.partition([master.name], [slave.name]);
    await world.run(30_000);
    expect(await kinds()).toEqual(['slaves-disconnected']);
  });

  it('if it does not reach the controllers', async () => {
    const { cluster, world, slave, kinds } = await start();
    cluster.partition([slave.name], ['controller-1']);
    await world.run(20_000);
    expect(await kinds()).toEqual(['replica-cut-off']);
  });
});

describe('a consumer group', () => {
  it('whose handler hangs is found in one reading', async () => {
    const { world, send, consume, groupWarnings, metric } = await start();
    await consume('one', () => new Promise(() => {}));
    await send();
    await world.run(20_000);
    expect(await groupWarnings()).toEqual(['group-stuck']);
    expect(await metric('consumer_stalled')).toBeGreaterThan(10_000);
  });

  it('that is offline is a warning, unless the caller names that kind', async () => {
    const { cluster, world, send, doctor, groupWarnings } = await start();
    const options = { host: cluster.client('job'), nameServers: cluster.namesrvAddress, group: 'billing', topic };
    const job = new Consumer(options, () => {});
    await settle(cluster, job.start());
    await send();
    await world.run(1000);
    await settle(cluster, job.stop());
    await send();
    expect(await groupWarnings()).toEqual(['no-consumers']);
    expect((await doctor({ failOn: ['group-stuck'] })).findings).toEqual([]);
    const { findings } = await doctor({ failOn: ['no-consumers'] });
    expect(findings).toMatchObject([
      { kind: 'no-consumers', commands: [['consumerProgress', '-g', 'billing', '-n', '10.0.0.1:9876']] },
    ]);
    await expect(doctor({ failOn: ['no-consumer'] })).rejects.toMatchObject({ code: 'BAD_OPTION' });
  });

  it('that has never been able to read is reported', async () => {
    const { cluster, world, keepSending, groupWarnings } = await start();
    const options = { host: cluster.client('idle'), nameServers: cluster.namesrvAddress, group: 'billing', topic };
    await settle(cluster, new SimpleConsumer(options).start());
    keepSending();
    await world.run(20_000);
    expect(await groupWarnings()).toEqual(['group-stuck']);
  });

  it('that pops one queue after another is never reported', async () => {
    const { cluster, world, send, groupWarnings } = await start();
    await cluster.createTopic(topic, 8);
    const consumer = new SimpleConsumer({
      host: cluster.client('pop'),
      nameServers: cluster.namesrvAddress,
      group: 'billing',
      topic,
    });
    await settle(cluster, consumer.start());
    for (let count = 0; count < 160; count++) await send();
    for (let batch = 0; batch < 4; batch++) {
      const messages = await settle(cluster, consumer.receive());
      await world.run(16_000);
      expect(await groupWarnings()).toEqual([]);
      await settle(cluster, Promise.all(messages.map((message) => consumer.acknowledge(message))));
    }
  });

  it.each([500, 15_000])('that catches up with %i ms per message is never reported', async (handlerMs) => {
    const { world, send, consume, groupWarnings } = await start();
    for (let count = 0; count < 150; count++) await send();
    await consume('one', () => new Promise((resolve) => void world.after(handlerMs, resolve)), { concurrency: 1 });
    await world.run(2 * handlerMs);
    for (let reading = 0; reading < 12; reading++) {
      expect(await groupWarnings()).toEqual([]);
      await world.run(3000);
    }
  });

  it('is reported if its filters differ, but not if only the order of their tags does', async () => {
    const { consume, groupWarnings, metric } = await start();
    await consume('one', () => {}, { subscription: 'paid || sent' });
    await consume('two', () => {}, { subscription: 'sent||paid' });
    expect(await groupWarnings()).toEqual([]);
    await consume('three', () => {}, { subscription: 'paid' });
    expect(await groupWarnings()).toEqual(['subscriptions-differ']);
    expect(await metric('consumer_differing_topics')).toBe(1);
  });
});

it('lists the values of a setting that differs, without a command that picks one', async () => {
  const { cluster, admin, master, doctor } = await start({ brokerProperties: { minInSyncReplicas: '2' } });
  await settle(cluster, admin.brokers.updateConfig(master.address, 'minInSyncReplicas', '1'));
  const { findings } = await doctor();
  expect(findings).toMatchObject([{ kind: 'settings-differ', commands: [] }]);
  expect(findings[0]?.what).toContain(`${master.address} has "1"`);
});

it('reports queues that can be written but not read', async () => {
  const { cluster, admin, master, kinds } = await start();
  await settle(
    cluster,
    admin.topics.save(master.address, { topicName: topic, readQueueNums: 1, writeQueueNums: 4, perm: 6 }),
  );
  expect(await kinds()).toEqual(['queues-unreadable']);
});

it('checks the listed proxies, and says so if none is listed', async () => {
  const { master, doctor } = await start();
  expect((await doctor()).notChecked).toMatchObject([{ kind: 'proxies-unknown' }]);
  expect(await doctor({ proxies: [`${master.machine.address}:8080`] })).toMatchObject({
    findings: [{ kind: 'proxy-down' }],
    notChecked: [],
  });
});
