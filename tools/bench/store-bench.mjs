// Compares our store with org.apache.rocketmq:rocketmq-store 5.4.0 in alternating rounds. Run `npx nx run
// broker-store:bench`, or see `node tools/bench/store-bench.mjs --help`. The last line is JSON with medians; higher is
// better for us.
//
// Method:
// - store-bench-ours.mjs and StoreBench.java use the same messages, queues, in-flight window and pulls of 32 messages,
//   and copy pulled data once, like a socket. The first steps of each phase are warm-up.
// - Each measurement uses a new process and directory. The side that goes first alternates.
// - Rates use wall time. CpuNs is the CPU time of all threads per message, which is less sensitive to other load.
// - P99Us is measured with a full window where possible. RocketMQ completes an ASYNC_FLUSH put synchronously, so
//   nothing is in flight; our store completes the window after one write at the end of the tick.
// - Cold reads: see coldRead. The run fails if the data did not come from disk.
// - Memory is RssAnon after the appends and tail reads, so the page cache (mapped or not) is excluded on both sides.
//   Node.js runs without options, as in production. Java runs with -Xmx1g (an eighth of runbroker.sh's heap) and,
//   unlike runbroker.sh, may start with a smaller heap.
import { execFileSync, spawn } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { createServer } from 'node:net';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';
import { optionsOf } from '../support/options.mjs';

const USAGE = `usage: node tools/bench/store-bench.mjs [--rounds 3] [--messages 100000] [--sync-messages 20000] [--cold-mb 1024]
       [--recovery-mb 4096] [--topics 1000] [--dir DIRECTORY] [--only append,sync,cold,recovery]
Needs a JDK and Maven, and Linux. Sizes of --recovery-mb are written four times; with the defaults 18 GB of disk are used for some minutes.
`;
const HERE = dirname(fileURLToPath(import.meta.url));
const require = createRequire(import.meta.url);
const IMPLEMENTATIONS = ['ours', 'java'];
/** A tail read takes only tens of ms, and both JITs need about this many to warm up. The median of the rest counts. */
const WARM_UPS = 20;
const TAIL_READS = 9;
/** Of appends, by the size of a body. */
const NAMES = { 128: 'append128', 1024: 'append1k', 4096: 'append4k' };

const values = optionsOf(
  import.meta.url,
  {
    rounds: { type: 'string', default: '3' },
    messages: { type: 'string', default: '100000' },
    'sync-messages': { type: 'string', default: '20000' },
    'cold-mb': { type: 'string', default: '1024' },
    'recovery-mb': { type: 'string', default: '4096' },
    topics: { type: 'string', default: '1000' },
    dir: { type: 'string', default: tmpdir() },
    only: { type: 'string', default: 'append,sync,cold,recovery' },
  },
  USAGE,
);
const rounds = Number(values.rounds);
const messages = Number(values.messages);
const only = new Set(values.only.split(','));
const root = mkdtempSync(join(values.dir, 'store-bench-'));
const say = (text) => process.stderr.write(`${text}\n`);

/** Results by metric name and implementation, one number per round. */
const measurements = {};
const note = (name, make, value) => {
  measurements[name] ??= { ours: [], java: [] };
  return measurements[name][make].push(value);
};

async function javaCommand() {
  const programs = join(HERE, '..', '..', 'e2e', 'dist', 'java-programs.js');
  if (!existsSync(programs)) throw new Error(`${programs} is not there: run npm run build`);
  for (const [command, flag] of [
    ['javac', '-version'],
    ['mvn', '-v'],
  ]) {
    try {
      execFileSync(command, [flag], { stdio: 'ignore' });
    } catch {
      throw new Error(`the comparison needs a JDK and Maven; ${command} does not run`);
    }
  }
  const classPath = await require(programs).compiledPrograms('store-5.4.0');
  const home = join(root, 'java-home');
  mkdirSync(home);
  const opened = ['java.nio', 'java.lang', 'jdk.internal.ref', 'sun.nio.ch'].map(
    (name) => `--add-opens=java.base/${name}=ALL-UNNAMED`,
  );
  const flags = [
    '-Xmx1g',
    '-XX:-UsePerfData',
    `-Duser.home=${home}`,
    '-Drocketmq.broker.diskSpaceWarningLevelRatio=0.99',
  ];
  return { command: 'java', args: [...flags, ...opened, '-cp', classPath, 'batonmq.e2e.StoreBench'] };
}

