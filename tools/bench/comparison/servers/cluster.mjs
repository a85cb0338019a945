import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { AdminQueries } from '../../../../e2e/dist/admin-queries.js';
import { freePorts } from '../../../../e2e/dist/free-ports.js';
import { BROKER_NAME } from '../loads/remoting.mjs';
import { adminClient } from './admin.mjs';
import { expireFiles } from './commit-log.mjs';
import { goProgram } from './go-programs.mjs';
import { HOST, Processes, propertiesText } from './processes.mjs';
import { ACCESS_CONTROL, DURABILITY, RETENTION, SUSPENDABLE } from './properties.mjs';

/**
 * A name server and one replica group of BatonMQ or RocketMQ. Three replicas run in controller mode, and one as a plain
 * master.
 */
export class Cluster {
  /** A broker: { pid, address, haPort, store }. */
  master;
  /** The standalone proxy, while there is one: { pid, address }. */
  proxy;
  grpcEndpoint;
  #brokers = [];
  #controller;
  #epoch;

  constructor(side, configuration, directory) {
    this.side = side;
    this.configuration = configuration;
    this.processes = new Processes(directory);
    this.replicas = configuration.replicas;
    this.queries = new AdminQueries(configuration.isSecured ? adminClient(true) : undefined);
  }

  get slaves() {
    return this.#brokers.slice(0, this.replicas).filter((broker) => broker !== this.master);
  }

