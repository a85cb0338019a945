import { encodeBatch, parseOffsetMessageId } from '@batonmq/message';
import { RequestCode, ResponseCode, type ExtFields } from '@batonmq/remoting';
import { COMPACTED, Group } from './in-sync/group';

const SUCCEEDED = { code: ResponseCode.SUCCESS };

const offsetOf = ({ msgId }: ExtFields) => parseOffsetMessageId(String(msgId)).physicalOffset;

const deadLetter = (group: Group, offset: number, more: ExtFields = {}) =>
  group.invoke(RequestCode.CONSUMER_SEND_MSG_BACK, { group: 'billing', offset, delayLevel: -1, ...more });

describe('the commit log offset of a real message is accepted', () => {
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
