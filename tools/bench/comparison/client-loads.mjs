// Loads that use RocketMQ's official clients, with messages of 1 KB and 16 concurrent sends.
import { randomBytes } from 'node:crypto';
import { mkdirSync } from 'node:fs';
import { createRequire } from 'node:module';
import { javaProgram } from '../../../e2e/dist/client-programs.js';
import { closedLoop, laneOf } from './loads.mjs';

const require = createRequire(import.meta.url);
const CONCURRENCY = 16;
const BODY_BYTES = 1024;
const LIMIT_MS = 60_000;
const PROGRAMS = { remoting: ['client-5.5.0', 'RemotingBench'], grpc: ['grpc-client-5.0.7', 'GrpcBench'] };

/** One JVM per client library serves all sides, so that it is equally warm for each. */
export class JavaClients {
  #running = new Map();

  constructor(directory) {
    this.directory = directory;
  }

  async of(protocol) {
    if (!this.#running.has(protocol)) {
      const [artifacts, program] = PROGRAMS[protocol];
      mkdirSync(this.directory, { recursive: true });
      const start = await javaProgram(artifacts, this.directory, ['-Xms512m', '-Xmx512m']);
      this.#running.set(protocol, start(program, { threads: CONCURRENCY, bodyBytes: BODY_BYTES }));
    }
    return this.#running.get(protocol);
  }

  close() {
    for (const program of this.#running.values()) program.kill();
  }
}

/** @param mode send, consume or paced; see tools/bench/java/rounds/BenchRounds.java */
export const javaClientLoad = (protocol, mode, perSecond = 0) =>
  async function open(cluster, topic, javaClients) {
    const program = await javaClients.of(protocol);
    const target = `${protocol === 'grpc' ? cluster.grpcEndpoint : cluster.nameServer} ${topic}`;
    await program.invoke(`open ${target} ${mode} ${perSecond}`, 'opened', LIMIT_MS);
    return {
      async run(ms) {
        const { messages, seconds, micros } = await program.invoke(
          `run ${target} ${Math.ceil(ms)}`,
          'result',
          LIMIT_MS,
        );
        if (messages === 0) throw new Error('no message was consumed');
        return { messages, seconds, latencies: JSON.parse(micros).map((value) => value / 1000) };
      },
      close: () => program.invoke(`close ${target}`, 'closed', LIMIT_MS),
    };
  };

export async function nodeClientLoad(cluster, topic) {
  const { Producer } = require('rocketmq-client-nodejs');
  const logger = { info() {}, debug() {}, warn() {}, error() {}, close() {} };
  const options = { namespace: '', logger, topics: [topic], maxAttempts: 1, requestTimeout: LIMIT_MS };
  const producer = new Producer({ ...options, endpoints: cluster.grpcEndpoint });
  await producer.startup();
  const body = randomBytes(BODY_BYTES);
  const lanes = Array.from({ length: CONCURRENCY }, () => laneOf(() => producer.send({ topic, body }).then(() => 1)));
  return { run: (ms) => closedLoop(lanes, ms), close: () => producer.shutdown() };
}
