import { execFile, spawn } from 'node:child_process';
import { setTimeout as sleep } from 'node:timers/promises';
import { promisify } from 'node:util';

/** Only catches hangs. */
const TIMEOUT_MS = 600_000;
const groups = new Set();

/** Resolves to the standard output. Rejects with all output unless the exit code is 0. */
export async function run(command, args, options) {
  const limits = { timeout: TIMEOUT_MS, killSignal: 'SIGKILL', maxBuffer: 1 << 28 };
  const { stdout } = await promisify(execFile)(command, args, { ...options, ...limits }).catch((error) => {
    throw new Error(`${command} ${args.join(' ')}:\n${error.stdout}\n${error.stderr}`, { cause: error });
  });
  return String(stdout);
}

/** Resolves when `condition` does not throw and returns a truthy value. */
export async function until(what, condition) {
  const deadline = performance.now() + TIMEOUT_MS;
  for (let last; ; await sleep(250)) {
    if (performance.now() > deadline) throw new Error(`timed out: ${what}`, { cause: last });
    const result = await condition().catch((error) => {
      last = error;
    });
    if (result) return result;
  }
}

/**
 * Starts a server in its own process group, and waits until its output matches `ready`.
 * @returns a function that kills it with its children; its `interrupt()` is Ctrl-C in the server's terminal
 * @throws with its output if it exits first
 */
export function startServer(command, args, options, ready) {
  const child = spawn(command, args, { ...options, detached: true, stdio: ['ignore', 'pipe', 'pipe'] });
  const closed = new Promise((resolve) => child.once('close', resolve));
  const end = (signal) => {
    try {
      if (groups.delete(kill)) process.kill(-child.pid, signal);
    } catch (error) {
      if (error.code !== 'ESRCH') throw error;
    }
    return closed;
  };
  const kill = Object.assign(() => end('SIGKILL'), { interrupt: () => end('SIGINT') });
  groups.add(kill);
  const timer = setTimeout(kill, TIMEOUT_MS);
  return new Promise((resolve, reject) => {
    let output = '';
    for (const stream of [child.stdout, child.stderr]) {
      stream.on('data', (text) => {
        output += text;
        return ready.test(output) && resolve(kill);
      });
    }
    child.once('error', reject);
    void closed.then((code) => {
      void kill();
      reject(new Error(`${args.join(' ')} exited with ${code}:\n${output}`));
    });
  }).finally(() => clearTimeout(timer));
}

export const killServers = () => Promise.all([...groups].map((kill) => kill()));

// Process groups of their own do not receive the terminal's signals.
process.once('exit', () => void killServers());
for (const signal of ['SIGINT', 'SIGTERM']) process.once(signal, () => process.exit(1));
