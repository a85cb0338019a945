// Needs only @batonmq/client. Sends a message, then prints all messages of the topic up to it.
import { Producer, PullConsumer } from '@batonmq/client';

const [nameServers, text] = process.argv.slice(2);
const producer = new Producer({ nameServers, sendTimeoutMs: 120_000 });
await producer.send({ topic: 'orders', body: text, orderKey: 'one queue' });
await producer.stop();

const bodies = new Set();
for await (const { body } of new PullConsumer({ nameServers, group: text, topic: 'orders' })) {
  bodies.add(String(body));
  if (bodies.has(text)) break;
}
console.log([...bodies].join(' '));
