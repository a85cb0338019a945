// Places orders with examples/outbox until it is killed. Its transactions overlap, commit in another order than they
// began, and sometimes roll back.
import { randomInt, randomUUID } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { inTransaction } from '../../../examples/outbox/database.ts';
import { enqueue } from '../../../examples/outbox/enqueue.ts';

async function placeOrder(transaction) {
  const order = { customer: `load-${randomInt(12)}`, item: randomUUID() };
  await transaction.query('INSERT INTO orders (customer, item) VALUES ($1, $2)', [order.customer, order.item]);
  await sleep(randomInt(50));
  await enqueue(transaction, 'orders', order.customer, order);
  await sleep(randomInt(50));
  if (randomInt(10) === 0) throw new Error('rolled back');
}

async function keepOrdering() {
  while (true) await inTransaction(placeOrder).catch(() => sleep(50));
}

await Promise.all(Array.from({ length: 8 }, keepOrdering));
