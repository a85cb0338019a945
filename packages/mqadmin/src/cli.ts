#!/usr/bin/env node
import '@batonmq/host/require-node';
// Must precede the other modules, so that they are cached.
import './cli/compile-cache';
import { once } from 'node:events';
import { main } from './main';

// The reader may close the pipe early: mqadmin topicList | head
process.stdout.on('error', (error: NodeJS.ErrnoException) => {
  if (error.code === 'EPIPE') process.exit(0);
  process.stderr.write(`mqadmin: the output is incomplete, because it could not be written: ${error.message}\n`);
  process.exit(1);
});

void main(process.argv.slice(2), {
  out: (text) => void process.stdout.write(text),
  error: (text) => void process.stderr.write(text),
  drained: async () => {
    if (process.stdout.writableNeedDrain) await once(process.stdout, 'drain');
  },
  isTerminal: process.stdout.isTTY,
  isErrorTerminal: process.stderr.isTTY,
}).then((code) => {
  process.exitCode = code;
});
