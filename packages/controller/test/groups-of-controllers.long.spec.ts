import { Requests } from '@batonmq/protocol';
import { type RaftStatus } from '@batonmq/raft';
import { RemotingClient, RemotingServer, RequestCode, type RemotingCommand } from '@batonmq/remoting';
import { Controller } from '../src';
import type { ControllerSettings } from '../src';
import { FakeBroker } from './fake-broker';
import { IDS, PORT, TestCluster } from './test-cluster';

const statusOf = (controller: Controller | undefined): RaftStatus =>
  cluster.rafts.get(controller?.status().selfId ?? '')?.status() as RaftStatus;

let cluster: TestCluster;
beforeEach(async () => {
  cluster = new TestCluster();
  await cluster.createSet();
});

describe('a controller that lost its store', () => {
  const hasVote = (id: string): boolean => {
    const { configuration, lastIndex } = statusOf(cluster.controllers.get(id));
    return configuration.voters.includes(id) && lastIndex >= statusOf(cluster.leader()).lastIndex;
  };
  test.each(['a standby', 'the leader'])('%s: rejoins with the whole state and can become leader', async (which) => {
    const leading = (cluster.leader() as Controller).status().selfId;
    const id = which === 'the leader' ? leading : (IDS.find((one) => one !== leading) as string);
    cluster.loseStore(id);
    await cluster.until(() => cluster.leader() !== undefined);
    await cluster.startControllers([id]);
    await cluster.until(() => hasVote(id), 20_000);
    await cluster.pass(8000);
    // Only two controllers remain, so the quorum needs it.
    cluster.killController(IDS.find((one) => one !== id) as string);
    await cluster.until(() => cluster.leader() !== undefined);
    expect(cluster.set).toMatchObject({ masterBrokerId: 1, syncStateSet: [1, 2] });
    cluster.world.machine('b1').kill();
    await cluster.until(() => cluster.set.masterBrokerId === 2);
  });
  test('without a leader it waits and does no harm', async () => {
    const [one, two] = IDS as [string, string, string];
    cluster.loseStore(one);
    cluster.killController(two);
    await cluster.startControllers([one]);
    await cluster.pass(20_000);
    expect(cluster.leader()).toBeUndefined();
    await cluster.startControllers([two]);
    await cluster.until(() => cluster.leader() !== undefined && hasVote(one), 30_000);
    expect(cluster.set).toMatchObject({ masterBrokerId: 1, syncStateSet: [1, 2] });
  });
});

test.each([
  ['one', ['n0']],
  ['all', IDS],
])('the disk of %s is full once: afterwards the group works again with its whole state', async (_, ids) => {
  const full = (failure: Error | undefined): void =>
    ids.forEach((id) => {
      cluster.diskOf(id).failure = failure;
    });
  full(new Error('no space left on device'));
  const one = cluster.brokers.get(1) as FakeBroker;
  const epoch = cluster.set.syncStateSetEpoch;
  await cluster.settle(one.alterSyncStateSet([1, 2, 3], 1, epoch).catch(() => {}));
  await cluster.pass(20_000);
  cluster.world.machine('b1').kill();
  await cluster.pass(2000);
  full(undefined);
  await cluster.until(() => cluster.leader() !== undefined && cluster.set.masterBrokerId === 2, 15_000);
  expect([...cluster.set.replicas.keys()]).toEqual([1, 2, 3]);
  await cluster.until(() =>
    IDS.every((id) => cluster.controllers.get(id)?.status().groups.get('broker-a')?.masterBrokerId === 2),
  );
});

