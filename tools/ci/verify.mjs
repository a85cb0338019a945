import { execFileSync } from 'node:child_process';
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { parseArgs } from 'node:util';
import { lintRules, mandatoryChecks, optionalChecks } from './checks.mjs';
import { recordDuration } from './rotation.mjs';
import { Runner, runSteps } from './runner.mjs';
import { listSuites } from './suites.mjs';

const STATE_FILE = 'e2e/.cache/verify.json';
const USAGE = `usage: npm run verify -- [--resume] [--record] [--jobs N] [pattern...]

Runs all tests, checks and e2e suites, and the search with its published bounds.
A missing tool fails its suites; .ci/install installs the tools on Debian.

  --resume  skip the steps that have passed (recorded in ${STATE_FILE}), even on an earlier commit
  --record  write the duration of each passing step to tools/ci/durations.json, which balances CI's shards
  --jobs N  run N steps at a time (default 1; allow two cores for each)
  pattern   run only the steps whose names match one of these regular expressions`;

const { values, positionals: patterns } = parseArgs({
  allowPositionals: true,
  options: {
    resume: { type: 'boolean' },
    record: { type: 'boolean' },
    jobs: { type: 'string', default: '1' },
    help: { type: 'boolean' },
  },
});
const concurrent = [
  { name: 'tests', command: 'npm test' },
  { name: 'demo', command: 'npm run demo' },
  ...mandatoryChecks,
  { name: 'search', command: 'npm run search' },
  ...optionalChecks.filter((check) => check !== lintRules),
  ...listSuites(),
];
const all = [...concurrent, lintRules];
const isSelected = ({ name }) => patterns.length === 0 || patterns.some((pattern) => new RegExp(pattern).test(name));
if (values.help || !/^[1-9]\d*$/.test(values.jobs) || !all.some(isSelected)) {
  console.log(`${USAGE}\n\nSteps: ${all.map(({ name }) => name).join(', ')}`);
  process.exit(values.help ? 0 : 2);
}

const commit = execFileSync('git', ['describe', '--always', '--dirty'], { encoding: 'utf8' }).trim();
/** The commit on which each step passed. */
const passedOn = existsSync(STATE_FILE) ? JSON.parse(readFileSync(STATE_FILE, 'utf8')) : {};
const save = () => writeFileSync(STATE_FILE, JSON.stringify(passedOn, undefined, 2));
if (!values.resume) for (const { name } of all.filter(isSelected)) delete passedOn[name];
mkdirSync(dirname(STATE_FILE), { recursive: true });
save();

const runner = new Runner();
async function run(step) {
  if (!isSelected(step)) return;
  if (step.name in passedOn) return console.log(`=== ${step.name}: skipped, passed on ${passedOn[step.name]}`);
  const seconds = await runner.run(step);
  if (seconds === undefined) return;
  if (values.record) recordDuration(step.name, seconds);
  passedOn[step.name] = commit;
  save();
}
await runSteps(concurrent, Number(values.jobs), run);
await run(lintRules);
console.log(`\n${all.filter(({ name }) => name in passedOn).length} of ${all.length} steps have passed`);
runner.finish();
