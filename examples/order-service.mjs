// An order service on an embedded broker. Runs until Ctrl-C.
import { once } from 'node:events';
import { mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Consumer, NonRetryableError, Producer, parseValue } from '@batonmq/client';
import { startBroker } from 'batonmq';
import { z } from 'zod';

const shutdown = Promise.race([once(process, 'SIGINT'), once(process, 'SIGTERM')]);
const directory = process.argv[2] ?? mkdtempSync(join(tmpdir(), 'order-service-'));
const broker = await startBroker({ directory, port: 0 });
const { nameServers } = broker;

const schema = z.object({ id: z.number(), card: z.enum(['valid', 'flaky', 'stolen']), inStock: z.boolean() });
const database = new Map();

const shop = new Producer({
  nameServers,
  group: 'shop',
  schema,
  // The broker calls this if a producer crashed between the local transaction and its commit.
  async checkTransaction(message) {
    const order = await parseValue(message, schema);
    if (database.has(order.id)) return 'commit';
    // The local transaction may still be running.
    return Date.now() - message.bornTimestamp < 60_000 ? 'unknown' : 'rollback';
  },
});

const billing = new Consumer(
  {
    nameServers,
    group: 'billing',
    topic: 'orders',
    schema,
    maxRetries: 3,
    retryDelayMs: (attempt) => 500 * 2 ** attempt,
  },
  async ({ value: order, attempt }) => {
    if (order.card === 'stolen') throw new NonRetryableError('card declined');
    if (order.card === 'flaky' && attempt === 1) throw new Error('payment gateway timeout');
    console.log(`order ${order.id}: billed on attempt ${attempt}`);
    await shop.send({ topic: 'reviews', value: order, delayMs: 1000 });
  },
)
  .on('error', (error) => console.error(error.message))
  .on('deadLetter', ({ error }) => console.log(`dead letter: ${error.message}`));

const reviews = new Consumer({ nameServers, group: 'reviews', topic: 'reviews', schema }, ({ value: order }) => {
  console.log(`order ${order.id}: review requested`);
});
await Promise.all([shop.register(['orders']), billing.start(), reviews.start()]);

for (const order of [
  { id: 1, card: 'valid', inStock: false },
  { id: 2, card: 'stolen', inStock: true },
  { id: 3, card: 'flaky', inStock: true },
]) {
  // Consumers see the order only if it was stored.
  const { resolution } = await shop.sendInTransaction({ topic: 'orders', value: order }, async () => {
    if (!order.inStock) return 'rollback';
    database.set(order.id, order);
    return 'commit';
  });
  console.log(`order ${order.id}: ${resolution}`);
}

await shutdown;
// Consumers first, because their running handlers still send.
await Promise.all([billing.stop(), reviews.stop()]);
await shop.stop();
await broker.stop();
console.log('stopped');
