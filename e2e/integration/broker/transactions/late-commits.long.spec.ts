import { TransactionLeader } from '@batonmq/broker/internals';
import { Producer } from '@batonmq/client';
import { TRANS_CHECK_MAX_TIME_TOPIC, parseOffsetMessageId } from '@batonmq/message';
import { RemotingClient, RequestCode, ResponseCode, type ExtFields } from '@batonmq/remoting';
import { clientFixture } from '../../support/client-fixture';
import { settle } from '../../support/raw-client';
import { Group } from '../../support/replica-group';

const COMMIT = { commitOrRollback: 8, fromTransactionCheck: false };
const ROLLBACK = { commitOrRollback: 12, fromTransactionCheck: false };
const CHECK_COMMIT = { ...COMMIT, fromTransactionCheck: true };
const CHECK_ROLLBACK = { ...ROLLBACK, fromTransactionCheck: true };
const { SUCCESS, ILLEGAL_OPERATION } = ResponseCode;

async function start(keys: Record<string, string> = {}, brokers = 2) {
  const group = await Group.start({ fileReservedTime: '72', ...keys }, { brokers, network: { lossRate: 0 } });
  await group.createTopic('Paid');

  const remoting = new RemotingClient(group.cluster.client('shop'));

  /** Opens a transaction. @returns a function that sends resolutions together, and gives the highest response code */
  async function open(properties: ExtFields = {}, queueId = 0) {
    const { msgId, queueOffset } = await group.send(
      'Paid',
      1,
      { TRAN_MSG: 'true', PGROUP: 'shop', ...properties },
      { sysFlag: 4, queueId },
    );
    const commitLogOffset = parseOffsetMessageId(String(msgId)).physicalOffset;
    const half = { producerGroup: 'shop', msgId: 'id', tranStateTableOffset: queueOffset, commitLogOffset };
    const invoke = (resolution: ExtFields) =>
      remoting.invoke(
        group.master.address,
        { code: RequestCode.END_TRANSACTION, header: { ...half, ...resolution } },
        10_000,
      );
    return async (...resolutions: ExtFields[]) => {
      const responses = await settle(group.cluster, Promise.all(resolutions.map(invoke)));
      return Math.max(...responses.map(({ code }) => code));
    };
  }

  async function delivered(topic = 'Paid'): Promise<number> {
    await group.cluster.world.run(500);
    return group.count(topic);
  }

  return { group, open, delivered };
}

afterEach(() => jest.restoreAllMocks());

describe.each([
  ['at the same master', {}, async () => {}],
  ['after a failover', {}, (group: Group) => group.failOver()],
  ['after a power loss', {}, (group: Group) => group.failOver().then(() => group.powerCycle())],
  ['without a key index', { messageIndexEnable: 'false' }, (group: Group) => group.failOver()],
])('a commit %s', (_, keys, incident) => {
  it('delivers once, unless the producer itself has rolled back', async () => {
    const { group, open, delivered } = await start(keys);
    // A client can give all its messages one id.
    const same = { UNIQ_KEY: 'same' };
    const checked = await open(same);
    const committed = await open(same);
    const revived = await open(same);
    const rolledBack = await open(same);
    const rolledBackLate = await open(same);
    for (const end of [checked, revived, rolledBackLate]) expect(await end(CHECK_ROLLBACK)).toBe(SUCCESS);
    for (const end of [committed, revived]) expect(await end(COMMIT)).toBe(SUCCESS);
    for (const end of [rolledBack, rolledBackLate]) expect(await end(ROLLBACK)).toBe(SUCCESS);
    expect(await delivered()).toBe(2);

    await incident(group);
    for (const resolution of [COMMIT, CHECK_ROLLBACK, CHECK_COMMIT, COMMIT]) {
      for (const end of [checked, committed, revived]) expect(await end(resolution)).toBe(SUCCESS);
    }
    for (const end of [rolledBack, rolledBackLate]) {
      expect([await end(COMMIT), await end(CHECK_COMMIT)]).toEqual([ILLEGAL_OPERATION, ILLEGAL_OPERATION]);
    }
    expect(await delivered()).toBe(3);
  });
});

it('finds the outcomes that neither the key index nor the end of the log has', async () => {
  const { group, open, delivered } = await start({ messageIndexEnable: 'false' }, 1);
  const checked = await open();
  const committed = await open();
  const rolledBack = await open();
  await checked(CHECK_ROLLBACK);
  for (let others = 0; others < 100; others++) await (await open())(ROLLBACK);
  await committed(COMMIT);
  await rolledBack(ROLLBACK);
  expect(await delivered()).toBe(1);

  jest.spyOn(group.store, 'queryUnindexed').mockReturnValue([]);
  expect([await checked(COMMIT), await committed(COMMIT), await rolledBack(COMMIT)]).toEqual([
    SUCCESS,
    SUCCESS,
    ILLEGAL_OPERATION,
  ]);
  expect(await delivered()).toBe(2);
});

