import type { Cancel } from '@batonmq/host';
import { InFlight } from '@batonmq/host/internals';
import * as v from 'valibot';
import { ClientError } from '../errors';
import { validate } from '../validation';
import type { ClientEvents, Listener } from './events';
import type { ClientOptions } from './options';
import { Session } from './session';
import type { ClientStatus } from './status';

const STATUS_TIMEOUT_MS = 2000;
const eventName = v.picklist(['error', 'warning', 'connect', 'disconnect', 'rebalance', 'deadLetter', 'evicted']);

/** The life cycle and events of producers and consumers. */
export abstract class Client<Event extends keyof ClientEvents = 'error' | 'warning' | 'connect' | 'disconnect'> {
  /** @internal */
  protected readonly session: Session;
  protected readonly stopTimeoutMs: number;
  /**
   * Calls that have not settled. They keep the process alive.
   * @internal
   */
  protected readonly pending = new InFlight<Promise<unknown>>();
  private releaseProcess: Cancel | undefined;
  private startup: Promise<void> | undefined;
  private stopping: Promise<void> | undefined;

  protected constructor(options: ClientOptions, schema: v.GenericSchema) {
    validate('options', schema, options);
    this.session = new Session(options);
    this.stopTimeoutMs = options.stopTimeoutMs ?? 10_000;
  }

  // TypeScript can call a generic method on a union of clients only if its type parameter is the same in all of them.

  /** Adds an event listener; see {@link ClientEvents}. */
  on<E extends keyof ClientEvents>(event: E & Event, listener: Listener<E>): this {
    return this.listen<E>(event, listener, 'always');
  }

  /** Adds a listener for the next event only. */
  once<E extends keyof ClientEvents>(event: E & Event, listener: Listener<E>): this {
    return this.listen<E>(event, listener, 'once');
  }

  /** Removes an event listener. */
  off<E extends keyof ClientEvents>(event: E & Event, listener: Listener<E>): this {
    this.session.events.listenersOf<E>(event).delete(listener);
    return this;
  }

  /** The same as `off`. The function `once` of `node:events` calls it. */
  removeListener<E extends keyof ClientEvents>(event: E & Event, listener: Listener<E>): this {
    return this.off<E>(event, listener);
  }

  /**
   * Checks whether the client can work now, for a readiness probe: it has not been stopped, and each of its topics has
   * a master that responds. A producer's topics are those that it has registered or sent to. Consumers other than
   * `SimpleConsumer` must also have been started. Takes at most 2 s, and never rejects.
   */
  async status(): Promise<ClientStatus> {
    const { session } = this;
    const found = this.isStopping ? [] : await this.track(() => session.within(STATUS_TIMEOUT_MS, this.findProblems()));
    const problems = this.isStopping
      ? ['the client is stopped']
      : (found ?? [`the cluster did not respond within ${STATUS_TIMEOUT_MS} ms`]);
    const warnings = session.events.recentWarnings().map(({ code, message }) => ({ code, message }));
    return { ready: problems.length === 0, problems, warnings, timedOutHandlers: session.timedOutHandlers };
  }

  /**
   * Accepts no new work, waits up to `stopTimeoutMs` for pending work, commits offsets and closes all connections.
   * Calls that are still pending then reject with STOPPED. Idempotent; a stopped client cannot be restarted.
   */
  stop(): Promise<void> {
    if (this.stopping !== undefined) return this.stopping;
    const release = this.session.host.keepAlive?.();
    this.stopping = this.drain().finally(() => {
      release?.();
      this.releaseProcess?.();
      return this.session.stop();
    });
    return this.stopping;
  }

  /** Calls `stop` at the end of an `await using` block. */
  [Symbol.asyncDispose](): Promise<void> {
    return this.stop();
  }

  private listen<E extends keyof ClientEvents>(event: E, listener: Listener<E>, repetition: 'once' | 'always'): this {
    validate('event', eventName, event);
    validate('listener', v.function(), listener);
    this.session.events.listenersOf(event).set(listener, repetition);
    return this;
  }

  /** The `problems` of `status`. Never rejects. */
  protected abstract findProblems(): Promise<string[]>;

  /** Finishes pending work, while the connections are still open. */
  protected abstract drain(): Promise<void>;

  protected get isStopping(): boolean {
    return this.stopping !== undefined;
  }

  /**
   * Calls `begin` only the first time, and stops the client if it fails.
   * @internal
   */
  protected async startOnce(begin: () => Promise<void>): Promise<void> {
    try {
      await this.track(() => {
        this.startup ??= begin();
        return this.startup;
      });
    } catch (error) {
      await this.stop();
      throw error;
    }
  }

  /** Runs a public call, or rejects with STOPPED. */
  protected track<T>(call: () => Promise<T>): Promise<T> {
    if (this.isStopping) {
      return Promise.reject(new ClientError('STOPPED', 'this client is stopped', { hint: 'create a new one' }));
    }
    const result = call();
    if (this.pending.size === 0) this.releaseProcess = this.session.host.keepAlive?.();
    const id = this.pending.add(result);
    // A new promise, so that a rejection that the caller ignores is still reported as unhandled.
    return result.finally(() => {
      void this.pending.take(id);
      if (this.pending.size === 0) this.releaseProcess?.();
    });
  }
}
