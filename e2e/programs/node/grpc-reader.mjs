// Consumes one topic with the official 5.x client for Node.js, until its standard input ends.
// Events: ready; consumed {body} for each delivery.
import { createRequire } from 'node:module';

const { ConsumeResult, PushConsumer } = createRequire(import.meta.url)('rocketmq-client-nodejs');
const options = Object.fromEntries(process.argv.slice(2).map((arg) => arg.split(/=(.*)/s)));
const emit = (event, fields = {}) => process.stdout.write(`${JSON.stringify({ event, ...fields })}\n`);

const consumer = new PushConsumer({
  endpoints: options.endpoint,
  namespace: '',
  logger: { info() {}, debug() {}, warn: console.error, error: console.error, close() {} },
  requestTimeout: 10_000,
  consumerGroup: options.group,
  subscriptions: new Map([[options.topic, '*']]),
  messageListener: {
    async consume({ body }) {
      emit('consumed', { body: String(body) });
      return ConsumeResult.SUCCESS;
    },
  },
});
await consumer.startup();
emit('ready');
process.stdin.on('end', () => process.exit(0)).resume();
