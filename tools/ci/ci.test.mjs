import assert from 'node:assert/strict';
import { execSync, spawnSync } from 'node:child_process';
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { test } from 'node:test';
import { setTimeout } from 'node:timers/promises';
import { areasOf, listAllSteps } from './checks.mjs';
import { Passes } from './passes.mjs';
import { stepsForSkipped } from './readme-commands.mjs';
import { Runner } from './runner.mjs';
import SkippedReporter from './skipped-reporter.cjs';
import { MANDATORY_SUITES, listSuites } from './suites.mjs';
import { countTests } from './test-counts.mjs';

const hasBash = process.platform !== 'win32' && spawnSync('bash', ['--version']).status === 0;
const NEEDS_BASH = { skip: !hasBash && 'needs bash' };
const steps = listAllSteps();
const workflow = (name) => readFileSync(`.github/workflows/${name}.yml`, 'utf8');

test('with-pauses.mjs suspends a server that the command has detached, and exits with its code', NEEDS_BASH, () => {
  // Exits with 7 once it has seen a gap as long as a pause.
  const watchClock = 'for (let last = Date.now(), now = last; now - last < 250; last = now, now = Date.now());';
  const server = `['--eval', '${watchClock} process.exit(7)']`;
  const start = `require('node:child_process').spawn(process.execPath, ${server}, { detached: true })`;
  const command = `"${process.execPath}" --eval "${start}.on('exit', (code) => process.exit(code))"`;
  const args = ['tools/ci/with-pauses.mjs', '--run-ms=100', '--pause-ms=300', `--command=${command}`];

  const { status, stdout } = spawnSync(process.execPath, args, { encoding: 'utf8', timeout: 300_000 });

  assert.equal(status, 7);
  assert.match(stdout, /^Paused [1-9]\d* times/);
});

function temporaryFile(t) {
  const directory = mkdtempSync(join(tmpdir(), 'ci-test-'));
  t.after(() => rmSync(directory, { recursive: true }));
  return join(directory, 'file');
}

