import { RequestCode } from '@batonmq/remoting';
import { settle } from '../../support/raw-client';
import { Group } from '../../support/replica-group';

it.each(['false', 'true'])('a slave keeps a popped message and redelivers it as master: order=%s', async (order) => {
  const group = await Group.start();
  const { world } = group.cluster;
  const pop = () =>
    group.invoke(RequestCode.POP_MESSAGE, {
      consumerGroup: 'g',
      topic: 'Orders',
      queueId: '-1',
      maxMsgNums: '1',
      initMode: '0',
      order,
      invisibleTime: '30000',
      pollTime: '0',
      bornTime: String(group.master.service!.core.host.clock.wallMs()),
    });
  await group.send('Orders');
  await group.fill();
  await group.fill();
  expect(await pop()).toMatchObject({ code: 0 });
  await world.run(12_000);
  await settle(group.cluster, group.slave.service!.store.deleteExpired());
  await group.failOver();
  await world.run(30_000);
  expect(await pop()).toMatchObject({ code: 0 });
});
