import { Requests } from '@batonmq/protocol';
import { ResponseCode, signWith, type OutgoingRequest } from '@batonmq/remoting';
import { settle } from '../support/raw-client';
import { A, B, RelayedCluster, consumerGroup, heartbeat, pull, send, topic } from '../support/relayed-cluster';

/** An upper bound for a request that waits for nothing. */
const PROMPT_MS = 100;

describe('a remoting client behind a proxy, while one of two groups is out', () => {
  it('sees that a group has no master once an election is overdue, is rejected at once, and consumes from the slave', async () => {
    const run = await RelayedCluster.start({ replicas: 2 });
    const { cluster } = run;
    await run.call(heartbeat());
    await run.call(send(A));
    await cluster.world.run(1000);
    const master = run.master(A);
    const slave = cluster.brokers.find((one) => one !== master)?.name ?? '';
    cluster.partition([master.name], [slave]);
    await run.call(send(A));
    await cluster.until('the slave is out of sync', 30_000, () => cluster.groupState()?.syncStateSet.length === 1);
    cluster.kill(master.name);

    const type = Requests.GetRouteInfoByTopic;
    const routed = async () => {
      const { brokerDatas } = type.response.body.of(await run.call(type.request({ topic })));
      return Object.fromEntries(brokerDatas.map((one) => [one.brokerName, one.brokerAddrs]));
    };
    for (let elapsedMs = 0; elapsedMs < 12_000; elapsedMs += 200) {
      expect(await routed()).toMatchObject({ [A]: { 0: run.proxy.nameServer } });
      await cluster.world.run(200);
    }
    await cluster.world.run(6000);
    expect(await routed()).toEqual({
      [A]: { [cluster.brokerIdOf(slave) ?? 0]: run.proxy.nameServer },
      [B]: { 0: run.proxy.nameServer },
    });
    const rejection = await run.call(send(A));
    expect(rejection.code).toBe(ResponseCode.SYSTEM_ERROR);
    expect(rejection.tookMs).toBeLessThan(PROMPT_MS);
    expect((await run.call(pull(A))).code).toBe(ResponseCode.SUCCESS);

    // Unlike a classic slave, it serves no offsets.
    const offset = await run.call(Requests.QueryConsumerOffset.request({ consumerGroup, topic, queueId: 0, bname: A }));
    expect(offset.code).toBe(ResponseCode.SYSTEM_ERROR);
    expect(offset.tookMs).toBeLessThan(PROMPT_MS);
  });

  it('does not wait for a group that died while no request was made', async () => {
    const run = await RelayedCluster.start();
    await run.call(send(A));
    run.cluster.kill(run.master(A).name);
    await run.cluster.world.run(5000);
    const { code, tookMs } = await run.call(send(A));
    expect(code).toBe(ResponseCode.SYSTEM_ERROR);
    expect(tookMs).toBeLessThan(PROMPT_MS);
  });

  it('waits once per outage for a dead master that is still listed', async () => {
    const run = await RelayedCluster.start();
    const { cluster } = run;
    await run.call(send(A));
    const { name } = run.master(A);
    for (let outage = 0; outage < 2; outage += 1) {
      // The name server still lists the master, because it does not see the connection close.
      cluster.partition([name], ['namesrv-1']);
      cluster.kill(name);
      const times = [];
      for (let n = 0; n < 4; n += 1) times.push((await run.call(send(A))).tookMs);
      expect(times[0]).toBeGreaterThan(2000);
      expect(times[3]).toBeLessThan(PROMPT_MS);
      cluster.heal();
      cluster.restart(name);
      await cluster.world.run(8000);
      expect((await run.call(send(A))).code).toBe(ResponseCode.SUCCESS);
    }
  });

  it('gets every response before its timeout, and without delay from the healthy group', async () => {
    const run = await RelayedCluster.start({ pace: 'default' });
    await run.call(heartbeat());
    await run.cluster.world.run(100);
    for (const [frozen, healthy] of [
      [A, B],
      [B, A],
    ] as const) {
      run.master(frozen).machine.freeze(3000);
      const lock = { consumerGroup, clientId: 'one', mqSet: [{ brokerName: frozen, topic, queueId: 0 }] };
      const cases: [request: OutgoingRequest, succeeds: boolean, limitMs: number][] = [
        [heartbeat(), true, PROMPT_MS],
        [Requests.GetConsumerListByGroup.request({ consumerGroup }), true, 300],
        [send(healthy), true, PROMPT_MS],
        [send(frozen), false, 2600],
        [Requests.LockBatchMq.request({}, lock), false, 900],
      ];
      const outcomes = cases.map(async ([request, , limitMs]) => {
        const { code, tookMs } = await run.begin(request);
        return [request.code, code === ResponseCode.SUCCESS, Math.max(tookMs, limitMs)];
      });
      expect(await settle(run.cluster, Promise.all(outcomes))).toEqual(
        cases.map(([{ code }, ...rest]) => [code, ...rest]),
      );
      await run.cluster.world.run(2000);
    }
  });

  it('keeps sending while a restarted name server lists no broker', async () => {
    const run = await RelayedCluster.start({ pace: 'default' });
    await run.call(send(A));
    run.cluster.partition(['namesrv-1'], [run.master(A).name, run.master(B).name]);
    run.cluster.restart('namesrv-1');
    await run.cluster.world.run(5000);
    expect((await run.call(send(A))).code).toBe(ResponseCode.SUCCESS);
  });

  it('never has a request without a broker name sent to the remaining group', async () => {
    const run = await RelayedCluster.start();
    await run.call(send(A));
    run.cluster.kill(run.master(A).name);
    await run.cluster.world.run(5000);
    const { code, remark } = await run.call(send(undefined));
    expect([code, remark]).toEqual([
      ResponseCode.VERSION_NOT_SUPPORTED,
      expect.stringContaining('to the name servers'),
    ]);
    const stats = await run.call(Requests.GetConsumeStats.request({ consumerGroup }));
    expect([stats.code, stats.remark]).toEqual([ResponseCode.SYSTEM_ERROR, expect.stringContaining(A)]);
  });
});

