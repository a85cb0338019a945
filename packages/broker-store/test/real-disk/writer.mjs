// Runs a store for tests with real file system faults: `node --conditions=@batonmq/source writer.mjs DIR FLUSH`. Reads
// one command per line from standard input and prints one JSON line for each.
import { readFileSync, rmSync, statSync, writeFileSync, writeSync } from 'node:fs';
import { createRequire } from 'node:module';
import { createInterface } from 'node:readline';

const require = createRequire(import.meta.url);
const { transformSync } = require('@swc/core');
require.extensions['.ts'] = (module, path) => {
  const options = { jsc: { parser: { syntax: 'typescript' }, target: 'esnext' }, module: { type: 'commonjs' } };
  module._compile(transformSync(readFileSync(path, 'utf8'), options).code, path);
};
const { MessageStore } = require('../../src/index.ts');
const { nodeHost, silentLog } = require('@batonmq/host');
const { bodiesOf } = require('../check-store.ts');
const { message, testOptions } = require('../store-fixture.ts');

const MAX_UNSYNCED_BYTES = 16 << 10;

const [root, flushDiskType] = process.argv.slice(2);
const balloon = `${root}/balloon`;
const queue = `${root}/consumequeue/T/0/${'0'.repeat(20)}`;
const say = (what) => writeSync(1, `${JSON.stringify(what)}\n`);
const options = {
  flushDiskType,
  flushIntervalCommitLog: 5,
  flushCommitLogThoroughInterval: 5,
  flushIntervalConsumeQueue: 10,
};
const store = new MessageStore(nodeHost(silentLog), {
  ...testOptions(root),
  mappedFileSizeCommitLog: 256 << 10,
  ...options,
});

async function put(body) {
  const { status, endOffset } = store.put(message('T', 0, body));
  if (status !== 'PUT_OK') return status;
  return store.whenDurable(endOffset).then(
    () => 'ok',
    ({ code }) => code,
  );
}

/**
 * Waits while the syncs lag behind. The tests make a certain sync of the first log file fail, and with ASYNC_FLUSH on a
 * slow disk that file would be full after fewer syncs.
 */
async function keepPaceWithSyncs() {
  while (store.writable && store.log.maxOffset() - store.status().flushedOffset > MAX_UNSYNCED_BYTES) {
    await new Promise((resolve) => setTimeout(resolve, 5));
  }
}

/** Puts messages until one fails, and reports the successes and the failure. */
async function fill(count, bytes) {
  for (let n = 0; n < count; n++) {
    const outcome = await put(`${n}:`.padEnd(bytes, 'x'));
    if (outcome !== 'ok') return { acked: n, outcome };
    await keepPaceWithSyncs();
  }
  return { acked: count, outcome: 'ok' };
}

/** Fills the remaining disk space. */
function inflate() {
  let bytes = 64 << 10;
  writeFileSync(balloon, '');
  while (bytes > 0) {
    try {
      writeFileSync(balloon, Buffer.alloc(bytes), { flag: 'a' });
    } catch (error) {
      if (error.code !== 'ENOSPC') throw error;
      bytes >>= 1;
    }
  }
}

const COMMANDS = {
  put: async (body) => ({ outcome: await put(body) }),
  fill: (count, bytes) => fill(Number(count), Number(bytes)),
  /** Ensures the queue has disk space, so that the log is the first to hit a full disk. */
  queued: async () => {
    while (!statSync(queue, { throwIfNoEntry: false })?.blocks) await new Promise((resolve) => setTimeout(resolve, 5));
    return {};
  },
  inflate: () => {
    inflate();
    return {};
  },
  deflate: () => {
    rmSync(balloon);
    return {};
  },
  rejected: async () => {
    while (store.writable) await new Promise((resolve) => setTimeout(resolve, 5));
    return { failed: store.status().failed };
  },
  writable: async () => {
    while (!store.writable) await new Promise((resolve) => setTimeout(resolve, 5));
    return {};
  },
  read: async () => {
    // Acknowledged messages are dispatched by the next tick; others may never be.
    for (let turn = 0; turn < 10; turn++) await new Promise((resolve) => setImmediate(resolve));
    return { bodies: bodiesOf(store, 'T', 0).map((body) => body.replace(/x+$/, '')) };
  },
  stop: async () => {
    await store.stop();
    return {};
  },
  die: () => process.kill(process.pid, 'SIGKILL'),
};

try {
  await store.load();
  await store.start();
} catch (error) {
  say({ rejected: error.code, message: error.message });
  process.exit(1);
}
for await (const line of createInterface({ input: process.stdin })) {
  const [command, ...args] = line.split(' ');
  say({ command, ...(await COMMANDS[command](...args)) });
}
process.exit(0);
