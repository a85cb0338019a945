// `npm test`: runs its three parts, also after one has failed, and ends with one line of totals.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { createRequire } from 'node:module';
import { optionsOf } from '../support/options.mjs';
import { countTests } from './test-counts.mjs';

optionsOf(import.meta.url, {});

const jest = createRequire(import.meta.url).resolve('jest/bin/jest');
/** The arguments of Node.js. npm names its own script in `npm_execpath`, which needs no shell on Windows. */
const PARTS = {
  packages: [jest, '--config', 'jest.short.cjs'],
  tools: ['tools/support/run-tests.mjs'],
  'smoke tests': [process.env.npm_execpath, 'test', '--silent', '--workspace', '@batonmq/e2e'],
};

let output = '';
const failedParts = [];
for (const [name, args] of Object.entries(PARTS)) {
  const child = spawn(process.execPath, args, { stdio: ['ignore', 'pipe', 'pipe'] });
  for (const stream of [child.stdout, child.stderr]) {
    stream.setEncoding('utf8').on('data', (text) => {
      output += text;
      process.stdout.write(text);
    });
  }
  const [code] = await once(child, 'close');
  if (code !== 0) failedParts.push(name);
}

const { passed, failed, skipped } = countTests(output);
// A spec that cannot be loaded fails its part without a failed test.
const verdict = failedParts.length === 0 ? 'OK' : `FAILED (${failedParts.join(', ')})`;
console.log(
  `\n${verdict}: ${passed} passed, ${failed} failed, ${skipped} skipped in ${Math.round(process.uptime())} s`,
);
process.exitCode = failedParts.length === 0 ? 0 : 1;
