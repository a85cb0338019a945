import { LiteConsumer, Producer, PullConsumer, json } from '@batonmq/client';
import { PARENT, liteFixture } from '../broker/lite-topics/fixture';
import { clientFixture, never, text } from '../support/client-fixture';

const KIB = 1024;
const QUEUES = 8;
const PER_QUEUE = 12;

/** Messages of 6 KiB in every queue. */
async function backlog(compressFromBytes = 4096) {
  const fixture = await clientFixture({}, QUEUES);
  const producer = new Producer({ ...fixture.client, compressFromBytes });
  const message = { topic: 'orders', value: 'x'.repeat(6 * KIB) };
  await fixture.run(Promise.all(Array.from({ length: QUEUES * PER_QUEUE }, () => producer.send(message))));
  return fixture;
}

describe.each([
  ['several messages per queue', 256 * KIB],
  ['fewer messages than queues', 24 * KIB],
  ['less than one message', KIB],
])('a memory limit of %s', (_, maxBufferedBytes) => {
  it.each([4096, Infinity])('holds, and every message arrives once (compression from %d)', async (from) => {
    const { consume, sleep, until } = await backlog(from);
    let buffered = 0;
    let peak = 0;
    // A schema sees each message when it enters the buffer.
    const validate = (value: unknown) => {
      buffered += 1;
      peak = Math.max(peak, buffered);
      return { value };
    };
    const schema = { '~standard': { ...json()['~standard'], validate } };
    const handled: string[] = [];
    await consume({ schema, maxBufferedBytes, concurrency: 1 }, async ({ queueId, queueOffset }) => {
      await sleep(50);
      buffered -= 1;
      handled.push(`${queueId}@${queueOffset}`);
    });
    await until(() => handled.length === QUEUES * PER_QUEUE);
    expect(new Set(handled).size).toBe(handled.length);
    expect(peak * 6 * KIB).toBeLessThanOrEqual(maxBufferedBytes + 6 * KIB);
    expect(new Set(handled.slice(0, 3 * QUEUES).map((one) => one[0])).size).toBe(QUEUES);
  });

  it('lets the last queue continue while all others are blocked', async () => {
    const { consume, until, committed } = await backlog();
    await consume({ maxBufferedBytes, ordered: true }, ({ queueId }) => queueId !== 5 && never());
    await until(() => committed(5) === PER_QUEUE);
  });

  it('lets a topic continue while another one is paused', async () => {
    const { cluster, producer, run, consume, until } = await backlog();
    await cluster.createTopic('refunds', 1);
    const topics: string[] = [];
    const consumer = await consume({ maxBufferedBytes, topics: { refunds: '*' } }, ({ topic }) => topics.push(topic));
    consumer.pause(['orders']);
    await cluster.world.run(2000);
    await run(producer.send({ topic: 'refunds', body: Buffer.alloc(50 * KIB) }));
    await until(() => topics.includes('refunds'));
    consumer.resume();
    await until(() => topics.length === QUEUES * PER_QUEUE + 1);
  });

  it('does not stall a PullConsumer', async () => {
    const { member, run } = await backlog();
    const consumer = new PullConsumer({ ...member, maxBufferedBytes });
    for (let count = 0; count < QUEUES * PER_QUEUE;) count += (await run(consumer.receive())).length;
    expect(await run(consumer.receive({ timeoutMs: 1000 }))).toEqual([]);
  });
});

it('an inner batch that exceeds the limit is consumed in parts', async () => {
  const { cluster, admin, producer, run, consume } = await clientFixture();
  const config = { topicName: 'batches', readQueueNums: 1, writeQueueNums: 1, perm: 6 };
  await run(admin.topics.save(cluster.master!.address, { ...config, attributes: '+queue.type=BatchCQ' }));
  const bodies = [...'abcdefg'];
  await run(producer.sendBatch(bodies.map((body) => ({ topic: 'batches', body }))));
  const handled: string[] = [];
  await consume({ topic: 'batches', maxBufferedBytes: 5 * KIB }, (message) => handled.push(text(message)));
  await cluster.world.run(3000);
  expect(handled).toEqual(bodies);
});

it('a LiteConsumer fetches nothing more at its limit', async () => {
  const { cluster, client, run, send } = await liteFixture();
  const started: string[] = [];
  const options = { ...client, group: 'gateway', topic: PARENT, maxBufferedBytes: 64 * KIB };
  const consumer = new LiteConsumer(options, ({ liteTopic }) => started.push(liteTopic) && never());
  for (const liteTopic of 'abcdefg') {
    await run(consumer.subscribe(liteTopic));
    await send(liteTopic, 'x'.repeat(100 * KIB));
    await cluster.world.run(500);
  }
  expect(started).toEqual([...'abcd']);
});

it('decompressed bodies keep little more memory than their length', async () => {
  const { consume, until } = await backlog();
  const buffers: ArrayBufferLike[] = [];
  await consume({}, ({ body }) => buffers.push(body.buffer));
  await until(() => buffers.length === QUEUES * PER_QUEUE);
  const bytes = [...new Set(buffers)].reduce((sum, { byteLength }) => sum + byteLength, 0);
  expect(bytes / buffers.length).toBeLessThan(12 * KIB);
});
