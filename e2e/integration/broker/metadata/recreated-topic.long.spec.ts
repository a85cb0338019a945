import { parseOffsetMessageId } from '@batonmq/message';
import { RequestCode, ResponseCode } from '@batonmq/remoting';
import { TORN_RECORD, allowErrorLogs } from '../../support/error-logs';
import { Group } from '../../support/replica-group';
import { settle } from '../../support/raw-client';

const BATCH = '+queue.type=BatchCQ';
const KEEP = { fileReservedTime: '72', flushDiskType: 'SYNC_FLUSH' };
const LMQ = { ...KEEP, enableLmq: 'true', enableMultiDispatch: 'true' };

const deleteTopic = async (group: Group, topic: string): Promise<void> =>
  expect(await group.invoke(RequestCode.DELETE_TOPIC_IN_BROKER, { topic })).toMatchObject({ code: 0 });

beforeEach(() => allowErrorLogs(TORN_RECORD));

describe.each([
  ['', BATCH],
  [BATCH, ''],
  [BATCH, BATCH],
])('a topic of type "%s" that is recreated with type "%s"', (before, after) => {
  it.each([1, 2, 3, 4])('has only its new messages after a power loss (seed %i)', async (seed) => {
    const group = await Group.start(KEEP, { seed, brokers: 1 });
    await group.createTopic('Orders', before, 2);
    await group.send('Orders', 3, {}, { queueId: 0 });
    await group.send('Orders', 3, {}, { queueId: 1 });
    await group.send('Orders', 1, before === BATCH ? { INNER_NUM: '1' } : {}, { sysFlag: before === BATCH ? 0x80 : 0 });
    // Syncs the queues, so that a power loss can bring their files back.
    const { master } = group;
    await settle(group.cluster, master.stop());
    master.start();
    await group.inSync(1);
    await deleteTopic(group, 'Orders');
    await group.createTopic('Orders', after, 2);
    await group.send('Orders', 2);
    await group.cluster.world.run(1500);
    await group.powerCycle();
    expect([0, 1].map((queueId) => group.store.maxOffsetInQueue('Orders', queueId))).toEqual([2, 0]);
    expect(group.store.hasBatchQueues('Orders')).toBe(after === BATCH);
  });
});

describe.each([
  ['a new replica', (group: Group) => group.replaceDisk().then(() => group.failOver())],
  ['a power loss', (group: Group) => group.failOver().then(() => group.powerCycle())],
])('light message queues after %s', (_, incident) => {
  it('keep the messages of a deleted parent topic, but not their own deleted ones', async () => {
    const group = await Group.start(LMQ);
    await group.createTopic('Parent');
    await group.createTopic('Other');
    await group.send('Parent', 3, { INNER_MULTI_DISPATCH: '%LMQ%kept' });
    await group.send('Other', 3, { INNER_MULTI_DISPATCH: '%LMQ%deleted' });
    await deleteTopic(group, 'Parent');
    await deleteTopic(group, '%LMQ%deleted');
    const counts = (): number[] => ['%LMQ%kept', '%LMQ%deleted'].map((name) => group.count(name));
    expect(counts()).toEqual([3, 0]);
    await incident(group);
    expect(counts()).toEqual([3, 0]);
  });
});

it('a consumer of the deleted topic cannot commit its old offset to the new one', async () => {
  const group = await Group.start(KEEP, { brokers: 1 });
  await group.invoke(RequestCode.UPDATE_AND_CREATE_SUBSCRIPTIONGROUP, {}, '{"groupName":"billing"}');
  await group.send('Orders', 5);
  await deleteTopic(group, 'Orders');
  await group.send('Orders', 2);
  const queue = { topic: 'Orders', consumerGroup: 'billing', queueId: '0' };
  const pull = { queueOffset: '5', maxMsgNums: '1', sysFlag: '5', subscription: '*', subVersion: '0' };
  const commit = async (commitOffset: string): Promise<string | undefined> => {
    await group.invoke(RequestCode.UPDATE_CONSUMER_OFFSET, { ...queue, commitOffset });
    await group.invoke(RequestCode.PULL_MESSAGE, { ...queue, ...pull, commitOffset });
    return (await group.invoke(RequestCode.QUERY_CONSUMER_OFFSET, queue)).extFields['offset']?.toString();
  };
  expect([await commit('5'), await commit('2')]).toEqual(['0', '2']);
});

