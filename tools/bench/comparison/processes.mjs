import { spawn } from 'node:child_process';
import { closeSync, openSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { anonymousMbOf, cpuMsOf, processTreeOf, sum } from '../capacity/usage.mjs';

const LIMIT_MS = 240_000;
const POLL_MS = 100;

const isRunning = (child) => child.pid !== undefined && child.exitCode === null && child.signalCode === null;

/** The server processes of one side, with their descendants. */
export class Processes {
  #all = [];
  #killAll = () => this.signal('SIGKILL');

  constructor() {
    // A suspended process would not notice the end of this one.
    process.on('exit', this.#killAll);
  }

  /** @returns its pid */
  start(directory, [command, ...args]) {
    const log = join(directory, 'output.txt');
    const out = openSync(log, 'a');
    const env = { ...process.env, HOME: directory, ROCKETMQ_HOME: directory };
    const child = spawn(command, args, { cwd: directory, env, stdio: ['ignore', out, out] });
    closeSync(out);
    const exited = new Promise((resolve) => child.once('exit', resolve).once('error', resolve));
    this.#all.push({ child, log, exited });
    return child.pid;
  }

  /** @throws Error with the end of its output if a process has exited */
  check() {
    const ended = this.#all.find(({ child }) => !isRunning(child));
    if (ended) throw new Error(`a server has exited; ${ended.log}:\n${readFileSync(ended.log, 'utf8').slice(-1500)}`);
  }

  /** Polls until `holds` resolves to something truthy, and returns that. */
  async until(what, holds) {
    let problem = '';
    for (const end = performance.now() + LIMIT_MS; performance.now() < end; await sleep(POLL_MS)) {
      this.check();
      const value = await holds().catch((error) => void (problem = `: ${error.message}`));
      if (value) return value;
    }
    throw new Error(`not within ${LIMIT_MS} ms: ${what}${problem}`);
  }

  signal(name) {
    const pids = this.#all.flatMap(({ child }) => (isRunning(child) ? processTreeOf(child.pid) : []));
    for (const pid of pids) process.kill(pid, name);
  }

  async close() {
    this.#killAll();
    process.off('exit', this.#killAll);
    await Promise.all(this.#all.map(({ exited }) => exited));
  }
}

export const cpuMsOfTrees = (pids) => sum(pids.flatMap(processTreeOf).map(cpuMsOf));
export const memoryMbOfTree = (pid) => sum(processTreeOf(pid).map(anonymousMbOf));