it('delivers once for commits that arrive together', async () => {
  const { open, delivered } = await start();
  const end = await open();
  expect(await end(CHECK_ROLLBACK, COMMIT, COMMIT, CHECK_COMMIT)).toBe(SUCCESS);
  expect(await delivered()).toBe(1);
});

it('goes by the topic if an earlier master has recorded no outcome', async () => {
  const { group, open, delivered } = await start();
  const checked = await open();
  const committed = await open();
  // An op message with an unknown outcome counts like one without.
  const { end } = TransactionLeader.prototype;
  const unrecorded = jest.spyOn(TransactionLeader.prototype, 'end').mockImplementation(function (
    this: TransactionLeader,
    half,
  ) {
    return end.call(this, half, '' as never);
  });
  await checked(CHECK_ROLLBACK);
  await committed(COMMIT);
  unrecorded.mockRestore();

  await group.failOver();
  expect([await committed(COMMIT), await committed(ROLLBACK)]).toEqual([SUCCESS, ILLEGAL_OPERATION]);
  expect([await checked(COMMIT), await checked(COMMIT)]).toEqual([SUCCESS, SUCCESS]);
  expect(await delivered()).toBe(2);
});

it('leaves an overdue commit to the checks only while there are any', async () => {
  const { group, open, delivered } = await start({}, 1);
  const end = await open({ CHECK_IMMUNITY_TIME_IN_SECONDS: '1' });
  await group.cluster.world.run(2000);
  expect([await end(COMMIT), await end(CHECK_ROLLBACK), await end(COMMIT)]).toEqual([ILLEGAL_OPERATION, 0, 0]);
  expect(await delivered()).toBe(1);
});

it('delivers a discarded transaction, but not to a topic that was created again', async () => {
  const { group, open, delivered } = await start({ transactionCheckMax: '0', transactionCheckInterval: '1000' }, 1);
  const first = await open();
  const second = await open();
  await group.cluster.world.run(8000);
  expect(await delivered(TRANS_CHECK_MAX_TIME_TOPIC)).toBe(2);
  expect([await first(COMMIT), await first(COMMIT), await delivered()]).toEqual([0, 0, 1]);

  await group.invoke(RequestCode.DELETE_TOPIC_IN_BROKER, { topic: 'Paid' });
  await group.createTopic('Paid');
  expect([await second(COMMIT), await delivered()]).toEqual([ResponseCode.TOPIC_NOT_EXIST, 0]);
});

it('delivers to a queue that is read if its own was removed', async () => {
  const { group, open, delivered } = await start({}, 1);
  await group.createTopic('Paid', '', 4);
  const end = await open({}, 3);
  await group.createTopic('Paid', '', 1);
  expect([await end(COMMIT), await end(COMMIT), await delivered()]).toEqual([SUCCESS, SUCCESS, 1]);
});

it('does not report a late commit as applied before the replicas have it', async () => {
  const { group, open } = await start({ haMaxTimeSlaveNotCatchup: '60000' });
  const end = await open();
  await end(CHECK_ROLLBACK);
  group.cluster.partition([group.master.name], [group.slave.name]);
  expect([await end(COMMIT), await end(COMMIT)]).toEqual([ResponseCode.SYSTEM_BUSY, ResponseCode.SYSTEM_BUSY]);
});

describe('with the default number of checks', () => {
  const FAST = { transactionCheckInterval: '1000', transactionTimeOut: '500' };

  it('a slow local transaction is delivered although its check has rolled it back', async () => {
    const { client, run, sleep, admin } = await clientFixture({ brokerProperties: FAST });
    const checkTransaction = jest.fn(async () => 'rollback' as const);
    const producer = new Producer({ ...client, group: 'shop', checkTransaction });
    const work = () => sleep(5000).then(() => 'commit' as const);
    await run(producer.sendInTransaction({ topic: 'orders', body: 'paid' }, work));
    expect(checkTransaction).toHaveBeenCalledTimes(1);
    expect(await run(admin.messages.all('orders'))).toHaveLength(1);
  });

  it('an undecided transaction is checked at growing intervals, until the database is back', async () => {
    const { client, cluster, run, admin } = await clientFixture({ brokerProperties: FAST, network: { lossRate: 0 } });
    let answer: 'unknown' | 'commit' = 'unknown';
    const checkTransaction = jest.fn(async () => answer);
    const producer = new Producer({ ...client, group: 'shop', checkTransaction });
    await run(producer.sendInTransaction({ topic: 'orders', body: 'paid' }, async () => 'unknown'));
    await cluster.world.run(65_000);
    expect(checkTransaction).toHaveBeenCalledTimes(24);

    answer = 'commit';
    await cluster.world.run(11_000);
    expect(await run(admin.messages.all('orders'))).toHaveLength(1);
  });
});