const freePort = () =>
  new Promise((resolve) => {
    const server = createServer().listen(0, '127.0.0.1', () => {
      const { port } = /** @type {import('node:net').AddressInfo} */ (server.address());
      server.close(() => resolve(port));
    });
  });

const commands = {
  ours: { command: process.execPath, args: [join(HERE, 'store-bench-ours.mjs')] },
  java: await javaCommand(),
};

/** Runs the steps in a process of its own, which is killed with SIGKILL after the last one. */
async function run(make, dir, steps, { sync = false, fileMb = 0 } = {}) {
  const { command, args } = commands[make];
  const given = [`dir=${dir}`, `sync=${sync ? 1 : 0}`, `fileMb=${fileMb}`, `port=${await freePort()}`];
  given.push(`steps=${steps.join(',')}`);
  const child = spawn(command, [...args, ...given], { stdio: ['pipe', 'pipe', 'pipe'] });
  let errors = '';
  child.stderr.on('data', (bytes) => {
    errors = (errors + bytes).slice(-4000);
  });
  child.stdin.on('error', () => {});
  const seen = [];
  const ended = new Promise((resolve) => child.once('close', resolve));
  for await (const line of createInterface({ input: child.stdout })) {
    if (!line.startsWith('{')) continue;
    seen.push(JSON.parse(line));
    if (seen.length === steps.length + 1) child.kill('SIGKILL');
  }
  await ended;
  if (seen.length !== steps.length + 1) throw new Error(`${make} ended early:\n${errors}`);
  return seen;
}

async function alternate(work) {
  for (let round = 0; round < rounds; round++) {
    // Alternate the order, so neither side always inherits the other's dirty pages.
    for (const make of round % 2 === 0 ? IMPLEMENTATIONS : [...IMPLEMENTATIONS].reverse()) await work(make, round);
  }
}

async function append() {
  const many = [
    [128, messages],
    [4096, Math.ceil(messages / 4)],
    [1024, messages], // the last one, so that tail reads find these
  ];
  await alternate(async (make, round) => {
    const dir = join(root, `append-${make}-${round}`);
    const steps = [
      `append:1024:${messages}`,
      ...many.map(([bytes, count]) => `append:${bytes}:${count}`),
      ...Array.from({ length: WARM_UPS + TAIL_READS }, () => 'read'),
      'memory',
    ];
    const events = await run(make, dir, steps);
    const measured = events.filter(({ event }) => event === 'append').slice(1); // the first warms up
    for (const { bytes, perSecond, p99Us, cpuNs, dispatchedPerSecond } of measured) {
      const name = NAMES[bytes];
      note(name, make, perSecond);
      note(`${name}P99Us`, make, p99Us);
      note(`${name}CpuNs`, make, cpuNs);
      if (bytes === 1024) note('dispatch', make, dispatchedPerSecond);
    }
    const reads = events.filter(({ event }) => event === 'read').slice(WARM_UPS);
    note('tailRead', make, median(reads.map(({ perSecond }) => perSecond)));
    note('tailReadCpuNs', make, median(reads.map(({ cpuNs }) => cpuNs)));
    note('memory', make, events.at(-1).kib);
    rmSync(dir, { recursive: true });
  });
}

async function syncAppend() {
  const count = Number(values['sync-messages']);
  await alternate(async (make, round) => {
    const dir = join(root, `sync-${make}-${round}`);
    const steps = [1024, 128, 4096, 1024].map((bytes) => `append:${bytes}:${count}`);
    const events = await run(make, dir, steps, { sync: true });
    const measured = events.filter(({ event }) => event === 'append').slice(1); // the first warms up
    for (const { bytes, perSecond, p99Us } of measured) {
      const name = `${NAMES[bytes]}Sync`;
      note(name, make, perSecond);
      note(`${name}P99Us`, make, p99Us);
    }
    rmSync(dir, { recursive: true });
  });
}

/** Takes a directory's files out of the page cache, as far as the system follows the advice. */
function evict(directory) {
  for (const entry of readdirSync(directory, { withFileTypes: true, recursive: true })) {
    if (!entry.isFile()) continue;
    const path = join(entry.parentPath ?? entry.path, entry.name);
    execFileSync('dd', [`of=${path}`, 'oflag=nocache', 'conv=notrunc,fdatasync', 'count=0'], { stdio: 'ignore' });
  }
}

