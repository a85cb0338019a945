import { encodeBatch } from '@batonmq/message';
import { RequestCode } from '@batonmq/remoting';
import { bodiesOf } from '../../support/raw-client';
import { Group } from '../../support/replica-group';

it.each([false, true])('a filtered pop scans a backlog without sleeping (ordered: %s)', async (order) => {
  const group = await Group.start({}, { brokers: 1 });
  await group.createTopic('Orders');
  const paid = { flag: 0, body: Buffer.from('paid'), properties: 'TAGS\u0001paid\u0002' };
  const batch = encodeBatch(Array.from({ length: 50 }, () => paid));
  const send = { a: 'shop', b: 'Orders', c: 'TBW102', d: 1, e: 0, f: 0, g: 1, h: 0, m: true };
  // One read scans 800 messages.
  for (let sent = 0; sent < 4000; sent += 50) {
    expect(await group.invoke(RequestCode.SEND_BATCH_MESSAGE, send, batch)).toMatchObject({ code: 0 });
  }
  await group.send('Orders', 1, { TAGS: 'refunded' }, { body: 'refund' });

  const queue = { consumerGroup: 'refunds', topic: 'Orders', queueId: -1, initMode: 0, order };
  const pop = { ...queue, maxMsgNums: 32, invisibleTime: 60_000, pollTime: 1000, expType: 'TAG', exp: 'refunded' };
  expect(bodiesOf(await group.invoke(RequestCode.POP_MESSAGE, pop))).toEqual(['refund']);
});
