import { BatchConsumer, LiteConsumer } from '@batonmq/client';
import { z } from 'zod';
import { EXCLUSIVE, PARENT, liteFixture } from '../broker/lite-topics/fixture';
import { abortCodeOf, clientFixture, never, recordingLog, text } from '../support/client-fixture';

describe('a handler that does not return', () => {
  it('is reported after 30 s, and by default fails after 15 minutes', async () => {
    const { cluster, send, consume, until, committed } = await clientFixture();
    const { log, codes } = recordingLog();
    await send('hangs', 'waits');
    const handled: string[] = [];
    await consume(
      { log, concurrency: 1, pollRouteMs: 60_000 },
      (message) => handled.push(text(message)) === 1 && never(),
    );
    await cluster.world.run(29_000);
    expect(codes).toEqual([]);
    await cluster.world.run(2000);
    expect(codes).toEqual(['HANDLER_SLOW']);
    await cluster.world.run(860_000);
    expect(handled).toEqual(['hangs']);
    await until(() => handled.length === 3 && committed() === 2);
    expect(handled).toEqual(['hangs', 'waits', 'hangs']);
    expect(codes.at(-1)).toBe('HANDLER_TIMEOUT');
  });

  it('keeps the offset until its dead letter is stored, although it returns after the timeout', async () => {
    const { cluster, send, consume, until, run, committed } = await clientFixture();
    await send('late');
    const events: string[] = [];
    const consumer = await consume({ handlerTimeoutMs: 2000, maxRetries: 0 }, async (_, { signal }) => {
      cluster.partition(['application'], ['broker-1']);
      events.push(await abortCodeOf(signal));
    });
    consumer.on('deadLetter', () => events.push(`dead letter at offset ${committed() ?? 0}`));
    await cluster.world.run(15_000);
    expect(events).toEqual(['HANDLER_TIMEOUT']);
    cluster.heal();
    await until(() => events.length === 2);
    await run(consumer.stop());
    expect([events[1], committed()]).toEqual(['dead letter at offset 0', 1]);
  });

  it('blocks its ordered queue but frees its slot, and is retried once it has returned', async () => {
    const { cluster, producer, consume, run, sleep, until, committed } = await clientFixture({}, 2);
    const { log, codes } = recordingLog();
    const started: string[] = [];
    const options = { log, ordered: true, concurrency: 1, handlerTimeoutMs: 2000 };
    await consume(options, (message) => started.push(text(message)) === 1 && sleep(50_000));
    for (const body of ['first', 'second']) await run(producer.send({ topic: 'orders', queueId: 0, body }));
    await until(() => started.length === 1);
    await run(producer.send({ topic: 'orders', queueId: 1, body: 'other' }));
    await cluster.world.run(45_000);
    expect([started, committed()]).toEqual([['first', 'other'], 0]);
    expect(codes).toEqual(['HANDLER_SLOW', 'HANDLER_TIMEOUT', 'HANDLER_SLOW']);
    await until(() => committed() === 2);
    expect(started).toEqual(['first', 'other', 'first', 'second']);
  });

  it('does not take the rest of its batch to the dead-letter queue', async () => {
    const { member, send, run, until, committed, deadLetters } = await clientFixture();
    await send('1', 'hangs', '3');
    const options = { ...member, handlerTimeoutMs: 1000, maxRetries: 0 };
    await run(new BatchConsumer(options, (messages) => messages.map(text).includes('hangs') && never()).start());
    await until(() => committed() === 3);
    expect((await deadLetters()).map(text)).toEqual(['hangs']);
  });

  it('can also be an asynchronous schema', async () => {
    const { send, consume, until, committed, deadLetters } = await clientFixture();
    await send('1', '2');
    const schema = z.number().refine(async (value) => value === 2 || never());
    await consume({ schema, handlerTimeoutMs: 1000, maxRetries: 0 }, () => {});
    await until(() => committed() === 2);
    expect((await deadLetters()).map(text)).toEqual(['1']);
  });

  it('blocks only its lite topic, and is aborted by an eviction', async () => {
    const { cluster, client, run, send, until } = await liteFixture(EXCLUSIVE);
    const events: string[] = [];
    const options = { ...client, group: 'gateway', topic: PARENT, concurrency: 1, handlerTimeoutMs: 3000 };
    const consumer = new LiteConsumer(options, async (message, { signal }) => {
      events.push(text(message));
      events.push(await abortCodeOf(signal));
      if (message.liteTopic === 'a') await never();
    });
    await run(Promise.all([consumer.subscribe('a'), consumer.subscribe('b')]));
    await send('a', 'a1', 'a2');
    await cluster.world.run(20_000);
    await send('b', 'b1');
    await until(() => events.includes('b1'));
    await run(new LiteConsumer(options, (message) => events.push(`moved ${text(message)}`)).subscribe('b'));
    await until(() => events.length === 5);
    expect(events).toEqual(['a1', 'HANDLER_TIMEOUT', 'b1', 'QUEUE_LOST', 'moved b1']);
    expect(await run(consumer.status())).toMatchObject({ ready: true });
  });
});

describe.each([false, true])('the signal (ordered: %s)', (ordered) => {
  it.each(['returns', 'throws'])('fires in a rebalance, and a handler that then %s consumes nothing', async (end) => {
    const { producer, consume, run, until } = await clientFixture({}, 2);
    const { log, codes } = recordingLog();
    for (const queueId of [0, 1]) await run(producer.send({ topic: 'orders', queueId, body: 'x' }));
    const events: string[] = [];
    await consume({ log, ordered, maxRetries: 0 }, async (_, { signal }) => {
      events.push('started');
      events.push(await abortCodeOf(signal));
      if (end === 'throws') signal.throwIfAborted();
    });
    await until(() => events.length === 2);
    await consume({ log, ordered }, ({ attempt }) => events.push(`attempt ${attempt}`));
    await until(() => events.length === 4);
    expect(events.slice(2).sort()).toEqual(['QUEUE_LOST', 'attempt 1']);
    expect(codes).toEqual([]);
  });

  it('fires when the grace period of stop ends, and the message is not committed', async () => {
    const { cluster, send, consume, run, until, committed } = await clientFixture();
    await send('1');
    const signals: AbortSignal[] = [];
    const consumer = await consume({ ordered }, (_, { signal }) => signals.push(signal) && abortCodeOf(signal));
    await until(() => signals.length === 1);
    const stopped = consumer.stop();
    await cluster.world.run(9000);
    expect(signals[0]?.aborted).toBe(false);
    await run(stopped);
    expect([signals[0]?.reason.code, committed()]).toEqual(['STOPPED', 0]);
  });
});

it('the signal fires before the lock of a disconnected consumer can go to another one', async () => {
  const { cluster, send, consume, until } = await clientFixture();
  await send('1');
  const signals: AbortSignal[] = [];
  await consume({ ordered: true }, (_, { signal }) => signals.push(signal) && abortCodeOf(signal));
  await until(() => signals.length === 1);
  cluster.partition(['application'], ['broker-1', 'namesrv-1']);
  await cluster.world.run(45_000);
  expect(signals[0]?.reason).toMatchObject({ code: 'QUEUE_LOST' });
  cluster.heal();
  await until(() => signals.length === 2);
});