test('a pull request runs .ci/run once, and nothing else', () => {
  assert.deepEqual(workflow('pull-request').match(/(?<=- run: .* )\S+$/gm), ['.ci/run']);
  assert.doesNotMatch(workflow('pull-request'), /matrix|workflows\//);
});

test('nightly runs and releases verify every area, and call no other workflow', () => {
  assert.deepEqual(workflow('verify').match(/(?<=^ {10}- ).+/gm), areasOf(steps));
  for (const name of ['nightly', 'release']) {
    assert.deepEqual(workflow(name).match(/(?<=workflows\/)\S+/g), ['verify.yml']);
  }
});

test('a release publishes the artifact of its build job, which runs no install script and restores no cache', () => {
  const [, build, publish, buildSite] = workflow('release').split(/^ {2}(?:build|publish)(?:-site)?:$/m);
  assert.match(build, /artifact-id: \$\{\{ steps\.upload\.outputs\.artifact-id }}/);
  assert.match(build, /upload-artifact@.*\n +id: upload\n/);
  assert.match(
    publish,
    /download-artifact@.*\n +with:\n +artifact-ids: \$\{\{ needs\.build\.outputs\.artifact-id }}\n/,
  );
  assert.deepEqual((build + publish).match(/npm (ci|install).*/g), ['npm ci --ignore-scripts']);
  for (const job of [build, publish, buildSite]) assert.match(job, /package-manager-cache: false/);
  assert.doesNotMatch(buildSite, /permissions:|npm ci(?! --ignore-scripts)/);
});

test('every action is pinned by commit, and the actions and each lock file get updates', () => {
  const workflows = readdirSync('.github/workflows').map((file) => workflow(file.replace('.yml', '')));
  const actions = workflows.join('').match(/(?<=uses: )\w.*/g);
  const unpinned = actions.filter((action) => !/@[0-9a-f]{40} # v[\d.]+$/.test(action));
  assert.deepEqual(unpinned, []);

  const updates = readFileSync('.github/dependabot.yml', 'utf8');
  assert.match(updates, /package-ecosystem: github-actions/);
  assert.match(updates, /package-ecosystem: npm\n +directories: \[\/, \/tools\/site]/);
});

test('verify is complete only if all steps have passed on the same commit', (t) => {
  const file = temporaryFile(t);
  const both = [{ name: 'lint' }, { name: 'types' }];
  new Passes(file, () => 'aaa').add(both[0]);
  const passes = new Passes(file, () => 'bbb');
  passes.add(both[1]);
  assert.match(passes.report(both), /^lint +aaa\ntypes +bbb\nIncomplete: 1 of 2 /);
  passes.add(both[0]);
  assert.match(passes.report(both), /\nComplete: 2 of 2 steps have passed on bbb$/);
});

for (const [when, commits] of Object.entries({
  'with uncommitted changes': ['aaa with changes', 'aaa with changes'],
  'while a file is edited': ['aaa', 'aaa with changes'],
  'while a commit is made': ['aaa', 'bbb'],
})) {
  test(`a pass ${when} does not count`, (t) => {
    const passes = new Passes(temporaryFile(t), () => commits.shift());
    passes.add({ name: 'lint' });
    assert.match(passes.report([{ name: 'lint' }]), /^lint +aaa with changes\nIncomplete/);
  });
}

test('only the specs that skipped a test run again', (t) => {
  const file = temporaryFile(t);
  const reporter = new SkippedReporter({}, { file });
  reporter.onTestFileResult({ path: resolve('e2e/a.ts') }, { numPendingTests: 0 });
  reporter.onTestFileResult({ path: resolve('e2e/b.ts') }, { numPendingTests: 1 });
  assert.deepEqual(stepsForSkipped(file), [
    { name: 'e2e/b.ts', command: "cd 'e2e' && npx jest --runTestsByPath 'b.ts'" },
  ]);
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

test('the summaries of both test runners are counted', () => {
  const output = 'Test Suites: 9 passed\nTests:  1 failed, 2 skipped, 12 passed, 15 total\n# pass 30\n# fail 2\n';
  assert.deepEqual(countTests(output), { passed: 42, failed: 3, skipped: 2 });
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
  await runner.run({ name: 'flaky', command: `test -e '${file}' || ! touch '${file}'`, mayRepeat: true });
  await runner.run({ name: 'broken', command: 'false', mayRepeat: true });
  assert.deepEqual([runner.flakySteps, runner.failedSteps, runner.failed], [['flaky'], ['broken'], 1]);
});

test('a step ends although it leaves a process behind that holds its output', NEEDS_BASH, async (t) => {
  t.mock.method(console, 'log', () => {});
  const runner = new Runner();
  await runner.run({ name: 'leaky', command: 'sleep 3600 & false' });
  assert.deepEqual(runner.failedSteps, ['leaky']);
});

/** Runs a step, and lets its time limit expire each of the `hangs` times that it calls the shell function `hang`. */
async function runHanging(t, { command, mayRepeat = false, hangs = 1 }) {
  t.mock.method(console, 'log', () => {});
  const file = temporaryFile(t);
  const limits = [];
  const runner = new Runner(() => {
    limits.push(new AbortController());
    return limits.at(-1).signal;
  });
  const hang = `hang() { sleep 3600 & : >'${file}'; wait; }`;
  const running = runner.run({ name: 'hung', command: `${hang}; ${command}`, mayRepeat });
  for (let count = 0; count < hangs; count++) {
    while (!existsSync(file)) await setTimeout(10);
    rmSync(file);
    limits.at(-1).abort();
  }
  await running;
  return { flaky: runner.flakySteps, failed: runner.failedSteps };
}

for (const [how, step] of Object.entries({
  'and ignores SIGTERM': { command: `trap '' TERM; hang` },
  'and exits with 0 when it is stopped': { command: `trap 'exit 0' TERM; hang` },
  'again when it is repeated': { command: 'hang', mayRepeat: true, hangs: 2 },
})) {
  test(`a step fails if it hangs ${how}`, NEEDS_BASH, async (t) => {
    assert.deepEqual(await runHanging(t, step), { flaky: [], failed: ['hung'] });
  });
}

test('a step that hangs and then passes is flaky', NEEDS_BASH, async (t) => {
  const file = temporaryFile(t);
  const command = `test -e '${file}' || { touch '${file}'; hang; }`;
  assert.deepEqual(await runHanging(t, { command, mayRepeat: true }), { flaky: ['hung'], failed: [] });
});
