import { spawn, type ChildProcess } from 'node:child_process';
import { closeSync, openSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { eventually, within } from './deadline';

const LIMIT_MS = 60_000;
const TAIL_LINES = 15;

/** The built command of a package, such as `mqbroker` or `batonmq`. */
export function cliOf(name: string): string {
  const manifest = require.resolve(`${name === 'batonmq' ? '' : '@batonmq/'}${name}/package.json`);
  return join(dirname(manifest), 'dist', 'cli.js');
}

export interface TestProcessOptions {
  readonly cwd?: string | undefined;
  /** Replaces the environment of this process. */
  readonly env?: NodeJS.ProcessEnv | undefined;
  /** Appends the output to this file, instead of keeping it in memory. */
  readonly logFile?: string;
  /** Receives the output, instead of keeping it in memory. */
  readonly onOutput?: (text: string, stream: 'stdout' | 'stderr') => void;
  /** Makes standard input a pipe. By default it is empty. */
  readonly hasInput?: boolean;
  /** Opens the channel on which our servers report that they are ready. They exit when it closes. */
  readonly ipc?: boolean;
}

/** A running program. The suites start every process through this class, or through the published `LocalCluster`. */
export class TestProcess {
  readonly child: ChildProcess;
  /** The exit code; null after a signal, or if the program could not be started. */
  readonly exited: Promise<number | null>;
  /** Like `exited`, but also waits for the end of the output, which the program's own children can keep open. */
  readonly closed: Promise<number | null>;
  /** Why the program could not be started. */
  startError: Error | undefined;
  stdout = '';
  stderr = '';
  private interleaved = '';
  private readonly name: string;
  private readonly reportedReady: Promise<true>;

  constructor(
    [program = '', ...args]: readonly string[],
    private readonly options: TestProcessOptions = {},
  ) {
    const { cwd, env = process.env, logFile, hasInput, ipc } = options;
    const output = logFile === undefined ? 'pipe' : openSync(logFile, 'a');
    const channel = ipc ? (['ipc'] as const) : [];
    const child = spawn(program, args, { cwd, env, stdio: [hasInput ? 'pipe' : 'ignore', output, output, ...channel] });
    if (output !== 'pipe') closeSync(output);
    this.child = child;
    this.name = [program, ...args].join(' ').slice(0, 200);
    child.on('error', (error) => {
      this.startError ??= error;
      return this.startError;
    });
    // A write fails if the program has exited, which the caller learns from `exited`.
    child.stdin?.on('error', () => {});
    for (const stream of ['stdout', 'stderr'] as const) {
      child[stream]?.setEncoding('utf8').on('data', (text: string) => this.receive(text, stream));
    }
    const codeAt = (event: 'exit' | 'close') =>
      new Promise<number | null>((resolve) => child.once(event, resolve).once('error', () => resolve(null)));
    this.exited = codeAt('exit');
    this.closed = codeAt('close');
    this.reportedReady = new Promise((resolve) => child.once('message', () => resolve(true)));
  }

  /** Runs the built command of a package; see {@link cliOf}. */
  static ours(name: string, args: readonly string[], options?: TestProcessOptions): TestProcess {
    return new TestProcess([process.execPath, cliOf(name), ...args], options);
  }

  get pid(): number | undefined {
    return this.child.pid;
  }

  get running(): boolean {
    return this.child.exitCode === null && this.child.signalCode === null;
  }

  /** Both streams so far. */
  get output(): string {
    return this.options.logFile === undefined ? this.interleaved : readFileSync(this.options.logFile, 'utf8');
  }

  /** Resolves to true when the program reports on the `ipc` channel, and to false if it exits first. */
  becomesReady(): Promise<boolean> {
    return within(LIMIT_MS, `${this.name} is up`, Promise.race([this.reportedReady, this.exited.then(() => false)]));
  }

  /**
   * Waits for a text, which may have been printed already.
   * @throws Error with the last lines if the program ends first
   */
  async prints(wanted: RegExp | string): Promise<void> {
    const isPrinted = () => (typeof wanted === 'string' ? this.output.includes(wanted) : wanted.test(this.output));
    await eventually(LIMIT_MS, `${this.name} prints ${wanted}`, () => isPrinted() || !this.running);
    if (isPrinted()) return;
    const code = await within(LIMIT_MS, `the output of ${this.name} ends`, this.closed);
    if (!isPrinted()) throw new Error(`${this.name} exited with ${code}: ${tailOf(this.output)}`);
  }

  /** Sends a signal without waiting for its effect. */
  signal(signal: NodeJS.Signals): void {
    this.child.kill(signal);
  }

  /** Sends a signal if the program is running, and resolves to its exit code. */
  kill(signal: NodeJS.Signals = 'SIGKILL'): Promise<number | null> {
    this.signal(signal);
    return within(LIMIT_MS, `${this.name} ends after ${signal}`, this.exited);
  }

  private receive(text: string, stream: 'stdout' | 'stderr'): void {
    if (this.options.onOutput !== undefined) return this.options.onOutput(text, stream);
    this[stream] += text;
    this.interleaved += text;
  }
}

/** The last lines of a program's output, for an error message. */
export const tailOf = (output: string): string => output.trim().split('\n').slice(-TAIL_LINES).join('\n');
