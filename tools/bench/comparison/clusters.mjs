// Starts the servers of a side for a configuration, as an operator would, and with the same properties for all sides.
import { existsSync, mkdirSync, readdirSync, rmSync, truncateSync, utimesSync, writeFileSync } from 'node:fs';
import { open } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { AdminQueries } from '../../../e2e/dist/admin-queries.js';
import { freePorts } from '../../../e2e/dist/free-ports.js';
import { Connection } from './connection.mjs';
import { BROKER_NAME, QUEUES } from './loads.mjs';
import { Processes } from './processes.mjs';

const HOST = '127.0.0.1';
/** Longer than any suspension, so that none causes a failover or shrinks the SyncStateSet. */
const LONG_MS = 1_800_000;
const RECLAIM = { fromFiles: 4, limitMs: 4000 };
/** For `reclaimDisk`. RocketMQ deletes files only at its next check, even on request. */
const RETENTION = {
  mappedFileSizeCommitLog: 256 << 20,
  fileReservedTime: 1,
  deleteWhen: Array.from({ length: 24 }, (_, hour) => String(hour).padStart(2, '0')).join(';'),
  cleanResourceInterval: 1000,
  deleteFileBatchMax: 100,
};

const isListening = (address) => Connection.open(address).then((connection) => (connection.close(), true));

/** A name server and one replica group. Three replicas run in controller mode, and one as a plain master. */
export class Cluster {
  processes = new Processes();
  #queries = new AdminQueries();
  #brokers = [];
  #controller;
  #epoch;

  constructor(side, configuration, directory) {
    this.side = side;
    this.configuration = configuration;
    this.directory = directory;
    this.replicas = configuration.replicas;
  }

  get brokerPids() {
    return this.#brokers.map(({ pid }) => pid);
  }

  get masterPid() {
    return this.#brokers.find(({ address }) => address === this.master).pid;
  }

  async start() {
    await this.#startNameServer();
    for (let index = 0; index < this.replicas; index++) await this.#startBroker(`broker-${index}`);
    this.master = await this.processes.until('all replicas are in sync and registered', async () => {
      const addresses = await this.#queries.brokerAddresses(this.nameServer, BROKER_NAME);
      if (this.replicas === 1) return addresses[0];
      const { masterAddress, masterEpoch, syncStateSet } = await this.#groupState();
      this.#epoch = masterEpoch;
      return syncStateSet.length === this.replicas && addresses[0] === masterAddress && masterAddress;
    });
    if (this.grpcEndpoint) await this.processes.until('the proxy listens', () => isListening(this.grpcEndpoint));
  }

  /** Creates a topic, and a consumer group of the same name. */
  createTopic(topic) {
    return this.processes.until(`the topic ${topic} has a route`, async () => {
      await this.#queries.createGroup(this.master, topic);
      await this.#queries.createTopic(this.master, topic, QUEUES, '+message.type=NORMAL');
      return this.#queries.hasRoute(this.nameServer, topic);
    });
  }

