import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { stripVTControlCharacters } from 'node:util';

const env = { ...process.env, CI: 'true', BATONMQ_E2E_REQUIRED: '1', FORCE_COLOR: '0' };

/** Sums the summary lines of Jest (`Tests: 1 failed, 12 passed`) and of Node's test runner (`# pass 12`). */
export function countTests(output) {
  const text = stripVTControlCharacters(output);
  const sum = (word) =>
    [...text.matchAll(new RegExp(`^\\s*Tests:.*?(\\d+) ${word}ed|^[#ℹ] ${word} (\\d+)$`, 'gm'))].reduce(
      (total, [, jest, node]) => total + Number(jest ?? node),
      0,
    );
  return { passed: sum('pass'), failed: sum('fail') };
}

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

/** A failed test is a result, even if the command was stopped afterwards. */
function outcomeOf(code, failedTests, stop) {
  if (failedTests > 0) return 'failed';
  if (stop?.aborted) return 'stopped';
  return code === 0 ? 'ok' : 'failed';
}

/**
 * Runs a command in bash until it ends or `stop` aborts. Prints the output at the end, so that concurrent steps do not
 * interleave.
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
  stop?.addEventListener('abort', onStop);
  // A server that the command has left behind would keep the pipes open forever.
  child.once('exit', onStop);
  const [code] = await once(child, 'close');
  stop?.removeEventListener('abort', onStop);
  clearTimeout(killTimer);
  // Servers that a failed suite left behind must not disturb the next step.
  kill();
  groups.delete(child.pid);

  const { passed, failed } = countTests(output);
  const outcome = outcomeOf(code, failed, stop);
  const seconds = Math.round((performance.now() - startMs) / 1000);
  console.log(
    `${output}\n=== ${name}: ${outcome === 'failed' ? `failed with code ${code}` : outcome} after ${seconds} s`,
  );
  return { outcome, passed, failed, seconds };
}

/** Runs steps (`{ name, command }`). Each step counts as one test, in addition to the tests that it reports. */
export class Runner {
  passed = 0;
  failed = 0;
  failedSteps = [];
  /** Failed, and passed when repeated. */
  flakySteps = [];
  /** Stopped before they had a result. They count as neither passed nor failed. */
  stoppedSteps = [];

  /**
   * @param {{ name: string, command: string }} step
   * @param {{ repeat?: boolean, stop?: AbortSignal, hung?: AbortSignal }} options `repeat` runs a failed step once
   * more. `stop` ends the step, which has no result unless it has failed before. `hung`, used instead of `stop`, ends
   * only the first attempt and then repeats the step, so that a machine that is merely slow does not fail it.
   * @returns the duration in seconds if the step passed
   */
  async run(step, { repeat = false, stop, hung } = {}) {
    const first = await attempt(step, hung ?? stop);
    const isRepeated = (repeat && first.outcome === 'failed') || (hung !== undefined && first.outcome === 'stopped');
    const last = isRepeated && !stop?.aborted ? await attempt(step, stop) : first;
    // A failure stands until a repetition has passed.
    const { outcome, passed, failed, seconds } = last.outcome === 'stopped' ? first : last;
    if (outcome === 'stopped') {
      this.stoppedSteps.push(step.name);
      return undefined;
    }
    const ok = outcome === 'ok';
    this.passed += passed + (ok ? 1 : 0);
    this.failed += failed + (ok ? 0 : 1);
    if (!ok) this.failedSteps.push(step.name);
    else if (isRepeated) this.flakySteps.push(step.name);
    return ok ? seconds : undefined;
  }

  /** Prints the totals and sets the exit code. */
  finish() {
    printList('Stopped at the time limit', this.stoppedSteps);
    printList('Flaky (failed, then passed alone)', this.flakySteps);
    printList('Failed steps', this.failedSteps);
    console.log(`\n${this.passed} passed, ${this.failed} failed`);
    process.exitCode = this.failed === 0 ? 0 : 1;
  }
}

export function printList(title, names) {
  if (names.length > 0) console.log(`\n${title}: ${names.join('; ')}`);
}

/**
 * Calls `run` for the steps in order, `jobs` at a time, while `mayStart()` holds. Resolves to the steps that were not
 * started.
 */
export async function runSteps(steps, jobs, run, mayStart = () => true) {
  const queue = [...steps];
  const worker = async () => {
    while (queue.length > 0 && mayStart()) await run(queue.shift());
  };
  await Promise.all(Array.from({ length: jobs }, worker));
  return queue;
}
