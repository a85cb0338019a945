import { SYS_FLAG, decodeMessage, parseOffsetMessageId } from '@batonmq/message';
import { RequestCode, ResponseCode, type ExtFields } from '@batonmq/remoting';
import { Group } from '../support/replica-group';

const HALF = { TRAN_MSG: 'true', PGROUP: 'shop' };
const start = () => Group.start({ mappedFileSizeCommitLog: '262144' }, { brokers: 1 });

it.each<[string, ExtFields, number]>([
  ['the prepared flag but no TRAN_MSG', {}, 4],
  ['the rollback flag', {}, SYS_FLAG.transactionMask],
  ['a transaction whose timer is not a number', { ...HALF, TIMER_DELAY_SEC: 'soon' }, 4],
  ['a transaction whose timer is too long', { ...HALF, TIMER_DELAY_SEC: '999999999' }, 4],
  ['a transaction that its timer would make too large', { ...HALF, TIMER_DELAY_SEC: '5', P: 'x'.repeat(32_576) }, 4],
])('a send with %s is rejected, because it could never be delivered', async (_, properties, sysFlag) => {
  const group = await start();
  expect(await group.trySend('Orders', properties, { sysFlag })).toMatchObject({ code: ResponseCode.MESSAGE_ILLEGAL });
});

it.each([{ TIMER_DELAY_MS: '1000' }, { DELAY: '1' }])(
  'the largest message for an LMQ that is accepted with %j is delivered',
  async (delay) => {
    const keys = { mappedFileSizeCommitLog: '262144', enableLmq: 'true', enableMultiDispatch: 'true' };
    const group = await Group.start(keys, { brokers: 1 });
    const send = (bytes: number) =>
      group.trySend('Orders', { ...delay, INNER_MULTI_DISPATCH: '%LMQ%a', P: 'x'.repeat(bytes) });
    let padding = 32_700;
    while ((await send(padding)).code !== ResponseCode.SUCCESS) padding -= 8;
    await group.cluster.world.run(3000);
    expect(padding).toBeGreaterThan(32_400);
    expect(group.store.maxOffsetInQueue('%LMQ%a', 0)).toBe(1);
  },
);

it('a message whose properties are at the size limit becomes a dead letter', async () => {
  const group = await start();
  const { msgId } = await group.send('Orders', 1, { P: 'x'.repeat(32_680) });
  const offset = String(parseOffsetMessageId(String(msgId)).physicalOffset);
  const header = { group: 'billing', offset, delayLevel: '-1', unitMode: 'false' };
  expect(await group.invoke(RequestCode.CONSUMER_SEND_MSG_BACK, header)).toMatchObject({ code: 0 });
  await group.cluster.world.run(100);
  const [record = Buffer.alloc(0)] = group.store.getMessages('%DLQ%billing', 0, 0, 1, 1).chunks;
  expect(decodeMessage(record).properties).toContain('x'.repeat(32_680));
});
