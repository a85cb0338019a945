import { RequestCode } from '@batonmq/remoting';
import { OneBroker } from '../../support/timed-runs';

it('an unacked message returns within the timer precision after its invisible time', async () => {
  const one = new OneBroker(1, { popFromRetryProbability: '0' });
  await one.start();
  const lateMs: number[] = [];
  for (let i = 0; i < 10; i++) {
    await one.send('T', String(i), '');
    const consumerGroup = `g${i}`;
    const invisibleMs = 3000 + 137 * i;
    const header = { consumerGroup, topic: 'T', queueId: '0', maxMsgNums: '1', pollTime: '0', initMode: '0' };
    const times = { bornTime: String(one.wallMs), invisibleTime: String(invisibleMs) };
    const { popTime } = await one.invoke(RequestCode.POP_MESSAGE, { ...header, ...times });
    await one.world.run(invisibleMs + 2000);
    const [revived] = one.messages(`%RETRY%${consumerGroup}_T`);
    lateMs.push((revived?.storeTimestamp ?? Infinity) - Number(popTime) - invisibleMs);
  }
  expect(lateMs.filter((ms) => ms < 0 || ms > 1050)).toEqual([]);
});