  dispatched() {
    return this.processes.until('dispatch', async () => (await this.#queries.dispatchBehind(this.master)) === 0);
  }

  /** @throws Error if what was measured was not the configuration */
  async check() {
    this.processes.check();
    if (this.replicas === 1) return;
    const { masterEpoch, syncStateSet } = await this.processes.until('the group state', () => this.#groupState());
    if (masterEpoch !== this.#epoch || syncStateSet.length !== this.replicas)
      throw new Error(`expected epoch ${this.#epoch} and all replicas, found ${masterEpoch} and ${syncStateSet}`);
  }

  /** Writes back the commit logs, so that the kernel does not do it during another side's round. */
  async flush() {
    for (const path of this.#logFiles().flat()) {
      const file = await open(path).catch(() => undefined); // deleted meanwhile
      await file?.datasync().finally(() => file.close());
    }
  }

  /** Has the brokers delete their older commit log files. RocketMQ deletes none in its first minute. */
  async reclaimDisk() {
    if (this.#logFiles().flat().length < RECLAIM.fromFiles * this.replicas) return;
    // The last file of a RocketMQ broker is empty.
    const old = this.#logFiles().flatMap((files) => files.slice(0, -2));
    const expired = new Date(Date.now() - 2 * 3_600_000);
    for (const path of old.filter(existsSync)) utimesSync(path, expired, expired);
    await Promise.all(this.#brokers.map(({ address }) => this.#queries.deleteExpiredCommitLog(address)));
    for (const end = performance.now() + RECLAIM.limitMs; performance.now() < end && old.some(existsSync);)
      await sleep(50);
  }

  async close() {
    await Promise.all([this.processes.close(), this.#queries.stop()]);
    for (const { store } of this.#brokers) rmSync(store, { recursive: true, force: true, maxRetries: 5 });
  }

  #groupState() {
    return this.#queries.groupState([this.#controller], BROKER_NAME);
  }

  #logFiles() {
    const directories = this.#brokers.map(({ store }) => join(store, 'commitlog')).filter(existsSync);
    return directories.map((directory) =>
      readdirSync(directory)
        .sort()
        .map((name) => join(directory, name)),
    );
  }

  #launch(kind, home, properties, proxyFile) {
    const file = join(home, `${kind}.conf`);
    const entries = Object.entries({ ...properties, ...this.side.properties[kind] });
    writeFileSync(file, entries.map(([key, value]) => `${key}=${value}\n`).join(''));
    return this.processes.start(home, this.side.command(kind, home, file, proxyFile));
  }

  async #startNameServer() {
    const home = join(this.directory, 'namesrv');
    mkdirSync(home, { recursive: true });
    const listenPort = await freePorts();
    this.nameServer = `${HOST}:${listenPort}`;
    this.#controller = `${HOST}:${await freePorts()}`;
    const controller = {
      enableControllerInNamesrv: true,
      controllerDLegerGroup: 'group1',
      controllerDLegerPeers: `n0-${this.#controller}`,
      controllerDLegerSelfId: 'n0',
      controllerStorePath: join(home, 'controller'),
    };
    this.#launch('namesrv', home, { listenPort, bindAddress: HOST, ...(this.replicas > 1 && controller) });
    await this.processes.until('the name server listens', () => isListening(this.nameServer));
  }

  async #startBroker(name) {
    const { proxy, syncFlush } = this.configuration;
    const home = join(this.directory, name);
    mkdirSync(home, { recursive: true });
    const listenPort = (await freePorts(4)) + 2;
    const store = join(home, 'store');
    const replicated = {
      ...{ enableControllerMode: true, controllerAddr: this.#controller, brokerId: -1, brokerRole: 'SLAVE' },
      allAckInSyncStateSet: true,
      // Otherwise a slow slave could leave the SyncStateSet, and sends would be measured with two replicas.
      minInSyncReplicas: this.replicas,
      slaveTimeout: 30_000,
      ...{
        controllerHeartBeatTimeoutMills: LONG_MS,
        haMaxTimeSlaveNotCatchup: LONG_MS,
        haHousekeepingInterval: LONG_MS,
      },
    };
    const proxyFile = proxy ? await this.#writeProxyFile(home) : undefined;
    const properties = {
      ...{ brokerClusterName: 'DefaultCluster', brokerName: BROKER_NAME, namesrvAddr: this.nameServer },
      ...{ brokerIP1: HOST, brokerIP2: HOST, listenPort, haListenPort: listenPort + 1, storePathRootDir: store },
      flushDiskType: syncFlush ? 'SYNC_FLUSH' : 'ASYNC_FLUSH',
      ...RETENTION,
      ...(this.replicas > 1 && replicated),
      ...(proxy && this.side.proxyProperties(proxyFile)),
    };
    const pid = this.#launch('broker', home, properties, proxyFile);
    this.#brokers.push({ pid, address: `${HOST}:${listenPort}`, store });
  }

  async #writeProxyFile(home) {
    const [grpcServerPort, remotingListenPort] = [await freePorts(), await freePorts()];
    this.grpcEndpoint = `${HOST}:${grpcServerPort}`;
    const file = join(home, 'rmq-proxy.json');
    const cluster = { namesrvAddr: this.nameServer, rocketMQClusterName: 'DefaultCluster' };
    writeFileSync(file, JSON.stringify({ ...cluster, grpcServerPort, remotingListenPort }));
    return file;
  }
}

/** bare-server.mjs, with the interface of a Cluster. */
export class BareServer {
  processes = new Processes();
  replicas = 1;

  constructor(side, configuration, directory) {
    this.side = side;
    this.configuration = configuration;
    this.directory = directory;
    this.file = join(directory, 'log');
  }

  async start() {
    mkdirSync(this.directory, { recursive: true });
    const port = await freePorts();
    const args = [join(import.meta.dirname, 'bare-server.mjs'), port, this.file, this.configuration.syncFlush];
    this.masterPid = this.processes.start(this.directory, [this.side.node, ...args.map(String)]);
    this.brokerPids = [this.masterPid];
    this.master = `${HOST}:${port}`;
    await this.processes.until('the bare server listens', () => isListening(this.master));
  }

  createTopic() {}

  check() {
    this.processes.check();
  }

  flush() {
    truncateSync(this.file);
  }

  reclaimDisk() {}

  async close() {
    await this.processes.close();
    rmSync(this.file, { force: true });
  }
}