  get pids() {
    return [...this.#brokers, ...(this.proxy ? [this.proxy] : [])].map(({ pid }) => pid);
  }

  async start() {
    const { delayMs, proxy } = this.configuration;
    await this.#startNameServer();
    // A RocketMQ slave that registers before its master would learn the master's address only 30 s later.
    const first = await this.startBroker('broker-0', delayMs && this.side.relay.properties);
    await this.processes.until('the master has registered', () => this.#registeredMaster());
    if (delayMs) await this.#startRelay(first, delayMs);
    for (let index = 1; index < this.replicas; index++) await this.startBroker(`broker-${index}`);
    await this.findMaster();
    if (proxy === 'standalone') await this.startProxy();
    if (proxy === 'embedded') await this.processes.untilListening(this.grpcEndpoint);
  }

  /** Waits until all replicas are in sync, and updates `master`. */
  async findMaster() {
    const found = await this.processes.until('all replicas are in sync', async () => {
      const registered = await this.#registeredMaster();
      if (this.replicas === 1) return registered;
      const { masterAddress, masterEpoch, syncStateSet } = await this.#groupState();
      this.#epoch = masterEpoch;
      return syncStateSet.length === this.replicas && registered === masterAddress && registered;
    });
    this.master = this.#brokers.find(({ address }) => address === found);
  }

  /** Creates a topic, and a consumer group of the same name. */
  async createTopic(topic, queues, attributes = []) {
    const allAttributes = ['+message.type=NORMAL', ...attributes].join();
    await this.processes.until(`the topic ${topic} is created`, async () => {
      await this.queries.createGroup(this.master.address, topic);
      await this.queries.createTopic(this.master.address, topic, queues, allAttributes);
      return true;
    });
    // A wait of its own, because RocketMQ refuses a second request with `queue.type`.
    await this.processes.until(`the topic ${topic} has a route`, () => this.queries.hasRoute(this.nameServer, topic));
  }

  dispatched() {
    return this.processes.until('dispatch', async () => (await this.queries.dispatchBehind(this.master.address)) === 0);
  }

  /** @throws Error if what was measured was not the configuration */
  async check() {
    this.processes.check();
    if (this.replicas === 1) return;
    const { masterEpoch, syncStateSet } = await this.processes.until('the group state', () => this.#groupState());
    if (masterEpoch !== this.#epoch || syncStateSet.length !== this.replicas) {
      throw new Error(`expected epoch ${this.#epoch} and all replicas, found ${masterEpoch} and ${syncStateSet}`);
    }
  }

  /** The brokers finish deleting during the next warm-up. */
  async reclaimDisk() {
    for (const { address, store } of this.#brokers) {
      if (expireFiles(store)) await this.queries.deleteExpiredCommitLog(address);
    }
  }

  pause() {
    if (!this.configuration.hasDefaultTimeouts) this.processes.signal('SIGSTOP');
  }

  async close() {
    await Promise.all([this.processes.close(), this.queries.stop()]);
    for (const { store } of this.#brokers) rmSync(store, { recursive: true, force: true, maxRetries: 5 });
  }

  async startBroker(name, ownProperties = {}) {
    const { proxy, properties, minInSync } = this.configuration;
    const listenPort = (await freePorts(4)) + 2;
    const haPort = listenPort + 1;
    const store = join(this.processes.homeOf(name), 'store');
    const replicated = {
      enableControllerMode: true,
      controllerAddr: this.#controller,
      brokerId: -1,
      brokerRole: 'SLAVE',
      allAckInSyncStateSet: true,
      minInSyncReplicas: minInSync,
    };
    const proxyFile = proxy === 'embedded' ? (await this.#configureProxy(name)).file : undefined;
    const all = {
      brokerClusterName: 'DefaultCluster',
      brokerName: BROKER_NAME,
      namesrvAddr: this.nameServer,
      brokerIP1: HOST,
      brokerIP2: HOST,
      listenPort,
      haListenPort: haPort,
      storePathRootDir: store,
      ...RETENTION,
      ...DURABILITY,
      ...(this.replicas > 1 && replicated),
      ...(proxyFile && this.side.proxyProperties(proxyFile)),
      ...properties,
      ...ownProperties,
    };
    const broker = {
      pid: this.#launch('broker', name, all, proxyFile),
      address: `${HOST}:${listenPort}`,
      haPort,
      store,
    };
    this.#brokers.push(broker);
    return broker;
  }

  async removeBroker(broker) {
    this.#brokers = this.#brokers.filter((other) => other !== broker);
    await this.processes.kill(broker.pid);
    rmSync(broker.store, { recursive: true, force: true, maxRetries: 5 });
  }

  async startProxy(properties = {}) {
    const all = { remotingAccessAddr: HOST, ...this.#security('proxy'), ...properties };
    const { file, address } = await this.#configureProxy('proxy', all);
    const pid = this.#spawn('proxy', 'proxy', file);
    this.proxy = { pid, address };
    // With workers, the ports are open earlier.
    await this.processes.untilPrinted(pid, 'startup successfully');
  }

  async stopProxy() {
    await this.processes.kill(this.proxy.pid);
    this.proxy = undefined;
  }

  #groupState() {
    return this.queries.groupState([this.#controller], BROKER_NAME);
  }

  async #registeredMaster() {
    return (await this.queries.brokerAddresses(this.nameServer, BROKER_NAME))[0];
  }

  #launch(kind, name, properties, proxyFile) {
    const own = this.configuration.hasDefaultTimeouts
      ? this.side.failoverProperties?.[kind]
      : { ...SUSPENDABLE[kind], ...this.side.properties[kind] };
    const text = propertiesText({ ...properties, ...this.#security(kind), ...own });
    const file = this.processes.write(name, `${kind}.conf`, text);
    return this.#spawn(kind, name, file, proxyFile);
  }

  #spawn(kind, name, file, proxyFile) {
    const [runtime, ...args] = this.side.command(kind, this.processes.homeOf(name), file, proxyFile);
    const flags = this.configuration.isSecured && kind !== 'namesrv' ? this.side.secured.flags : [];
    return this.processes.start(name, [runtime, ...flags, ...args]);
  }

  #security(kind) {
    return this.configuration.isSecured ? { ...ACCESS_CONTROL[kind], ...this.side.secured.properties[kind] } : {};
  }

  async #startNameServer() {
    const listenPort = await freePorts();
    this.nameServer = `${HOST}:${listenPort}`;
    this.#controller = `${HOST}:${await freePorts()}`;
    const controller = {
      enableControllerInNamesrv: true,
      controllerDLegerGroup: 'group1',
      controllerDLegerPeers: `n0-${this.#controller}`,
      controllerDLegerSelfId: 'n0',
      controllerStorePath: join(this.processes.homeOf('namesrv'), 'controller'),
    };
    this.#launch('namesrv', 'namesrv', { listenPort, bindAddress: HOST, ...(this.replicas > 1 && controller) });
    await this.processes.untilListening(this.nameServer);
  }

  async #startRelay(master, delayMs) {
    const address = await this.side.relay.advertise(master);
    this.processes.start('relay', [goProgram('relay'), address, `${HOST}:${master.haPort}`, `${delayMs}ms`]);
  }

  async #configureProxy(name, properties = {}) {
    const grpcServerPort = await freePorts();
    const remotingListenPort = await freePorts();
    this.grpcEndpoint = `${HOST}:${grpcServerPort}`;
    const cluster = { namesrvAddr: this.nameServer, rocketMQClusterName: 'DefaultCluster' };
    const json = JSON.stringify({ ...cluster, grpcServerPort, remotingListenPort, ...properties });
    return { file: this.processes.write(name, 'rmq-proxy.json', json), address: `${HOST}:${remotingListenPort}` };
  }
}