describe('a consumer that runs while its topic is deleted and created again', () => {
  /** A member with one connection, which has read five messages. */
  async function reading(messageModel: string, subscribes = true) {
    const group = await Group.start(KEEP);
    const subscriptionDataSet = subscribes ? [{ topic: 'Orders', subString: '*' }] : [];
    const consumerDataSet = [
      { groupName: 'billing', consumeType: 'CONSUME_PASSIVELY', messageModel, subscriptionDataSet },
    ];
    await group.send('Orders', 5);
    for (const { address } of [group.master, group.slave]) {
      await group.invoke(RequestCode.HEART_BEAT, {}, JSON.stringify({ clientID: 'c', consumerDataSet }), address);
    }
    const queue = { topic: 'Orders', consumerGroup: 'billing', queueId: '0' };
    const commit = (commitOffset: number) =>
      group.invoke(RequestCode.UPDATE_CONSUMER_OFFSET, { ...queue, commitOffset });
    const pull = async (queueOffset: number) => {
      const header = { ...queue, queueOffset, maxMsgNums: 32, sysFlag: 4, subscription: '*', subVersion: 0 };
      const { code, extFields } = await group.invoke(RequestCode.PULL_MESSAGE, header);
      return [code, Number(extFields['nextBeginOffset'])];
    };
    expect(await pull(0)).toEqual([0, 5]);
    await commit(5);
    await deleteTopic(group, 'Orders');
    const committed = () => group.master.service!.core.offsets.query('Orders', 'billing', 0);
    return { group, pull, commit, committed };
  }

  it.each([
    ['CLUSTERING', true],
    ['CLUSTERING', false],
    ['BROADCASTING', true],
  ])('starts over once, also at a new master (%s, subscribed: %s)', async (model, subscribes) => {
    const { group, pull } = await reading(model, subscribes);
    await group.send('Orders', 8);
    await group.failOver();
    expect([await pull(5), await pull(0), await pull(5)]).toEqual([
      [ResponseCode.PULL_OFFSET_MOVED, 0],
      [0, 8],
      [0, 8],
    ]);
  });

  it('leaves no offset of the deleted topic, and cannot commit one to the new topic', async () => {
    const { group, commit, committed } = await reading('CLUSTERING');
    expect(committed()).toBeUndefined();
    await group.send('Orders', 8);
    await commit(5);
    expect(committed()).toBeUndefined();
  });
});

it('the next user of a deleted LMQ gets neither its waiting messages nor its old ones', async () => {
  const group = await Group.start(LMQ, { brokers: 1 });
  const names = ['%LMQ%kept', '%LMQ%deleted'];
  const send = async (properties = {}) => {
    const { msgId } = await group.send('Parent', 1, { INNER_MULTI_DISPATCH: names.join(), ...properties });
    return parseOffsetMessageId(String(msgId)).physicalOffset;
  };
  const offset = await send();
  await send({ DELAY: '2' });
  await send({ TIMER_DELAY_SEC: '5' });
  const commitLogOffset = await send({ TRAN_MSG: 'true', PGROUP: 'shop' });
  await deleteTopic(group, '%LMQ%deleted');
  await group.invoke(RequestCode.END_TRANSACTION, {
    producerGroup: 'shop',
    msgId: 'id',
    commitLogOffset,
    tranStateTableOffset: 0,
    commitOrRollback: 8,
  });
  await group.cluster.world.run(8000);
  expect(names.map((name) => group.count(name))).toEqual([4, 0]);
  for (const [code, originTopic] of names.entries()) {
    expect(
      await group.invoke(RequestCode.CONSUMER_SEND_MSG_BACK, { offset, group: 'billing', delayLevel: 1, originTopic }),
    ).toMatchObject({ code });
  }
});
