import { Requests } from '@batonmq/protocol';
import { RemotingClient, RequestCode, type RemotingCommand } from '@batonmq/remoting';
import { Controller } from '../src';
import type { ControllerSettings } from '../src';
import { FakeBroker } from './fake-broker';
import { IDS, PORT, TestCluster } from './test-cluster';

let cluster: TestCluster;
beforeEach(async () => {
  cluster = new TestCluster();
  await cluster.createSet();
});

test('a killed master is replaced, and its successor notified, within one commit', async () => {
  cluster.world.machine('b1').kill();
  const tookMs = await cluster.until(() => cluster.toldOf(2, 2) && cluster.toldOf(3, 2));
  expect(tookMs).toBeLessThan(20);
  expect(cluster.set).toMatchObject({ masterBrokerId: 2, masterEpoch: 2, syncStateSet: [2], syncStateSetEpoch: 3 });
});

test('a partitioned master is replaced as soon as its heartbeat expires', async () => {
  cluster.world.partition(['b1'], [...IDS, 'b2', 'b3']);
  const tookMs = await cluster.until(() => cluster.toldOf(2, 2) && cluster.toldOf(3, 2));
  expect(tookMs).toBeGreaterThan(9_500);
  expect(tookMs).toBeLessThan(10_100);
});

test('a partitioned slave changes no controller state', async () => {
  const before = cluster.set;
  cluster.world.partition(['b2'], IDS);
  await cluster.pass(30_000);
  expect(cluster.set).toBe(before);
});

test('only a standby loses the master: nothing happens', async () => {
  const before = cluster.set;
  const { selfId } = (cluster.leader() as Controller).status();
  cluster.world.partition(
    ['b1'],
    IDS.filter((id) => id !== selfId),
  );
  await cluster.pass(30_000);
  expect([cluster.set, cluster.leader()?.status().selfId]).toEqual([before, selfId]);
});

test('the leading controller and the master die together', async () => {
  const { selfId } = (cluster.leader() as Controller).status();
  cluster.world.machine('b1').kill();
  cluster.killController(selfId);
  const tookMs = await cluster.until(() => cluster.toldOf(2, 2) && cluster.toldOf(3, 2));
  // About one Raft election timeout (1 to 2 s), not the new leader's 10 s grace period.
  expect(tookMs).toBeLessThan(3000);
});

test('known-losses: disk-dead-master: an elected broker that does not confirm is replaced', async () => {
  for (const id of [2, 3]) await cluster.settle((cluster.brokers.get(id) as FakeBroker).register(true));
  const one = cluster.brokers.get(1) as FakeBroker;
  expect((await cluster.settle(one.alterSyncStateSet([1, 2, 3], 1, 2))).code).toBe(0);
  cluster.world.machine('b1').kill();
  await cluster.until(() => cluster.set.masterBrokerId === 2);
  expect(await cluster.until(() => cluster.set.masterBrokerId === 3)).toBeGreaterThan(4900);
  // The timeout doubles for the next broker; a new controller leader resets it.
  await cluster.pass(8000);
  expect(cluster.set).toMatchObject({ masterBrokerId: 3, masterEpoch: 3 });
  cluster.killController((cluster.leader() as Controller).status().selfId);
  await cluster.until(() => cluster.leader() !== undefined);
  expect(await cluster.until(() => cluster.set.masterBrokerId === 2)).toBeGreaterThan(4000);
  expect((await cluster.settle((cluster.brokers.get(2) as FakeBroker).askForElection(4))).code).toBe(2011);
  await cluster.pass(60_000);
  expect(cluster.set).toMatchObject({ masterBrokerId: 2, masterEpoch: 4, phase: { kind: 'accepted' } });
});

test('an operator who designates the elected broker again does not confirm for it', async () => {
  const [one, two, three] = [1, 2, 3].map((id) => cluster.brokers.get(id)) as [FakeBroker, FakeBroker, FakeBroker];
  for (const broker of [two, three]) await cluster.settle(broker.register(true));
  expect((await cluster.settle(one.alterSyncStateSet([1, 2, 3], 1, 2))).code).toBe(0);
  cluster.world.machine('b1').kill();
  await cluster.until(() => cluster.set.masterBrokerId === 2);
  expect((await cluster.settle(three.designate(2))).code).toBe(2011);
  expect(cluster.set).toMatchObject({ masterBrokerId: 2, phase: { kind: 'provisional' } });
  cluster.world.machine('b2').kill();
  await cluster.until(() => cluster.set.masterBrokerId === 3);
});

test('brokers that register meanwhile do not delay the replacement of one that does not confirm', async () => {
  const [one, two, three] = [1, 2, 3].map((id) => cluster.brokers.get(id)) as [FakeBroker, FakeBroker, FakeBroker];
  for (const broker of [two, three]) await cluster.settle(broker.register(true));
  expect((await cluster.settle(one.alterSyncStateSet([1, 2, 3], 1, 2))).code).toBe(0);
  cluster.world.machine('b1').kill();
  await cluster.until(() => cluster.set.masterBrokerId === 2);
  for (const acceptsElections of [false, true]) await cluster.settle(three.register(acceptsElections));
  expect(await cluster.until(() => cluster.set.masterBrokerId === 3)).toBeLessThan(5100);
});

