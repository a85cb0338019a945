import { Producer } from '@batonmq/client';
import { KeyedTopic } from '../broker/compaction/keyed-topic';
import { abortCodeOf, clientFixture, never, recordingLog, text } from '../support/client-fixture';
import { settle } from '../support/traffic';

const KIB = 1024;

describe('an unreachable replica group does not hold up the other one', () => {
  it.each([
    ['with retries that cannot be stored', 1, true],
    ['with pulls that have reserved memory', 40 * KIB, false],
  ])('%s', async (_, bytes, fails) => {
    const { cluster, admin, producer, run, consume, sleep } = await clientFixture({}, 8);
    const other = cluster.addReplicaGroup('broker-b', 1)[0]!;
    cluster.restart(other.name);
    await cluster.world.run(10_000);
    await run(admin.createTopic(other.address, 'orders', 8));
    await cluster.world.run(2000);
    const message = { topic: 'orders', body: Buffer.alloc(bytes) };
    await run(Promise.all(Array.from({ length: 160 }, () => producer.send(message))));
    let handled = 0;
    await consume({ maxBufferedBytes: 256 * KIB, concurrency: 2 }, async ({ brokerName }) => {
      await sleep(20);
      if (brokerName !== 'broker-b') handled += 1;
      else if (fails) throw new Error('failed');
    });
    await cluster.world.run(100);
    cluster.partition(['application'], [other.name]);
    await cluster.world.run(5000);
    expect(handled).toBe(80);
  });
});

it('a hung handler whose message fills the share of its queue does not stop that queue', async () => {
  const { cluster, producer, run, consume } = await clientFixture({}, 16);
  const message = { topic: 'orders', queueId: 0, body: Buffer.alloc(30 * KIB) };
  await run(Promise.all(Array.from({ length: 10 }, () => producer.send(message))));
  const started: number[] = [];
  await consume({ maxBufferedBytes: 640 * KIB }, ({ queueOffset }) => started.push(queueOffset) === 1 && never());
  await cluster.world.run(2000);
  expect(started).toHaveLength(10);
});

it.each([1200, 2500])('a consumer resumes after a failover at a broker that answers in %i ms', async (answerMs) => {
  const { cluster, consume } = await clientFixture({ brokers: 2 });
  const got: string[] = [];
  await consume({}, (message) => void got.push(text(message)));
  await cluster.world.run(3000);
  for (const { name } of cluster.brokers) cluster.world.slowLink('application', name, answerMs / 2);
  cluster.kill(cluster.master!.name);
  await cluster.world.run(10_000);
  const producer = new Producer({ host: cluster.client('shop'), nameServers: cluster.namesrvAddress });
  await settle(cluster, producer.send({ topic: 'orders', body: '1' }));
  await cluster.world.run(30_000);
  expect(got).toEqual(['1']);
});

it('stop releases the lock of a handler that obeys its signal', async () => {
  const { cluster, send, consume, run, sleep, committed } = await clientFixture();
  await send('1');
  const consumer = await consume({ ordered: true }, (_, { signal }) => abortCodeOf(signal).then(() => sleep(200)));
  await cluster.world.run(6000);
  await run(consumer.stop());
  expect(committed()).toBe(0);
  await consume({ ordered: true }, () => {});
  await cluster.world.run(2000);
  expect(committed()).toBe(1);
});

it('stop releases its locks at the new master during a failover', async () => {
  const { cluster, send, consume, run, committed } = await clientFixture({ brokers: 2 });
  const consumer = await consume({ ordered: true }, () => {});
  await cluster.world.run(6000);
  cluster.kill(cluster.master!.name);
  await run(consumer.stop());
  await send('1');
  await consume({ ordered: true }, () => {});
  await cluster.world.run(3000);
  expect(committed()).toBe(1);
});

it.each(['polling', 'restarted', 'paused'])('a %s consumer skips nothing in a recreated queue', async (state) => {
  const { cluster, admin, send, run, consume, until, committed } = await clientFixture();
  const { log, codes } = recordingLog();
  await send('old', 'old', 'old');
  if (state === 'restarted') {
    const earlier = await consume({}, () => {});
    await until(() => committed() === 3);
    await run(earlier.stop());
  }
  const handled = new Set<string>();
  const consumer = await consume({ log, maxBufferedBytes: 6 * KIB }, (message) => handled.add(text(message)));
  if (state === 'paused') consumer.pause();
  await cluster.world.run(6000);
  await run(admin.topics.delete('orders', {}));
  await cluster.createTopic('orders', 1);
  const bodies = [...'abcdef'];
  await send(...bodies);
  consumer.resume();
  await until(() => bodies.every((body) => handled.has(body)));
  await cluster.world.run(70_000);
  expect(codes).toEqual(['OFFSET_MOVED']);
});

it('a compacted queue whose commit log has expired is not mistaken for a recreated one', async () => {
  const { cluster, producer, run, consume, sleep } = await clientFixture({
    brokerProperties: { fileReservedTime: '0' },
  });
  const topic = new KeyedTopic(cluster);
  await topic.create();
  await run(producer.send({ topic: 'Prices', keys: ['oldest'], body: '1' }));
  await topic.send(300, 40);
  await cluster.world.run(10_000);
  const { store } = cluster.master!.service!;
  await run(store.deleteExpired());
  expect(store.minOffsetInQueue('Prices', 0)).toBeGreaterThan(32);
  const { log, codes } = recordingLog();
  const offsets: number[] = [];
  await consume({ log, topic: 'Prices' }, ({ queueOffset }) => offsets.push(queueOffset) && sleep(10));
  await cluster.world.run(40_000);
  expect([offsets.filter((offset) => offset === 0), codes]).toEqual([[0], []]);
});
