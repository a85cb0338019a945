import { RequestCode, ResponseCode } from '@batonmq/remoting';
import { ColdGroup, messagesOf } from './cold-group';

it('a lower maxMessageSize rejects new messages, but no delivery or retry of a stored one', async () => {
  const cold = await ColdGroup.start(1, { messageDelayLevel: '3s 3s 3s' });
  const { store } = cold.broker;
  await cold.group.createTopic('Later', '', 1);
  await cold.run(cold.send('Orders', 0, {}));
  await cold.run(cold.send('Later', 0, { TIMER_DELAY_SEC: 3 }));
  await cold.run(cold.send('Later', 0, { DELAY: 1 }));
  const half = await cold.run(cold.send('Later', 0, { TRAN_MSG: 'true', PGROUP: 'shop', UNIQ_KEY: 'half' }, 4));

  for (const node of cold.cluster.brokers) node.service!.store.reconfigure({ maxMessageSize: 1024 });
  expect(await cold.run(cold.send('Orders', 0, {}))).toMatchObject({ code: ResponseCode.MESSAGE_ILLEGAL });

  const commitLogOffset = parseInt(String(half.extFields['msgId']).slice(16), 16);
  const commit = { producerGroup: 'shop', tranStateTableOffset: 0, commitLogOffset, commitOrRollback: 8 };
  await cold.run(cold.invoke(RequestCode.END_TRANSACTION, commit));
  const failed = { group: 'billing', offset: store.logOffsetOf('Orders', 0, 0), maxReconsumeTimes: 16 };
  for (const delayLevel of [1, -1]) {
    await cold.run(cold.invoke(RequestCode.CONSUMER_SEND_MSG_BACK, { ...failed, delayLevel }));
  }
  expect(messagesOf(await cold.run(cold.pop({ invisibleTime: 5000 })))).toHaveLength(1);

  await cold.cluster.world.run(10_000);
  const topics = ['Later', '%RETRY%billing', '%DLQ%billing'];
  expect(topics.map((topic) => cold.group.slave.service!.store.maxOffsetInQueue(topic, 0))).toEqual([3, 1, 1]);
  expect(messagesOf(await cold.run(cold.pop()))).toMatchObject([{ reconsumeTimes: 1 }]);
});
