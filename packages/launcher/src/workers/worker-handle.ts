import type { ChildProcess } from 'node:child_process';
import type { Socket } from 'node:net';
import { BatonError, type Logger } from '@batonmq/host';
import { RestartingChild, type ChildCommand } from '../supervisor/restarting-child';
import { IpcCalls } from './ipc-calls';
import { WORKER_INDEX, type PoolMethods, type WorkerMethods } from './worker';
import type { MetricSnapshot } from './worker-metrics';

const POLL_EVERY_MS = 1000;
export const POLL_TIMEOUT_MS = 3000;
/** About a minute. Polls are counted rather than timed, so that a pause of this process kills no worker. */
const MAX_MISSED_POLLS = 15;

type Calls = IpcCalls<WorkerMethods, PoolMethods>;

/** One worker as its supervisor sees it. It is polled for its metrics, which also detects a blocked event loop. */
export class WorkerHandle {
  readonly process: RestartingChild;
  /** From the latest poll; empty while the worker is down. */
  metrics: readonly MetricSnapshot[] = [];
  /** The worker is finishing its requests, and would close any new connection. */
  isStopping = false;
  private calls: Calls | undefined;
  private missedPolls = 0;

  constructor(
    log: Logger,
    readonly index: number,
    command: ChildCommand & { readonly ports: readonly number[] },
    private readonly pool: Omit<PoolMethods, 'stopping'>,
    returned: (port: number, socket: Socket) => void,
  ) {
    const instance = `worker${index}`;
    this.process = new RestartingChild(
      log.child({ instance }),
      // A reset would discard the last responses on a connection that the worker closes.
      { ...command, instance, env: { [WORKER_INDEX]: String(index) }, alwaysResets: false },
      { returned, forked: (child) => this.watch(child) },
    );
  }

  /** Whether the worker has started and is not stopping. */
  get isServing(): boolean {
    return this.process.isReady && !this.isStopping;
  }

  /** Whether the worker is serving and has responded to the latest poll. */
  get isUp(): boolean {
    return this.isServing && this.missedPolls === 0;
  }

  /** @throws BatonError WORKER_CALL_FAILED */
  readonly call: Calls['call'] = (method, argument, timeoutMs) =>
    this.calls !== undefined && this.isUp
      ? this.calls.call(method, argument, timeoutMs)
      : Promise.reject(new BatonError('WORKER_CALL_FAILED', `worker ${this.index} does not respond`));

  private watch(child: ChildProcess): void {
    const stopping = (): void => {
      if (this.calls === calls) this.isStopping = true;
    };
    const calls: Calls = new IpcCalls<WorkerMethods, PoolMethods>(child, { ...this.pool, stopping });
    this.calls = calls;

    let timer: NodeJS.Timeout | undefined;
    const poll = async (): Promise<void> => {
      const metrics = await calls.call('metrics', undefined, POLL_TIMEOUT_MS).catch(() => undefined);
      if (this.calls !== calls) return;
      this.metrics = metrics ?? [];
      this.missedPolls = metrics === undefined ? this.missedPolls + 1 : 0;
      if (this.missedPolls === MAX_MISSED_POLLS) this.process.kill();
      else timer = setTimeout(() => void poll(), POLL_EVERY_MS);
    };

    child.on('message', (message) => message === 'ready' && void poll());
    child.once('exit', () => {
      clearTimeout(timer);
      this.calls = undefined;
      this.metrics = [];
      this.missedPolls = 0;
      this.isStopping = false;
      calls.close();
    });
  }
}
