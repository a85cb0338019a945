import { encodeBatch, parseOffsetMessageId } from '@batonmq/message';
import { RequestCode, ResponseCode, type ExtFields } from '@batonmq/remoting';
import { COMPACTED, Group } from '../support/replica-group';

const SUCCEEDED = { code: ResponseCode.SUCCESS };
const UNREPLICATED = { WAIT: 'false' };
const HALF = { ...UNREPLICATED, TRAN_MSG: 'true', PGROUP: 'shop' };
const SLOW_SHRINK = { haMaxTimeSlaveNotCatchup: '5000', allowWaitFalse: 'true' };

const offsetOf = ({ msgId }: ExtFields) => parseOffsetMessageId(String(msgId)).physicalOffset;

const deadLetter = (group: Group, offset: number, more: ExtFields = {}) =>
  group.invoke(RequestCode.CONSUMER_SEND_MSG_BACK, { group: 'billing', offset, delayLevel: -1, ...more });

describe('the commit log offset of a real message is accepted', () => {
  it('before its half message is dispatched', async () => {
    const group = await Group.start(SLOW_SHRINK);
    await group.createTopic('Orders');
    group.cluster.partition([group.master.name], [group.slave.name]);
    const half = await group.send('Orders', 1, HALF, { sysFlag: 4 });
    const commitLogOffset = offsetOf(half);
    expect(group.store.dispatchedOffset()).toBeLessThanOrEqual(commitLogOffset);
    const end = { producerGroup: 'shop', tranStateTableOffset: half['queueOffset'], commitOrRollback: 8 };
    expect(await group.invoke(RequestCode.END_TRANSACTION, { ...end, commitLogOffset })).toMatchObject(SUCCEEDED);
    await group.cluster.until('the message is visible', 10_000, () => group.count('Orders') === 1);
  });

  it('before it is dispatched', async () => {
    const group = await Group.start(SLOW_SHRINK);
    await group.createTopic('Orders');
    group.cluster.partition([group.master.name], [group.slave.name]);
    const offset = offsetOf(await group.send('Orders', 1, UNREPLICATED));
    expect(group.store.dispatchedOffset()).toBeLessThanOrEqual(offset);
    expect(await group.invoke(RequestCode.VIEW_MESSAGE_BY_ID, { offset })).toMatchObject(SUCCEEDED);
  });

  it('in a batch queue', async () => {
    const group = await Group.start();
    await group.createTopic('Batches', '+queue.type=BatchCQ');
    await group.send('Batches');
    const body = encodeBatch(['a', 'b', 'c'].map((text) => ({ flag: 0, body: Buffer.from(text), properties: '' })));
    const header = {
      a: 'shop',
      b: 'Batches',
      c: 'TBW102',
      d: 1,
      e: 0,
      f: 0,
      i: 'UNIQ_KEY\u0001batch\u0002',
      m: true,
    };
    const sent = await group.invoke(RequestCode.SEND_BATCH_MESSAGE, header, body);
    expect(sent).toMatchObject(SUCCEEDED);
    expect(await deadLetter(group, offsetOf(sent.extFields), { originQueueOffset: 2 })).toMatchObject(SUCCEEDED);
    await group.cluster.until('one dead letter', 10_000, () => group.count('%DLQ%billing') === 1);
  });

  it('in a compacted queue, also after the log has expired', async () => {
    const group = await Group.start();
    await group.createTopic('Prices', COMPACTED);
    const offset = offsetOf(await group.send('Prices'));
    expect(await deadLetter(group, offset)).toMatchObject(SUCCEEDED);
    await group.expireLog();
    const origin = { originTopic: 'Prices', originQueueId: 0, originQueueOffset: 0 };
    expect(await deadLetter(group, offset, origin)).toMatchObject(SUCCEEDED);
    expect(await deadLetter(group, offset + 1, origin)).toMatchObject({ code: ResponseCode.SYSTEM_ERROR });
  });
});
