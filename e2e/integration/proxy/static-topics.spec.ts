import { Requests } from '@batonmq/protocol';
import { RemotingClient, type OutgoingRequest } from '@batonmq/remoting';
import { TwoGroups } from '../broker/static-topics/two-groups';
import { createProxy } from '../support/proxied-run';
import { bodiesOf, settle } from '../support/raw-client';

it('relays the requests for a logical queue to its leader, also after the queue has moved', async () => {
  const groups = new TwoGroups(1);
  await groups.start();
  const { cluster } = groups;
  const topic = 'Static';
  const consumerGroup = 'readers';
  const bname = '__syslo__global__';
  const atA = { gen: 0, queueId: 0, bname: 'broker-a', logicOffset: 0 };
  const atB = { gen: 0, queueId: 0, bname: 'broker-b', logicOffset: 0 };
  await groups.map('broker-a', topic, { 0: [atA] });
  await groups.map('broker-b', topic, { 1: [atB] });
  await groups.send('broker-a', topic, 0, 'a');
  await groups.send('broker-b', topic, 1, 'b');
  const { nameServer } = createProxy(cluster);
  await cluster.world.run(1000);
  const client = new RemotingClient(cluster.client('consumer'));
  const call = (request: OutgoingRequest) => settle(cluster, client.invoke(nameServer, request, 3000));
  const fields = {
    topic,
    consumerGroup,
    bname,
    maxMsgNums: 4,
    sysFlag: 4,
    subscription: '*',
    subVersion: 0,
    commitOffset: 0,
    suspendTimeoutMillis: 0,
  };
  const pull = (queueId: number, queueOffset = 0) =>
    call(Requests.PullMessage.request({ ...fields, queueId, queueOffset }));

  expect([bodiesOf(await pull(0)), bodiesOf(await pull(1))]).toEqual([['a'], ['b']]);
  expect((await pull(2)).remark).toContain('no replica group leads queue 2');
  await call(
    Requests.LockBatchMq.request(
      {},
      { consumerGroup, clientId: 'one', mqSet: [{ topic, brokerName: bname, queueId: 1 }] },
    ),
  );
  expect(groups.master('broker-b').service?.core.locks.anyHeld(consumerGroup)).toBe(true);

  const moved = [atA, { gen: 1, queueId: 1, bname: 'broker-b', logicOffset: 1000 }];
  await groups.map('broker-b', topic, { 0: moved, 1: [atB] });
  await groups.map('broker-a', topic, { 0: moved });
  await groups.send('broker-b', topic, 0, 'moved');
  expect(bodiesOf(await pull(0, 1000))).toEqual(['moved']);
});
