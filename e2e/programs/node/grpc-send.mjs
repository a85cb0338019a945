// Sends one message with the official 5.x client for Node.js. Arguments: endpoint, topic.
import { createRequire } from 'node:module';

const { Producer } = createRequire(import.meta.url)('rocketmq-client-nodejs');
const { endpoint, topic } = Object.fromEntries(process.argv.slice(2).map((arg) => arg.split(/=(.*)/s)));
const logger = { info() {}, debug() {}, warn() {}, error() {}, close() {} };

const producer = new Producer({ endpoints: endpoint, namespace: '', logger, requestTimeout: 30_000, topics: [topic] });
await producer.startup();
const { messageId } = await producer.send({ topic, body: Buffer.from('hello-by-grpc') });
console.log(JSON.stringify({ event: 'sent', messageId }));
await producer.shutdown();
process.exit(0);
