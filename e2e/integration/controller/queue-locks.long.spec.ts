import { RequestCode } from '@batonmq/remoting';
import type { SimulatedCluster } from '@batonmq/testing';
import { RawClient, settle, startOrders, switchMaster } from '../support/raw-client';

describe('a queue lock', () => {
  let cluster: SimulatedCluster;
  let client: RawClient;
  const request = async (code: number, clientId: string): Promise<boolean> => {
    const mqSet = [{ topic: 'Orders', brokerName: 'broker-a', queueId: 0 }];
    const { body } = await settle(
      cluster,
      client.invoke(code, {}, JSON.stringify({ consumerGroup: 'billing', clientId, mqSet })),
    );
    return String(body).includes('Orders');
  };
  const lock = (clientId: string): Promise<boolean> => request(RequestCode.LOCK_BATCH_MQ, clientId);

  beforeEach(async () => {
    cluster = await startOrders();
    client = new RawClient(cluster);
    expect(await lock('holder')).toBe(true);
  });

  it('stays exclusive through switches and a restart of all brokers', async () => {
    await switchMaster(cluster);
    expect(await lock('other')).toBe(false);
    for (const { name } of cluster.brokers) cluster.kill(name);
    for (const node of cluster.brokers) node.start();
    await cluster.until('a master', 60_000, () => cluster.master !== undefined && cluster.isComplete());
    expect([await lock('other'), await lock('holder')]).toEqual([false, true]);
  });

  it.each([
    ['it is released', () => request(RequestCode.UNLOCK_BATCH_MQ, 'holder')],
    ['it expires', () => cluster.world.run(75_000)],
    [
      'its topic is deleted',
      () => settle(cluster, client.invoke(RequestCode.DELETE_TOPIC_IN_BROKER, { topic: 'Orders' })),
    ],
  ])('is not restored after %s', async (_when, end) => {
    await end();
    await cluster.world.run(1000);
    await switchMaster(cluster);
    expect(await lock('other')).toBe(true);
  });

  it('is not renewed by an isolated master', async () => {
    const others = cluster.nodes.filter((one) => one !== cluster.master).map(({ name }) => name);
    cluster.partition([cluster.master?.name ?? ''], others);
    expect(await lock('holder')).toBe(false);
  });

  it('is granted while there are too few replicas to write', async () => {
    await settle(cluster, client.invoke(RequestCode.UPDATE_BROKER_CONFIG, {}, 'minInSyncReplicas=9'));
    expect(cluster.master?.service?.core.group.canAccept()).toBe('not-enough-in-sync');
    expect([await lock('other'), await lock('holder')]).toEqual([false, true]);
  });
});
