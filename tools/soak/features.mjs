// The traffic of the soak test. Each feature has a topic and a consumer group with its own name, and these members:
//   open(context)     starts the consumers, and resolves to { send(messages), verify?() }
//   attributes        of the topic, or a function of the options that returns them; groupAttributes, of the group
//   lanes             see DeliveryChecker
//   batch             messages per send
//   isRolledBack(n)   whether the message must never be delivered
import { createRequire } from 'node:module';

const require = createRequire(import.meta.url);
const { Consumer, LiteConsumer, Producer, PullConsumer, SimpleConsumer } = require('@batonmq/client');
const official = require('rocketmq-client-nodejs');

export const QUEUES = 4;
export const INVISIBLE_MS = 10_000;
const ORDER_KEYS = 8;
/** The first messages of the compacted topic have keys that are never written again, so they must outlive retention. */
const KEYS = { writtenOnce: 100, rewritten: 200 };
const MESSAGES_PER_LITE_TOPIC = 20;

export const numberOf = ({ body }) => Number.parseInt(String(body), 10);
const compactionKeyOf = (n) => (n < KEYS.writtenOnce ? `once-${n}` : `key-${n % KEYS.rewritten}`);
const isRolledBack = (n) => n % 10 === 3;
const outcomeOf = (n) => (isRolledBack(n) ? 'rollback' : 'commit');

/** A feature with a push consumer. */
const pushed = (send, options = {}) =>
  async function open(context) {
    await context.own(new Consumer({ ...context.consumer, ...options }, context.deliver)).start();
    return { send: (messages) => send(context, ...messages) };
  };

/** Starts a producer and a simple consumer of the official gRPC client. */
export async function officialClientsOf({ cluster, topic, group, own }) {
  const logger = { info() {}, debug() {}, warn() {}, error() {}, close() {} };
  const base = { endpoints: cluster.grpcEndpoint, namespace: '', logger, requestTimeout: 30_000 };
  const producer = new official.Producer({ ...base, topics: [topic] });
  const subscriptions = new Map([[topic, '*']]);
  const consumer = new official.SimpleConsumer({ ...base, consumerGroup: group, subscriptions, awaitDuration: 5000 });
  for (const client of [producer, consumer]) {
    await client.startup();
    own({ stop: () => client.shutdown() });
  }
  return { producer, consumer };
}

export const FEATURES = {
  plain: {
    async open({ own, consumer, producer, deliver }) {
      const handle = (message) => {
        if (numberOf(message) % 20 === 0 && message.attempt === 1) throw new Error('a planned retry');
        deliver(message);
      };
      await own(new Consumer({ ...consumer, retryDelayMs: () => 2000 }, handle)).start();
      return { send: ([{ n, message }]) => producer.send({ ...message, keys: `key-${n}` }) };
    },
  },

  batch: {
    batch: 8,
    open: pushed(({ producer }, ...messages) => producer.sendBatch(messages.map(({ message }) => message))),
  },

  fifo: {
    lanes: ORDER_KEYS,
    open: pushed(({ producer }, { n, message }) => producer.send({ ...message, orderKey: `key-${n % ORDER_KEYS}` }), {
      ordered: true,
    }),
  },

  timer: {
    open: pushed(async ({ producer, injectLoss }, { n, message }) => {
      const receipt = await producer.send({ ...message, delayMs: 1000 * (1 + (n % 20)) });
      if (injectLoss && n === 19) await producer.recall(message.topic, receipt);
    }),
  },

  transaction: {
    isRolledBack,
    async open({ own, consumer, deliver }) {
      await own(new Consumer(consumer, deliver)).start();
      const checkTransaction = async (message) => outcomeOf(numberOf(message));
      const producer = own(new Producer({ nameServers: consumer.nameServers, group: 'shop', checkTransaction }));
      // One in seven is left to the broker's check.
      const resolve = (n) => async () => (n % 7 === 0 ? 'unknown' : outcomeOf(n));
      return { send: ([{ n, message }]) => producer.sendInTransaction(message, resolve(n)) };
    },
  },

  pop: {
    async open({ own, consumer, producer, deliver, repeat }) {
      const client = own(new SimpleConsumer({ ...consumer, invisibleMs: INVISIBLE_MS }));
      repeat(async () => {
        // One in ten counts only when it comes again, after its invisible time.
        const done = (await client.receive()).filter((one) => numberOf(one) % 10 !== 0 || one.attempt > 1);
        done.forEach(deliver);
        await client.acknowledge(...done);
      });
      return { send: ([{ message }]) => producer.send(message) };
    },
  },

  pull: {
    async open({ own, consumer, producer, deliver, repeat }) {
      const client = own(new PullConsumer(consumer));
      repeat(async () => (await client.receive()).forEach(deliver));
      return { send: ([{ message }]) => producer.send(message) };
    },
  },

  compaction: {
    attributes: '+cleanup.policy=COMPACTION',
    async open({ own, consumer, producer, deliver }) {
      await own(new Consumer(consumer, deliver)).start();
      const newest = new Map();
      return {
        async send([{ n, message }]) {
          const key = compactionKeyOf(n);
          await producer.send({ ...message, keys: key, orderKey: key });
          newest.set(key, n);
        },
        /** A new group must find the newest message of every key. */
        async verify(limitMs) {
          const reader = own(new PullConsumer({ ...consumer, group: 'compaction-reader' }));
          for (const end = performance.now() + limitMs; newest.size > 0 && performance.now() < end;) {
            for (const n of (await reader.receive({ timeoutMs: 1000 })).map(numberOf)) {
              if (n >= newest.get(compactionKeyOf(n))) newest.delete(compactionKeyOf(n));
            }
          }
          if (newest.size > 0) throw new Error(`${newest.size} keys lost their newest message: ${[...newest][0]}`);
        },
      };
    },
  },

  lite: {
    attributes: ({ retentionMs }) => `+message.type=LITE,+lite.topic.expiration=${Math.ceil(retentionMs / 60_000)}`,
    groupAttributes: { '+lite.bind.topic': 'lite', '+lite.sub.wildcard': 'true' },
    async open({ own, consumer, producer, deliver }) {
      await own(new LiteConsumer(consumer, deliver)).start();
      const liteTopicOf = (n) => `session-${Math.floor(n / MESSAGES_PER_LITE_TOPIC)}`;
      return { send: ([{ n, message }]) => producer.send({ ...message, liteTopic: liteTopicOf(n) }) };
    },
  },

  grpc: {
    attributes: '+message.type=NORMAL',
    async open({ own, cluster, consumer: { topic, group }, deliver, repeat }) {
      // A new 5.x group would start at the end of each queue.
      const { address } = await cluster.masterNode();
      for (let queueId = 0; queueId < QUEUES; queueId++) {
        await cluster.admin.groups.commit(address, group, { topic, queueId }, 0);
      }
      const { producer, consumer: client } = await officialClientsOf({ cluster, topic, group, own });
      repeat(async () => {
        const messages = await client.receive(16, INVISIBLE_MS);
        messages.forEach(deliver);
        await Promise.all(messages.map((message) => client.ack(message)));
      });
      return { send: ([{ message }]) => producer.send(message) };
    },
  },
};
