import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { test } from 'node:test';
import { anonymousMbOf } from '../bench/capacity/usage.mjs';
import { RESOURCES, levelOf } from './levels.mjs';
import { Probes } from './retained.mjs';

const skip = process.platform !== 'linux' && 'the soak test runs on Linux';

/**
 * Evaluates each message from its parent. It is as large as a broker, because the tolerance is a share of the size. The
 * probe expects an HTTP listener, for the metrics.
 */
const SERVER = `
  globalThis.kept = [Buffer.alloc(200 << 20, 1)];
  process.on('message', (code) => { eval(code); process.send('done'); });
  require('node:http').createServer((_, response) => response.end()).listen(0, '127.0.0.1', () => process.send('up'));`;

/** Runs `code` in a server between the middle and the last third of a run. @returns the resources that have grown */
async function grownAfter(code) {
  const probes = new Probes();
  const server = spawn(process.execPath, ['-e', SERVER], { stdio: ['ignore', 'inherit', 'inherit', 'ipc'] });
  const sample = async () => ({ ...(await probes.retainedBy([server.pid])), memoryMb: anonymousMbOf(server.pid) });
  try {
    await once(server, 'message');
    const samples = [await sample(), await sample()];
    server.send(code);
    await once(server, 'message');
    samples.push(await sample());

    const isLevel = (key) =>
      levelOf(
        samples.map((one) => one[key]),
        RESOURCES[key],
      ).isLevel;
    return ['heapMb', 'buffersMb', 'memoryMb'].filter((key) => !isLevel(key));
  } finally {
    server.kill();
    probes.close();
  }
}

const MANY_OBJECTS = 'Array.from({ length: 1400 }, () => Array.from({ length: 1400 }, (_, n) => ({ n })))';

test('pages that V8 has needed for garbage are not growth', { skip }, async () => {
  assert.deepEqual(await grownAfter(`void ${MANY_OBJECTS}`), []);
});

test('leaked objects are growth', { skip }, async () => {
  assert.deepEqual(await grownAfter(`kept.push(${MANY_OBJECTS})`), ['heapMb', 'memoryMb']);
});

test('a leak outside the heap and the buffers is growth', { skip }, async () => {
  const keyInOpenSsl = "require('node:crypto').createSecretKey(Buffer.alloc(50 << 20, 1))";
  assert.deepEqual(await grownAfter(`kept.push(${keyInOpenSsl})`), ['memoryMb']);
});
