import type { Host } from '@batonmq/host';
import { RemotingClient, RequestCode, ResponseCode, readJson, type RemotingCommand } from '@batonmq/remoting';
import { Controller } from '../src';
import { FakeBroker } from './fake-broker';
import { IDS, TestCluster } from './test-cluster';

let cluster: TestCluster;
beforeEach(async () => {
  cluster = new TestCluster();
  await cluster.createSet();
});

describe('an untrusted peer that impersonates a broker', () => {
  const group = { clusterName: 'DefaultCluster', brokerName: 'broker-a' };
  let untrustedPeer: RemotingClient;
  let host: Host;
  beforeEach(() => {
    host = cluster.world.machine('untrusted').boot();
    untrustedPeer = new RemotingClient(host);
  });
  const leader = (): string => cluster.addressOf((cluster.leader() as Controller).status().selfId);
  const say = (code: number, header: Record<string, string>): Promise<RemotingCommand> =>
    cluster.settle(untrustedPeer.invoke(leader(), { code, header: { ...group, ...header } }, 3000));
  const pretend = (brokerId: number, brokerAddr: string): void => {
    const boast = { epoch: '1', maxOffset: '1000000000', heartbeatTimeoutMills: '3600000', electionPriority: '0' };
    const header = { ...group, ...boast, brokerAddr, brokerId: String(brokerId) };
    host.timers.every(100, () => {
      for (const id of IDS) untrustedPeer.oneway(cluster.addressOf(id), { code: 904, header }).catch(() => {});
    });
  };

  test('cannot keep a dead master alive', async () => {
    pretend(1, (cluster.brokers.get(1) as FakeBroker).address);
    await cluster.pass(3000);
    cluster.world.machine('b1').kill();
    expect(await cluster.until(() => cluster.set.masterBrokerId === 2)).toBeLessThan(500);
  });

  test('cannot keep it alive when another replica has its address', async () => {
    const one = cluster.brokers.get(1) as FakeBroker;
    const two = cluster.brokers.get(2) as FakeBroker;
    pretend(1, one.address);
    await cluster.pass(3000);
    one.vanish(two);
    expect(await cluster.until(() => cluster.set.masterBrokerId === 2)).toBeLessThan(11_000);
  });

  test('cannot add a nonexistent broker to the SyncStateSet or elect it', async () => {
    await say(1013, { appliedBrokerId: '4', registerCheckCode: '10.9.9.9:1;1' });
    await say(1003, { brokerId: '4', brokerAddress: '10.9.9.9:1' });
    pretend(4, '10.9.9.9:1');
    await cluster.pass(1000);
    const one = cluster.brokers.get(1) as FakeBroker;
    expect((await cluster.settle(one.alterSyncStateSet([1, 2, 3, 4], 1, 2))).code).toBe(0);
    expect(cluster.set.syncStateSet).toEqual([1, 2, 3]);
    expect(await say(1002, { brokerId: '4', designateElect: 'true' })).toMatchObject({ code: 2012 });
    expect(cluster.set.masterBrokerId).toBe(1);
  });

  test('cannot depose a live master or change its address by registering', async () => {
    const one = cluster.brokers.get(1) as FakeBroker;
    one.serves = true;
    for (const brokerAddress of [one.address, '10.9.9.9:1']) {
      expect(await say(1003, { brokerId: '1', brokerAddress })).toMatchObject({
        code: 1,
        remark: expect.stringContaining('is running at'),
      });
    }
    expect(await say(1003, { brokerId: '2', brokerAddress: '10.9.9.9:1' })).toMatchObject({ code: 1 });
    expect(cluster.set).toMatchObject({ masterBrokerId: 1, masterEpoch: 1 });
  });
});

