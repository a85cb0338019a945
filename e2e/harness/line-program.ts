import { createInterface } from 'node:readline';
import { within } from './deadline';
import { TestProcess } from './test-process';

/** One line of a program's standard output. */
export interface ProgramEvent {
  readonly event: string;
  readonly [field: string]: unknown;
}

export interface LineProgramOptions {
  /** Used in error messages. */
  readonly name: string;
  readonly command: string;
  readonly args: readonly string[];
  readonly env?: NodeJS.ProcessEnv;
  readonly cwd?: string;
  readonly onEvent?: (event: ProgramEvent) => void;
}

const ERROR_TAIL_CHARS = 4000;

/**
 * A child process that writes JSON lines and exits when its standard input closes, so it cannot outlive this process.
 */
export class LineProgram {
  private readonly program: TestProcess;
  private readonly waiting = new Map<string, (event: ProgramEvent) => void>();
  private readonly seen = new Map<string, ProgramEvent>();
  private readonly ended: Promise<string>;
  private errorTail = '';

  constructor(private readonly options: LineProgramOptions) {
    const { command, args, cwd, env } = options;
    const onOutput = (text: string, stream: string): void => {
      if (stream === 'stderr') this.errorTail = (this.errorTail + text).slice(-ERROR_TAIL_CHARS);
    };
    const program = new TestProcess([command, ...args], { cwd, env, hasInput: true, onOutput });
    this.program = program;
    createInterface({ input: program.child.stdout! }).on('line', (line) => this.onLine(line));
    this.ended = program.closed.then(
      (code) => program.startError?.message ?? program.child.signalCode ?? `exit code ${code}`,
    );
  }

  get pid(): number | undefined {
    return this.program.pid;
  }

  /** Returns the first event with this name, past or future. Rejects on timeout or if the program exits first. */
  async first(name: string, limitMs: number): Promise<ProgramEvent> {
    const known = this.seen.get(name);
    if (known !== undefined) return known;
    const comes = new Promise<ProgramEvent>((resolve) => this.waiting.set(name, resolve));
    const endsBefore = this.ended.then((how) => {
      const last = this.seen.get(name);
      if (last !== undefined) return last;
      throw new Error(`${this.options.name} ended (${how}) without "${name}":\n${this.errorTail}`);
    });
    return within(limitMs, `"${name}" of ${this.options.name}`, Promise.race([comes, endsBefore]));
  }

  /** Awaits something that depends on this program. Rejects as soon as the program exits, with its last errors. */
  whileRunning<T>(work: Promise<T>): Promise<T> {
    const exits = this.ended.then((how) => {
      throw new Error(`${this.options.name} ended (${how}):\n${this.errorTail}`);
    });
    return Promise.race([work, exits]);
  }

  /** Writes a line to its standard input, and resolves with the next event of that name. */
  async invoke(line: string, name: string, limitMs: number): Promise<ProgramEvent> {
    this.seen.delete(name);
    this.program.child.stdin?.write(`${line}\n`);
    return this.first(name, limitMs);
  }

  /** Closes standard input and waits for a clean exit. On timeout, kills the program and throws. */
  async stop(limitMs = 20_000): Promise<void> {
    this.program.child.stdin?.end();
    try {
      const how = await within(limitMs, `end of ${this.options.name}`, this.ended);
      if (how !== 'exit code 0') throw new Error(`${this.options.name} ended with ${how}:\n${this.errorTail}`);
    } finally {
      this.kill();
    }
  }

  /** Resolves on exit with the signal name or `exit code N`. */
  end(): Promise<string> {
    return this.ended;
  }

  /** Kills the program if it is running. */
  kill(): void {
    this.program.signal('SIGKILL');
  }

  private onLine(line: string): void {
    let event: ProgramEvent;
    try {
      event = JSON.parse(line) as ProgramEvent;
    } catch {
      this.errorTail = `${this.errorTail}${line}\n`.slice(-ERROR_TAIL_CHARS);
      return;
    }
    if (!this.seen.has(event.event)) this.seen.set(event.event, event);
    try {
      this.options.onEvent?.(event);
    } catch (error) {
      this.errorTail += `\nits line ${line} was rejected: ${String(error)}`;
      this.kill(); // pending waits reject with the error tail
      return;
    }
    this.waiting.get(event.event)?.(event);
  }
}
