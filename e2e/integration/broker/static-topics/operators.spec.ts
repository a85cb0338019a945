import { Admin } from '@batonmq/admin';
import { RequestCode, ResponseCode } from '@batonmq/remoting';
import { settle } from '../../support/traffic';
import { TwoGroups } from './two-groups';

it('a static topic is remapped from two groups to one: offsets continue and old messages stay readable', async () => {
  const groups = new TwoGroups(31);
  await groups.start();
  const { cluster } = groups;
  const admin = new Admin({ host: cluster.client('operator'), nameServers: cluster.namesrvAddress });
  const plan = await settle(cluster, admin.staticTopics.grow('fixed', 2, ['broker-a', 'broker-b']));
  await settle(cluster, plan.apply());
  expect([...plan.leaders.values()].sort()).toEqual(['broker-a', 'broker-b']);
  const [moving] = [...plan.leaders].find(([, broker]) => broker === 'broker-a') as [number, string];
  expect((await groups.send('broker-a', 'fixed', moving, 'before')).extFields['queueOffset']).toBe('0');

  const move = await settle(cluster, admin.staticTopics.move('fixed', ['broker-b']));
  expect(move.moves).toEqual([{ queueId: moving, from: 'broker-a', to: 'broker-b' }]);
  await settle(cluster, move.apply());
  expect((await groups.send('broker-a', 'fixed', moving, 'to the old one')).code).toBe(501);
  expect((await groups.send('broker-b', 'fixed', moving, 'after')).extFields['queueOffset']).toBe('10000');
  expect(String((await groups.pull('broker-b', 'fixed', moving, 0)).body)).toContain('before');
  expect(String((await groups.pull('broker-b', 'fixed', moving, 10_000)).body)).toContain('after');
  // RocketMQ's tools look at the queue's previous broker only if the offset is negative.
  const stats = await groups.invoke('broker-b', RequestCode.GET_CONSUME_STATS, {
    consumerGroup: 'new',
    topic: 'fixed',
  });
  expect(new Set(String(stats.body).match(/"consumerOffset":-?\d+/g))).toEqual(new Set(['"consumerOffset":-1']));
  // A consumer learns of a reset at its next pull, as a logical offset.
  const consumer = { topic: 'fixed', queueId: String(moving), consumerGroup: 'reset' };
  const pull = (queueOffset = '10000') =>
    groups.invoke('broker-b', RequestCode.PULL_MESSAGE, {
      ...consumer,
      queueOffset,
      maxMsgNums: '1',
      sysFlag: '5',
      commitOffset: '10000',
      subscription: '*',
      subVersion: '0',
    });
  await pull();
  await groups.invoke('broker-b', RequestCode.INVOKE_BROKER_TO_RESET_OFFSET, { topic: 'fixed', group: 'reset' });
  expect(await pull()).toMatchObject({ code: ResponseCode.PULL_OFFSET_MOVED, extFields: { nextBeginOffset: '10001' } });
  expect((await groups.invoke('broker-b', RequestCode.QUERY_CONSUMER_OFFSET, consumer)).extFields['offset']).toBe(
    '10001',
  );
  // The present broker also forbids the part of the queue that the previous one has.
  await groups.invoke('broker-b', RequestCode.UPDATE_AND_GET_GROUP_FORBIDDEN, {
    topic: 'fixed',
    group: 'reset',
    readable: 'false',
  });
  expect((await pull('0')).code).toBe(ResponseCode.NO_PERMISSION);
  const again = await settle(cluster, admin.staticTopics.move('fixed', ['broker-b']));
  expect(again.moves).toEqual([]);
});