test('a preferred broker regains the master role after catching up, with backoff', async () => {
  const [one, two, three] = [1, 2, 3].map((id) => cluster.brokers.get(id)) as [FakeBroker, FakeBroker, FakeBroker];
  one.electionPriority = 1;
  // BatonMQ brokers confirm elections and support transfers. The master registers again, so 2 is elected.
  for (const fakeBroker of [two, three, one]) await cluster.settle(fakeBroker.register(true));
  await cluster.settle(two.askForElection(cluster.set.masterEpoch));
  expect(cluster.set).toMatchObject({ masterBrokerId: 2, syncStateSet: [2], phase: { kind: 'accepted' } });
  await cluster.pass(60_000);
  expect([two.successors, cluster.set.masterBrokerId]).toEqual([[], 2]); // 1 is behind
  const { masterEpoch, syncStateSetEpoch } = cluster.set;
  expect((await cluster.settle(two.alterSyncStateSet([1, 2, 3], masterEpoch, syncStateSetEpoch))).code).toBe(0);
  await cluster.pass(25_000);
  expect(two.successors).toEqual([]); // not stable for long enough
  await cluster.until(() => cluster.set.masterBrokerId === 1, 20_000);
  expect(two.successors).toEqual([1]);

  // The required stable period doubles each time.
  await cluster.settle(one.register(true));
  await cluster.settle(two.askForElection(cluster.set.masterEpoch));
  expect(cluster.set).toMatchObject({ masterBrokerId: 2, syncStateSet: [2] });
  await cluster.pass(2000); // wait for all heartbeats
  const again = cluster.set;
  expect(
    (await cluster.settle(two.alterSyncStateSet([1, 2, 3], again.masterEpoch, again.syncStateSetEpoch))).code,
  ).toBe(0);
  await cluster.pass(55_000);
  expect(two.successors).toEqual([1]);
  await cluster.until(() => cluster.set.masterBrokerId === 1, 20_000);
  expect(two.successors).toEqual([1, 1]);
});

// Known loss `hung-master`.
describe('a master that hangs', () => {
  const replacedWithin = async (keys: Partial<ControllerSettings>, trouble: () => void, limitMs = 20_000) => {
    cluster.keys = keys;
    for (const id of IDS) cluster.killController(id);
    await cluster.startControllers();
    await cluster.until(() => cluster.leader() !== undefined);
    const puppets = [2, 3, 1].map((id) => cluster.brokers.get(id) as FakeBroker);
    for (const fakeBroker of puppets) await cluster.settle(fakeBroker.register(true));
    const [two] = puppets as [FakeBroker];
    await cluster.settle(two.askForElection(cluster.set.masterEpoch));
    await cluster.until(() => cluster.set.phase.kind === 'accepted');
    const { masterEpoch, syncStateSetEpoch } = cluster.set;
    expect((await cluster.settle(two.alterSyncStateSet([1, 2, 3], masterEpoch, syncStateSetEpoch))).code).toBe(0);
    for (const fakeBroker of puppets) fakeBroker.beat();
    await cluster.pass(15_000);
    expect(cluster.set).toMatchObject({ masterBrokerId: 2, masterEpoch });
    const startMs = cluster.world.now();
    trouble();
    await cluster.world.run(limitMs, () => cluster.set.masterBrokerId !== 2);
    return cluster.set.masterBrokerId === 2 ? undefined : cluster.world.now() - startMs;
  };
  const b2 = () => cluster.world.machine('b2');
  const cutOff = () => cluster.world.partition(['b2'], [...IDS, 'b1', 'b3']);
  const deadDisk = () => {
    b2().disk.slow(1e6);
    b2().stall(1e6);
  };

  test.each<[string, () => void]>([
    ['it is stopped', () => b2().freeze(1e6)],
    ['it is cut off', cutOff],
    ['its event loop waits for a dead disk', deadDisk],
  ])('%s: it is replaced within 1.5 s', async (_what, trouble) => {
    expect(await replacedWithin({}, trouble)).toBeLessThan(1500);
  });

  test.each([false, true])('another replica has its address, master: %s: it is replaced as fast', async (serves) => {
    const three = cluster.brokers.get(3) as FakeBroker;
    three.serves = serves;
    const vanish = (): void => (cluster.brokers.get(2) as FakeBroker).vanish(three);
    expect(await replacedWithin({}, vanish)).toBeLessThan(1500);
  });

  test.each<[string, () => void, boolean]>([
    ['stays while it waits for it again', () => b2().stall(5000), false],
    ['is still replaced when it is stopped', () => b2().freeze(1e6), true],
    ['is still replaced when the disk dies', deadDisk, true],
  ])('one whose disk has proved slow %s', async (_what, trouble, isReplaced) => {
    const slowOnAll = (): void => {
      for (const name of ['b1', 'b2', 'b3']) {
        cluster.world.machine(name).disk.slow(1500);
        cluster.world.machine(name).stall(800);
      }
      cluster.world.after(3000, trouble);
    };
    expect((await replacedWithin({}, slowOnAll, 9000)) !== undefined).toBe(isReplaced);
  });

  test('hungMasterTimeoutMills=0: it is replaced when its heartbeat expires', async () => {
    expect(await replacedWithin({ hungMasterTimeoutMills: 0 }, cutOff)).toBeGreaterThan(9000);
  });

  test.each<[string, () => void]>([
    ['is busy for 5 s', () => b2().stall(5000)],
    [
      'is busy with a disk that takes 300 ms for a sync',
      () => {
        b2().disk.slow(300);
        return b2().stall(5000);
      },
    ],
    ['is partitioned together with all other brokers', () => cluster.world.partition(['b1', 'b2', 'b3'], IDS)],
  ])('one that %s stays', async (_what, trouble) => {
    expect(await replacedWithin({}, trouble, 8000)).toBeUndefined();
  });
});

