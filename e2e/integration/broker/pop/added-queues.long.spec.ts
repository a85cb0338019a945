import { RequestCode, ResponseCode } from '@batonmq/remoting';
import { PopScenario } from '../../support/pop-scenario';

const FROM_THE_END = { initMode: 1 };

/** No message counts as recent, so a group without an offset starts at the end. `billing` has read the one queue. */
async function start() {
  const at = await PopScenario.start({ accessMessageInMemoryMaxRatio: '0' }, 2);
  await at.send('first');
  expect(await at.drain(2000)).toEqual(['first']);
  const topic = { topic: 'Orders', defaultTopic: 'TBW102', perm: 6 };
  const resize = (readQueueNums: number, writeQueueNums = readQueueNums) =>
    at.ok(RequestCode.UPDATE_AND_CREATE_TOPIC, { ...topic, readQueueNums, writeQueueNums });
  return { at, resize };
}

it('starts an existing group at the first message of an added queue, also after a failover', async () => {
  const { at, resize } = await start();
  await resize(300);
  await at.loseMaster('kill');
  for (const body of 'abc') await at.send(body, {}, { e: 299 });
  const query = (consumerGroup: string) =>
    at.invoke(RequestCode.QUERY_CONSUMER_OFFSET, { topic: 'Orders', consumerGroup, queueId: 299 });
  expect((await query('billing')).extFields['offset']).toBe('0');
  expect((await query('newcomer')).code).toBe(ResponseCode.QUERY_NOT_FOUND);
  expect(await at.drain(2000, FROM_THE_END)).toEqual(['a', 'b', 'c']);
});

it('reads a queue that was written first, and keeps its offset when it is removed and added again', async () => {
  const { at, resize } = await start();
  await resize(1, 2);
  for (const body of 'abc') await at.send(body, {}, { e: 1 });
  await resize(2);
  expect(await at.drain(2000, FROM_THE_END)).toEqual(['a', 'b', 'c']);
  await resize(1);
  await resize(2);
  expect(await at.drain(2000, FROM_THE_END)).toEqual([]);
});
