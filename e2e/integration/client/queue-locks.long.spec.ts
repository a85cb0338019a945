import { Consumer, type MessageHandler } from '@batonmq/client';
import { sleep } from '@batonmq/host/internals';
import { Requests } from '@batonmq/protocol';
import { RemotingClient, decodeReply } from '@batonmq/remoting';
import { abortCodeOf, clientFixture, never, text } from '../support/client-fixture';

const QUEUE = { topic: 'orders', brokerName: 'broker-a', queueId: 0 };

/** An ordered consumer on the machine `worker`, and a rival that asks the master for its queue. */
async function withWorker(handler: MessageHandler<undefined>, { brokers = 1, queues = 1 } = {}) {
  const at = await clientFixture({ brokers }, queues);
  const { cluster } = at;
  const host = cluster.client('worker');
  const consumer = new Consumer({ ...at.member, host, ordered: true }, handler);
  consumer.on('error', () => {}).on('warning', () => {});
  await at.run(consumer.start());
  await cluster.world.run(1000);
  const remoting = new RemotingClient(at.client.host);
  const lock = async (clientId: string, header = {}, address = cluster.master!.address, client = remoting) => {
    const body = { consumerGroup: 'billing', clientId, mqSet: [QUEUE], onlyThisBroker: false };
    const response = await at.run(client.invoke(address, Requests.LockBatchMq.request(header, body), 3000));
    return decodeReply(Requests.LockBatchMq, response).body.lockOKMQSet.length > 0;
  };
  return {
    ...at,
    sleep: (ms: number) => sleep(host.timers, ms),
    consumer,
    lock,
    worker: cluster.world.machine('worker'),
    rivalGetsLock: () => lock('rival'),
  };
}

it.each([0, 4900])('the queue of a killed worker moves to one that starts %i ms later within 10 s', async (ms) => {
  const at = await withWorker(never);
  await at.send('1');
  await at.cluster.world.run(1000);
  const got: string[] = [];

  at.worker.kill();
  const killedMs = at.cluster.world.now();
  await at.cluster.world.run(ms);
  await at.consume({ ordered: true }, (message) => void got.push(text(message)));
  await at.until(() => got.length > 0);
  expect(at.cluster.world.now() - killedMs).toBeLessThan(10_000);
});

describe('a lock lasts for its minute', () => {
  it.each([false, true])('while the event loop of its holder is blocked; failover: %s', async (failsOver) => {
    const at = await withWorker(() => {}, { brokers: 2 });
    at.worker.stall(70_000);
    if (failsOver) at.cluster.master!.kill();
    await at.cluster.world.run(55_000);
    expect(await at.rivalGetsLock()).toBe(false);
    await at.cluster.world.run(10_000);
    expect(await at.rivalGetsLock()).toBe(true);
  });

  it('after its holder has stopped with a running handler', async () => {
    const at = await withWorker(never);
    await at.send('1');
    await at.run(at.consumer.stop());
    await at.cluster.world.run(50_000);
    expect(await at.rivalGetsLock()).toBe(false);
  });

  it.each(['RocketMQ', 'forwarded'])('after the connection has closed: %s', async (kind) => {
    const at = await withWorker(() => {}, { brokers: 2 });
    await at.run(at.consumer.stop());
    const { cluster } = at;
    const entry = kind === 'RocketMQ' ? cluster.master! : cluster.brokers.find((node) => node !== cluster.master)!;
    const header = kind === 'RocketMQ' ? {} : { connectedTo: entry.address };
    expect(await at.lock('holder', header, entry.address, new RemotingClient(cluster.client('holder')))).toBe(true);

    cluster.world.machine(kind === 'RocketMQ' ? 'holder' : entry.name).kill();
    await cluster.world.run(50_000);
    expect(await at.rivalGetsLock()).toBe(false);
  });
});

it('a broken connection neither aborts nor repeats a handler', async () => {
  const calls: string[] = [];
  const at = await withWorker(async (message, { signal }) => {
    await at.sleep(20_000);
    calls.push(`${text(message)} ${signal.aborted}`);
  });
  await at.send('1', '2');
  await at.cluster.world.run(9000);
  at.worker.resetConnections(['broker-1']);
  await at.cluster.world.run(9000);
  expect(await at.rivalGetsLock()).toBe(false);
  await at.cluster.world.run(40_000);
  expect(calls).toEqual(['1 false', '2 false']);
});

it.each([true, false])('no handler starts once the lock may have ended; close noticed: %s', async (isNoticed) => {
  let lastStartMs = 0;
  const at = await withWorker(async () => {
    lastStartMs = at.cluster.world.now();
    await at.sleep(1000);
  });
  const { world } = at.cluster;
  await at.send(...Array.from({ length: 30 }, String));
  await world.run(3000);

  // Only one end learns of the reset at once.
  world.partition(['broker-1'], ['worker'], { oneWay: true });
  world.closePort('broker-1', 10_911);
  if (isNoticed) at.worker.resetConnections(['broker-1']);
  else world.machine('broker-1').resetConnections(['worker']);
  const resetMs = world.now();
  await world.run(20_000);
  expect(lastStartMs - resetMs).toBeLessThan(isNoticed ? 100 : 7000);
});

it('a running handler is aborted before a lock without a connection ends', async () => {
  const codes: string[] = [];
  const at = await withWorker(async (_, { signal }) => void codes.push(await abortCodeOf(signal)));
  await at.send('1');
  await at.cluster.world.run(1000);
  at.cluster.world.closePort('broker-1', 10_911);
  at.worker.resetConnections(['broker-1']);
  await at.cluster.world.run(6500);
  expect(codes).toEqual(['QUEUE_LOST']);
});

it('a holder that gets its lock back continues where another member has ended', async () => {
  const got: string[] = [];
  const at = await withWorker(async (message) => {
    await at.sleep(100);
    got.push(text(message));
  });
  await at.send(...Array.from({ length: 30 }, (_, index) => `${index}`));
  await at.until(() => got.length === 2);
  at.worker.stall(25_000);
  at.cluster.world.machine('broker-1').resetConnections(['worker']);
  const other = await at.consume({ ordered: true }, () => {});
  await at.until(() => at.committed() === 30);
  await at.run(other.stop());

  await at.cluster.world.run(30_000);
  await at.send('next');
  await at.until(() => got.includes('next'));
  expect(got.filter((body) => Number(body) > 2)).toEqual([]);
});

it('handlers that block the event loop for long starve no queue', async () => {
  const queueIds: number[] = [];
  const at = await withWorker(
    ({ queueId }) => {
      queueIds.push(queueId);
      at.worker.stall(6000);
    },
    { queues: 3 },
  );
  for (let count = 0; count < 30; count++) await at.run(at.producer.send({ topic: 'orders', body: 'x' }));
  await at.until(() => queueIds.length >= 9);
  expect(new Set(queueIds.slice(0, 9)).size).toBe(3);
});
