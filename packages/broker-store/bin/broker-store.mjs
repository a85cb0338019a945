#!/usr/bin/env node
// Offline commands for a store directory. The engine does all I/O through a Host, and this file supplies the Node.js
// one. Requires a build.
import '@batonmq/host/require-node';
import { resolve } from 'node:path';
import { parseArgs } from 'node:util';
import host from '@batonmq/host';
import { ignoreClosedPipes, refuseRootOnForeignStore } from '@batonmq/host/internals';
import store from '../dist/index.js';

const USAGE = `usage: broker-store inspect DIR [--json]
       broker-store export-lmq DIR [--mappedFileSizeConsumeQueue BYTES]

inspect: Prints segments, queues, epochs, checkpoint, index files and the first problem of a message store, ours or RocketMQ's.
Read-only; takes no lock. Exit code: 0 no problem, 1 problem found, 2 invalid arguments.

export-lmq: Writes the light message queues of a cleanly stopped store as RocketMQ's queue files, and removes their index.
Run it before RocketMQ opens the store. The file size defaults to that of the other queues.
`;

function fail(text) {
  process.stderr.write(`${text}\n`);
  process.exit(2);
}

ignoreClosedPipes();
let parsed;
try {
  parsed = parseArgs({
    allowPositionals: true,
    options: {
      json: { type: 'boolean', default: false },
      mappedFileSizeConsumeQueue: { type: 'string' },
      help: { type: 'boolean', short: 'h', default: false },
    },
  });
} catch (error) {
  fail(`${error.message}\n${USAGE}`);
}
const { values, positionals } = parsed;
const [command, directory, ...rest] = positionals;
const size = values.mappedFileSizeConsumeQueue;
if (values.help) {
  process.stdout.write(USAGE);
} else if (directory === undefined || rest.length > 0) {
  fail(USAGE);
} else if (command === 'export-lmq' && !values.json && /^[1-9]\d*$/.test(size ?? '1')) {
  try {
    refuseRootOnForeignStore(directory, [resolve(directory, 'checkpoint')]);
    const count = await store.exportLmqs(host.nodeHost(host.silentLog), resolve(directory), size && Number(size));
    process.stdout.write(`exported ${count} LMQs\n`);
  } catch (error) {
    fail(error.message);
  }
} else if (command !== 'inspect' || size !== undefined) {
  fail(USAGE);
} else {
  try {
    const report = store.inspectStore(host.nodeHost(host.silentLog), resolve(directory));
    process.stdout.write(values.json ? `${JSON.stringify(report, undefined, 2)}\n` : store.reportText(report));
    process.exitCode = report.problem === undefined ? 0 : 1;
  } catch (error) {
    fail(error.message);
  }
}