/**
 * Both stores read their newest log file at startup, so the log has many files and only the first three quarters are
 * measured. A tail read warms up the code. Disk bytes are counted to detect reads served from memory.
 *
 * A VM may have returned its free memory to the hypervisor; faulting it back in costs several times as much as the read
 * and affects the sides unevenly. So each side first reads and deletes a sparse file as large as the log.
 */
async function coldRead() {
  const megabytes = Number(values['cold-mb']);
  if (megabytes < 128) throw new Error('--cold-mb: at least 128, so that the tail reads stay in the last quarter');
  const options = { fileMb: Math.max(1, Math.floor(megabytes / 16)) };
  for (const make of IMPLEMENTATIONS) {
    await run(make, join(root, `cold-${make}`), [`write:${megabytes}:1`, 'stop'], options);
  }
  await alternate(async (make) => {
    const dir = join(root, `cold-${make}`);
    evict(dir);
    const events = await run(
      make,
      dir,
      [...Array(WARM_UPS).fill('read'), `backMemory:${megabytes + 512}`, 'readOld', 'stop'],
      options,
    );
    const { perSecond, cpuNs, bytes, diskBytes } = events.filter(({ event }) => event === 'read')[WARM_UPS];
    if (diskBytes < bytes * 0.8) {
      throw new Error(`${make} read ${bytes} bytes, only ${diskBytes} of them from the disk`);
    }
    note('coldRead', make, perSecond);
    note('coldReadCpuNs', make, cpuNs);
  });
  for (const make of IMPLEMENTATIONS) rmSync(join(root, `cold-${make}`), { recursive: true });
}

/** Opening a store again and again after kill -9; the checkpoint stays where the first kill left it. */
async function recovery() {
  for (const topics of [1, Number(values.topics)]) {
    const name = `recovery${topics}TopicsMs`;
    for (const make of IMPLEMENTATIONS) {
      await run(make, join(root, `recovery-${make}`), [`write:${values['recovery-mb']}:${topics}`]);
    }
    await alternate(async (make) => {
      const [opened] = await run(make, join(root, `recovery-${make}`), []);
      note(name, make, opened.ms);
    });
    for (const make of IMPLEMENTATIONS) rmSync(join(root, `recovery-${make}`), { recursive: true });
  }
}

const median = (list) => [...list].sort((a, b) => a - b)[Math.floor(list.length / 2)];
const round = (value) => Math.round(value * 100) / 100;
const ratio = (name) => {
  const of = measurements[name];
  if (of === undefined) return null;
  const lessIsBetter = /Ms$|Us$|Ns$|^memory$/.test(name);
  const ours = median(of.ours);
  const java = median(of.java);
  return round(lessIsBetter ? java / ours : ours / java);
};

try {
  for (const [name, part] of Object.entries({ append, sync: syncAppend, cold: coldRead, recovery })) {
    if (!only.has(name)) continue;
    const from = performance.now();
    await part();
    say(`${name}: ${Math.round((performance.now() - from) / 1000)} s`);
  }
} finally {
  rmSync(root, { recursive: true, force: true });
}
for (const [name, of] of Object.entries(measurements)) {
  const unit = /P99Us$/.test(name)
    ? 'us'
    : /Ns$/.test(name)
      ? 'ns'
      : /Ms$/.test(name)
        ? 'ms'
        : name === 'memory'
          ? 'KiB'
          : '/s';
  const spread = (list) => `${Math.round(median(list))} [${list.map((value) => Math.round(value)).join(' ')}]`;
  say(`${name.padEnd(24)} ours ${spread(of.ours)}  java ${spread(of.java)} ${unit}  ratio ${ratio(name)}`);
}
const recoveries = Object.keys(measurements).filter((name) => name.startsWith('recovery'));
const names = ['append128', 'append1k', 'append4k', 'append1kSync', 'dispatch', 'tailRead', 'coldRead'];
const ratioToJava = {
  ...Object.fromEntries(names.map((name) => [name, ratio(name)])),
  // of the two numbers of topics, the one in which we are worse
  recovery: recoveries.length === 0 ? null : Math.min(...recoveries.map(ratio)),
  memory: ratio('memory'),
};
process.stdout.write(`${JSON.stringify({ ratioToJava })}\n`);
