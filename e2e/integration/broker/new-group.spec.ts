import { RequestCode, ResponseCode } from '@batonmq/remoting';
import { Group } from '../support/replica-group';

const FROM_ZERO = { code: ResponseCode.SUCCESS, extFields: { offset: '0' } };
const NOTHING_IN_MEMORY = { accessMessageInMemoryMaxRatio: '0' };

it.each([
  ['at 0 in a queue with recent messages', {}, 0, FROM_ZERO],
  ['at 0 in an empty queue', NOTHING_IN_MEMORY, 1, FROM_ZERO],
  [
    'where its client decides in a queue with a cold history',
    NOTHING_IN_MEMORY,
    0,
    { code: ResponseCode.QUERY_NOT_FOUND },
  ],
])('a later group starts %s', async (_where, keys, queueId, expected) => {
  const group = await Group.start(keys, { brokers: 1 });
  await group.createTopic('Orders', '', 2);
  await group.send('Orders', 3);
  group.master.service!.core.offsets.commit('Orders', 'first', 0, 3);
  const header = { consumerGroup: 'fresh', topic: 'Orders', queueId };
  expect(await group.invoke(RequestCode.QUERY_CONSUMER_OFFSET, header)).toMatchObject(expected);
});
