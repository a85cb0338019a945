// Loads that use client libraries.
import { randomBytes } from 'node:crypto';
import { mkdirSync } from 'node:fs';
import { Producer } from '@batonmq/client';
import { javaProgram } from '../../../../e2e/dist/client-programs.js';
import { closedLoop, laneOf } from './closed-loop.mjs';

export const CLIENT = { bytes: 1024, inFlight: 16 };
const LIMIT_MS = 60_000;
const TIMEOUT_MS = 30_000;
const REMOTING = { threads: CLIENT.inFlight, timeoutMs: TIMEOUT_MS };
const PROGRAMS = {
  remoting: ['client-5.5.1', 'RemotingBench', REMOTING],
  timer: ['client-5.5.1', 'RemotingBench', { ...REMOTING, delayMs: 1000 }],
  level: ['client-5.5.1', 'RemotingBench', { ...REMOTING, delayMs: 1000, delayLevel: 1 }],
  grpc: ['grpc-client-5.0.7', 'GrpcBench', { threads: CLIENT.inFlight }],
  grpcLite: ['grpc-client-5.2.2', 'GrpcLiteBench', { threads: CLIENT.inFlight, liteTopics: 2000 }],
  defaults: ['client-5.5.1', 'RemotingBench', { threads: 1 }],
};

/** Has a Java or Go program execute a command. @throws Error if that fails */
export async function resultOf(program, command) {
  const { error, ...result } = await program.invoke(command, 'result', LIMIT_MS);
  if (error !== undefined) throw new Error(error);
  return result;
}

/** One JVM per program serves all sides, so that it is equally warm for each. */
export class JavaClients {
  #running = new Map();

  constructor(directory) {
    this.directory = directory;
  }

  async of(name) {
    if (!this.#running.has(name)) {
      const [artifacts, program, options] = PROGRAMS[name];
      mkdirSync(this.directory, { recursive: true });
      const start = await javaProgram(artifacts, this.directory, ['-Xms512m', '-Xmx512m']);
      this.#running.set(name, start(program, { ...options, bodyBytes: CLIENT.bytes }));
    }
    return this.#running.get(name);
  }

  close() {
    for (const program of this.#running.values()) program.kill();
  }
}

/** @param name a key of PROGRAMS @param mode see tools/bench/java/rounds/BenchRounds.java */
export const javaClientLoad = (name, mode, { perSecond = 0, connections = 1 } = {}) =>
  async function open(cluster, topic, javaClients) {
    const program = await javaClients.of(name);
    const address = name.startsWith('grpc') ? cluster.grpcEndpoint : (cluster.proxy?.address ?? cluster.nameServer);
    const target = `${Array(connections).fill(address)} ${topic}`;
    await resultOf(program, `open ${target} ${mode} ${perSecond}`);
    return {
      async run(ms) {
        const { messages, seconds, micros } = await resultOf(program, `run ${target} ${Math.ceil(ms)}`);
        if (messages === 0) throw new Error('no message was consumed');
        return { messages, seconds, latencies: JSON.parse(micros).map((value) => value / 1000) };
      },
      close: () => resultOf(program, `close ${target}`),
    };
  };

/** Without `autoBatch`, like the Java client. */
export async function ownProducerLoad(cluster, topic) {
  const timeouts = { sendTimeoutMs: TIMEOUT_MS, attemptTimeoutMs: TIMEOUT_MS };
  const producer = new Producer({ nameServers: cluster.nameServer, group: topic, ...timeouts });
  const body = randomBytes(CLIENT.bytes);
  const lanes = Array(CLIENT.inFlight).fill(laneOf(() => producer.send({ topic, body }).then(() => 1)));
  return { run: (ms) => closedLoop(lanes, ms), close: () => producer.stop() };
}
