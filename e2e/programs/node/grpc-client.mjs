// Sends every kind of message with the official 5.x client for Node.js, and consumes them, until its standard input
// ends. Arguments and events: as java/grpc/batonmq/e2e/GrpcClient.java.
import { createRequire } from 'node:module';

const { ConsumeResult, Producer, PushConsumer } = createRequire(import.meta.url)('rocketmq-client-nodejs');
// The client does not export its enum.
const UNKNOWN = 0;
const COMMIT = 1;
const TOPICS = ['orders', 'steps', 'later', 'payments'];
const options = Object.fromEntries(process.argv.slice(2).map((arg) => arg.split(/=(.*)/s)));
/** Each run has topics of its own. */
const own = (topic) => topic + options.suffix;
const emit = (event, fields = {}) => process.stdout.write(`${JSON.stringify({ event, ...fields })}\n`);
const say = (...words) => console.error(...words);
const logger = { info() {}, debug() {}, warn: say, error: say, close() {} };
const base = { endpoints: options.endpoint, namespace: '', logger, requestTimeout: 10_000 };
const seen = new Set();

const consumer = new PushConsumer({
  ...base,
  consumerGroup: options.group,
  subscriptions: new Map(TOPICS.map((topic) => [own(topic), '*'])),
  messageListener: {
    async consume({ body, deliveryAttempt: attempt, corrupted = false }) {
      const text = String(body);
      emit('received', { body: text, attempt, corrupted });
      seen.add(text);
      if (text === 'in 2 s' && options.slowMs !== undefined) {
        await new Promise((resolve) => setTimeout(resolve, Number(options.slowMs)));
        emit('handled');
      }
      return text === 'rejected once' && attempt === 1 ? ConsumeResult.FAILURE : ConsumeResult.SUCCESS;
    },
  },
});
const checker = {
  async check({ body }) {
    emit('asked', { body: String(body) });
    return String(body) === 'forgotten' ? COMMIT : UNKNOWN;
  },
};
const producer = new Producer({ ...base, topics: TOPICS.map(own), checker });
const send = (topic, body, more = {}) => producer.send({ topic: own(topic), body: Buffer.from(body), ...more });
const transaction = async (body) => {
  const one = producer.beginTransaction();
  await producer.send({ topic: own('payments'), body: Buffer.from(body) }, one);
  return one;
};

await consumer.startup();
await producer.startup();
while (!TOPICS.every((topic) => seen.has(`begin ${topic}`))) {
  await send('orders', 'begin orders');
  await send('steps', 'begin steps', { messageGroup: 'first' });
  await send('later', 'begin later', { deliveryTimestamp: new Date() });
  await (await transaction('begin payments')).commit();
  await new Promise((resolve) => setTimeout(resolve, 500));
}
emit('ready');
await send('orders', 'rejected once');
for (let n = 0; n < 5; n += 1) await send('steps', `step ${n}`, { messageGroup: 'g' });
await send('later', 'in 2 s', { deliveryTimestamp: new Date(Date.now() + 2000) });
await (await transaction('paid')).commit();
await (await transaction('rolled back')).rollback();
await transaction('forgotten');
emit('sent');
process.stdin.on('end', () => process.exit(0)).resume();
