// Measures importMessages, exportMessages and redriveDeadLetters as an operator runs them: whole mqadmin processes,
// against a group of two replicas with the default settings. Bodies have 1 KB, and 1,000 order keys share 8 queues.
//   node tools/bench/message-files.mjs [--counts 20000,200000] [--rounds 2]
import { execFile } from 'node:child_process';
import { closeSync, mkdtempSync, openSync, rmSync, writeSync } from 'node:fs';
import { createRequire } from 'node:module';
import { availableParallelism, loadavg, tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { promisify } from 'node:util';
import { optionsOf } from '../support/options.mjs';

const require = createRequire(import.meta.url);
const { LocalCluster } = require('../../packages/batonmq/dist/index.js');
const { Consumer } = require('../../packages/client/dist/index.js');
const { silentLog } = require('../../packages/host/dist/index.js');

const MQADMIN = join(import.meta.dirname, '../../packages/mqadmin/dist/cli.js');
/** Makes the process print its own CPU time and memory, which other work on the machine hardly changes. */
const REPORT_USAGE = `data:text/javascript,process.on('exit',()=>console.error(JSON.stringify(process.resourceUsage())))`;

const options = optionsOf(import.meta.url, {
  counts: { type: 'string', default: '20000,200000' },
  rounds: { type: 'string', default: '2' },
});
const directory = mkdtempSync(join(tmpdir(), 'batonmq-message-files-'));
const cluster = new LocalCluster({ directory: join(directory, 'cluster'), brokers: 2, nameServers: 1 });

function mqadmin(...argv) {
  return promisify(execFile)(process.execPath, [
    '--import',
    REPORT_USAGE,
    MQADMIN,
    ...argv,
    '-n',
    cluster.namesrvAddress,
  ]);
}

async function measure(count, ...argv) {
  const begunMs = performance.now();
  const { stdout, stderr } = await mqadmin(...argv);
  const seconds = (performance.now() - begunMs) / 1000;
  if (!new RegExp(`\\b${count} `).test(stdout)) throw new Error(`expected ${count} messages, found: ${stdout}`);
  const { userCPUTime, systemCPUTime, maxRSS } = JSON.parse(stderr.trim().split('\n').at(-1));
  const cpuSeconds = (userCPUTime + systemCPUTime) / 1e6;
  const usage = `${cpuSeconds.toFixed(2)} s of CPU, ${Math.round(maxRSS / 1024)} MB`;
  console.log(
    `${argv[0]} ${count}: ${Math.round(count / seconds)}/s; mqadmin: ${usage}; load ${loadavg()[0].toFixed(1)}`,
  );
}

function writeInput(file, count) {
  const descriptor = openSync(file, 'w');
  for (let index = 0; index < count; index++) {
    const line = {
      keys: [`order-${index}`],
      orderKey: `customer-${index % 1000}`,
      body: `${index}`.padEnd(1024, ' order'),
    };
    writeSync(descriptor, `${JSON.stringify(line)}\n`);
  }
  closeSync(descriptor);
}

async function round(count, name) {
  const input = join(directory, 'input.jsonl');
  const output = join(directory, 'output.jsonl');
  writeInput(input, count);
  await mqadmin('updateTopic', '-c', 'DefaultCluster', '-t', name);
  await measure(count, 'importMessages', '-t', name, '-f', input);
  await measure(count, 'exportMessages', '-t', name, '-f', output, '--overwrite');

  await mqadmin('updateTopic', '-c', 'DefaultCluster', '-t', `%DLQ%${name}`, '-r', '1', '-w', '1');
  await mqadmin('importMessages', '-t', `%DLQ%${name}`, '-f', output);
  const member = { nameServers: cluster.namesrvAddress, group: name, topic: name, log: silentLog };
  const consumer = new Consumer({ ...member, from: 'last' }, () => {});
  await consumer.start();
  try {
    // A redrive is refused until the consumer reads its retries.
    while (!(await mqadmin('consumerProgress', '-g', name)).stdout.includes('%RETRY%')) await setTimeout(1000);
    await measure(count, 'redriveDeadLetters', '-g', name);
  } finally {
    await consumer.stop();
  }
}

console.log(`${availableParallelism()} cores, Node.js ${process.version}`);
try {
  await cluster.start();
  for (const count of options.counts.split(',').map(Number)) {
    for (let number = 1; number <= Number(options.rounds); number++) await round(count, `orders-${count}-${number}`);
  }
} finally {
  await cluster.stop();
  rmSync(directory, { recursive: true, force: true });
}
