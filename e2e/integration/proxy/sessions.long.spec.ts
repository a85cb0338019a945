import { Admin } from '@batonmq/admin';
import { Requests } from '@batonmq/protocol';
import { TOPIC } from '../support/proxied-run';
import { settle } from '../support/raw-client';
import { A, RelayedCluster, consumerGroup, send } from '../support/relayed-cluster';
import { SecuredProxy } from '../support/secured-proxy';

const TRANSACTION = 4;

it('the messages of a consumer that has sent no settings are renewed only while it makes calls', async () => {
  const proxyKeys = { defaultInvisibleTimeMills: 20_000, channelExpiredTimeout: 15_000 };
  const run = await RelayedCluster.start({ proxyKeys });
  const receive = async (clientId: string) => {
    const elements = await settle(run.cluster, run.proxy.client(clientId).receive(1, { autoRenew: true }));
    return elements.filter(({ message }) => message).length;
  };
  await run.call(send(A));
  expect(await receive('worker')).toBe(1);
  for (let poll = 0; poll < 8; poll++) expect(await receive('worker')).toBe(0);
  await run.cluster.world.run(25_000);
  expect(await receive('other')).toBe(1);
});

it('a transaction check counts only if the proxy could send it to a producer', async () => {
  const at = await new SecuredProxy({ transactionCheckMax: '3' }).start();
  const producer = at.client('cluster');
  await producer.tell({ publishing: { topics: [TOPIC] } });
  expect(await producer.send(TRANSACTION)).toBe('OK');
  const closed = jest.spyOn(producer.line, 'send').mockReturnValue(false);
  await at.cluster.world.run(10_000);
  closed.mockRestore();
  await at.cluster.world.run(10_000);
  expect(producer.told.filter((one) => one.recoverOrphanedTransactionCommand)).toHaveLength(3);
});

it('brokers show a gRPC consumer to admin tools, but not to the consumers that divide queues', async () => {
  const run = await RelayedCluster.start();
  const { cluster } = run;
  const admin = new Admin({ host: cluster.client('operator'), nameServers: cluster.namesrvAddress });
  const connection = () => settle(cluster, admin.groups.connection(consumerGroup));
  const worker = run.proxy.client('worker');
  await settle(cluster, worker.receive(1, { filterExpression: { expression: 'paid' } }));
  expect(await connection()).toMatchObject({
    connectionSet: [{ clientId: 'worker' }],
    subscriptionTable: { [TOPIC.name]: { subString: 'paid' } },
  });
  const { address } = run.master(A);
  const status = Requests.GetConsumerRunningInfo.request({ consumerGroup, clientId: 'worker', jstackEnable: false });
  expect(String((await run.call(status, address)).body)).toContain('paid');
  const members = await run.call(Requests.GetConsumerListByGroup.request({ consumerGroup }), address);
  expect(members.remark).toContain('no consumer');

  await settle(cluster, worker.invoke('NotifyClientTermination', {}));
  await cluster.world.run(2000);
  expect(await connection()).toBeUndefined();
});
