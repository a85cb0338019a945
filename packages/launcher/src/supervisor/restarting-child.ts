import { fork, type ChildProcess } from 'node:child_process';
import type { Socket } from 'node:net';
import { BatonError, HostError, textOf, type Lifecycle, type Logger } from '@batonmq/host';
import { quitListeners } from '../diagnostic-report';
import { childExecArgv } from '../heap-headroom';
import { requestStop } from '../shutdown/stop-request';
import { CHILD_EXITED, EarlierExits } from './earlier-exits';
import { SupervisedConnections } from './passed-sockets';
import { INSTANCE, SUPERVISED_PORTS, type SupervisorMessage } from './supervised';

/** Restart backoff for consecutive crashes. The first restart is immediate. */
const RESTART_BACKOFF_MS = [0, 500, 1000, 2000, 5000, 10_000, 30_000];
/** Uptime after which the backoff is reset. */
const STEADY_MS = 30_000;

/** How to start a child process. */
export interface ChildCommand {
  /** Path of the child's script. */
  readonly program: string;
  readonly args: readonly string[];
  /** Variables in addition to those of this process. */
  readonly env?: Readonly<Record<string, string>>;
  /** Distinguishes the child from its siblings, in log lines and in the name of its log file. */
  readonly instance?: string;
  /** A child that has not exited this long after a stop request is killed. Default: no limit. */
  readonly killAfterMs?: number;
}

export interface ChildOptions extends ChildCommand {
  /** The ports whose connections the child takes. */
  readonly ports: readonly number[];
  /** Whether connections must end with a reset even if this process dies together with the child. */
  readonly alwaysResets: boolean;
}

export interface ChildEvents {
  /** Called for every start and restart. */
  forked?(child: ChildProcess): void;
  /** Called when the child starts or stops accepting connections on all ports. */
  serving?(isServing: boolean): void;
  /** Receives the connections that a dead child never got. */
  returned(port: number, socket: Socket): void;
}

/** A child process that takes accepted connections, and is restarted with backoff when it exits. */
export class RestartingChild implements Lifecycle {
  /** Number of restarts so far. */
  restarts = 0;
  /** Whether the current process has completed its startup. */
  isReady = false;
  private readonly listening = new Set<number>();
  private child: ChildProcess | undefined;
  private given: SupervisedConnections | undefined;
  private exited: Promise<void> = Promise.resolve();
  private restartTimer: NodeJS.Timeout | undefined;
  private crashes = 0;
  private readonly exits = new EarlierExits();
  private stopping = false;

  constructor(
    private readonly log: Logger,
    private readonly options: ChildOptions,
    private readonly events: ChildEvents,
  ) {}

  /** Number of open connections of the current process. */
  get connections(): number {
    return this.given?.size ?? 0;
  }

  /**
   * Resolves when the child is ready.
   * @throws HostError CHILD_FAILED, with the child's error as `cause` if it reported one; CHILD_KILLED
   */
  start(): Promise<void> {
    return new Promise((resolve, reject) => this.run(resolve, reject));
  }

  /** Requests a graceful stop, and resolves when the child has exited. */
  async stop(): Promise<void> {
    this.stopping = true;
    clearTimeout(this.restartTimer);
    const { child, options } = this;
    if (child?.pid === undefined) return;
    const timer = options.killAfterMs === undefined ? undefined : setTimeout(() => this.kill(), options.killAfterMs);
    await requestStop(child.pid).catch(() => child.kill());
    await this.exited;
    clearTimeout(timer);
  }

  /** Kills a child that does not respond. It is restarted unless it is being stopped. */
  kill(): void {
    this.log.error({ childPid: this.child?.pid }, 'child process does not respond; killing it');
    this.child?.kill('SIGKILL');
  }

  /** Passes a connection to the child. @returns false if it does not accept connections on this port now */
  give(port: number, socket: Socket): boolean {
    if (this.child?.connected !== true || !this.listening.has(port)) return false;
    this.given?.give(port, socket);
    return true;
  }

  private run(ready: () => void, failed?: (error: Error) => void): void {
    const { program, args, ports, env, instance, alwaysResets } = this.options;
    const startedMs = performance.now();
    const child = fork(program, args, {
      env: {
        ...process.env,
        ...env,
        ...this.exits.environment(),
        [SUPERVISED_PORTS]: ports.join(','),
        [INSTANCE]: instance,
      },
      execArgv: childExecArgv(),
      stdio: ['inherit', 'inherit', 'inherit', 'ipc'],
      serialization: 'advanced',
    });

    const given = new SupervisedConnections(this.log, child, alwaysResets);
    this.child = child;
    this.given = given;
    child.once('spawn', () => given.startHeartbeats());

    let cause: Error | undefined;
    child.on('message', (message: SupervisorMessage | 'ready') => {
      if (message === 'ready') {
        this.isReady = this.child === child;
        return ready();
      }

      given.onMessage(message);
      if (message.failed !== undefined) {
        const { code, text, systemCode } = message.failed;
        cause = new BatonError(code, text, { cause: systemCode && { code: systemCode } });
      }
      if (message.listening === undefined || this.child !== child) return;
      this.listening.add(message.listening);
      if (this.listening.size === ports.length) this.events.serving?.(true);
    });

    // A child that is still starting may have no listener yet, so the signal would end it.
    const passQuit = (): void => void (this.isReady && child.kill('SIGQUIT'));
    quitListeners.add(passQuit);

    this.exited = exitOf(child).then((exit) => {
      quitListeners.delete(passQuit);
      const wasReady = this.isReady;
      this.isReady = false;
      this.child = undefined;
      this.given = undefined;
      this.listening.clear();

      this.events.serving?.(false);
      given.onChildExit((port, socket) => this.events.returned(port, socket));
      if (!wasReady && failed !== undefined) failed(startupError(exit, cause));
      else if (!this.stopping) this.restart(exit, performance.now() - startedMs);
    });

    this.events.forked?.(child);
  }

  private restart(exit: Exit, uptimeMs: number): void {
    if (uptimeMs > STEADY_MS) this.crashes = 0;
    const pauseMs = RESTART_BACKOFF_MS[Math.min(this.crashes, RESTART_BACKOFF_MS.length - 1)] as number;
    this.crashes += 1;
    this.log.error({ ...exit, pauseMs }, CHILD_EXITED);
    this.exits.add(String(exit.signal ?? exit.code));
    this.restartTimer = setTimeout(() => {
      this.restarts += 1;
      try {
        this.run(() => this.log.info({}, 'child process restarted'));
      } catch (error) {
        // `fork` throws some errors, such as ENOMEM. They must not end this process and its other children.
        this.restart({ code: null, signal: null, error: textOf(error) }, 0);
      }
    }, pauseMs);
  }
}

interface Exit {
  readonly code: number | null;
  readonly signal: string | null;
  /** Why the process could not be created. */
  readonly error?: string;
}

/** A process that could not be created, for lack of memory or descriptors, has no `exit` event. */
const exitOf = (child: ChildProcess): Promise<Exit> =>
  new Promise((resolve) => {
    child.once('exit', (code, signal) => resolve({ code, signal }));
    child.on('error', (error) => {
      if (child.pid === undefined) resolve({ code: null, signal: null, error: textOf(error) });
    });
  });

function startupError({ code, signal, error }: Exit, cause: Error | undefined): HostError {
  const text = error ?? `the program ended with ${signal ?? `code ${code}`} before it was ready`;
  return new HostError(code === null ? 'CHILD_KILLED' : 'CHILD_FAILED', text, { cause });
}
