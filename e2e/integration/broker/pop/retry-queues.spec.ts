import { Requests } from '@batonmq/protocol';
import { RawClient, bodiesOf, settle, startOrders } from '../../support/raw-client';

it.each([
  ['true', ['7', '0']],
  ['false', ['0', '7']],
])('with useSeparateRetryQueue=%s, priorities 0 and 7 are redelivered as %j', async (useSeparateRetryQueue, order) => {
  const cluster = await startOrders({ useSeparateRetryQueue });
  const client = new RawClient(cluster);
  const create = (topic: string, queues: number, attributes?: string) => {
    const header = { topic, readQueueNums: queues, writeQueueNums: queues, perm: 6, attributes };
    const request = Requests.UpdateAndCreateTopic.request({ ...header, order: false, topicSysFlag: 0 });
    return settle(cluster, client.remoting.invoke(cluster.master?.address ?? '', request, 5000));
  };
  await create('Orders', 8, '+message.type=PRIORITY');
  // From before the key was set.
  await create('%RETRY%billing_Orders', 1);
  for (const priority of ['0', '7']) {
    await client.send(priority, `_SYS_MSG_PRIORITY_\u0001${priority}\u0002`);
    expect(bodiesOf(await settle(cluster, client.pop(1000, 5000)))).toEqual([priority]);
    await cluster.world.run(2000);
  }
  await cluster.world.run(15_000);
  expect(bodiesOf(await settle(cluster, client.pop(0)))).toEqual(order);
});
