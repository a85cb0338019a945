import { parseOffsetMessageId } from '@batonmq/message';
import { RequestCode, ResponseCode } from '@batonmq/remoting';
import { Group } from '../../support/replica-group';

const LITE = '+message.type=LITE';
const FOREIGN = 'x,%LMQ%$Other$chat';
const DELETIONS = 'rmq_sys_BATON_LITE_DELETIONS';

it.each(['Own', '%DLQ%own'])('rejects a lite topic of %s that names a second queue', async (topic) => {
  const group = await Group.start();
  await group.createTopic(topic, LITE);
  expect((await group.trySend(topic, { __LITE_TOPIC: FOREIGN })).code).toBe(ResponseCode.MESSAGE_ILLEGAL);
  await group.send(topic, 1, { __LITE_TOPIC: 'x' });
});

it.each(['x', FOREIGN])('ignores the lite topic %s of a transaction that is older than its parent', async (name) => {
  const group = await Group.start();
  const topic = '%DLQ%own';
  await group.createTopic(topic);
  const properties = { TRAN_MSG: 'true', PGROUP: 'shop', __LITE_TOPIC: name };
  const { msgId, queueOffset } = await group.send(topic, 1, properties, { sysFlag: 4 });
  await group.createTopic(topic, LITE);
  await group.invoke(RequestCode.END_TRANSACTION, {
    producerGroup: 'shop',
    topic,
    commitOrRollback: '8',
    msgId: 'k1',
    tranStateTableOffset: String(queueOffset),
    commitLogOffset: String(parseOffsetMessageId(String(msgId)).physicalOffset),
  });
  await group.cluster.world.run(100);
  expect([group.count(topic), [...group.store.lmqs.list()]]).toEqual([1, []]);
});

it('appends a deletion of lite topics only when the previous one is applied', async () => {
  const group = await Group.start({ liteTtlCheckInterval: '1000' });
  await group.createTopic('Own', LITE);
  for (let n = 0; n < 350; n++) await group.send('Own', 1, { __LITE_TOPIC: `t${n}` });
  const { store } = group;
  const put = store.putDerived.bind(store);
  const remaining: number[] = [];
  store.putDerived = (message) => {
    if (message.topic === DELETIONS) remaining.push(store.lmqs.count());
    return put(message);
  };
  await group.invoke(RequestCode.DELETE_TOPIC_IN_BROKER, { topic: 'Own' });
  await group.cluster.world.run(3000);
  expect(remaining).toEqual([350, 250, 150, 50]);
});