describe('operator requests', () => {
  const tell = async (code: number, header: Record<string, string> = {}, body?: Buffer) => {
    const client = new RemotingClient(cluster.world.machine('tools').boot());
    const leader = cluster.addressOf((cluster.leader() as Controller).status().selfId);
    const request = { code, header, ...(body === undefined ? {} : { body }) };
    return cluster.settle(client.invoke(leader, request, 10_000));
  };
  const bodyOf = ({ body }: RemotingCommand) => readJson(body as Buffer) as Record<string, Record<string, unknown>[]>;

  test('the election history survives a leader change', async () => {
    cluster.world.machine('b1').kill();
    await cluster.until(() => cluster.set.masterBrokerId === 2);
    cluster.killController((cluster.leader() as Controller).status().selfId);
    await cluster.until(() => cluster.leader() !== undefined);
    const { elections } = bodyOf(await tell(RequestCode.CONTROLLER_GET_ELECTIONS, { brokerName: 'broker-a' }));
    expect(elections).toMatchObject([
      {
        masterEpoch: 2,
        masterBrokerId: 2,
        formerMasterBrokerId: 1,
        cause: 'master-lost',
        because: 'best',
        candidates: [
          { brokerId: 1, alive: false, inSync: true },
          { brokerId: 2, alive: true, inSync: true, epoch: 0, maxOffset: 0 },
          { brokerId: 3, alive: true, inSync: false },
        ],
      },
      { masterEpoch: 1, masterBrokerId: 1, cause: 'broker-request' },
    ]);
    expect(elections?.[0]?.['timeMs']).toBeGreaterThan(elections?.[1]?.['timeMs'] as number);
    const one = await tell(RequestCode.CONTROLLER_GET_ELECTIONS, { clusterName: 'DefaultCluster', count: '1' });
    expect(bodyOf(one)['elections']).toHaveLength(1);
  });

  test('an unclean election can be previewed and run without a configuration change', async () => {
    Object.assign(cluster.brokers.get(1) as FakeBroker, { epoch: 1, maxOffset: 900 });
    Object.assign(cluster.brokers.get(3) as FakeBroker, { epoch: 1, maxOffset: 700 });
    await cluster.pass(1000);
    cluster.world.machine('b1').kill();
    cluster.world.machine('b2').kill();
    await cluster.pass(60_000);
    const preview = bodyOf(await tell(RequestCode.CONTROLLER_PREVIEW_ELECTION, { brokerName: 'broker-a' }));
    expect(preview).toMatchObject({
      highestOffset: 900,
      candidates: [
        { brokerId: 1, alive: false, elected: 'no', lostBytes: 0 },
        { brokerId: 2, alive: false, elected: 'no', lostBytes: 900 },
        { brokerId: 3, alive: true, inSync: false, elected: 'unclean', maxOffset: 700, lostBytes: 200 },
      ],
    });
    const three = { brokerName: 'broker-a', brokerId: '3', designateElect: 'true' };
    expect((await tell(1002, three)).code).toBe(2012);
    expect((await tell(1002, { ...three, unclean: 'true' })).code).toBe(0);
    expect(cluster.set).toMatchObject({ masterBrokerId: 3, syncStateSet: [3] });
  });

  describe('a live Java master, which does not support transfers', () => {
    const two = { brokerName: 'broker-a', brokerId: '2', designateElect: 'true' };
    beforeEach(() => {
      (cluster.brokers.get(1) as FakeBroker).handsOver = false;
    });

    test('stays, and the error names the options: stop it, or accept a loss', async () => {
      const { code, remark } = await tell(RequestCode.CONTROLLER_ELECT_MASTER, two);
      expect(code).toBe(ResponseCode.CONTROLLER_ELECT_MASTER_FAILED);
      expect(remark).toMatch(/^broker 1 at \S+:\d+ is master and cannot transfer the role.* stop it first.* --unclean/);
      expect(cluster.set).toMatchObject({ masterBrokerId: 1, masterEpoch: 1 });
      expect((await tell(RequestCode.CONTROLLER_ELECT_MASTER, { ...two, unclean: 'true' })).code).toBe(0);
      expect(cluster.set).toMatchObject({ masterBrokerId: 2, masterEpoch: 2 });
    });

    test('is not replaced by a preferred broker either', async () => {
      (cluster.brokers.get(2) as FakeBroker).electionPriority = 1;
      await cluster.pass(1000);
      const one = cluster.brokers.get(1) as FakeBroker;
      expect((await cluster.settle(one.alterSyncStateSet([1, 2, 3], 1, 2))).code).toBe(0);
      await cluster.pass(120_000);
      expect(cluster.set).toMatchObject({ masterBrokerId: 1, masterEpoch: 1 });
    });
  });

  test('a backup restores into a new group; the serving master continues in a higher epoch', async () => {
    const saved = (await tell(RequestCode.CONTROLLER_SAVE_STATE)).body as Buffer;
    for (const id of IDS) cluster.loseStore(id);
    Object.assign(cluster.brokers.get(1) as FakeBroker, { serves: true, epoch: 1 });
    await cluster.startControllers();
    await cluster.until(() => cluster.leader() !== undefined);
    expect((await tell(RequestCode.CONTROLLER_RESTORE_STATE, {}, saved)).extFields).toMatchObject({ restored: '1' });
    expect(cluster.set).toMatchObject({ masterBrokerId: 1, highestBrokerId: 3, syncStateSet: [1] });
    expect(cluster.set.masterEpoch).toBeGreaterThan(1);
    const before = cluster.set;
    expect((await tell(RequestCode.CONTROLLER_RESTORE_STATE, {}, saved)).extFields).toMatchObject({ restored: '0' });
    expect(cluster.set).toBe(before);
    expect((await tell(RequestCode.CONTROLLER_RESTORE_STATE, { overwrite: 'true' }, saved)).code).toBe(0);
    expect(cluster.set.masterEpoch).toBeGreaterThan(before.masterEpoch);
    expect(await tell(RequestCode.CONTROLLER_RESTORE_STATE, {}, Buffer.from('{"v":9}'))).toMatchObject({ code: 2005 });
  });
});
