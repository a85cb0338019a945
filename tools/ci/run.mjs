// CI: the mandatory steps, then optional ones while there is time (docs/decisions/0018-test-tiers.md).
// The argument is the number of seconds that the run has taken before this script.
import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { mandatoryChecks, optionalChecks } from './checks.mjs';
import { SHARDS, readDurations, selectSteps } from './rotation.mjs';
import { Runner, printList, runSteps } from './runner.mjs';
import { isMandatory, listSuites } from './suites.mjs';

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

const readme = readFileSync('README.md', 'utf8').match(/^npm ci && .*/gm) ?? [];
if (readme.length !== 2) throw new Error(`expected two "npm ci && ..." lines in README.md, found ${readme.length}`);

const suites = listSuites();
// `npm test` runs the other quick suites.
const rotating = suites.filter((suite) => !isMandatory(suite) && !suite.name.startsWith('quick/'));
const optional = selectSteps([...optionalChecks, ...rotating], readDurations(), changedFiles(), RUN_NUMBER);
const namesOf = (steps) => steps.map(({ name }) => name);
printList(`Optional steps (changed inputs, then shard ${(RUN_NUMBER % SHARDS) + 1} of ${SHARDS})`, namesOf(optional));

const runner = new Runner();
for (const command of readme) await runner.run({ name: command, command });
await runSteps(mandatoryChecks, 2, (check) => runner.run(check));
for (const suite of suites.filter(isMandatory)) {
  await runner.run(suite, { repeat: true, hung: AbortSignal.timeout(HUNG_MINUTES * 60_000) });
}

const stop = AbortSignal.timeout(msUntil(STOP_MINUTES));
const mayStart = () => msUntil(START_MINUTES) > 0;
const leftOut = await runSteps(optional, 1, (step) => runner.run(step, { repeat: true, stop }), mayStart);
printList(`Not started within ${START_MINUTES} minutes (npm run verify runs everything)`, namesOf(leftOut));
runner.finish();
