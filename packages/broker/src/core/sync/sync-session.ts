import { Scope, errorFields, type Cancel, type Host } from '@batonmq/host';
import { Backoff, TaskScheduler, type Steps } from '@batonmq/host/internals';
import {
  RequestRejected,
  ResponseCode,
  type ExtFields,
  type RemotingClient,
  type RemotingCommand,
} from '@batonmq/remoting';

const TIMEOUT_MS = 5000;
/** A slave can learn of an election before the new master does, so it retries quickly, with exponential backoff. */
const RETRY_MS = { min: 20, max: 500 };
const WARN_EVERY_FAILURES = 30;
/** From a master that is overloaded or restarting. They do not mean that it lacks a feature. */
const TEMPORARY_CODES: readonly number[] = [ResponseCode.SERVICE_NOT_AVAILABLE, ResponseCode.SYSTEM_BUSY];

/** A slave's requests to one master. Once it is closed, every step throws, so late responses change nothing. */
export class SyncSession {
  private readonly scope: Scope;
  private readonly running = new Set<string>();
  private readonly scheduler: TaskScheduler;

  constructor(
    private readonly host: Pick<Host, 'timers' | 'log'>,
    private readonly client: Pick<RemotingClient, 'invoke'>,
    readonly master: string,
  ) {
    this.scope = new Scope(host, `following ${master}`);
    this.scheduler = new TaskScheduler(host.timers);
  }

  get isClosed(): boolean {
    return this.scope.hasEnded;
  }

  close(): void {
    this.scope.end();
  }

  checkOpen(): void {
    this.scope.throwIfEnded();
  }

  /** @throws RequestRejected unless the master responds with success */
  async fetch(code: number, header: ExtFields = {}): Promise<RemotingCommand> {
    const response = await this.client.invoke(this.master, { code, header }, TIMEOUT_MS);
    this.checkOpen();
    if (response.code === ResponseCode.SUCCESS) return response;
    throw new RequestRejected(response.code, `request ${code} failed with ${response.code}: ${response.remark ?? ''}`);
  }

  /** Like `fetch`, but undefined after a lasting rejection: the master may lack the feature, or have it disabled. */
  async fetchOptional(code: number): Promise<RemotingCommand | undefined> {
    try {
      return await this.fetch(code);
    } catch (error) {
      if (error instanceof RequestRejected && !TEMPORARY_CODES.includes(error.responseCode)) return undefined;
      throw error;
    }
  }

  /** Waits for an event. @param subscribe gets the function to call then, and returns one that unsubscribes */
  async until(subscribe: (done: () => void) => Cancel): Promise<void> {
    const waiting = this.scope.child('waiting');
    try {
      await waiting.wait(new Promise<void>((resolve) => void waiting.onEnd(subscribe(resolve))));
    } finally {
      waiting.end();
    }
  }

  /** Runs long work across event-loop ticks. */
  async run(steps: Steps<void>): Promise<void> {
    if (steps.next().done !== true) await this.scheduler.run(steps, () => !this.isClosed);
    this.checkOpen();
  }

  /**
   * Runs `task` until the session closes, with backoff after failures. Does nothing if `name` is already running.
   * @param task resolves with the milliseconds until its next run
   */
  repeat(name: string, task: () => Promise<number>): void {
    if (this.running.has(name)) return;
    const { host, master } = this;
    let failures = 0;
    const run = async (): Promise<void> => {
      let delayMs: number;
      try {
        delayMs = await task();
        failures = 0;
      } catch (error) {
        delayMs = Backoff.after(failures, RETRY_MS);
        failures += 1;
        const level = failures % WARN_EVERY_FAILURES === 0 ? 'warn' : 'debug';
        host.log[level]({ master, name, ...errorFields(error) }, 'failed to sync from master; retrying');
      }
      this.scope.timers.after(delayMs, () => void run());
    };
    this.running.add(name);
    void run();
  }
}
