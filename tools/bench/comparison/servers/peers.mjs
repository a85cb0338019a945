// Kafka and NATS JetStream, with the interface of a Cluster. Their clients are in tools/bench/go.
import { randomBytes } from 'node:crypto';
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { freePorts } from '../../../../e2e/dist/free-ports.js';
import { LineProgram } from '../../../../e2e/dist/line-program.js';
import { mustRun } from '../../../../e2e/dist/run-command.js';
import { cpuDuring, sum } from '../../capacity/usage.mjs';
import { resultOf } from '../loads/clients.mjs';
import { HOST, Processes, propertiesText } from './processes.mjs';

const IDLE = { sampleMs: 100, maxCpuMs: 10, maxSamples: 30 };
/** The settings of kafka-server-start.sh. */
const KAFKA_JVM = [
  '-Xms1g',
  '-Xmx1g',
  '-XX:+UseG1GC',
  '-XX:MaxGCPauseMillis=20',
  '-XX:InitiatingHeapOccupancyPercent=35',
  '-XX:+ExplicitGCInvokesConcurrent',
  '-XX:MaxInlineLevel=15',
];

async function freeAddresses(count) {
  const first = await freePorts(count);
  return Array.from({ length: count }, (_, index) => `${HOST}:${first + index}`);
}

/** One controller, as on the other sides, and a broker for each address. @returns the pids of the brokers */
export async function startKafka(classPath, { processes, configuration, data }, addresses) {
  const [controller] = await freeAddresses(1);
  const clusterId = randomBytes(16).toString('base64url');
  const start = async (id, role, listeners) => {
    const properties = {
      'node.id': id,
      'process.roles': role,
      listeners,
      'controller.listener.names': 'CONTROLLER',
      'controller.quorum.voters': `${addresses.length}@${controller}`,
      'min.insync.replicas': configuration.minInSync,
      'log.dirs': join(data, String(id)),
      // The files of a row's topic are deleted before the next row is measured.
      'log.segment.delete.delay.ms': 1000,
    };
    const file = processes.write(`${role}-${id}`, 'server.properties', propertiesText(properties));
    const format = ['kafka.tools.StorageTool', 'format', `--cluster-id=${clusterId}`, '-c', file];
    await mustRun('java', ['-XX:TieredStopAtLevel=1', '-cp', classPath, ...format], { limitMs: 120_000 });
    return processes.start(`${role}-${id}`, ['java', ...KAFKA_JVM, '-cp', classPath, 'kafka.Kafka', file]);
  };
  await start(addresses.length, 'controller', `CONTROLLER://${controller}`);
  return Promise.all(addresses.map((address, id) => start(id, 'broker', `PLAINTEXT://${address}`)));
}

/** @returns the pid of the server for each address */
export async function startNats(program, { processes, data }, addresses) {
  const routes = (await freeAddresses(addresses.length)).map((address) => `nats://${address}`);
  return addresses.map((address, id) =>
    processes.start(`server-${id}`, [
      program,
      '--name',
      id,
      '--addr',
      HOST,
      '--port',
      address.split(':')[1],
      '--jetstream',
      '--store_dir',
      join(data, String(id)),
      '--cluster_name',
      'bench',
      '--cluster',
      routes[id],
      '--routes',
      routes.join(),
    ]),
  );
}

export class PeerCluster {
  /** The leader of the topic's first queue: { pid, index }. */
  master;
  #client;

  constructor(side, configuration, directory) {
    this.side = side;
    this.configuration = configuration;
    this.processes = new Processes(directory);
    this.replicas = configuration.replicas;
    this.data = join(directory, 'data');
  }

  async start() {
    const addresses = await freeAddresses(this.replicas);
    this.pids = await this.side.start(this, addresses);
    for (const address of addresses) await this.processes.untilListening(address);
    const { id, client } = this.side;
    this.#client = new LineProgram({ name: `the ${id} client`, command: client, args: [id, addresses.join()] });
  }

  /** See `execute` in tools/bench/go/main.go. */
  invoke(action, fields = {}) {
    return resultOf(this.#client, JSON.stringify({ action, ...fields }));
  }

  async createTopic(topic, queues) {
    await this.processes.until(`the topic ${topic} exists`, () => this.invoke('create', { topic, queues }));
    await this.findMaster();
  }

  async findMaster() {
    const { leader } = await this.processes.until('all replicas are in sync', () => this.invoke('leader'));
    this.master = { pid: this.pids[leader], index: leader };
  }

  async check() {
    const { index } = this.master;
    await this.findMaster();
    if (this.master.index !== index) throw new Error(`expected leader ${index}, found ${this.master.index}`);
  }

  reclaimDisk() {
    return this.invoke('remove');
  }

  /** A suspension would cause elections, so this waits until the servers are idle. */
  async pause() {
    if (this.configuration.hasDefaultTimeouts) return;
    for (let sample = 0; sample < IDLE.maxSamples; sample++) {
      const { cpuMs } = await cpuDuring(this.pids, () => sleep(IDLE.sampleMs));
      if (sum(cpuMs) <= IDLE.maxCpuMs) return;
    }
  }

  async close() {
    this.#client?.kill();
    await this.processes.close();
    rmSync(this.data, { recursive: true, force: true, maxRetries: 5 });
  }
}
