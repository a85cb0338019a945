// Keeps timers, retries and transactions pending, beside mixed-traffic.mjs, with the same output. A message of `Jobs`
// counts as delivered only at its second attempt. The transactions stay open until the file `commit` exists.
import { existsSync } from 'node:fs';
import { createRequire } from 'node:module';
import { setTimeout as sleep } from 'node:timers/promises';
import { Consumer, Producer } from '@batonmq/client';

const grpc = createRequire(import.meta.url)('rocketmq-client-nodejs');
const PENDING_MS = 30_000;
/** 30 s with the default levels. */
const DELAY_LEVEL = 4;
const PAUSE_MS = 500;

const emit = (fields) => process.stdout.write(`${JSON.stringify(fields)}\n`);
const say = (error) => console.error(String(error));
const byRemoting = { nameServers: '127.0.0.1:9876', credentials: { accessKey: 'shop', secretKey: 'shop-secret' } };

async function consume(group, topic, failsFirst) {
  const options = { ...byRemoting, group, topic, from: 'first', retryDelayMs: PENDING_MS };
  const consumer = new Consumer(options, ({ body, attempt }) => {
    if (failsFirst && attempt === 1) throw new Error('not yet');
    emit({ group, body: String(body) });
  });
  consumer.on('error', (error) => error.code === 'HANDLER_FAILED' || say(error));
  await consumer.start();
}

async function popTwice(group, topic) {
  const consumer = new grpc.SimpleConsumer({
    endpoints: '127.0.0.1:8081',
    namespace: '',
    requestTimeout: 10_000,
    sessionCredentials: { accessKey: 'shop', accessSecret: 'shop-secret' },
    logger: { info() {}, debug() {}, warn: say, error: say, close() {} },
    consumerGroup: group,
    subscriptions: new Map([[topic, '*']]),
    awaitDuration: 5000,
  });
  await consumer.startup();
  for (; ; await sleep(PAUSE_MS)) {
    const messages = (await consumer.receive(32, PENDING_MS).catch(say)) ?? [];
    for (const message of messages.filter(({ deliveryAttempt }) => deliveryAttempt > 1)) {
      emit({ group, body: String(message.body) });
      await consumer.ack(message).catch(say);
    }
  }
}

const resolution = async () => (existsSync('commit') ? 'commit' : 'unknown');
const producer = new Producer({ ...byRemoting, group: 'tellers', checkTransaction: resolution });

async function produce(topic, kind, more) {
  for (let number = 0; ; number++) {
    const body = `${kind} ${number}`;
    await producer.send({ topic, body, ...more }).then(() => emit({ topic, body }), say);
    await sleep(PAUSE_MS);
  }
}

await consume('reminders', 'Timers', false);
await consume('workers', 'Jobs', true);
await consume('cashiers', 'Payments', false);
const brokerNames = new Set();
for (let number = 0; brokerNames.size < 2; number++) {
  const message = { topic: 'Payments', body: `open ${number}` };
  const { brokerName } = await producer.sendInTransaction(message, resolution);
  brokerNames.add(brokerName);
  emit(message);
}
await Promise.all([
  popTwice('helpers', 'Jobs'),
  produce('Jobs', 'job'),
  produce('Timers', 'timer', { delayMs: PENDING_MS }),
  produce('Timers', 'level', { delayLevel: DELAY_LEVEL }),
]);
