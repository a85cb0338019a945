// Runs commands from standard input with the official 5.x client for Node.js. Commands and events: as
// java/grpc-client-5.2.2/batonmq/e2e/GrpcLite.java.
import { createRequire } from 'node:module';
import { createInterface } from 'node:readline';

const { ConsumeResult, LitePushConsumerImpl, Producer } = createRequire(import.meta.url)('rocketmq-client-nodejs');
const options = Object.fromEntries(process.argv.slice(2).map((arg) => arg.split(/=(.*)/s)));
const emit = (event, fields = {}) => process.stdout.write(`${JSON.stringify({ event, ...fields })}\n`);
const say = (...words) => console.error(...words);
/**
 * Version 1.0.8 does not act on the notice of an eviction: it logs it as an unknown command, and keeps listing the lite
 * topic.
 */
const notices = new Set();
const warn = (...words) => {
  const notice = words.find((word) => word?.notifyUnsubscribeLiteCommand)?.notifyUnsubscribeLiteCommand;
  if (notice === undefined) say(...words);
  else notices.add(`${words.at(-1)} ${notice.liteTopic}`);
};
const logger = { info() {}, debug() {}, warn, error: say, close() {} };
const base = { endpoints: options.endpoint, namespace: '', logger, requestTimeout: 30_000 };
const producer = new Producer({ ...base, topics: [] });
const consumers = new Map();

const commands = {
  async open(consumer, consumerGroup, bindTopic) {
    const consume = async ({ liteTopic, body }) => {
      emit('received', { consumer, liteTopic, body: String(body) });
      return ConsumeResult.SUCCESS;
    };
    consumers.set(
      consumer,
      new LitePushConsumerImpl({ ...base, consumerGroup, bindTopic, messageListener: { consume } }),
    );
    await consumers.get(consumer).startup();
  },
  subscribe: (consumer, liteTopic) => consumers.get(consumer).subscribeLite(liteTopic),
  unsubscribe: (consumer, liteTopic) => consumers.get(consumer).unsubscribeLite(liteTopic),
  evicted: (consumer, liteTopic) => String(notices.has(`${consumers.get(consumer).clientId} ${liteTopic}`)),
  send: async (topic, liteTopic, body) => void (await producer.send({ topic, liteTopic, body: Buffer.from(body) })),
};

await producer.startup();
for await (const line of createInterface({ input: process.stdin })) {
  const [name, ...words] = line.split(' ');
  try {
    emit('done', { result: (await commands[name](...words)) ?? '' });
  } catch (error) {
    emit('done', { error: `${error.code} ${error.message}` });
  }
}
process.exit(0);
