import { BatchConsumer, type BatchConsumerOptions } from '@batonmq/client';
import { clientFixture, recordingLog, text } from '../support/client-fixture';

const HOUR_MS = 3_600_000;

describe.each([false, true])('a batch that waits to fill (ordered: %s)', (ordered) => {
  async function start(options: Partial<BatchConsumerOptions>, queues = 1) {
    const fixture = await clientFixture({}, queues);
    const { cluster, member, run } = fixture;
    const batches: string[][] = [];
    async function join(more: Partial<BatchConsumerOptions>) {
      const consumer = new BatchConsumer({ ...member, ordered, log: recordingLog().log, ...more }, (messages) => {
        batches.push(messages.map(text));
        if (messages.map(text).includes('poison')) throw new Error('cannot handle this');
      });
      await run(consumer.start());
      return consumer;
    }
    const wait = (ms: number) => cluster.world.run(ms);
    const consumer = await join(options);
    await wait(2000);

    /** Sends each message in a pull of its own. */
    async function trickle(...bodies: string[]) {
      for (const body of bodies) {
        await fixture.send(body);
        await wait(200);
      }
    }
    return { ...fixture, batches, consumer, join, wait, trickle, nowMs: () => member.host.clock.monotonicMs() };
  }

  it('does not wait by default', async () => {
    const { trickle, batches } = await start({});
    await trickle('a', 'b');
    expect(batches).toEqual([['a'], ['b']]);
  });

  it('is handled as soon as it is full', async () => {
    const { trickle, batches } = await start({ batchSize: 3, batchWaitMs: HOUR_MS });
    await trickle(...'abcdefg');
    expect(batches).toEqual([[...'abc'], [...'def']]);
  });

  it('counts the time from its own oldest message', async () => {
    const { trickle, send, wait, batches } = await start({ batchSize: 3, batchWaitMs: 5000 });
    await trickle('a');
    await wait(3000);
    await send(...'bcd');
    await wait(3000);
    await trickle('e');
    await wait(1000);
    expect(batches).toEqual([[...'abc']]);
    await wait(1000);
    expect(batches).toEqual([[...'abc'], [...'de']]);
  });

  it('can be larger than a pull and than the usual buffer', async () => {
    const { send, until, batches } = await start({ batchSize: 1200, batchWaitMs: HOUR_MS });
    const bodies = Array.from({ length: 1200 }, (_, number) => String(number));
    for (let at = 0; at < bodies.length; at += 20) await send(...bodies.slice(at, at + 20));
    await until(() => batches.length > 0);
    expect(batches).toEqual([bodies]);
  });

  it.each([
    ['half of the share of memory is used', [1000, 1000], [2]],
    ['the next message does not fit', [100, 6000], [1, 1]],
  ])('stops waiting when %s', async (_, sizes, lengths) => {
    // The retry queue has the other half.
    const { trickle, batches } = await start({ batchWaitMs: HOUR_MS, maxBufferedBytes: 12_000 });
    await trickle(...sizes.map((size) => 'x'.repeat(size)));
    expect(batches.map(({ length }) => length)).toEqual(lengths);
  });

  it('does not wait again to try the messages of a failed batch alone', async () => {
    const { trickle, batches } = await start({ batchSize: 2, batchWaitMs: HOUR_MS });
    await trickle('a', 'poison');
    expect(batches).toEqual([['a', 'poison'], ['a'], ['poison']]);
  });

  it('stays paused after its time, and does not wait again', async () => {
    const { trickle, wait, consumer, batches } = await start({ batchWaitMs: 5000 });
    await trickle('a');
    consumer.pause();
    await wait(6000);
    expect(batches).toEqual([]);
    consumer.resume();
    await wait(100);
    expect(batches).toEqual([['a']]);
  });

  it('does not delay a stop, leaves no timer, and goes to the next consumer', async () => {
    const { member, trickle, run, join, until, nowMs, committed, batches, consumer: first } = await start({});
    await run(first.stop());
    const longTimers = new Set<unknown>();
    const { timers } = member.host;
    const after: typeof timers.after = (delayMs, task) => {
      const cancel = timers.after(delayMs, task);
      if (delayMs > HOUR_MS / 2) longTimers.add(cancel);
      return () => {
        longTimers.delete(cancel);
        cancel();
      };
    };
    const host = { ...member.host, timers: Object.assign(Object.create(timers), { after }) };
    const consumer = await join({ batchWaitMs: HOUR_MS, host });
    await trickle('a', 'b');
    expect(longTimers.size).toBe(1);

    const beforeMs = nowMs();
    await run(consumer.stop());
    expect(nowMs() - beforeMs).toBeLessThan(1000);
    expect([batches, committed(), longTimers.size]).toEqual([[], 0, 0]);
    await join({});
    await until(() => batches.length > 0);
    expect(batches).toEqual([['a', 'b']]);
  });

  it('does not delay a rebalance, and goes to the new owner of its queue', async () => {
    const { cluster, producer, run, join, wait, batches } = await start({ batchWaitMs: HOUR_MS }, 2);
    for (const queueId of [0, 1]) await run(producer.send({ topic: 'orders', queueId, body: `in ${queueId}` }));
    await wait(1000);
    await join({ host: cluster.client('second') });
    await wait(4000);
    expect(batches).toEqual([[expect.stringMatching(/^in [01]$/)]]);
  });

  it.each([
    [0, [...'abcd']],
    [3, [...'defg']],
  ])('follows a reset to offset %d without waiting', async (offset, expected) => {
    const { admin, run, trickle, wait, batches } = await start({ batchSize: 4, batchWaitMs: HOUR_MS });
    await trickle(...'abcdef');
    await run(admin.offsets.planReset('billing', 'orders', { offset }, { queueId: 0 }).then((plan) => plan.apply()));
    await wait(1000);
    if (offset > 0) await trickle('g');
    expect(batches).toEqual([[...'abcd'], expected]);
  });

  it('drops the waiting messages that a reset skips', async () => {
    const { admin, run, trickle, wait, batches } = await start({ batchWaitMs: 3000 });
    await trickle('a', 'b');
    await run(admin.offsets.planReset('billing', 'orders', { offset: 1 }, { queueId: 0 }).then((plan) => plan.apply()));
    await wait(5000);
    expect(batches).toEqual([['b']]);
  });
});

it.each([-1, Infinity, Number.NaN, '500'])('rejects the batchWaitMs %p', (batchWaitMs) => {
  const options = { nameServers: '127.0.0.1:9876', group: 'billing', topic: 'orders', batchWaitMs };
  expect(() => new BatchConsumer(options as BatchConsumerOptions, () => {})).toThrow(/batchWaitMs/);
});
