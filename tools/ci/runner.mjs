import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { countTests } from './test-counts.mjs';

/**
 * @typedef {object} Step
 * @property {string} name
 * @property {string} command a command line for bash
 * @property {string} [area] selects the step in `npm run verify -- --area`
 * @property {boolean} [mayRepeat] whether a failure is repeated once, because the step uses real processes and networks
 * @property {number} [hungMinutes] an attempt that takes longer is stopped, and has failed
 */

/** Only catches hangs: a loaded machine can be seven times slower. */
const HUNG_MINUTES = 75;

/** So much of a failed step's output is repeated at the end, because CI services keep only the end of a long log. */
const REPEATED_LINES = 120;

const env = { ...process.env, CI: 'true', BATONMQ_E2E_REQUIRED: '1', FORCE_COLOR: '0' };

/** Each command has its own process group, so that it can be stopped with all its children. */
const groups = new Set();
/** How long a stopped command has to clean up. */
const GRACE_MS = 5000;

function signalGroup(pid, signal) {
  try {
    process.kill(-pid, signal);
  } catch {
    // All its processes have exited.
  }
}

for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) {
  process.once(signal, () => {
    for (const pid of groups) signalGroup(pid, signal);
    process.kill(process.pid, signal);
  });
}

/**
 * Runs a command in bash until it ends or `stop` aborts. Prints the output at the end, so that concurrent steps do not
 * interleave.
 * @param {Step} step
 * @param {AbortSignal} stop
 */
async function attempt({ name, command }, stop) {
  console.log(`=== ${name}: started`);
  const startMs = performance.now();
  const child = spawn('bash', ['-o', 'pipefail', '-c', command], {
    env,
    detached: true,
    stdio: ['ignore', 'pipe', 'pipe'],
  });
  groups.add(child.pid);
  const streams = [child.stdout, child.stderr];
  let output = '';
  for (const stream of streams) {
    stream.setEncoding('utf8').on('data', (text) => {
      output += text;
    });
  }
  const kill = () => {
    signalGroup(child.pid, 'SIGKILL');
    // A process that has left the group may still hold the pipes.
    for (const stream of streams) stream.destroy();
  };
  let killTimer;
  const onStop = () => {
    signalGroup(child.pid, 'SIGTERM');
    killTimer ??= setTimeout(kill, GRACE_MS);
  };
  stop.addEventListener('abort', onStop);
  // A server that the command has left behind would keep the pipes open forever.
  child.once('exit', onStop);
  const [code] = await once(child, 'close');
  stop.removeEventListener('abort', onStop);
  clearTimeout(killTimer);
  // Servers that a failed suite left behind must not disturb the next step.
  kill();
  groups.delete(child.pid);

  const { passed, failed } = countTests(output);
  // A command may exit with 0 when it is stopped.
  const ok = code === 0 && failed === 0 && !stop.aborted;
  const failure = stop.aborted ? 'hung, and was stopped' : `failed with code ${code}`;
  const seconds = Math.round((performance.now() - startMs) / 1000);
  console.log(`${output}\n=== ${name}: ${ok ? 'ok' : failure} after ${seconds} s`);
  return { ok, passed, failed, output };
}

/** Runs steps. Each step counts as one test, in addition to the tests that it reports. */
export class Runner {
  passed = 0;
  failed = 0;
  failedSteps = [];
  /** The last lines of each failed step. */
  failureReports = [];
  /** Failed or hung, and passed when repeated. */
  flakySteps = [];
  /** The elapsed seconds of each step, including its repetition. */
  secondsByStep = new Map();

  /** @param timeout returns a signal that aborts after so many milliseconds */
  constructor(timeout = (ms) => AbortSignal.timeout(ms)) {
    this.timeout = timeout;
  }

  /**
   * @param {Step} step
   * @returns whether the step has passed
   */
  async run(step) {
    const limitMs = (step.hungMinutes ?? HUNG_MINUTES) * 60_000;
    const startMs = performance.now();
    const first = await attempt(step, this.timeout(limitMs));
    const isRepeated = !first.ok && step.mayRepeat;
    const { ok, passed, failed, output } = isRepeated ? await attempt(step, this.timeout(limitMs)) : first;
    this.secondsByStep.set(step.name, Math.round((performance.now() - startMs) / 1000));
    this.passed += passed + (ok ? 1 : 0);
    this.failed += failed + (ok ? 0 : 1);
    if (!ok) {
      this.failedSteps.push(step.name);
      this.failureReports.push(
        [`=== ${step.name} ended with:`, ...output.split('\n').slice(-REPEATED_LINES)].join('\n'),
      );
    } else if (isRepeated) {
      this.flakySteps.push(step.name);
    }
    return ok;
  }

  /** Prints the totals and sets the exit code. */
  finish() {
    for (const report of this.failureReports) console.log(report);
    const durations = [...this.secondsByStep].map(([name, seconds]) => `${name} ${seconds}`);
    printList('Seconds', durations);
    printList('Flaky (failed, then passed)', this.flakySteps);
    printList('Failed steps', this.failedSteps);
    console.log(`\n${this.passed} passed, ${this.failed} failed`);
    process.exitCode = this.failed === 0 ? 0 : 1;
  }
}

function printList(title, names) {
  if (names.length > 0) console.log(`\n${title}: ${names.join('; ')}`);
}

/** Calls `run` for the steps in order, `jobs` at a time. */
export async function runSteps(steps, jobs, run) {
  const queue = [...steps];
  const worker = async () => {
    while (queue.length > 0) await run(queue.shift());
  };
  await Promise.all(Array.from({ length: jobs }, worker));
}
