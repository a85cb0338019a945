import { Consumer, LiteConsumer, PullConsumer } from '@batonmq/client';
import type { Host } from '@batonmq/host';
import { sleep } from '@batonmq/host/internals';
import { EXCLUSIVE, PARENT, liteFixture } from '../broker/lite-topics/fixture';
import { clientFixture, recordingLog } from '../support/client-fixture';

/** Gives a host a clock that `work` advances by 50 ms, and counts the calls between two turns of the event loop. */
function synchronousWork(plain: Host) {
  const counts = { total: 0, inARow: 0, longestRow: 0 };
  const clock = {
    wallMs: () => plain.clock.wallMs(),
    monotonicMs: () => plain.clock.monotonicMs() + counts.total * 50,
  };
  const work = (): void => {
    counts.total += 1;
    counts.inARow += 1;
    counts.longestRow = Math.max(counts.longestRow, counts.inARow);
    plain.timers.endOfTick(() => {
      counts.inARow = 0;
    });
  };
  return { host: { ...plain, clock }, counts, work };
}

const BODIES = Array.from({ length: 12 }, (_, at) => String(at));

describe('synchronous work on a backlog yields to the event loop', () => {
  it.each([{ concurrency: 1 }, {}, { ordered: true }])('in a handler, with %j', async (options) => {
    const { member, producer, run, until } = await clientFixture({}, 2);
    for (const queueId of [0, 1]) {
      await run(producer.sendBatch(BODIES.map((body) => ({ topic: 'orders', queueId, body }))));
    }
    const { host, counts, work } = synchronousWork(member.host);
    const queueIds: number[] = [];
    const consumer = new Consumer({ ...member, ...options, host }, ({ queueId }) => {
      queueIds.push(queueId);
      work();
    });
    consumer.pause();
    await run(consumer.start());
    await run(sleep(host.timers, 2000));
    consumer.resume();
    await until(() => counts.total === 24);
    expect(counts.longestRow).toBeLessThanOrEqual(2);
    expect(new Set(queueIds.slice(0, 4)).size).toBe(2);
  });

  it('in the loop of a PullConsumer', async () => {
    const { member, send, run } = await clientFixture();
    await send(...BODIES);
    const { host, counts, work } = synchronousWork(member.host);
    const loop = async (): Promise<void> => {
      for await (const _ of new PullConsumer({ ...member, host })) {
        work();
        if (counts.total === BODIES.length) break;
      }
    };
    await run(loop());
    expect(counts.longestRow).toBeLessThanOrEqual(2);
  });

  it('in the handler of lite topics', async () => {
    const { client, run, send, until } = await liteFixture(EXCLUSIVE);
    const { host, counts, work } = synchronousWork(client.host);
    for (const name of BODIES) await send(name, 'x');
    const consumer = new LiteConsumer({ ...client, host, group: 'gateway', topic: PARENT }, work);
    await run(Promise.all(BODIES.map((name) => consumer.subscribe(name, { from: 'first' }))));
    await until(() => counts.total === BODIES.length);
    expect(counts.longestRow).toBeLessThanOrEqual(2);
  });
});

it('status counts the handlers that have timed out, until they return or throw', async () => {
  const { send, consume, run, until } = await clientFixture();
  await send('1', '2');
  const { log, codes } = recordingLog();
  const calls: { resolve(value: unknown): void; reject(error: Error): void }[] = [];
  const consumer = await consume(
    { log, concurrency: 1, handlerTimeoutMs: 1000, maxRetries: 0 },
    () => new Promise((resolve, reject) => calls.push({ resolve, reject })),
  );
  await until(() => codes.filter((code) => code === 'HANDLER_TIMEOUT').length === 2);
  expect(await run(consumer.status())).toMatchObject({ ready: true, timedOutHandlers: 2 });
  calls[0]?.resolve(undefined);
  expect(await run(consumer.status())).toMatchObject({ timedOutHandlers: 1 });
  calls[1]?.reject(new Error('late'));
  expect(await run(consumer.status())).toMatchObject({ timedOutHandlers: 0 });
});
