// CI: the mandatory steps, then optional ones while there is time (docs/decisions/0018-test-tiers.md).
// With BATONMQ_CI_SHARD, it runs one whole shard of the optional steps instead.
// The argument is the number of seconds that the run has taken before this script.
import { spawnSync } from 'node:child_process';
import { mandatoryChecks, optionalChecks } from './checks.mjs';
import { runReadmeCommands } from './readme-commands.mjs';
import { SHARDS, readDurations, selectSteps, shardsOf } from './rotation.mjs';
import { Runner, printList, runSteps } from './runner.mjs';
import { isMandatory, isVerifyOnly, listSuites } from './suites.mjs';

function wholeNumber(variable, fallback) {
  const text = process.env[variable] ?? String(fallback);
  if (!/^\d+$/.test(text)) throw new Error(`${variable}: expected a whole number, found "${text}"`);
  return Number(text);
}

/** Returns the lines that git prints; none outside a repository. */
const git = (...args) => (spawnSync('git', args, { encoding: 'utf8' }).stdout ?? '').split('\n').filter(Boolean);

/** No optional step starts after this time. 0 runs only the mandatory steps. */
const START_MINUTES = wholeNumber('BATONMQ_CI_MINUTES', 50);
/** An optional step that still runs at this time is stopped, which does not fail the run. */
const STOP_MINUTES = START_MINUTES + 20;
/** A mandatory suite that takes longer is stopped and repeated. The longest needs four minutes on two slow cores. */
const HUNG_MINUTES = 9;
/** A fresh clone cannot count runs, so without help from the CI service it counts commits. */
const RUN_NUMBER = wholeNumber('BATONMQ_CI_RUN', git('rev-list', '--count', 'HEAD')[0] ?? 0);
const RECENT_COMMITS = 10;

const msUntil = (minutes) =>
  Math.max(0, Math.round((minutes * 60 - Number(process.argv[2] ?? 0) - process.uptime()) * 1000));

/** The paths changed since BATONMQ_CI_BASE, or else in the most recent commits. */
function changedFiles() {
  const [base] = git('rev-parse', '--quiet', '--verify', `${process.env.BATONMQ_CI_BASE ?? ''}^{commit}`);
  return git('log', base === undefined ? `-${RECENT_COMMITS}` : `${base}..HEAD`, '--name-only', '--format=');
}

const suites = listSuites();
// `npm test` runs the other quick suites.
const rotating = suites.filter(
  (suite) => !isMandatory(suite) && !isVerifyOnly(suite) && !suite.name.startsWith('quick/'),
);
const optional = [...optionalChecks, ...rotating];
const namesOf = (steps) => steps.map(({ name }) => name);
const runner = new Runner();

async function runMandatorySteps() {
  await runReadmeCommands(runner);
  await runSteps(mandatoryChecks, 2, (check) => runner.run(check));
  for (const suite of suites.filter(isMandatory)) {
    await runner.run(suite, { repeat: true, hung: AbortSignal.timeout(HUNG_MINUTES * 60_000) });
  }
}

async function runRotation() {
  const steps = selectSteps(optional, readDurations(), changedFiles(), RUN_NUMBER);
  printList(`Optional steps (for changes, then shard ${(RUN_NUMBER % SHARDS) + 1} of ${SHARDS})`, namesOf(steps));
  const stop = AbortSignal.timeout(msUntil(STOP_MINUTES));
  const mayStart = () => msUntil(START_MINUTES) > 0;
  const leftOut = await runSteps(steps, 1, (step) => runner.run(step, { repeat: true, stop }), mayStart);
  printList(`Not started within ${START_MINUTES} minutes (npm run verify runs everything)`, namesOf(leftOut));
}

/** There is no time limit here, so success means that every step has passed. */
async function runShard(number) {
  const shard = shardsOf(optional, readDurations())[number - 1];
  if (shard === undefined) throw new Error(`BATONMQ_CI_SHARD: expected 1 to ${SHARDS}, found ${number}`);
  printList(`Shard ${number} of ${SHARDS}`, namesOf(shard.steps));
  await runner.run({ name: 'build', command: 'npm ci && npm run build' });
  for (const step of shard.steps) await runner.run(step, { repeat: true });
}

if (process.env.BATONMQ_CI_SHARD === undefined) {
  await runMandatorySteps();
  await runRotation();
} else {
  await runShard(wholeNumber('BATONMQ_CI_SHARD'));
}
runner.finish();
