import { RemotingClient, RequestCode, writeJson } from '@batonmq/remoting';
import { SimulatedCluster } from '@batonmq/testing';
import { FixedRouteClient, TIMEOUT_MS } from '../support/fixed-route-client';

// Clients send to a former master until they ask for routes again.
describe('clients-wait-30s: a stale route', () => {
  let cluster: SimulatedCluster;
  const stored = (): number => cluster.master?.service?.store.maxOffsetInQueue('Orders', 0) ?? 0;
  const begin = async (seed: number): Promise<void> => {
    cluster = new SimulatedCluster({ seed, brokerProperties: { allAckInSyncStateSet: 'true' } });
    await cluster.start();
    await cluster.createTopic('Orders', 1);
  };

  it('to a slave works, also while the master is replaced', async () => {
    await begin(5);
    const slave = cluster.brokers.find((node) => node !== cluster.master);
    const client = new FixedRouteClient(cluster, slave?.address ?? '');
    await client.sendAll(5);
    cluster.kill(cluster.master?.name ?? '');
    // Sent during the failover: held until there is a new master.
    await client.sendAll(20);
    expect(new Set(client.responses)).toEqual(new Set(['ok']));
    expect(stored()).toBe(25);
  });

  it('to a master that is shutting down never fails: it transfers leadership and forwards requests', async () => {
    await begin(7);
    const former = cluster.master;
    const client = new FixedRouteClient(cluster, former?.address ?? '');
    await client.sendAll(5);
    let stopped = false;
    void former?.service?.stop().then(() => {
      stopped = true;
    });
    await client.sendAll(50);
    expect(client.responses).toEqual(new Array(55).fill('ok'));
    await cluster.until('it stops', 60_000, () => stopped);
    expect(cluster.groupState()?.masterEpoch).toBe(2);
    expect(stored()).toBe(55);
  });

  it('to a slave deletes a topic permanently on all replicas', async () => {
    await begin(8);
    const slave = cluster.brokers.find((node) => node !== cluster.master);
    await new FixedRouteClient(cluster, cluster.master?.address ?? '').sendAll(3);
    const tool = new RemotingClient(cluster.client('tool'));
    let code = -1;
    const request = { code: RequestCode.DELETE_TOPIC_IN_BROKER, header: { topic: 'Orders' } };
    void tool.invoke(slave?.address ?? '', request, TIMEOUT_MS).then((response) => {
      code = response.code;
    });
    await cluster.until('a response', 60_000, () => code >= 0);
    expect(code).toBe(0);
    const knows = (): boolean => cluster.brokers.some((node) => node.service?.core.topics.get('Orders') !== undefined);
    await cluster.until('the topic is deleted everywhere', 60_000, () => !knows());
    // The log still has its messages: the next master must not conclude that the topic exists.
    cluster.kill(cluster.master?.name ?? '');
    await cluster.until('there is another master', 60_000, () => cluster.groupState()?.masterEpoch === 2);
    await cluster.until('it serves', 60_000, () => cluster.master?.service?.role.isMaster === true);
    expect(knows()).toBe(false);
  });

  it('to a slave resets offsets on the master, and reports its own statistics', async () => {
    await begin(9);
    const master = cluster.master?.address ?? '';
    const slave = cluster.brokers.find((node) => node !== cluster.master)?.address ?? '';
    await new FixedRouteClient(cluster, master).sendAll(30);
    const tool = new RemotingClient(cluster.client('tool'));
    const invoke = async (
      address: string,
      code: number,
      header: Record<string, string>,
      body?: object,
    ): Promise<string> => {
      let said: string | undefined;
      void tool
        .invoke(address, { code, header, ...(body && { body: writeJson(body) }) }, TIMEOUT_MS)
        .then((response) => {
          said = response.code === 0 ? String(response.body) : `rejected: ${response.remark}`;
        });
      await cluster.until('a response', 60_000, () => said !== undefined);
      return said ?? '';
    };
    await invoke(master, RequestCode.UPDATE_AND_CREATE_SUBSCRIPTIONGROUP, {}, { groupName: 'readers' });
    const reset = { topic: 'Orders', group: 'readers', timestamp: '-1', isForce: 'true' };
    expect(await invoke(slave, RequestCode.INVOKE_BROKER_TO_RESET_OFFSET, reset)).toContain('30');
    const asMaster = await invoke(master, RequestCode.GET_CONSUME_STATS, { consumerGroup: 'readers' });
    expect(asMaster).toContain('"consumerOffset":30');
    for (const { name } of cluster.controllers) cluster.kill(name);
    cluster.kill(cluster.master?.name ?? '');
    expect(await invoke(slave, RequestCode.GET_TOPIC_STATS_INFO, { topic: 'Orders' })).toContain('"topic":"Orders"');
  });

  it('to a former master works as soon as it is back', async () => {
    await begin(6);
    const former = cluster.master;
    cluster.kill(former?.name ?? '');
    await cluster.until('there is another master', 60_000, () => cluster.groupState()?.masterEpoch === 2);
    cluster.restart(former?.name ?? '');
    await cluster.until('it listens', 60_000, () => former?.service?.role.current === 'slave');
    const client = new FixedRouteClient(cluster, former?.address ?? '');
    await client.sendAll(10);
    expect(client.responses).toEqual(new Array(10).fill('ok'));
    expect(stored()).toBe(10);
  });
});
