// One producer and one consumer of the official 5.x client for Node.js, without retries of their own, until standard
// input ends. Arguments and events: as java/grpc/batonmq/e2e/GrpcTraffic.java.
import { createRequire } from 'node:module';

const { Producer, SimpleConsumer } = createRequire(import.meta.url)('rocketmq-client-nodejs');
const { endpoint, group, topic } = Object.fromEntries(process.argv.slice(2).map((arg) => arg.split(/=(.*)/s)));
const emit = (event, fields = {}) => process.stdout.write(`${JSON.stringify({ event, ...fields })}\n`);
const logger = { info() {}, debug() {}, warn() {}, error() {}, close() {} };
const base = { endpoints: endpoint, namespace: '', logger, requestTimeout: 30_000 };
const COMMIT = 1; // the client does not export its enum
const pause = (ms) => new Promise((resolve) => setTimeout(resolve, ms));

const checker = { check: async () => COMMIT };
const producer = new Producer({ ...base, topics: [topic], maxAttempts: 1, checker });
const subscriptions = new Map([[topic, '*']]);
const consumer = new SimpleConsumer({ ...base, consumerGroup: group, subscriptions, awaitDuration: 5000 });
await producer.startup();
await consumer.startup();

let stopping = false;
process.stdin
  .on('end', () => {
    stopping = true;
  })
  .resume();
const open = new Set();
const received = new Set();
/** @returns false after a failure */
const tried = (call, work) =>
  work().then(
    (value) => value ?? true,
    (error) => {
      emit('failed', { call, error: String(error) });
      return false;
    },
  );

/** Every kind of message in turn. */
async function send(n) {
  const message = { topic, body: Buffer.from(String(n)) };
  if (n % 4 === 1) message.messageGroup = 'g';
  if (n % 4 === 2) message.deliveryTimestamp = new Date(Date.now() + 1000);
  if (n % 4 !== 3) return producer.send(message);
  const transaction = producer.beginTransaction();
  await producer.send(message, transaction);
  return transaction.commit();
}

async function produce() {
  for (let n = 0; !stopping; n += 1) {
    const startMs = performance.now();
    if (await tried('send', () => send(n))) {
      if (!received.has(n)) open.add(n);
      emit('sent', { n, ms: Math.round(performance.now() - startMs) });
    }
    await pause(20);
  }
}

async function consume() {
  while (!stopping || open.size > 0) {
    for (const message of (await tried('receive', () => consumer.receive(16, 20_000))) || []) {
      const n = Number(String(message.body));
      emit('received', { n });
      if (await tried('ack', () => consumer.ack(message))) {
        received.add(n);
        open.delete(n);
      }
    }
  }
}

emit('ready');
await Promise.all([produce(), consume()]);
emit('done');
process.exit(0);
