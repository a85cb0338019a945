import { parseOffsetMessageId } from '@batonmq/message';
import { RequestCode, ResponseCode } from '@batonmq/remoting';
import { Group } from '../../support/replica-group';

it('rejects sending back a lost message whose offset a record of another topic has now', async () => {
  const group = await Group.start({ fileReservedTime: '72' });
  await group.createTopic('Payments');
  const { msgId } = await group.send('Payments', 1, { UNIQ_KEY: 'payment' });
  const offset = String(parseOffsetMessageId(String(msgId)).physicalOffset);
  const sendBack = async (originTopic: string, originMsgId: string): Promise<number> => {
    const header = { offset, group: 'billing', delayLevel: '0', originTopic, originMsgId };
    return (await group.invoke(RequestCode.CONSUMER_SEND_MSG_BACK, header)).code;
  };
  expect(await sendBack('Orders', 'order')).toBe(ResponseCode.SYSTEM_ERROR);
  expect(await sendBack('WithoutNamespace', 'payment')).toBe(ResponseCode.SUCCESS);
  expect(await sendBack('Payments', String(msgId))).toBe(ResponseCode.SUCCESS);
});