describe('a remoting client behind a proxy, in a failover', () => {
  it('has a signed send stored once', async () => {
    const run = await RelayedCluster.start({ replicas: 3, hasAccessControl: true });
    const { cluster } = run;
    await run.call(send(A));
    const master = run.master(A);
    // One slave holds back the response while the other one gets the message.
    cluster.partition([master.name], [cluster.brokers.find((one) => one !== master)?.name ?? '']);
    const sending = run.begin(send(A));
    await cluster.world.run(100);
    cluster.kill(master.name);
    expect((await settle(cluster, sending)).code).toBe(ResponseCode.SUCCESS);
    await cluster.world.run(1000);
    expect(await run.stored(A)).toBe(2);
  });

  it('does not get a send signed again that the proxy admitted without a valid signature', async () => {
    const proxyKeys = { authenticationWhitelist: '310', authorizationWhitelist: '310' };
    const run = await RelayedCluster.start({ hasAccessControl: true, proxyKeys });
    await run.call(heartbeat());
    run.client.signWith(signWith(run.proxy.host.checksums, { accessKey: 'cluster', secretKey: 'wrong' }));
    expect((await run.call(send(A))).code).toBe(ResponseCode.NO_PERMISSION);
  });

  it('is registered with the new master, except for the groups that it has left', async () => {
    const run = await RelayedCluster.start({ replicas: 2 });
    await run.call(heartbeat());
    await run.call(Requests.UnregisterClient.request({ clientID: 'one', producerGroup: 'shop' }));
    run.cluster.kill(run.master(A).name);
    await run.cluster.world.run(4000);
    expect(await run.registered(A)).toEqual({ consumer: true, producer: false });
  });

  it('is registered again with a master that has restarted, unless its heartbeats have stopped', async () => {
    const run = await RelayedCluster.start();
    await run.call(heartbeat());
    for (const [silentMs, isKnown] of [
      [0, true],
      [60_000, false],
    ] as const) {
      await run.cluster.world.run(silentMs);
      run.cluster.restart(run.master(A).name);
      await run.cluster.world.run(6000);
      expect(await run.registered(A)).toEqual({ consumer: isKnown, producer: isKnown });
    }
  });
});

it('the sends of gRPC clients wait for a master once per outage', async () => {
  const { cluster, proxy } = await RelayedCluster.start();
  const client = proxy.client('app');
  const sendMs = async (): Promise<number> => {
    const startMs = cluster.world.now();
    const systemProperties = { messageId: 'id', messageType: 1, bornTimestamp: { seconds: 1 } };
    const messages = [{ topic: { name: 'OnlyA' }, body: Buffer.from('x'), systemProperties }];
    await settle(cluster, client.invoke('SendMessage', { messages }, 3000));
    return cluster.world.now() - startMs;
  };
  await cluster.createTopic('OnlyA', 1);
  for (let outage = 0; outage < 2; outage++) {
    expect(await sendMs()).toBeLessThan(PROMPT_MS);
    cluster.kill('broker-1');
    for (let count = 0; count < 3; count++) expect(await sendMs()).toBeGreaterThan(2000);
    await cluster.world.run(4000);
    expect(await sendMs()).toBeLessThan(PROMPT_MS);
    await cluster.start();
    await cluster.world.run(1000);
  }
});
