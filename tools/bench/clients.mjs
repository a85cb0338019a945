// Compares the producers and consumers of three clients on one cluster. Run `npm run build` first; see --help.
import { mkdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { LocalCluster } from 'batonmq';
import { javaProgram } from '../../e2e/dist/client-programs.js';
import { LineProgram } from '../../e2e/dist/line-program.js';
import { withTemporaryDirectory } from '../../e2e/dist/paths.js';

const USAGE = `usage: node tools/bench/clients.mjs [--rounds 3] [--seconds 5] [--warm-up 3] [--threads 16] [--bytes 1024]
`;
const TOPIC = 'bench';
const MAX_CONSUMED = 1_000_000;

/**
 * Measures producer throughput and memory of @batonmq/client, the Java client and the official Node.js client (through
 * our proxy), in alternating rounds, then the push consumers of the first two on the resulting backlog.
 * Prints one JSON line per client and round.
 * @returns the exit code
 */
async function benchClients(args) {
  const { values } = parseArgs({
    args: [...args],
    options: {
      rounds: { type: 'string', default: '3' },
      seconds: { type: 'string', default: '5' },
      'warm-up': { type: 'string', default: '3' },
      threads: { type: 'string', default: '16' },
      bytes: { type: 'string', default: '1024' },
      help: { type: 'boolean', default: false },
    },
  });
  if (values.help) {
    process.stderr.write(USAGE);
    return 0;
  }
  const load = {
    topic: TOPIC,
    group: 'bench',
    seconds: Number(values.seconds),
    warmUpSeconds: Number(values['warm-up']),
    threads: Number(values.threads),
    bodyBytes: Number(values.bytes),
  };
  const limitMs = (load.seconds + load.warmUpSeconds + 120) * 1000;
  await withTemporaryDirectory('bench-clients', async (directory) => {
    const cluster = new LocalCluster({
      directory: join(directory, 'cluster'),
      brokers: 1,
      proxy: true,
      brokerProperties: { flushDiskType: 'ASYNC_FLUSH' },
    });
    await cluster.start();
    try {
      await cluster.createTopic(TOPIC, 8);
      const where = { namesrv: cluster.namesrvAddress, endpoint: cluster.grpcEndpoint ?? '' };
      const { producers, consumers } = await clientsIn(join(directory, 'client'));
      let sent = 0;
      for (let round = 1; round <= Number(values.rounds); round++) {
        for (const [client, start] of Object.entries(producers)) {
          const measurements = await measure(start({ ...load, ...where }), limitMs);
          process.stdout.write(`${JSON.stringify({ client, round, ...measurements })}\n`);
          sent += measurements.sent;
        }
      }
      const messages = Math.min(sent, MAX_CONSUMED);
      for (let round = 1; round <= Number(values.rounds); round++) {
        for (const [index, [client, start]] of Object.entries(consumers).entries()) {
          const measurements = await measure(
            start({ ...where, topic: TOPIC, group: `bench-${round}-${index}`, messages }),
            limitMs,
          );
          process.stdout.write(`${JSON.stringify({ client, round, messages, ...measurements })}\n`);
        }
      }
    } finally {
      await cluster.stop();
    }
  });
  return 0;
}

async function clientsIn(directory) {
  mkdirSync(directory);
  const java = await javaProgram('client-5.4.0', directory);
  const node =
    (client, file = 'bench-producer.mjs') =>
    (args) =>
      new LineProgram({
        name: client,
        command: process.execPath,
        args: [
          join(import.meta.dirname, 'node', file),
          ...Object.entries({ ...args, client }).map(([name, value]) => `${name}=${value}`),
        ],
      });
  const producers = {
    '@batonmq/client': node('batonmq'),
    '@batonmq/client with autoBatch': node('batching'),
    'rocketmq-client 5.4.0 (Java)': (args) => java('BenchProducer', args),
    'rocketmq-client-nodejs': node('official'),
  };
  const consumers = {
    '@batonmq/client consumer': node('batonmq', 'bench-consumer.mjs'),
    'rocketmq-client 5.4.0 (Java) consumer': (args) => java('BenchConsumer', args),
  };
  return { producers, consumers };
}

async function measure(producer, limitMs) {
  try {
    const { event: _event, ...measurements } = await producer.first('result', limitMs);
    return { ...measurements, memoryMb: peakMemoryMb(producer.pid) };
  } finally {
    producer.kill();
  }
}

/** Peak resident memory; Linux only. */
function peakMemoryMb(pid) {
  try {
    const [, kb] = /^VmHWM:\s+(\d+) kB/m.exec(readFileSync(`/proc/${pid}/status`, 'utf8')) ?? [];
    return kb === undefined ? undefined : Math.round(Number(kb) / 1024);
  } catch {
    return undefined;
  }
}

process.exitCode = await benchClients(process.argv.slice(2));
