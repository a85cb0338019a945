import { Requests } from '@batonmq/protocol';
import { RequestCode, ResponseCode } from '@batonmq/remoting';
import { allowErrorLogs } from '../../support/error-logs';
import { bodiesOf } from '../../support/raw-client';
import { Pair } from './pair';

const topic = 'Orders';
const queueOf = (consumerGroup: string) => ({ topic, queueId: 0, consumerGroup });
const commit = (group: string, commitOffset: number) =>
  Requests.UpdateConsumerOffset.request({ ...queueOf(group), commitOffset });
const pull = (group: string, queueOffset: number) =>
  Requests.PullMessage.request({
    ...queueOf(group),
    queueOffset,
    commitOffset: queueOffset,
    sysFlag: 5,
    maxMsgNums: 32,
    subscription: '*',
    subVersion: 0,
    suspendTimeoutMillis: 0,
  });

/** A pair with 20 messages, of which `billing` has consumed 5. */
async function startPair(keys: Record<string, string> = {}): Promise<Pair> {
  const pair = new Pair(1, keys);
  await pair.start();
  await pair.createTopic(topic);
  await pair.send(topic, 20);
  await pair.ask('master', pull('billing', 5));
  await pair.cluster.until(
    'the slave has the offset',
    9000,
    () => pair.slave.core.offsets.query(topic, 'billing', 0) === 5,
  );
  await pair.cluster.world.run(6000);
  return pair;
}

async function lose(pair: Pair, role: 'master' | 'slave'): Promise<void> {
  pair.cluster.kill(pair.node(role).name);
  await pair.cluster.world.run(1000);
}

/** Starts the master, and returns its offsets once the slave has had time to send its own. */
async function offsetsAfterReturn(pair: Pair, ...groups: string[]): Promise<(number | undefined)[]> {
  if (pair.node('master').service === undefined) pair.boot('master');
  await pair.cluster.world.run(20_000);
  const offsets = groups.map((group) => pair.master.core.offsets.query(topic, group, 0));
  expect(groups.map((group) => pair.slave.core.offsets.query(topic, group, 0))).toEqual(offsets);
  return offsets;
}

describe.each<[string, Record<string, string>]>([
  ['2m-2s-async', { brokerRole: 'ASYNC_MASTER', inSyncReplicas: '1' }],
  ['2m-2s-sync', { inSyncReplicas: '1' }],
  [
    'container/2container-2m-2s',
    {
      totalReplicas: '2',
      minInSyncReplicas: '1',
      enableAutoInSyncReplicas: 'true',
      slaveReadEnable: 'true',
      enableSlaveActingMaster: 'true',
      brokerHeartbeatInterval: '1000',
      brokerNotActiveTimeoutMillis: '5000',
    },
  ],
])("a group with the keys of RocketMQ's conf/%s", (_name, keys) => {
  it('accepts sends without its slave', async () => {
    const pair = await startPair(keys);
    await lose(pair, 'slave');
    await pair.send(topic, 1);
  });

  it('G21: consumers start, read and commit at the slave, and the master adopts their offsets', async () => {
    const pair = await startPair(keys);
    await lose(pair, 'master');
    const consumerDataSet = [{ groupName: 'billing', subscriptionDataSet: [{ topic, subString: '*' }] }];
    await pair.ask('slave', Requests.Heartbeat.request({}, { clientID: 'worker', consumerDataSet }));
    const members = await pair.ask('slave', Requests.GetConsumerListByGroup.request({ consumerGroup: 'billing' }));
    expect(String(members.body)).toContain('worker');
    const { extFields } = await pair.ask('slave', Requests.QueryConsumerOffset.request(queueOf('billing')));
    expect(extFields['offset']).toBe('5');
    expect(bodiesOf(await pair.ask('slave', pull('billing', 12)))).toHaveLength(8);
    expect((await pair.ask('slave', commit('new', 20))).code).toBe(ResponseCode.SUCCESS);
    expect(await offsetsAfterReturn(pair, 'billing', 'new')).toEqual([12, 20]);
  });
});

