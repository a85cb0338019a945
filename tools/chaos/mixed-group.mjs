import { createRequire } from 'node:module';
import { join } from 'node:path';
import { Namespaces } from '../../e2e/raft/network.mjs';

const require = createRequire(import.meta.url);
const { Admin } = require('../../packages/admin/dist/index.js');
const harness = (name) => require(`../../e2e/dist/${name}.js`);
const { AdminQueries } = harness('admin-queries');
const { GROUP, ServerProcess: Part, groupWhen, inSync, startAll } = harness('deployment');
const { equalLogs } = harness('equal-logs');
const { eventually } = harness('deadline');
const { javaMember } = harness('java-member');
const { NetworkLocation: Place } = harness('place');
const { SteadyTraffic } = harness('steady-traffic');

const SIZE = 3;
const LIMIT_MS = 60_000;
const NAMES_PORT = 9876;
const CONTROLLER_PORT = 9878;
const BROKER_PORT = 10911;
const TOPIC = 'ChaosTopic';
const QUEUES = 8;
const KEYS = { mappedFileSizeCommitLog: `${16 << 20}`, transactionTimeOut: '1000', transactionCheckInterval: '1000' };

/**
 * A group of three RocketMQ and BatonMQ brokers under normal, delayed, timer and transactional traffic. Each node has
 * its own network namespace, so it can be partitioned. The final logs must be identical.
 */
export class MixedGroup {
  nodes = [];
  troubles = ['kill', 'kill', 'stop', 'freeze', 'partition', 'partition'];
  #network = new Namespaces(2 * SIZE);
  #directory;
  #javaCount;
  #replicas = [];
  #queries = new AdminQueries();
  #admin;
  #traffic;

  constructor(directory, javaCount) {
    this.#directory = directory;
    this.#javaCount = javaCount;
  }

  async start() {
    const peers = Array.from({ length: SIZE }, (_, i) => `n${i}-${this.#network.hostOf(i)}:${CONTROLLER_PORT}`);
    const names = peers.map((_, i) => this.#nameServer(i, peers.join(';')));
    const at = {
      names: names.map(({ address }) => address).join(';'),
      controllers: peers.map((peer) => peer.slice(peer.indexOf('-') + 1)).join(';'),
    };
    this.#admin = new Admin({ nameServers: at.names, controllers: at.controllers });
    await startAll(names);
    for (let i = 0; i < SIZE; i++) await (i < this.#javaCount ? this.#javaBroker(i, at) : this.#ourBroker(i, at));
    await groupWhen(this.#admin, 'all are in sync', inSync(SIZE), LIMIT_MS);
    await eventually(LIMIT_MS, 'the topic is created', async () => {
      await this.#admin.createTopic(await this.masterAddress(), TOPIC, QUEUES);
      return true;
    });
    await this.#knownEverywhere();
    this.#traffic = new SteadyTraffic(at.names, TOPIC);
    await this.#traffic.start();
  }

  /**
   * RocketMQ's slaves sync topics every 10 s. One elected earlier would create the topic with the default queue count.
   */
  async #knownEverywhere() {
    for (const { address } of this.#replicas)
      await eventually(LIMIT_MS, `${address} has all queues`, async () => {
        const { writeQueueNums } = await this.#admin.topics.config(address, TOPIC);
        return writeQueueNums === QUEUES;
      });
  }

  async masterAddress() {
    return (await this.#admin.replicaGroup(GROUP))?.masterAddress;
  }

  get acknowledged() {
    return this.#traffic?.acknowledged.size ?? 0;
  }

  /** Waits until all replicas are in sync and sends succeed. */
  async whole() {
    await groupWhen(this.#admin, 'all replicas are in sync', inSync(SIZE), LIMIT_MS);
    const before = this.acknowledged;
    await eventually(LIMIT_MS, 'sends are acknowledged', () => this.acknowledged > before + 10);
  }

  /** Stops sending, then checks that all acknowledged messages were consumed and the logs are identical. */
  async finish() {
    await this.#traffic.finish(LIMIT_MS);
    if (this.#traffic.unwanted.length > 0) throw new Error(`rolled back, but consumed: ${this.#traffic.unwanted}`);
    await equalLogs(this.#replicas);
  }

  get measurements() {
    const { acknowledged = new Set(), consumed = new Map(), rejected = [] } = this.#traffic ?? {};
    const lost = [...acknowledged].filter((text) => !consumed.has(text)).length;
    const deliveries = [...consumed.values()].reduce((sum, times) => sum + times, 0);
    const measurements = { acknowledged: acknowledged.size, consumed: consumed.size, lost };
    return {
      javaBrokers: this.#javaCount,
      ...measurements,
      duplicated: deliveries - consumed.size,
      rejected: rejected.length,
    };
  }

  async stop() {
    await this.#traffic?.stop();
    await this.#admin?.stop();
    await this.#queries.stop();
    for (const node of this.nodes) {
      await node.signal('SIGCONT');
      await node.signal('SIGKILL');
    }
    this.#network.remove();
  }

  #nameServer(i, peers) {
    const directory = join(this.#directory, `namesrv-${i}`);
    return this.#ours(`namesrv-${i}`, 'mqnamesrv', i, {
      listenPort: NAMES_PORT,
      enableControllerInNamesrv: true,
      controllerDLegerGroup: 'group1',
      controllerDLegerPeers: peers,
      controllerDLegerSelfId: `n${i}`,
      controllerStorePath: join(directory, 'controller'),
    });
  }

  async #ourBroker(i, { names, controllers }) {
    const host = this.#network.hostOf(SIZE + i);
    const store = join(this.#directory, `broker-${i}`, 'store');
    const part = this.#ours(`broker-${i}`, 'mqbroker', SIZE + i, {
      brokerName: GROUP,
      enableControllerMode: true,
      controllerAddr: controllers,
      namesrvAddr: names,
      listenPort: BROKER_PORT,
      brokerIP1: host,
      brokerIP2: host,
      storePathRootDir: store,
      allAckInSyncStateSet: true,
      ...KEYS,
    });
    this.#replicas.push({ address: part.address, store });
    await part.start();
  }

  async #javaBroker(i, at) {
    const name = `java-${i}`;
    const java = await javaMember(join(this.#directory, name), { ...at, place: this.#place(SIZE + i) }, KEYS);
    this.#replicas.push(java);
    this.#add(name, SIZE + i, java.address, {
      start: () => {
        java.server.start();
        return eventually(LIMIT_MS, `${name} serves`, () => this.#queries.logEnd(java.address).then(() => true));
      },
      signal: (signal) => java.server.kill(signal),
    });
    java.server.start();
  }

  #place(i) {
    const [command, args] = this.#network.commandOf(i, []);
    return new Place(this.#network.hostOf(i), [command, ...args]);
  }

  #ours(name, program, i, keys) {
    const port = Number(keys.listenPort);
    const part = new Part(name, program, port, join(this.#directory, name), keys, this.#place(i));
    const signal = (signal) => {
      if (signal === 'SIGSTOP') return part.freeze();
      return signal === 'SIGCONT' ? part.thaw() : part.kill(signal);
    };
    this.#add(name, i, part.address, { start: () => part.start(), signal });
    return part;
  }

  #add(name, i, address, process) {
    const cut = (way) => this.#network.cut(i, way);
    this.nodes.push({ name, address, cut, heal: () => this.#network.heal(i), ...process });
  }
}
