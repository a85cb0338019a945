// Runs the rounds of tools/bench/clients.mjs with a Node.js client. Commands and events are those of
// tools/bench/java/programs/ClientRound.java.
import { createRequire } from 'node:module';
import { createInterface } from 'node:readline';
import { BatchConsumer, Consumer, Producer, SimpleConsumer } from '@batonmq/client';

/** @typedef {Record<string, string>} Command */

/** Concurrent calls of `receive`: one for each queue, as in the Java client. */
const RECEIVERS = 8;

/** Measures the time and this process's CPU time from the first message to the last. */
class Round {
  count = 0;
  #startMs = 0;
  #startCpu = process.cpuUsage();

  /** @param {Command} command */
  constructor(command) {
    this.messages = Number(command.messages);
    this.bodyBytes = Number(command.bodyBytes);
    /** @type {Promise<{ seconds: number, cpuSeconds: number }>} */
    this.result = new Promise((resolve, reject) => {
      this.finish = resolve;
      this.fail = reject;
    });
  }

  countOne() {
    this.count += 1;
    if (this.count === 1) {
      this.#startMs = performance.now();
      this.#startCpu = process.cpuUsage();
    } else if (this.count === this.messages) {
      const { user, system } = process.cpuUsage(this.#startCpu);
      this.finish({ seconds: (performance.now() - this.#startMs) / 1000, cpuSeconds: (user + system) / 1e6 });
    }
  }

  /** @param {import('@batonmq/client').Delivery} message */
  consume = ({ body, tags, properties }) => {
    if (body.length === this.bodyBytes && tags === 'paid' && properties.get('region') === 'north') this.countOne();
    else this.fail(new Error('a message differs from those that were sent'));
  };
}

/**
 * @param {Command} command
 * @param {Round} round
 * @param {(body: Buffer, key: string) => Promise<unknown>} send
 */
function sendAll(command, round, send) {
  const body = Buffer.alloc(round.bodyBytes, 'x');
  let started = 0;
  async function sendInTurn() {
    while (started < round.messages) {
      started += 1;
      await send(body, `order-${started}`);
      round.countOne();
    }
  }
  for (let lane = 0; lane < Number(command.inFlight); lane++) sendInTurn().catch(round.fail);
}

/** @param {Command} command */
const memberOf = ({ namesrv, group, topic }) => ({ nameServers: namesrv, group, topic });

/**
 * Each starts a client, and returns how to stop it.
 * @type {Record<string, (command: Command, round: Round) => Promise<() => Promise<unknown>>>}
 */
const MODES = {
  async send(command, round) {
    const { namesrv, topic, autoBatch } = command;
    const producer = new Producer({ nameServers: namesrv, autoBatch: autoBatch === 'true' });
    const properties = { region: 'north' };
    sendAll(command, round, (body, keys) => producer.send({ topic, body, tags: 'paid', keys, properties }));
    return () => producer.stop();
  },

  async official(command, round) {
    const { endpoint, topic } = command;
    const official = createRequire(import.meta.url)('rocketmq-client-nodejs');
    const logger = { info() {}, debug() {}, warn() {}, error() {}, close() {} };
    const producer = new official.Producer({ endpoints: endpoint, namespace: '', logger, topics: [topic] });
    await producer.startup();
    const properties = new Map([['region', 'north']]);
    sendAll(command, round, (body, key) => producer.send({ topic, body, tag: 'paid', keys: [key], properties }));
    return () => producer.shutdown();
  },

  async push(command, round) {
    const consumer = new Consumer(memberOf(command), round.consume);
    await consumer.start();
    return () => consumer.stop();
  },

  async broadcast(command, round) {
    const consumer = new Consumer({ ...memberOf(command), broadcast: true, from: 'first' }, round.consume);
    await consumer.start();
    return () => consumer.stop();
  },

  async batch(command, round) {
    const consumer = new BatchConsumer(memberOf(command), (messages) => messages.forEach(round.consume));
    await consumer.start();
    return () => consumer.stop();
  },

  async pop(command, round) {
    const consumer = new SimpleConsumer(memberOf(command));
    async function receiveInTurn() {
      while (round.count < round.messages) {
        const messages = await consumer.receive();
        messages.forEach(round.consume);
        // One request for each message, as the Java client sends.
        await Promise.all(messages.map((message) => consumer.acknowledge(message)));
      }
    }
    for (let lane = 0; lane < RECEIVERS; lane++) receiveInTurn().catch(round.fail);
    return () => consumer.stop();
  },
};

/** @param {Command} command */
async function run(command) {
  const round = new Round(command);
  const stop = await MODES[command.mode](command, round);
  return round.result.finally(stop);
}

for await (const line of createInterface({ input: process.stdin })) {
  const command = Object.fromEntries(line.split(' ').map((word) => word.split('=')));
  const result = await run(command).catch((error) => ({ error: String(error) }));
  process.stdout.write(`${JSON.stringify({ event: 'result', ...result })}\n`);
}
process.exit(0);
