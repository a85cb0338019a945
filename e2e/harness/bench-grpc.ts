import { fork } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { javaProgram } from './client-programs';
import { eventually } from './deadline';
import { freePorts } from './free-ports';
import { JavaProxy } from './java-proxy';
import { JavaServer } from './java-server';
import { javaClassPath } from './java-programs';
import type { LineProgram } from './line-program';
import { OurProcess } from './our-process';
import { withTemporaryDirectory } from './paths';
import { typedTopics } from './proxied-cluster';

const USAGE = `usage: node e2e/bench-grpc.mjs [--rounds 5] [--warm 8] [--count 10000] [--threads 16] [--plain] [--servers batonmq,java,floor]
  --warm  rounds that are not counted: RocketMQ's proxy gets faster for some 80,000 messages
  floor   @grpc/grpc-js with an array behind it, in place of proxy and broker
`;
const TOPIC = 'bench';
const ROUND_LIMIT_MS = 120_000;
const SMALL_FILES = { mappedFileSizeCommitLog: String(256 << 20) };

/** A broker with its proxy in one process, and its name server. */
interface Side {
  readonly name: string;
  readonly endpoint: string;
  readonly pid: number | undefined;
  stop(): Promise<void>;
}

/**
 * The official Java client at our proxy and at RocketMQ's own, both in local mode, in turns. Prints one JSON line for each.
 * @returns the exit code
 */
export async function benchGrpc(args: readonly string[]): Promise<number> {
  const { values } = parseArgs({
    args: [...args],
    options: {
      rounds: { type: 'string', default: '5' },
      warm: { type: 'string', default: '8' },
      count: { type: 'string', default: '10000' },
      threads: { type: 'string', default: '16' },
      plain: { type: 'boolean', default: false },
      servers: { type: 'string', default: Object.keys(SERVERS).join() },
      help: { type: 'boolean', default: false },
    },
  });
  if (values.help) {
    process.stderr.write(USAGE);
    return 0;
  }
  const load = { count: values.count, threads: values.threads, paced: '500', tls: String(!values.plain) };
  await withTemporaryDirectory('bench-grpc', async (directory) => {
    const sides: Side[] = [];
    const clients: LineProgram[] = [];
    try {
      for (const name of values.servers.split(',')) {
        const side = await SERVERS[name as keyof typeof SERVERS](join(directory, name), load.tls);
        sides.push(side);
        const program = await javaProgram('grpc-client-5.0.7', directory);
        const client = program('GrpcBench', { endpoint: side.endpoint, topic: TOPIC, group: 'bench', ...load });
        clients.push(client);
        await client.first('ready', ROUND_LIMIT_MS);
      }
      const heard: Record<string, number>[][] = sides.map(() => []);
      for (let round = 1 - Number(values.warm); round <= Number(values.rounds); round += 1)
        for (const [index, client] of clients.entries()) {
          const { event: _event, ...figures } = await client.ask('round', 'result', ROUND_LIMIT_MS);
          if (round > 0) heard[index]?.push(figures as Record<string, number>);
        }
      for (const [index, { name, pid }] of sides.entries()) {
        const figures = { ...mediansOf(heard[index] ?? []), residentMb: residentMb(pid ?? 0) };
        process.stdout.write(`${JSON.stringify({ servers: name, ...load, ...figures })}\n`);
      }
    } finally {
      for (const client of clients) client.kill();
      for (const side of sides) await side.stop();
    }
  });
  return 0;
}

const SERVERS = { batonmq: ours, java: javas, floor };

async function floor(_directory: string, tls: string): Promise<Side> {
  const port = await freePorts();
  const child = fork(join(__dirname, '..', 'node', 'grpc-floor.mjs'), [String(port), tls]);
  await once(child, 'message', { signal: AbortSignal.timeout(ROUND_LIMIT_MS) });
  return { name: 'floor', endpoint: `127.0.0.1:${port}`, pid: child.pid, stop: async () => void child.kill() };
}

