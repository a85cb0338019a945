// `npm test`: runs the packages' short specs and the smoke tests side by side, and ends with one line of totals.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { createRequire } from 'node:module';
import { optionsOf } from '../support/options.mjs';
import { countTests } from './test-counts.mjs';

optionsOf(import.meta.url, {});

const jest = createRequire(import.meta.url).resolve('jest/bin/jest');

/** Runs Node.js with `args`. @param {(text: string) => void} [onOutput] receives the output as it arrives */
async function runPart(name, args, onOutput) {
  const child = spawn(process.execPath, args, { stdio: ['ignore', 'pipe', 'pipe'] });
  let output = '';
  for (const stream of [child.stdout, child.stderr]) {
    stream.setEncoding('utf8').on('data', (text) => {
      output += text;
      onOutput?.(text);
    });
  }
  const [code] = await once(child, 'close');
  return { name, output, ok: code === 0 };
}

const [packages, smokeTests] = await Promise.all([
  runPart('packages', [jest, '--config', 'tools/jest/short.config.cjs'], (text) => process.stdout.write(text)),
  // npm names its own script in `npm_execpath`, which needs no shell on Windows.
  runPart('smoke tests', [process.env.npm_execpath, 'test', '--silent', '--workspace', '@batonmq/e2e']),
]);
// This output was held back, so that the two reports do not interleave.
process.stdout.write(`\n${smokeTests.output}`);

const failedParts = [packages, smokeTests].filter(({ ok }) => !ok).map(({ name }) => name);
const { passed, failed, skipped } = countTests(packages.output + smokeTests.output);
// A spec that cannot be loaded fails its part without a failed test.
const verdict = failedParts.length === 0 ? 'OK' : `FAILED (${failedParts.join(', ')})`;
console.log(
  `\n${verdict}: ${passed} passed, ${failed} failed, ${skipped} skipped in ${Math.round(process.uptime())} s`,
);
process.exitCode = failedParts.length === 0 ? 0 : 1;
