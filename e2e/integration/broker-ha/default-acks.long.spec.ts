import { Producer } from '@batonmq/client';
import { RequestCode } from '@batonmq/remoting';
import { Prng } from '@batonmq/simulator';
import type { SimulatedClusterOptions } from '@batonmq/testing';
import { clientFixture } from '../support/client-fixture';
import { allowErrorLogs } from '../support/error-logs';
import { Group } from '../support/replica-group';

type Keys = Record<string, string>;

async function started(keys: Keys = {}, options: Partial<SimulatedClusterOptions> = {}) {
  const brokerProperties = {
    allAckInSyncStateSet: undefined,
    flushDiskType: undefined,
    mappedFileSizeCommitLog: String(1 << 20),
    ...keys,
  };
  const fixture = await clientFixture({
    brokers: 2,
    pace: 'default',
    network: { lossRate: 0 },
    ...options,
    brokerProperties,
  });
  const { cluster, admin, run } = fixture;
  const { world } = cluster;
  const master = cluster.master!;
  const group = new Group(cluster);
  await group.send('orders');
  await world.run(3000);
  return {
    ...fixture,
    world,
    master,
    group,
    slaves: cluster.brokers.filter((node) => node !== master),
    members: () => cluster.groupState()?.syncStateSet.length,
    doctor: () => run(admin.doctor({ gracePeriodMs: 0 })),
    /** One attempt. */
    async timedSend() {
      const beganMs = world.now();
      const { code, remark } = await group.trySend('orders', {}, { address: master.address });
      return { code, remark, ms: world.now() - beganMs };
    },
  };
}

describe('the last slave', () => {
  it.each([0, 70, 150])('leaves once a send has waited 2 s for it, and doctor says so (+%d ms)', async (offsetMs) => {
    const { world, slaves, members, timedSend, doctor, group } = await started();
    slaves[0]!.machine.freeze(9000);
    await world.run(500 + offsetMs);
    const { code, ms } = await timedSend();
    expect([code, members()]).toEqual([0, 1]);
    expect(ms).toBeGreaterThanOrEqual(2000);
    expect(ms).toBeLessThan(2300);
    expect((await doctor()).findings.map(({ what }) => what).join()).toContain('broker-a has no successor');

    await group.inSync(2);
    await world.run(3000);
    expect((await doctor()).findings).toEqual([]);
  });

  it('stays while no send waits, and during a shorter stall', async () => {
    const { cluster, world, slaves, timedSend } = await started();
    const { syncStateSetEpoch } = cluster.groupState()!;
    slaves[0]!.machine.disk.hangSyncs(world.now() + 7900);
    await world.run(6000);
    expect(await timedSend()).toMatchObject({ code: 0 });
    expect(cluster.groupState()).toMatchObject({ syncStateSetEpoch });
  });

  it('is not blamed for a pause of its master', async () => {
    const { cluster, world, master, group } = await started({ controllerHeartBeatTimeoutMills: '12000' });
    const { syncStateSetEpoch } = cluster.groupState()!;
    const unsubscribe = master.service!.store.log.onAppended(() => {
      unsubscribe();
      world.after(0, () => master.machine.freeze(2500));
    });
    await group.send('orders');
    await world.run(3000);
    expect(cluster.groupState()).toMatchObject({ syncStateSetEpoch });
  });

  it.each<Keys>([{ allAckInSyncStateSet: 'true' }, { haMaxTimeSlaveNotCatchup: '15000' }, { minInSyncReplicas: '2' }])(
    'stays for 15 s with %j',
    async (keys) => {
      const { world, slaves, members, timedSend } = await started(keys);
      slaves[0]!.machine.disk.hangSyncs(world.now() + 30_000);
      expect(await timedSend()).toMatchObject({ code: 12 });
      await world.run(11_000);
      expect(members()).toBe(2);
      await world.run(2000);
      expect(members()).toBe(1);
    },
  );
});