describe('adoption of brokers with ids from other controllers', () => {
  const fakeBroker = (id: number): FakeBroker => cluster.brokers.get(id) as FakeBroker;
  /** Replaces the controllers that assigned the ids. Broker 1 is master in epoch 7. */
  const replaceControllers = async (keys: Partial<ControllerSettings> = {}): Promise<void> => {
    for (const id of IDS) cluster.loseStore(id);
    cluster.keys = keys;
    Object.assign(fakeBroker(1), { serves: true, epoch: 7, maxOffset: 500 });
    for (const id of [2, 3]) Object.assign(fakeBroker(id), { epoch: 7, maxOffset: 400 });
    await cluster.startControllers();
    await cluster.until(() => cluster.leader() !== undefined);
    await cluster.pass(1000);
  };
  const register = (id: number): Promise<RemotingCommand> => cluster.settle(fakeBroker(id).register());

  test('the serving master continues in a higher epoch, all brokers join, and failover works', async () => {
    await replaceControllers();
    expect((await register(2)).code).toBe(0);
    expect(cluster.set).toMatchObject({ masterBrokerId: 1, masterEpoch: 1009, syncStateSet: [1], highestBrokerId: 23 });
    await cluster.until(() => cluster.toldOf(1, 1) && cluster.toldOf(3, 1));
    const { syncStateSetEpoch } = cluster.set;
    expect(syncStateSetEpoch).toBeGreaterThan(1000); // otherwise a Java master would ignore the set
    expect((await cluster.settle(fakeBroker(1).alterSyncStateSet([1, 2], 1009, syncStateSetEpoch))).code).toBe(0);
    cluster.world.machine('b1').kill();
    await cluster.until(() => cluster.set.masterBrokerId === 2, 2000);
  });

  test('the SyncStateSet epoch is raised until a Java master accepts it', async () => {
    await replaceControllers();
    await register(2);
    await cluster.until(() => cluster.set.syncStateSetEpoch > 5000, 100_000);
    const { masterEpoch, syncStateSetEpoch, masterBrokerId } = cluster.set;
    expect(masterBrokerId).toBe(1);
    expect((await cluster.settle(fakeBroker(1).alterSyncStateSet([1, 2], masterEpoch, syncStateSetEpoch))).code).toBe(
      0,
    );
    await cluster.pass(100_000);
    expect(cluster.set).toMatchObject({ masterEpoch, syncStateSetEpoch: syncStateSetEpoch + 1 });
  });

  test('the master died meanwhile: the others wait for it, or for an operator', async () => {
    cluster.world.machine('b1').kill();
    await replaceControllers();
    expect((await register(3)).code).toBe(2010);
    expect((await register(2)).code).toBe(2010);
    const designate = { clusterName: 'DefaultCluster', brokerName: 'broker-a', brokerId: '2', designateElect: 'true' };
    const client = new RemotingClient(cluster.world.machine('tools').boot());
    const leader = cluster.addressOf((cluster.leader() as Controller).status().selfId);
    expect((await cluster.settle(client.invoke(leader, { code: 1002, header: designate }, 3000))).code).toBe(0);
    expect(cluster.set).toMatchObject({ masterBrokerId: 2, syncStateSet: [2] });
  });

  test('waits for a broker that sends heartbeats but fails the probe', async () => {
    await replaceControllers();
    fakeBroker(1).serves = false;
    fakeBroker(3).maxOffset = 900;
    cluster.world.machine('b3').freeze(4000);
    expect((await register(2)).code).toBe(2010);
    await cluster.pass(4000);
    // Others may be starting, too.
    expect((await register(2)).code).toBe(2010);
    await cluster.pass(6000);
    expect((await register(2)).code).toBe(0);
    expect(cluster.set).toMatchObject({ syncStateSet: [3] });
  });

  test('a slave that hung during adoption joins without registering again', async () => {
    await replaceControllers();
    cluster.world.machine('b3').freeze(4000);
    expect((await register(2)).code).toBe(0);
    expect([...cluster.set.replicas.keys()]).toEqual([1, 2]);
    await cluster.until(() => cluster.set.replicas.has(3), 15_000);
    expect(cluster.set).toMatchObject({ masterBrokerId: 1, syncStateSet: [1] });
  });

  test('a group with sets of its own needs enableAdoptBrokers', async () => {
    await replaceControllers();
    const other = new FakeBroker(
      cluster.world.machine('b9').boot(),
      1,
      IDS.map((id) => cluster.addressOf(id)),
      '10.9.9.9',
      'b',
    );
    await cluster.settle(other.start());
    expect((await register(1)).code).toBe(2010);
    const client = new RemotingClient(cluster.world.machine('tools').boot());
    const leader = cluster.addressOf((cluster.leader() as Controller).status().selfId);
    const request = { code: 1009, body: Buffer.from('enableAdoptBrokers=true') };
    expect((await cluster.settle(client.invoke(leader, request, 3000))).code).toBe(0);
    expect((await register(1)).code).toBe(0);
  });

  test('a set that was cleaned while its brokers were alive is adopted again', async () => {
    Object.assign(fakeBroker(1), { serves: true, epoch: 1 });
    const client = new RemotingClient(cluster.world.machine('tools').boot());
    const leader = cluster.addressOf((cluster.leader() as Controller).status().selfId);
    const header = { brokerName: 'broker-a', isCleanLivingBroker: 'true' };
    expect((await cluster.settle(client.invoke(leader, { code: 1011, header }, 3000))).code).toBe(0);
    expect(cluster.set).toBeUndefined();
    expect((await register(2)).code).toBe(0);
    expect(cluster.set).toMatchObject({ masterBrokerId: 1, syncStateSet: [1] });
  });
});

