// Topics, groups and clients that come and go. Whatever a server keeps of them adds up to a leak.
import { createRequire } from 'node:module';
import { setTimeout as sleep } from 'node:timers/promises';
import { DeliveryChecker } from './delivery-checker.mjs';
import { INVISIBLE_MS, officialClientsOf } from './features.mjs';

const require = createRequire(import.meta.url);
const { Consumer, Producer, SimpleConsumer } = require('@batonmq/client');

const VISIT_EVERY_MS = 1000;
/** Visits wait during a failover. Further ones are left out meanwhile, so that they cannot pile up. */
const MAX_AT_ONCE = 8;
/** With fewer visits, a leak per topic could stay within the tolerated growth. */
const MIN_SHARE_OF_VISITS = 0.5;
const LIMIT_MS = 120_000;
/** The topic of one of the features. */
const STANDING_TOPIC = 'batch';
/** Without a timeout, the last visit would wait forever for a message after the features have stopped sending. */
const BRIEFLY = { timeoutMs: 5000 };
const CLUSTER = { cluster: 'DefaultCluster' };

/**
 * Each kind starts a new producer and a new consumer, and passes them to `own`. It resolves to `send(body)`, and to
 * `receive()`, which waits for a short time and resolves to whether the message has been consumed.
 */
const CLIENT_KINDS = [
  async function pushed({ nameServers, topic, group, own }) {
    let isConsumed = false;
    const handle = () => {
      isConsumed = true;
    };
    const producer = own(new Producer({ nameServers }));
    await own(new Consumer({ nameServers, topic, group }, handle)).start();
    return { send: (body) => producer.send({ topic, body }), receive: async () => isConsumed };
  },

  async function popped({ nameServers, topic, group, own }) {
    // What a deleted group leaves in a topic that lives on is not removed together with the visit's topic.
    // The group starts at the end, because a steady supply of pops of the oldest message would keep it from expiring.
    const standing = { topic: STANDING_TOPIC, from: /** @type {const} */ ('last') };
    const guest = own(new SimpleConsumer({ nameServers, ...standing, group, invisibleMs: INVISIBLE_MS }));
    await guest.acknowledge(...(await guest.receive(BRIEFLY)));
    await guest.stop();
    const producer = own(new Producer({ nameServers }));
    const consumer = own(new SimpleConsumer({ nameServers, topic, group, invisibleMs: INVISIBLE_MS }));
    async function receive() {
      const messages = await consumer.receive(BRIEFLY);
      await consumer.acknowledge(...messages);
      return messages.length > 0;
    }
    return { send: (body) => producer.send({ topic, body }), receive };
  },

  async function overGrpc({ cluster, topic, group, own }) {
    const { producer, consumer } = await officialClientsOf({ cluster, topic, group, own });
    async function receive() {
      const messages = await consumer.receive(1, INVISIBLE_MS);
      await Promise.all(messages.map((message) => consumer.ack(message)));
      return messages.length > 0;
    }
    return { send: (body) => producer.send({ topic, body }), receive };
  },
];

/**
 * Starts a visit every second. A visit creates a topic and a group, passes one message between two new clients, and
 * deletes everything again.
 */
export class Visitors {
  checker = new DeliveryChecker();
  #planned = 0;
  /** For each of CLIENT_KINDS: how many of its messages were consumed, and why the last one was not sent. */
  #outcomes = CLIENT_KINDS.map(({ name }) => ({ name, consumed: 0, error: 'none' }));
  #visits = new Set();

  constructor(cluster) {
    this.cluster = cluster;
  }

  /** Resolves when `goesOn()` has become false and the last visit has ended. */
  async run(goesOn) {
    for (; goesOn(); this.#planned++) {
      if (this.#visits.size < MAX_AT_ONCE) this.#start(this.#planned);
      await sleep(VISIT_EVERY_MS);
    }
    await Promise.all(this.#visits);
    const planned = Math.floor(this.#planned / CLIENT_KINDS.length);
    for (const { name, consumed, error } of this.#outcomes) {
      if (consumed >= MIN_SHARE_OF_VISITS * planned) continue;
      this.checker.violation(
        `only ${consumed} of ${planned} visits of the kind ${name} succeeded; last error: ${error}`,
      );
    }
  }

  #start(n) {
    const visit = this.#visit(n)
      .catch((error) => this.checker.violation(error.message))
      .finally(() => this.#visits.delete(visit));
    this.#visits.add(visit);
  }

  async #visit(n) {
    const name = `visitor-${n}`;
    await this.#create(name);
    const clients = [];
    const own = (client) => {
      // Failovers cause error events; the checker decides whether they did harm.
      client.on?.('error', () => {});
      clients.push(client);
      return client;
    };
    try {
      await this.#passMessage(n, { topic: name, group: name, own });
    } finally {
      await Promise.allSettled(clients.map((client) => client.stop()));
      await this.#delete(name);
    }
  }

  async #passMessage(n, visit) {
    const { cluster, checker } = this;
    const open = CLIENT_KINDS[n % CLIENT_KINDS.length];
    const outcome = this.#outcomes[n % CLIENT_KINDS.length];
    let receive;
    checker.sending(n);
    try {
      const opened = await open({ ...visit, cluster, nameServers: cluster.namesrvAddress });
      await opened.send(Buffer.from(String(n)));
      receive = opened.receive;
    } catch (error) {
      outcome.error = error.message;
      return checker.failed(n);
    }
    checker.acknowledged(n);
    await cluster.until(`the message of ${visit.topic} is consumed`, LIMIT_MS, receive);
    checker.delivered(n);
    outcome.consumed++;
  }

  #create(name) {
    const { cluster } = this;
    const { admin } = cluster;
    const topic = { topicName: name, readQueueNums: 1, writeQueueNums: 1, perm: 6, attributes: '+message.type=NORMAL' };
    return cluster.until(`the topic and the group ${name} exist`, LIMIT_MS, async () => {
      const { address } = await cluster.masterNode();
      await admin.topics.save(address, topic);
      await admin.groups.save(address, { groupName: name });
      // A new group could otherwise start at the end of the queue, behind the message.
      await admin.groups.commit(address, name, { topic: name, queueId: 0 }, 0);
      const nameServers = cluster.nodes.filter(({ kind, running }) => kind === 'namesrv' && running);
      const isRouted = await Promise.all(nameServers.map((node) => admin.hasRoute(node.address, name)));
      return isRouted.every(Boolean);
    });
  }

  /** Does what `mqadmin deleteSubGroup -r` and `mqadmin deleteTopic` do. */
  #delete(name) {
    const { cluster } = this;
    return cluster.until(`the topic and the group ${name} are deleted`, LIMIT_MS, async () => {
      const { address } = await cluster.masterNode();
      await cluster.admin.groups.delete(address, name, true);
      await cluster.admin.groups.deleteTopics(name, CLUSTER);
      await cluster.admin.topics.delete(name, CLUSTER);
      return true;
    });
  }
}