describe('without controllers', () => {
  it('sends do not pause', async () => {
    const { cluster, world, timedSend } = await started();
    for (const node of cluster.controllers) node.crash({ silent: true });
    for (let seconds = 0; seconds < 30; seconds++) {
      await world.run(1000);
      expect((await timedSend()).ms).toBeLessThan(50);
    }
  });

  it.each(['the slave', 'the controller', 'an empty controller'])(
    'sends wait if the slave is down too; the errors and doctor say how to go on, and starting %s helps',
    async (remedy) => {
      const { cluster, world, master, slaves, timedSend, doctor, group } = await started();
      const [controller] = cluster.controllers;
      for (const node of [controller!, slaves[0]!]) node.crash({ silent: true });
      const wayOut = /start or reconnect either; if the controllers are lost for good, start empty ones/;
      expect(await timedSend()).toMatchObject({ code: 12, remark: expect.stringMatching(wayOut) });
      await world.run(20_000);
      expect(await timedSend()).toMatchObject({ code: 14, remark: expect.stringMatching(wayOut) });
      expect((await doctor()).findings.map(({ what }) => what).join()).toMatch(wayOut);

      if (remedy === 'an empty controller') cluster.loseStore(controller!.name);
      (remedy === 'the slave' ? slaves[0]! : controller!).start();
      await world.run(20_000);
      expect(await timedSend()).toMatchObject({ code: 0 });
      await world.run(100);
      expect([cluster.master, group.count('orders')]).toEqual([master, 3]);
    },
  );
});

it('shows the effective rule, which an update of another key cannot end', async () => {
  const { admin, run, master, group } = await started();
  const rule = async () => (await run(admin.brokers.config(master.address))).get('allAckInSyncStateSet');
  for (const update of ['haContinueWhenCutOff=true', 'inSyncReplicas=1']) {
    const { code, remark } = await group.invoke(RequestCode.UPDATE_BROKER_CONFIG, {}, update);
    expect([code, remark]).toEqual([1, expect.stringContaining('first set allAckInSyncStateSet=false')]);
  }
  expect(await rule()).toBe('true');
});

describe('replicas that differ in flushDiskType', () => {
  it.each([0, 1])('lose nothing in a power cut if replica %d syncs, and doctor names the other', async (syncing) => {
    // The other replica's last write can be torn.
    allowErrorLogs(/truncating the log after its last valid record/);
    const addresses: string[] = [];
    const brokerPropertiesAt = (address: string): Keys => {
      if (!addresses.includes(address)) addresses.push(address);
      return addresses.indexOf(address) === syncing ? {} : { flushDiskType: 'ASYNC_FLUSH' };
    };
    const { cluster, group, doctor } = await started({}, { brokerPropertiesAt });
    const { findings, warnings } = await doctor();
    expect(findings).toEqual([]);
    const lazy = cluster.brokers.find(({ service }) => service!.config.flushDiskType === 'ASYNC_FLUSH')!;
    expect(warnings.filter(({ kind }) => kind.endsWith('differs'))).toMatchObject([
      { kind: 'flushing-differs', values: { addresses: lazy.address } },
    ]);

    await group.send('orders', 30);
    for (const node of cluster.brokers) node.crash();
    for (const node of cluster.brokers) node.start();
    await group.inSync(2);
    await cluster.world.run(1000);
    expect(group.count('orders')).toBe(31);
  });
});

describe('disks whose syncs take 20 ms, with stalls of seconds', () => {
  it.each([1, 2, 3])('fail no send of a default client, and the role comes to rest (%d replicas)', async (brokers) => {
    allowErrorLogs(/commit log not writable; stepping down/);
    const { cluster, world, client } = await started({}, { brokers });
    const random = new Prng(brokers);
    for (const { machine } of cluster.brokers) machine.disk.slow(20);
    const producer = new Producer(client);
    const failures: unknown[] = [];
    const epochs: number[] = [];
    for (let stall = 0; stall < 40; stall++) {
      const stalled = stall % 4 === 3 ? cluster.brokers : [random.pick([cluster.master!, ...cluster.brokers])];
      const untilMs = world.now() + random.between(1000, 4000);
      for (const { machine } of stalled) machine.disk.hangSyncs(untilMs);
      for (let sends = 0; sends < 30; sends++) {
        producer.send({ topic: 'orders', body: 'a' }).catch((error: unknown) => failures.push(error));
        await world.run(500);
      }
      epochs.push(cluster.groupState()!.masterEpoch);
    }
    await world.run(15_000);

    expect(failures).toEqual([]);
    expect(epochs.at(-1)! - epochs[19]!).toBeLessThanOrEqual(1);
  });
});
