import { createRequire } from 'node:module';

const require = createRequire(import.meta.url);
const { LocalCluster } = require('../../packages/batonmq/dist/index.js');
const { MessageCounts } = require('../../packages/batonmq/dist/demo/message-counts.js');
const { Traffic } = require('../../packages/batonmq/dist/demo/traffic.js');

const TOPIC = 'ChaosTopic';
const LIMIT_MS = 60_000;

/** What `batonmq up` starts, with plain messages. */
export class LocalGroup {
  nodes = [];
  troubles = ['kill', 'kill', 'stop', 'freeze', 'freeze'];
  #cluster;
  #counts = new MessageCounts();
  #traffic;

  constructor(directory) {
    this.#cluster = new LocalCluster({ directory });
  }

  async start() {
    await this.#cluster.start();
    this.nodes = this.#cluster.nodes.map((node) => ({
      name: node.name,
      address: node.address,
      start: () => node.start(),
      signal: (signal) => node.kill(signal),
    }));
    await this.#cluster.createTopic(TOPIC, 8);
    this.#traffic = new Traffic(this.#cluster.namesrvAddress, TOPIC, this.#counts, console.warn);
    await this.#traffic.start();
  }

  async masterAddress() {
    return (await this.#cluster.groupState()).masterAddress;
  }

  get acknowledged() {
    return this.#counts.acknowledged;
  }

  /** Waits until all replicas are in sync and sends succeed. */
  async whole() {
    const { until } = this.#cluster;
    const waitFor = until.bind(this.#cluster);
    await waitFor('all replicas are in sync', LIMIT_MS, async () => {
      return (await this.#cluster.groupState()).syncStateSet.length === 3;
    });
    const before = this.acknowledged;
    await waitFor('sends are acknowledged', LIMIT_MS, async () => this.acknowledged > before + 10);
  }

  /** Stops sending and waits for the consumer. */
  async finish() {
    await this.#traffic.stopSending();
    const hasAll = async () => this.#counts.missing() === 0;
    await this.#cluster.until('the consumer has caught up', LIMIT_MS, hasAll).catch(() => {});
  }

  get measurements() {
    const { sent, acknowledged, consumed, duplicated } = this.#counts;
    return { sent, acknowledged, consumed, lost: this.#counts.missing(), duplicated };
  }

  async stop() {
    await this.#traffic?.stop();
    await this.#cluster.stop();
  }
}
