import assert from 'node:assert/strict';
import { execSync, spawnSync } from 'node:child_process';
import { existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { test } from 'node:test';
import { setTimeout } from 'node:timers/promises';
import { optionalChecks } from './checks.mjs';
import { stepsForSkipped } from './readme-commands.mjs';
import { SHARDS, selectSteps, shardsOf } from './rotation.mjs';
import { Runner, countTests, runSteps } from './runner.mjs';
import SkippedReporter from './skipped-reporter.cjs';
import { CORE_PACKAGES, MANDATORY_SUITES, isVerifyOnly, listSuites } from './suites.mjs';

const hasBash = process.platform !== 'win32' && spawnSync('bash', ['--version']).status === 0;
const NEEDS_BASH = { skip: !hasBash && 'needs bash' };
const steps = [...optionalChecks, ...listSuites()];
const selected = (changed, run) => selectSteps(steps, {}, changed, run).map(({ name }) => name);

function temporaryFile(t) {
  const directory = mkdtempSync(join(tmpdir(), 'ci-test-'));
  t.after(() => rmSync(directory, { recursive: true }));
  return join(directory, 'file');
}

test('consecutive runs cover every step once', () => {
  const covered = Array.from({ length: SHARDS }, (_, run) => selected([], 7 + run)).flat();
  assert.deepEqual(covered.sort(), steps.map(({ name }) => name).sort());
});

test('a machine that has time for only two optional steps per run reaches every step', () => {
  const reached = Array.from({ length: 2 * steps.length }, (_, run) => selected([], run).slice(0, 2)).flat();
  assert.deepEqual([...new Set(reached)].sort(), steps.map(({ name }) => name).sort());
});

test('shards are balanced by duration', () => {
  const durations = { a: 10, b: 90, c: 20, d: 80, e: 30, f: 100, g: 70 };
  const named = Object.keys(durations).map((name) => ({ name }));
  assert.deepEqual(
    shardsOf(named, durations).map(({ seconds }) => seconds),
    [100, 100, 100, 100],
  );
});

test('steps whose inputs changed come first in every run', () => {
  for (let run = 0; run < SHARDS; run++) {
    assert.deepEqual(selected(['docs/glossary.md', 'e2e/admin/alerts.e2e.ts'], run).slice(0, 2), [
      'site',
      'admin/alerts',
    ]);
  }
});

test('a change to a core package puts its suites first, and each of them gets to be the first', () => {
  const failover = steps.map(({ name }) => name).filter((name) => name.startsWith('failover/'));
  const firsts = Array.from({ length: 50 }, (_, run) => selected(['README.md', 'packages/raft/src/index.ts'], run)[0]);
  assert.deepEqual(new Set(firsts), new Set(failover));
});

test('each core package has suites', () => {
  assert.deepEqual(new Set(listSuites().flatMap(({ packages }) => packages)), new Set(CORE_PACKAGES));
});

test('the pull request workflow runs every shard', () => {
  const shards = Array.from({ length: SHARDS }, (_, index) => index + 1);
  assert.ok(readFileSync('.github/workflows/pull-request.yml', 'utf8').includes(`shard: [${shards.join(', ')}]`));
});

test('only the specs that skipped a test run again', (t) => {
  const file = temporaryFile(t);
  const reporter = new SkippedReporter({}, { file });
  const context = { config: { rootDir: resolve('e2e') } };
  reporter.onTestFileResult({ path: resolve('e2e/a.ts'), context }, { numPendingTests: 0 });
  reporter.onTestFileResult({ path: resolve('e2e/b.ts'), context }, { numPendingTests: 1 });
  assert.deepEqual(stepsForSkipped(file), [
    { name: 'e2e/b.ts', command: "cd 'e2e' && npx jest --runTestsByPath 'b.ts'" },
  ]);
});

test('the suite that only verify runs exists', () => {
  assert.equal(listSuites().filter(isVerifyOnly).length, 1);
});

test('the mandatory suites exist', () => {
  for (const pattern of MANDATORY_SUITES) {
    assert.ok(
      steps.some(({ name }) => pattern.test(name)),
      String(pattern),
    );
  }
});

test('the command of a suite selects only that suite and exits with 0', () => {
  const [{ name, command }] = listSuites();
  const listed = execSync(`${command} --listTests`, { encoding: 'utf8' }).trim().replaceAll('\\', '/');
  assert.match(listed, new RegExp(`^.*/${name}\\.e2e\\.ts$`));
});

test('steps that could not start in time are returned', async () => {
  const started = [];
  const leftOut = await runSteps(
    [1, 2, 3, 4],
    2,
    (step) => started.push(step),
    () => started.length < 3,
  );
  assert.deepEqual({ started, leftOut }, { started: [1, 2, 3], leftOut: [4] });
});

test('the summaries of both test runners are counted', () => {
  const output = 'Test Suites: 9 passed\nTests:  1 failed, 2 skipped, 12 passed, 15 total\n# pass 30\n# fail 2\n';
  assert.deepEqual(countTests(output), { passed: 42, failed: 3 });
});

test('a step fails on an exit code or a signal', NEEDS_BASH, async (t) => {
  t.mock.method(console, 'log', () => {});
  const runner = new Runner();
  for (const command of ['true', 'false | cat', 'kill -9 $$']) await runner.run({ name: command, command });
  assert.deepEqual(runner.failedSteps, ['false | cat', 'kill -9 $$']);
});

test('a step that passes when repeated is flaky, and one that fails twice fails', NEEDS_BASH, async (t) => {
  t.mock.method(console, 'log', () => {});
  const runner = new Runner();
  const file = temporaryFile(t);
  await runner.run({ name: 'flaky', command: `test -e '${file}' || ! touch '${file}'` }, { repeat: true });
  await runner.run({ name: 'broken', command: 'false' }, { repeat: true });
  assert.deepEqual([runner.flakySteps, runner.failedSteps, runner.failed], [['flaky'], ['broken'], 1]);
});

test('a step that ignores SIGTERM is stopped at the time limit, and does not fail', NEEDS_BASH, async (t) => {
  t.mock.method(console, 'log', () => {});
  const runner = new Runner();
  const file = temporaryFile(t);
  const limit = new AbortController();
  const command = `trap '' TERM; sleep 3600 & touch '${file}'; wait`;
  const running = runner.run({ name: 'slow', command }, { repeat: true, stop: limit.signal });
  while (!existsSync(file)) await setTimeout(10);
  limit.abort();
  await running;
  assert.deepEqual([runner.stoppedSteps, runner.failed], [['slow'], 0]);
});

test('a step ends although it leaves a process behind that holds its output', NEEDS_BASH, async (t) => {
  t.mock.method(console, 'log', () => {});
  const runner = new Runner();
  await runner.run({ name: 'leaky', command: 'sleep 3600 & false' });
  assert.deepEqual(runner.failedSteps, ['leaky']);
});

test('a step that hangs is repeated without a time limit', NEEDS_BASH, async (t) => {
  t.mock.method(console, 'log', () => {});
  const runner = new Runner();
  const file = temporaryFile(t);
  const limit = new AbortController();
  const command = `test -e '${file}' || { touch '${file}'; sleep 3600; }`;
  const running = runner.run({ name: 'hung', command }, { hung: limit.signal });
  while (!existsSync(file)) await setTimeout(10);
  limit.abort();
  await running;
  assert.deepEqual([runner.flakySteps, runner.stoppedSteps, runner.failed], [['hung'], [], 0]);
});

for (const [when, failure] of Object.entries({
  'during its repetition': (file) => `test -e '${file}.first' || { touch '${file}.first'; exit 1; }`,
  'after it has reported a failed test': () => `echo 'Tests: 1 failed'`,
})) {
  test(`a step that is stopped ${when} has failed`, NEEDS_BASH, async (t) => {
    t.mock.method(console, 'log', () => {});
    const runner = new Runner();
    const file = temporaryFile(t);
    const limit = new AbortController();
    const command = `${failure(file)}; touch '${file}'; sleep 3600`;
    const running = runner.run({ name: 'broken', command }, { repeat: true, stop: limit.signal });
    while (!existsSync(file)) await setTimeout(10);
    limit.abort();
    await running;
    assert.deepEqual([runner.failedSteps, runner.stoppedSteps], [['broken'], []]);
  });
}
