import { LiteConsumer } from '@batonmq/client';
import { sleep } from '@batonmq/host/internals';
import { z } from 'zod';
import { PARENT, liteFixture, never, numbers } from '../broker/lite-topics/fixture';
import { text } from '../support/client-fixture';

const WILDCARD = { '+lite.sub.wildcard': 'true' };

describe.each([1, 2])('with %d replica groups', (brokerNames) => {
  it.each([1, 3])(
    'a LiteConsumer runs at most %d handlers, and counts no attempt for the rest',
    async (concurrency) => {
      const { client, consume, sendToEach, until } = await liteFixture(WILDCARD, {}, brokerNames);
      let running = 0;
      let most = 0;
      const { received } = await consume('one', { concurrency, maxRetries: 0 }, async () => {
        most = Math.max(most, ++running);
        await sleep(client.host.timers, 300);
        running -= 1;
      });
      await sendToEach(numbers(40), String);
      await until(() => received.length === 40);
      expect([most, new Set(received.map(text)).size]).toEqual([concurrency, 40]);
      // A backlog at one replica group does not keep the slots from the other.
      expect(new Set(received.slice(0, 8).map(({ brokerName }) => brokerName)).size).toBe(brokerNames);
    },
  );
});

it('a busy LiteConsumer leaves the other lite topics to the next one', async () => {
  const { cluster, consume, sendToEach } = await liteFixture(WILDCARD, {}, 2);
  const busy = await consume('busy', { concurrency: 2 }, never);
  await sendToEach(numbers(10), String);
  await cluster.world.run(1000);
  const idle = await consume('idle');
  await cluster.world.run(3000);
  expect([busy.received.length, idle.received.map(({ attempt }) => attempt)]).toEqual([2, Array(8).fill(1)]);
});

it('a lite topic whose handler has timed out needs a slot again for its next message', async () => {
  const { cluster, client, consume, send } = await liteFixture(WILDCARD);
  await send('a', 'slow', 'a2');
  const options = { concurrency: 2, handlerTimeoutMs: 10_000, maxRetries: 0 };
  const { bodies } = await consume('one', options, (message) =>
    text(message) === 'slow' ? sleep(client.host.timers, 12_000) : never(),
  );
  await cluster.world.run(10_500);
  await send('b', 'b1');
  await send('c', 'c1');
  await cluster.world.run(5000);
  expect(bodies()).toEqual(['slow', 'b1', 'c1']);
});

it('a LiteConsumer parses with its schema, and goes on after an invalid message', async () => {
  const { cluster, client, admin, run, send, until } = await liteFixture();
  const handled: string[] = [];
  const options = { ...client, group: 'gateway', topic: PARENT, schema: z.object({ step: z.number() }) };
  const consumer = new LiteConsumer(options, ({ liteTopic, value }) => handled.push(`${liteTopic} ${value.step}`));
  await run(consumer.on('error', () => {}).subscribe('a'));
  await send('a', '{"step":1}', '{"step":"two"}', '{"step":3}');
  await until(() => handled.length === 2);
  await cluster.world.run(3000);
  expect(handled).toEqual(['a 1', 'a 3']);
  expect((await run(admin.messages.all('%DLQ%gateway'))).map(text)).toEqual(['{"step":"two"}']);
});
