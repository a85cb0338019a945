import { createRequire } from 'node:module';
import { setTimeout as sleep } from 'node:timers/promises';
import { DeliveryChecker } from './delivery-checker.mjs';
import { FEATURES, QUEUES, numberOf } from './features.mjs';
import { Visitors } from './visitors.mjs';

const require = createRequire(import.meta.url);
const { Producer } = require('@batonmq/client');

const BODY_BYTES = 1024;
const SETUP_LIMIT_MS = 120_000;
const RETRY_MS = 200;

const bodyOf = (n) => Buffer.alloc(BODY_BYTES, `${n} `);

/** Sends and consumes the messages of all features, and checks their delivery. */
export class Traffic {
  #streams = [];
  #clients = [];
  #isSending = true;
  #isStopped = false;

  /** @param options sendsPerSecond of each feature, retentionMs, injectLoss */
  constructor(cluster, options) {
    this.cluster = cluster;
    this.options = options;
  }

  async start() {
    const { cluster, options } = this;
    const nameServers = cluster.namesrvAddress;
    const own = (client) => {
      // Failovers and planned retries cause error events; the checkers decide whether they did harm.
      client.on?.('error', () => {});
      this.#clients.push(client);
      return client;
    };
    const producer = own(new Producer({ nameServers, sendTimeoutMs: 30_000 }));
    const shared = { ...options, cluster, own, producer, repeat: (step) => void this.#repeat(step) };
    for (const [name, feature] of Object.entries(FEATURES)) {
      await this.#create(name, feature);
      const checker = new DeliveryChecker(feature.lanes);
      const deliver = (message) => {
        const n = numberOf(message);
        if (!bodyOf(n).equals(message.body)) checker.violation(`the body of ${n} is corrupt`);
        else if (feature.isRolledBack?.(n)) checker.violation(`${n} was rolled back, and delivered`);
        else checker.delivered(n);
      };
      const opened = await feature.open({ ...shared, deliver, consumer: { nameServers, topic: name, group: name } });
      this.#streams.push({ name, checker, ...feature, ...opened });
    }
    for (const stream of this.#streams) {
      stream.sending = this.#send(stream).catch((error) => stream.checker.violation(error.message));
    }
    const visitors = new Visitors(cluster);
    this.#streams.push({ name: 'visitors', checker: visitors.checker, sending: visitors.run(() => this.#isSending) });
  }

  /** Counts by feature. Until `finish` has resolved, `lost` includes messages that are on their way. */
  counts() {
    return Object.fromEntries(
      this.#streams.map(({ name, checker }) => [name, { ...checker.counts, lost: checker.missing().length }]),
    );
  }

  /** Stops sending, and gives the consumers up to `limitMs` to catch up. @returns the problems */
  async finish(limitMs) {
    this.#isSending = false;
    await Promise.all(this.#streams.map(({ sending }) => sending));
    const end = performance.now() + limitMs;
    while (performance.now() < end && this.#streams.some(({ checker }) => checker.missing().length > 0)) {
      await sleep(RETRY_MS);
    }
    for (const { verify, checker } of this.#streams) {
      await verify?.(limitMs).catch((error) => checker.violation(error.message));
    }
    return this.#streams.flatMap(({ name, checker }) => checker.problems().map((problem) => `${name}: ${problem}`));
  }

  async stop() {
    this.#isSending = false;
    this.#isStopped = true;
    await Promise.allSettled(this.#clients.map((client) => client.stop()));
  }

  /**
   * @param {string} name  
   * @param {{ open: Function, attributes?: string | Function, groupAttributes?: {} }} feature
   */
  async #create(name, { attributes = '', groupAttributes = {} }) {
    const { cluster } = this;
    const topic = { topicName: name, readQueueNums: QUEUES, writeQueueNums: QUEUES, perm: 6 };
    const nameServers = cluster.namesrvAddress.split(';');
    await cluster.until(`the topic and the group ${name} exist`, SETUP_LIMIT_MS, async () => {
      const { address } = await cluster.masterNode();
      const text = typeof attributes === 'function' ? attributes(this.options) : attributes;
      await cluster.admin.topics.save(address, { ...topic, attributes: text });
      await cluster.admin.groups.save(address, { groupName: name, attributes: groupAttributes });
      return (await Promise.all(nameServers.map((one) => cluster.admin.hasRoute(one, name)))).every(Boolean);
    });
  }

  /**
   * One send at a time, on a fixed schedule: after a pause it catches up, so the average rate does not depend on the
   * machine.
   */
  async #send({ name, checker, send, batch = 1, isRolledBack = (_n) => false }) {
    const began = performance.now();
    for (let index = 0; this.#isSending; index++) {
      const numbers = Array.from({ length: batch }, (_, at) => index * batch + at);
      const expected = numbers.filter((n) => !isRolledBack(n));
      for (const n of expected) checker.sending(n);
      const outcome = await send(numbers.map((n) => ({ n, message: { topic: name, body: bodyOf(n) } }))).then(
        () => 'acknowledged',
        () => 'failed',
      );
      for (const n of expected) checker[outcome](n);
      await sleep(Math.max(0, began + ((index + 1) * 1000) / this.options.sendsPerSecond - performance.now()));
    }
  }

  async #repeat(step) {
    while (!this.#isStopped) await step().catch(() => sleep(RETRY_MS));
  }
}
