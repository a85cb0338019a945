// A closed-loop producer with `threads` sends in flight; the first `warmUpSeconds` are not counted. Use client=batonmq
// or batching (namesrv=…) or client=official (endpoint=…). Events: see tools/bench/java/programs/BenchProducer.java.
import { createRequire } from 'node:module';

const require = createRequire(import.meta.url);
const options = Object.fromEntries(process.argv.slice(2).map((arg) => arg.split(/=(.*)/s)));
const { topic } = options;
const emit = (event, fields = {}) => process.stdout.write(`${JSON.stringify({ event, ...fields })}\n`);
const body = Buffer.alloc(Number(options.bodyBytes), 'x');

const producers = {
  batonmq() {
    const { Producer } = require('@batonmq/client');
    return new Producer({ nameServers: options.namesrv, group: options.group });
  },
  batching() {
    const { Producer } = require('@batonmq/client');
    return new Producer({ nameServers: options.namesrv, group: options.group, autoBatch: true });
  },
  async official() {
    const { Producer } = require('rocketmq-client-nodejs');
    const logger = { info() {}, debug() {}, warn() {}, error() {}, close() {} };
    const producer = new Producer({ endpoints: options.endpoint, namespace: '', logger, topics: [topic] });
    await producer.startup();
    return producer;
  },
};
const producer = await producers[options.client]();
emit('ready');

const countFrom = performance.now() + Number(options.warmUpSeconds) * 1000;
const end = countFrom + Number(options.seconds) * 1000;
const took = [];
let failed = 0;
let firstFailure = null;
async function sendAll() {
  for (let begin = performance.now(); begin < end; begin = performance.now()) {
    try {
      await producer.send({ topic, body });
      if (begin >= countFrom) took.push(performance.now() - begin);
    } catch (error) {
      failed += 1;
      firstFailure ??= String(error);
    }
  }
}
await Promise.all(Array.from({ length: Number(options.threads) }, sendAll));
took.sort((a, b) => a - b);
const quantile = (q) => Math.round((took[Math.min(took.length - 1, Math.floor(q * took.length))] ?? 0) * 1000) / 1000;
const seconds = Number(options.seconds);
const perSecond = Math.round(took.length / seconds);
emit('result', {
  sent: took.length,
  failed,
  seconds,
  perSecond,
  firstFailure,
  p50Ms: quantile(0.5),
  p99Ms: quantile(0.99),
  p999Ms: quantile(0.999),
  maxMs: quantile(1),
});
process.stdin.on('end', () => process.exit(0)).resume();
