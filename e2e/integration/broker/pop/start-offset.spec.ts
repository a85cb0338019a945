import { RequestCode } from '@batonmq/remoting';
import { SimulatedCluster } from '@batonmq/testing';
import { RawClient, bodiesOf, settle } from '../../support/raw-client';

it.each([1, 2])(
  'a group that started at the end of a queue skips nothing after a crash (%i brokers)',
  async (brokers) => {
    const cluster = new SimulatedCluster({
      seed: 1,
      brokers,
      controllers: 1,
      brokerProperties: { initPopOffsetByCheckMsgInMem: 'false' },
    });
    await cluster.start();
    await cluster.createTopic('Orders', 1);
    const client = new RawClient(cluster);
    const header = {
      consumerGroup: 'billing',
      topic: 'Orders',
      queueId: '-1',
      maxMsgNums: '32',
      invisibleTime: '60000',
      pollTime: '0',
      initMode: '1',
    };
    const pop = async () => bodiesOf(await settle(cluster, client.invoke(RequestCode.POP_MESSAGE, header)));
    expect(await pop()).toEqual([]);
    for (const body of ['a', 'b', 'c']) await client.send(body);
    cluster.master?.start();
    await cluster.until('the group is complete', 60_000, () => cluster.isComplete());
    expect(await pop()).toEqual(['a', 'b', 'c']);
  },
);