describe('known-losses: restart-of-all-controllers', () => {
  test('live masters keep their role and epoch', async () => {
    const before = cluster.set;
    for (const id of IDS) cluster.killController(id);
    await cluster.pass(3000);
    await cluster.startControllers();
    await cluster.until(() => cluster.leader() !== undefined);
    await cluster.pass(30_000);
    expect(cluster.set).toEqual(before);
  });

  test('a starting slave is not elected; a dead master is replaced after the grace period', async () => {
    for (const id of IDS) cluster.killController(id);
    cluster.world.machine('b1').kill();
    cluster.world.machine('b2').kill();
    await cluster.startControllers();
    const two = await cluster.broker(2);
    expect((await cluster.settle(two.askForElection())).code).toBe(2011);
    const tookMs = await cluster.until(() => cluster.toldOf(2, 2));
    expect(tookMs).toBeGreaterThan(5000);
    expect(tookMs).toBeLessThan(10_500);
  });
});

test('known-losses: late-close-deposes', async () => {
  const before = cluster.set;
  const closeOld = cluster.brokers.get(1)?.reconnect();
  await cluster.pass(500);
  await cluster.settle(closeOld?.() as Promise<void>);
  await cluster.pass(30_000);
  expect(cluster.set).toBe(before);
});

test('known-losses: moved-address', async () => {
  cluster.world.machine('b2').kill();
  await cluster.pass(1000);
  const two = await cluster.broker(2, 'elsewhere');
  await cluster.pass(1000);
  cluster.world.machine('b1').kill();
  await cluster.until(() => two.notices.length > 0);
  expect(two.notices[0]?.header).toMatchObject({ masterBrokerId: 2, masterAddress: two.address });
});

test('a master that restarts undetected loses the role and regains it in a new epoch', async () => {
  // A power failure closes no connection, and the last heartbeat is still valid at the restart.
  cluster.world.partition(['b1'], IDS);
  await cluster.pass(1000);
  cluster.world.machine('b2').kill();
  await cluster.pass(100);
  const one = await cluster.broker(1, 'b1-again');
  expect((await cluster.settle(one.askForElection())).code).toBe(0);
  expect(cluster.set).toMatchObject({ masterBrokerId: 1, masterEpoch: 3, syncStateSet: [1] });
});

test('with the whole SyncStateSet down, "no master" is recorded once and the first to return is elected', async () => {
  cluster.world.machine('b2').kill();
  await cluster.pass(100);
  cluster.world.machine('b1').kill();
  await cluster.until(() => cluster.set.masterEpoch === 2);
  await cluster.pass(30_000);
  expect(cluster.set).toMatchObject({ masterBrokerId: undefined, masterEpoch: 2, syncStateSet: [1, 2] });
  await cluster.broker(2);
  const tookMs = await cluster.until(() => cluster.toldOf(2, 2) && cluster.toldOf(3, 2));
  expect(tookMs).toBeLessThan(1500);
  expect(cluster.set).toMatchObject({ masterBrokerId: 2, masterEpoch: 3, syncStateSet: [2] });
});

test('a deposed leader serves no stale reads', async () => {
  const former = cluster.leader() as Controller;
  const { selfId } = former.status();
  const others = IDS.filter((id) => id !== selfId);
  cluster.world.partition([selfId], others);
  const client = new RemotingClient(cluster.world.machine('tool').boot());
  const header = Requests.ControllerGetReplicaInfo.header.encode({ brokerName: 'broker-a' });
  const request = { code: RequestCode.CONTROLLER_GET_REPLICA_INFO, header };
  const asked = client.invoke(`${cluster.world.machine(selfId).address}:${PORT}`, request, 8000);
  const outcome = asked.then(({ code }: RemotingCommand) => code);
  expect([1, 2007]).toContain(await cluster.settle(outcome));
  expect(former.status().ready).toBe(false);
});
