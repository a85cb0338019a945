// Runs a shell command, and keeps suspending all of its processes, as a busy machine does now and then:
//   node tools/ci/with-pauses.mjs [--run-ms 1000] [--pause-ms 1200] [--command 'npm test']
// No test may fail because of that. Exits with the command's code. Needs POSIX signals and `ps`.
//   --run-ms N    the mean time between two pauses
//   --pause-ms N  the length of each pause
import { execFileSync, spawn } from 'node:child_process';
import { setTimeout as sleep } from 'node:timers/promises';
import { optionsOf } from '../support/options.mjs';

const options = optionsOf(import.meta.url, {
  'run-ms': { type: 'string', default: '1000' },
  'pause-ms': { type: 'string', default: '1200' },
  command: { type: 'string', default: 'npm test' },
});

function durationOf(name) {
  const ms = Number(options[name]);
  if (!(ms > 0)) throw new Error(`--${name}: expected a number above 0, found "${options[name]}"`);
  return ms;
}

const runMs = durationOf('run-ms');
const pauseMs = durationOf('pause-ms');
if (process.platform === 'win32') throw new Error('expected Linux or macOS: Windows has no signal for a pause');

// The command leads a process group of its own, so that one signal reaches its processes but not this one.
const child = spawn(options.command, { shell: true, stdio: 'inherit', detached: true });
let pauses = 0;
let pausedGroups = [];

/** The process groups of the command and its descendants. A server that a test starts has a group of its own. */
function listGroups() {
  const lines = execFileSync('ps', ['-A', '-o', 'pid=', '-o', 'ppid=', '-o', 'pgid='], { encoding: 'utf8' });
  const processes = lines.match(/^.+$/gm).map((line) => line.match(/\d+/g).map(Number));
  const descendants = new Map([[child.pid, child.pid]]);
  for (const [parent] of descendants) {
    for (const [pid, ppid, group] of processes) if (ppid === parent) descendants.set(pid, group);
  }
  return [...new Set(descendants.values())];
}

function signalGroups(groups, signal) {
  for (const group of groups) {
    try {
      process.kill(-group, signal);
    } catch (error) {
      // Its processes may have ended just now.
      if (error.code !== 'ESRCH') throw error;
    }
  }
}

process.on('exit', () => signalGroups(pausedGroups, 'SIGCONT'));
for (const signal of ['SIGINT', 'SIGTERM']) process.on(signal, () => signalGroups([child.pid], signal));
child.on('exit', (code) => {
  console.log(`Paused ${pauses} times for ${pauseMs} ms.`);
  process.exit(code ?? 1);
});

for (;;) {
  // A fixed period could keep missing the sensitive moment of a test.
  await sleep(runMs * (0.5 + Math.random()));
  pausedGroups = listGroups();
  signalGroups(pausedGroups, 'SIGSTOP');
  pauses += 1;
  await sleep(pauseMs);
  signalGroups(pausedGroups, 'SIGCONT');
  pausedGroups = [];
}
