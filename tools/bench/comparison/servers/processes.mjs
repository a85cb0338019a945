import { spawn } from 'node:child_process';
import { closeSync, mkdirSync, openSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { processTreeOf } from '../../capacity/usage.mjs';
import { Connection } from '../loads/connection.mjs';

export const HOST = '127.0.0.1';
const POLL_MS = 200;

const isRunning = (child) => child.pid !== undefined && child.exitCode === null && child.signalCode === null;

export const propertiesText = (properties) =>
  Object.entries(properties)
    .map(([key, value]) => `${key}=${value}\n`)
    .join('');

export function signalTree(root, signal) {
  for (const pid of processTreeOf(root)) process.kill(pid, signal);
}

/** The server processes of one side, with their descendants. Each has a name, and a home directory of that name. */
export class Processes {
  /** What `until` is waiting for, to explain a timeout. */
  waitingFor;
  #all = new Map();
  #isClosed = false;
  #killAll = () => this.signal('SIGKILL');

  constructor(directory) {
    this.directory = directory;
    // A suspended process would not notice the end of this one.
    process.on('exit', this.#killAll);
  }

  homeOf(name) {
    const home = join(this.directory, name);
    mkdirSync(home, { recursive: true });
    return home;
  }

  /** Writes a file into a home directory. @returns its path */
  write(name, file, text) {
    const path = join(this.homeOf(name), file);
    writeFileSync(path, text);
    return path;
  }

  /** @returns its pid */
  start(name, commandLine) {
    this.check();
    const [command, ...args] = commandLine.map(String);
    const home = this.homeOf(name);
    const log = join(home, 'output.txt');
    const out = openSync(log, 'a');
    const env = { ...process.env, HOME: home, ROCKETMQ_HOME: home };
    const child = spawn(command, args, { cwd: home, env, stdio: ['ignore', out, out] });
    closeSync(out);
    const exited = new Promise((resolve) => child.once('exit', resolve).once('error', resolve));
    this.#all.set(child.pid, { child, log, exited });
    return child.pid;
  }

  async kill(pid) {
    const { exited } = this.#all.get(pid);
    this.#all.delete(pid);
    signalTree(pid, 'SIGKILL');
    await exited;
  }

  /** @throws Error after `close`, or with the end of its output if a process has exited */
  check() {
    if (this.#isClosed) throw new Error('the servers have been stopped');
    const ended = [...this.#all.values()].find(({ child }) => !isRunning(child));
    if (ended) throw new Error(`a server has exited; ${ended.log}:\n${readFileSync(ended.log, 'utf8').slice(-1500)}`);
  }

  /** Polls until `holds` resolves to something truthy, and returns that. The session limits the time. */
  async until(what, holds, pollMs = POLL_MS) {
    for (this.waitingFor = what; ; await sleep(pollMs)) {
      this.check();
      const value = await holds().catch((error) => {
        this.waitingFor = `${what} (${error.message})`;
      });
      if (!value) continue;
      this.waitingFor = undefined;
      return value;
    }
  }

  async untilListening(address) {
    const connection = await this.until(`${address} listens`, () => Connection.open(address));
    connection.close();
  }

  untilPrinted(pid, text) {
    return this.until(`a server prints "${text}"`, async () => readFileSync(this.#all.get(pid).log).includes(text));
  }

  signal(name) {
    for (const { child } of this.#all.values()) if (isRunning(child)) signalTree(child.pid, name);
  }

  async close() {
    this.#isClosed = true;
    this.#killAll();
    process.off('exit', this.#killAll);
    await Promise.all([...this.#all.values()].map(({ exited }) => exited));
  }
}
