// Remoting, gRPC and FIFO traffic for the practice cluster of the operations manual, as the user `shop`.
// Prints one JSON line for each acknowledged send and each delivery. A body is `<key> <sequence number>`.
// The group `audit` receives nothing while the file `audit.paused` exists.
import { existsSync } from 'node:fs';
import { createRequire } from 'node:module';
import { setTimeout as sleep } from 'node:timers/promises';
import { Consumer, Producer } from '@batonmq/client';

const grpc = createRequire(import.meta.url)('rocketmq-client-nodejs');
const KEYS = 48;
const PAUSE_MS = 200;

const emit = (fields) => process.stdout.write(`${JSON.stringify(fields)}\n`);
const say = (error) => console.error(String(error));
const byRemoting = { nameServers: '127.0.0.1:9876', credentials: { accessKey: 'shop', secretKey: 'shop-secret' } };
const byGrpc = {
  endpoints: '127.0.0.1:8081',
  namespace: '',
  requestTimeout: 10_000,
  sessionCredentials: { accessKey: 'shop', accessSecret: 'shop-secret' },
  logger: { info() {}, debug() {}, warn: say, error: say, close() {} },
};

/** Repeats a failed send, so that a key whose sends keep failing stops the stream. */
async function produce(topic, sender, send) {
  for (let number = 0; ; await sleep(PAUSE_MS)) {
    // Each key is used twice in a row, so that a loss of order shows.
    const key = `${sender}-${Math.floor(number / 2) % KEYS}`;
    const body = `${key} ${number}`;
    try {
      await send({ topic, body: Buffer.from(body) }, key);
      emit({ topic, body });
      number += 1;
    } catch (error) {
      say(error);
    }
  }
}

async function push(group, topic) {
  const consume = async ({ body }) => {
    emit({ group, body: String(body) });
    return grpc.ConsumeResult.SUCCESS;
  };
  const subscriptions = new Map([[topic, '*']]);
  await new grpc.PushConsumer({
    ...byGrpc,
    consumerGroup: group,
    subscriptions,
    messageListener: { consume },
  }).startup();
}

async function poll(group, topic) {
  const subscriptions = new Map([[topic, '*']]);
  const consumer = new grpc.SimpleConsumer({ ...byGrpc, consumerGroup: group, subscriptions, awaitDuration: 5000 });
  await consumer.startup();
  for (; ; await sleep(PAUSE_MS)) {
    if (existsSync(`${group}.paused`)) continue;
    const messages = (await consumer.receive(32, 15_000).catch(say)) ?? [];
    for (const { body } of messages) emit({ group, body: String(body) });
    await Promise.all(messages.map((message) => consumer.ack(message).catch(say)));
  }
}

const billing = new Consumer({ ...byRemoting, group: 'billing', topic: 'Orders' }, ({ body }) => {
  emit({ group: 'billing', body: String(body) });
});
billing.on('error', say);
await billing.start();
await push('ledger', 'Steps');
await push('journal', 'Strict');

const remotingProducer = new Producer(byRemoting);
// With several topics, this client can miss the settings of RocketMQ's proxy, and then never starts.
const grpcProducer = new grpc.Producer({ ...byGrpc, topics: ['Orders'] });
await grpcProducer.startup();
const sendInOrder = (message, messageGroup) => grpcProducer.send({ ...message, messageGroup });
await Promise.all([
  poll('audit', 'Orders'),
  produce('Orders', 'remoting', (message) => remotingProducer.send(message)),
  produce('Orders', 'grpc', (message) => grpcProducer.send(message)),
  produce('Steps', 'grpc', sendInOrder),
  produce('Strict', 'grpc', sendInOrder),
  produce('Strict', 'remoting', (message, orderKey) => remotingProducer.send({ ...message, orderKey })),
]);
