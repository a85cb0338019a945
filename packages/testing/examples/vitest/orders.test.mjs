import { Consumer, Producer, PullConsumer } from '@batonmq/client';
import { startCluster } from '@batonmq/testing';
import { afterAll, beforeAll, expect, test, vi } from 'vitest';

let mq;
beforeAll(async () => {
  mq = await startCluster();
}, 60_000);
afterAll(() => mq.stop(), 60_000);

test('an order is invoiced, though the master dies', async () => {
  const producer = new Producer({ nameServers: mq.nameServers });
  const invoices = new Consumer(
    { nameServers: mq.nameServers, group: 'invoices', topic: 'orders' },
    async ({ body }) => {
      await producer.send({ topic: 'invoices', body: `invoice for ${body}` });
    },
  );
  await invoices.start();
  await mq.killMaster();
  await producer.send({ topic: 'orders', body: 'a book' });
  const [invoice] = await mq.messages('invoices', 1);
  expect(String(invoice.body)).toBe('invoice for a book');
  await invoices.stop();
  await producer.stop();
}, 60_000);

test('fake timers affect neither the clients nor the cluster', async () => {
  vi.useFakeTimers();
  const own = await startCluster();
  const { nameServers } = own;
  const producer = new Producer({ nameServers, autoBatch: true });
  await own.killMaster();
  await producer.send({ topic: 'reminders', body: 'please pay', delayMs: 1000 });
  const consumer = new PullConsumer({ nameServers, group: 'mailer', topic: 'reminders' });
  const [reminder] = await consumer.receive();
  expect(String(reminder.body)).toBe('please pay');
  await Promise.all([consumer.stop(), producer.stop()]);
  await own.stop();
}, 60_000);