describe('online membership changes', () => {
  const tools = (): RemotingClient => new RemotingClient(cluster.world.machine('tools').boot());
  const tell = async (code: number, header: Record<string, string>) => {
    const client = tools();
    const leader = cluster.addressOf((cluster.leader() as Controller).status().selfId);
    const response = await cluster.settle(client.invoke(leader, { code, header }, 10_000));
    await cluster.settle(client.stop());
    return response;
  };
  const metadata = async () =>
    Requests.ControllerGetMetadataInfo.response.header.decode((await tell(1005, {})).extFields);
  const isVoter = (id: string): boolean =>
    cluster.leader() !== undefined && statusOf(cluster.leader()).configuration.voters.includes(id);

  test('replacing a controller promotes the new one and keeps the old one out', async () => {
    const old = IDS.find((id) => id !== cluster.leader()?.status().selfId) as string;
    await cluster.startControllers(['n3']);
    await cluster.pass(3000);
    expect(isVoter('n3')).toBe(false); // not added yet
    expect((await tell(RequestCode.CONTROLLER_ADD_PEER, { id: 'n3', address: cluster.addressOf('n3') })).code).toBe(0);
    await cluster.until(() => isVoter('n3'), 20_000);
    expect((await tell(RequestCode.CONTROLLER_REMOVE_PEER, { id: old })).code).toBe(0);
    expect((await tell(RequestCode.CONTROLLER_REMOVE_PEER, { id: old })).code).toBe(0); // retry after a lost response
    await cluster.pass(10_000); // it keeps requesting readmission
    expect(isVoter(old)).toBe(false);
    expect(await metadata()).toMatchObject({
      peers: [...IDS.filter((id) => id !== old), 'n3'].map((id) => `${id}:${cluster.addressOf(id)};`).join(''),
    });
    // Only the new controller and one other remain.
    cluster.killController(old);
    cluster.killController((cluster.leader() as Controller).status().selfId);
    await cluster.until(() => cluster.leader() !== undefined);
    expect(cluster.set).toMatchObject({ masterBrokerId: 1, syncStateSet: [1, 2] });
  });

  test('a controller that dies after being added stays a learner until it catches up', async () => {
    await cluster.startControllers(['n3']);
    expect((await tell(RequestCode.CONTROLLER_ADD_PEER, { id: 'n3', address: cluster.addressOf('n3') })).code).toBe(0);
    cluster.killController('n3');
    expect(await metadata()).toMatchObject({ learners: 'n3' });
    await cluster.pass(70_000);
    await cluster.startControllers(['n3']);
    await cluster.until(() => isVoter('n3'), 20_000);
  });

  /** The address is unused, or belongs to a member, another new controller or a broker. */
  test.each<[string, string, () => string, RegExp]>([
    ['n3', 'nowhere', () => 'nowhere', /expected an id and host:port/],
    ['n3', 'a machine that is not up', () => cluster.addressOf('n4'), /start n3 first: cannot connect to/],
    ['n3', 'another member', () => cluster.addressOf('n0'), /n0 is the controller at/],
    ['n1', 'a new controller', () => cluster.addressOf('n3'), /the controller at \S+ is n3, not n1/],
    [
      'n1',
      'a broker',
      () => (cluster.brokers.get(1) as FakeBroker).address,
      /no controller at \S+, but another service/,
    ],
  ])('%s is not taken for %s', async (id, _, addressOf, why) => {
    await cluster.startControllers(['n3']);
    const response = await tell(RequestCode.CONTROLLER_ADD_PEER, { id, address: addressOf() });
    expect(response).toMatchObject({ code: 2005, remark: expect.stringMatching(why) });
    expect((await metadata()).peers).toBe(IDS.map((one) => `${one}:${cluster.addressOf(one)};`).join(''));
  });

  test("a controller that reports no id, as RocketMQ's does, is rejected", async () => {
    const machine = cluster.world.machine('n3');
    const server = new RemotingServer(machine.boot(), { host: machine.address, port: PORT });
    server.handle(RequestCode.CONTROLLER_GET_METADATA_INFO, () => ({ code: 0, header: { group: 'group1' } }));
    await cluster.settle(server.start());
    const response = await tell(RequestCode.CONTROLLER_ADD_PEER, { id: 'n3', address: cluster.addressOf('n3') });
    expect(response).toMatchObject({ code: 2005, remark: expect.stringMatching(/RocketMQ's, which cannot join/) });
    expect((await metadata()).peers).toBe(IDS.map((one) => `${one}:${cluster.addressOf(one)};`).join(''));
  });

  test('a non-member cannot be removed', async () => {
    expect(await tell(RequestCode.CONTROLLER_REMOVE_PEER, { id: 'n9' })).toMatchObject({
      code: 2005,
      remark: expect.stringMatching(/"n9" is not among the controllers \(n0, n1, n2\)/),
    });
  });
});
