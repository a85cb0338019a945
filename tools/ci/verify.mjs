import { parseArgs } from 'node:util';
import { areasOf, listAllSteps } from './checks.mjs';
import { Passes } from './passes.mjs';
import { Runner, runSteps } from './runner.mjs';

const STATE_FILE = 'e2e/.cache/verify.json';
const all = listAllSteps();
const USAGE = `usage: npm run verify -- [--area NAME] [--resume] [--jobs N] [pattern...]

Runs all tests, checks and e2e suites with fixed seeds, and the search with its published bounds.
A run is complete once every step has passed on the same commit, without uncommitted changes.
It needs Linux on x86-64. A missing tool fails its suites; .ci/install installs the tools on Debian.

  --area NAME  run only the steps of this area
  --resume     skip the steps that have passed on this commit (recorded in ${STATE_FILE})
  --jobs N     run N steps at a time (default 1; allow two cores for each)
  pattern      run only the steps whose names match one of these regular expressions

Areas: ${areasOf(all).join(', ')}

Steps: ${all.map(({ name }) => name).join(', ')}`;

const { values, positionals: patterns } = parseArgs({
  allowPositionals: true,
  options: {
    area: { type: 'string' },
    resume: { type: 'boolean' },
    jobs: { type: 'string', default: '1' },
    help: { type: 'boolean' },
  },
});
const selected = all
  .filter(({ area }) => values.area === undefined || area === values.area)
  .filter(({ name }) => patterns.length === 0 || patterns.some((pattern) => new RegExp(pattern).test(name)));
if (values.help || !/^[1-9]\d*$/.test(values.jobs) || selected.length === 0) {
  console.log(USAGE);
  process.exit(values.help ? 0 : 2);
}

const passes = new Passes(STATE_FILE);
const pending = selected.filter((step) => !(values.resume && passes.has(step)));
for (const step of pending) passes.delete(step);

const runner = new Runner();
async function run(step) {
  if (await runner.run(step)) passes.add(step);
}
await runSteps(pending, Number(values.jobs), run);

console.log(`\n${passes.report(all)}`);
runner.finish();
if (selected.length === all.length && !all.every((step) => passes.has(step))) process.exitCode = 1;