describe('an offset that was committed at the slave', () => {
  it('survives a restart of the slave', async () => {
    const pair = await startPair();
    await lose(pair, 'master');
    await pair.ask('slave', commit('billing', 12));
    await pair.wait('the stop', pair.node('slave').stop());
    pair.boot('slave');
    await pair.cluster.world.run(1000);
    expect((await pair.ask('slave', commit('new', 7))).code).toBe(ResponseCode.SUCCESS);
    expect(await offsetsAfterReturn(pair, 'billing', 'new')).toEqual([12, 7]);
  });

  it('is adopted by a master that crashed before it saved its latest offset', async () => {
    const pair = await startPair();
    await pair.ask('master', commit('billing', 8));
    await pair.cluster.until('the copy', 2000, () => pair.slave.core.offsets.query(topic, 'billing', 0) === 8);
    await lose(pair, 'master');
    await pair.ask('slave', commit('billing', 12));
    pair.boot('master');
    await pair.cluster.until('the start', 9000, () => pair.master?.core.role.isMaster === true);
    expect(pair.master.core.offsets.query(topic, 'billing', 0)).toBe(5);
    expect(await offsetsAfterReturn(pair, 'billing')).toEqual([12]);
  });

  it.each([
    ['the slave has', true],
    ['the slave lacks too', false],
  ])('does not skip new messages at a master that lost messages which %s', async (_which, isCopied) => {
    const pair = await startPair({ brokerRole: 'ASYNC_MASTER' });
    allowErrorLogs(/truncating the log/);
    // Until the first 20 messages are flushed.
    await pair.cluster.world.run(6000);
    const master = pair.node('master').name;
    const slave = pair.node('slave').name;
    if (!isCopied) pair.cluster.partition([master], [slave]);
    await pair.send(topic, 8);
    if (isCopied) await pair.level();
    pair.cluster.crash(master);
    await pair.cluster.until('the slave is alone', 60_000, () => pair.slave.core.slaveCommits.isWithoutMaster);
    expect((await pair.ask('slave', commit('billing', 28))).code).toBe(ResponseCode.SUCCESS);
    pair.cluster.partition([master], [slave]);
    pair.boot('master');
    await pair.cluster.world.run(5000);
    expect(pair.master.store.maxOffsetInQueue(topic, 0)).toBeLessThan(28);
    await pair.send(topic, 10);
    pair.cluster.heal();
    await pair.cluster.world.run(20_000);
    expect(pair.master.core.offsets.query(topic, 'billing', 0)).toBe(isCopied ? 5 : 20);
  });

  it('is adopted by a master without request 352, and while the master rejects another one', async () => {
    const pair = await startPair();
    await lose(pair, 'master');
    for (const group of ['rejected', 'billing']) await pair.ask('slave', commit(group, 12));
    pair.node('master').onCreated(({ core }) =>
      core.requests.intercept(({ code, extFields }) => {
        if (code === RequestCode.GET_SUBSCRIPTIONGROUP_CONFIG) return { code: ResponseCode.REQUEST_CODE_NOT_SUPPORTED };
        return extFields['consumerGroup'] === 'rejected' ? { code: ResponseCode.SYSTEM_ERROR } : undefined;
      }),
    );
    expect(await offsetsAfterReturn(pair, 'billing')).toEqual([12]);
  });

  it.each([
    ['a later commit', commit('billing', 15), 15],
    ['a reset by committing', commit('billing', 0), 0],
    [
      'a reset',
      Requests.InvokeBrokerToResetOffset.request({ topic, group: 'billing', queueId: 0, timestamp: -1, offset: 2 }),
      2,
    ],
  ])('does not undo %s at the master', async (_what, request, offset) => {
    const pair = await startPair({ brokerRole: 'ASYNC_MASTER' });
    pair.cluster.partition([pair.node('master').name], [pair.node('slave').name]);
    await pair.cluster.until('the slave is alone', 60_000, () => pair.slave.core.slaveCommits.isWithoutMaster);
    expect((await pair.ask('slave', commit('billing', 12))).code).toBe(ResponseCode.SUCCESS);
    expect((await pair.ask('master', request)).code).toBe(ResponseCode.SUCCESS);
    pair.cluster.heal();
    expect(await offsetsAfterReturn(pair, 'billing')).toEqual([offset]);
  });
});