async function ours(directory: string): Promise<Side> {
  const namesrvPort = await freePorts();
  const namesrvAddr = `127.0.0.1:${namesrvPort}`;
  const grpcPort = await freePorts();
  mkdirSync(directory, { recursive: true });
  const proxyConfigPath = join(directory, 'rmq-proxy.json');
  writeFileSync(proxyConfigPath, JSON.stringify({ grpcServerPort: grpcPort }));
  const listen = { listenPort: String(namesrvPort), bindAddress: '127.0.0.1' };
  const namesrv = new OurProcess('mqnamesrv', join(directory, 'namesrv'), listen);
  const properties = { ...(await brokerKeys(directory, namesrvAddr)), enableProxy: 'true', proxyConfigPath };
  const broker = new OurProcess('mqbroker', join(directory, 'broker'), properties);
  namesrv.start();
  broker.start();
  await eventually(ROUND_LIMIT_MS, 'our proxy serves', () => broker.lastWords().includes('proxy startup successfully'));
  await topicAt(namesrvAddr);
  const stop = async (): Promise<void> => {
    await broker.kill('SIGTERM');
    await namesrv.kill('SIGTERM');
  };
  return { name: 'batonmq', endpoint: `127.0.0.1:${grpcPort}`, pid: broker.pid, stop };
}

async function javas(directory: string): Promise<Side> {
  const namesrvPort = await freePorts();
  const namesrvAddr = `127.0.0.1:${namesrvPort}`;
  const namesrv = new JavaServer({
    name: 'Java name server',
    kind: 'namesrv',
    classPath: await javaClassPath('proxy-5.5.0'),
    directory: join(directory, 'namesrv'),
    properties: { listenPort: String(namesrvPort) },
  });
  namesrv.start();
  const proxy = await JavaProxy.start(join(directory, 'proxy'), namesrvAddr, await brokerKeys(directory, namesrvAddr));
  await topicAt(namesrvAddr);
  const stop = async (): Promise<void> => {
    await proxy.kill();
    await namesrv.kill();
  };
  return { name: 'java', endpoint: proxy.endpoint, pid: proxy.pid, stop };
}

async function brokerKeys(directory: string, namesrvAddr: string): Promise<Record<string, string>> {
  const port = (await freePorts(4)) + 2;
  return {
    ...SMALL_FILES,
    namesrvAddr,
    brokerClusterName: 'DefaultCluster',
    brokerName: 'broker-a',
    brokerId: '0',
    brokerIP1: '127.0.0.1',
    listenPort: String(port),
    haListenPort: String(port + 1),
    storePathRootDir: join(directory, 'store'),
  };
}

const topicAt = (namesrvAddr: string): Promise<true> =>
  eventually(ROUND_LIMIT_MS, 'the topic is made', async () => {
    await typedTopics(namesrvAddr, { [TOPIC]: 'NORMAL' }, ['bench']);
    return true as const;
  });

function mediansOf(rounds: readonly Record<string, number>[]): Record<string, number> {
  const names = Object.keys(rounds[0] ?? {});
  const median = (name: string): number =>
    rounds.map((round) => round[name] ?? NaN).sort((a, b) => a - b)[Math.floor(rounds.length / 2)] ?? NaN;
  return Object.fromEntries(names.map((name) => [name, median(name)]));
}

/** Of a process and those that it started; the broker has one that keeps its ports. What processes share is parted between them. */
function residentMb(pid: number): number {
  const [, kilobytes = '0'] = /^Pss:\s+(\d+)/m.exec(readFileSync(`/proc/${pid}/smaps_rollup`, 'utf8')) ?? [];
  const children = readFileSync(`/proc/${pid}/task/${pid}/children`, 'utf8').trim().split(' ').filter(Boolean);
  return children.reduce((sum, child) => sum + residentMb(Number(child)), Math.round(Number(kilobytes) / 1024));
}
