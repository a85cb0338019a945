import type { Cancel } from '@batonmq/host';
import { ClientError } from '../errors';
import { messageIdOf, type Buffered } from '../message/buffered';
import { deliveryOf, type Delivery } from '../message/received';
import type { Session } from '../session/session';
import { Spans } from '../telemetry/spans';
import { keyOf } from './message-queue';
import type { HandlerOptions } from './options';

/** The second argument of a handler. */
export interface HandlerContext {
  /**
   * Fires when the handler should give up. Its `reason` is a ClientError: HANDLER_TIMEOUT, QUEUE_LOST, OFFSET_MOVED
   * after an offset reset, or STOPPED when `stopTimeoutMs` has passed. The message then does not count as consumed,
   * even if the handler returns normally.
   */
  readonly signal: AbortSignal;
}

/** What all handler calls of a consumer have in common. */
export interface CallSettings {
  readonly session: Session;
  readonly group: string;
  readonly timeoutMs: number;
  readonly slowMs: number;
  readonly spans: Spans | undefined;
}

export const DEFAULT_HANDLER_TIMEOUT_MS = 15 * 60_000;
const RECHECK_MS = 10_000;
/** How long a handler may take to return after an operator has skipped its messages. */
const SKIP_GRACE_MS = 10_000;

export function callSettingsOf(session: Session, options: HandlerOptions & { readonly group: string }): CallSettings {
  const { group, telemetry, handlerTimeoutMs: timeoutMs = DEFAULT_HANDLER_TIMEOUT_MS } = options;
  const slowMs = options.slowHandlerMs ?? Math.min(30_000, timeoutMs / 2);
  return { session, group, timeoutMs, slowMs, spans: telemetry && new Spans(telemetry, session.clientId) };
}

/**
 * `signal` is an own property, so that a spread copies it. All instances share its getter, because an object literal
 * with a getter is slow to create.
 */
class LazyContext implements HandlerContext {
  static readonly #signal = {
    enumerable: true,
    get(this: LazyContext): AbortSignal {
      return this.#call.signal();
    },
  };

  declare readonly signal: AbortSignal;
  readonly #call: HandlerCall;

  constructor(call: HandlerCall) {
    this.#call = call;
    Object.defineProperty(this, 'signal', LazyContext.#signal);
  }
}

/** One call of application code, with its signal, its timeout and the warnings before that. */
export class HandlerCall<Extra extends object = object> {
  /** Created on first use, because a signal costs more than the rest of a delivery. */
  private controller: AbortController | undefined;
  private abortReason: ClientError | undefined;
  /** The result of a handler that has timed out. */
  private lateResult: Promise<unknown> | undefined;
  private cancelTimer: Cancel | undefined;
  /** Ends `run` although the handler has not returned. */
  private expire: ((error: ClientError) => void) | undefined;
  private isGivenUp = false;
  private endWait: (() => void) | undefined;

  /** @param messages at least one */
  constructor(
    private readonly settings: CallSettings,
    readonly messages: readonly Buffered<Extra>[],
  ) {}

  get hasTimedOut(): boolean {
    return this.lateResult !== undefined;
  }

  /**
   * Whether the call counts neither as a success nor as a failure, because its messages were taken away. A handler that
   * has seen its signal may have returned early, so a commit could lose the message. The result of a handler that never
   * read the signal is genuine, and to use it avoids a duplicate.
   */
  get isAbandoned(): boolean {
    const isTakenAway = this.abortReason !== undefined && this.abortReason.code !== 'HANDLER_TIMEOUT';
    return isTakenAway && (this.controller !== undefined || this.hasTimedOut);
  }

  /**
   * Calls the handler with deliveries of its own.
   * @throws what the handler throws; ClientError HANDLER_TIMEOUT, while the handler may still be running
   */
  run(handler: (deliveries: (Delivery & Extra)[], context: HandlerContext) => unknown): Promise<unknown> {
    const { spans, group } = this.settings;
    const deliveries = this.messages.map(deliveryOf);
    const handle = (context: HandlerContext): unknown => handler(deliveries, context);
    if (spans === undefined) return this.withTimeout(handle);
    return spans.process(group, deliveries, () => this.withTimeout(handle));
  }

  /** Like `run`, but without deliveries and a span. */
  withTimeout<R>(handler: (context: HandlerContext) => R | PromiseLike<R>): Promise<R> {
    return new Promise((resolve, reject) => {
      const returned = handler(new LazyContext(this));
      if (typeof (returned as PromiseLike<R> | undefined)?.then !== 'function') return resolve(returned);
      const result = Promise.resolve(returned).then(resolve, reject);
      void result.then(() => this.cancelTimer?.());
      const expire = (error: ClientError): void => {
        this.countUntilReturned(result);
        reject(error);
        this.abort(error);
      };
      this.expire = expire;
      this.watch(0, this.settings.slowMs, expire);
    });
  }

  /** Fires the signal. Only the first reason counts. */
  abort(reason: ClientError): void {
    this.abortReason ??= reason;
    this.controller?.abort(this.abortReason);
  }

  /**
   * Fires the signal. If the reset skips all messages of the call, a handler that ignores the signal soon loses its
   * slot and no longer holds up an ordered queue: skipping is the operator's way past a handler that hangs.
   */
  followReset(offset: number, reason: ClientError): void {
    this.abort(reason);
    if (this.messages.some(({ queueOffset }) => queueOffset >= offset)) return;
    const { session } = this.settings;
    void session.pause(SKIP_GRACE_MS).then(() => {
      if (session.stopped) return;
      this.isGivenUp = true;
      this.cancelTimer?.();
      if (!this.hasTimedOut) this.expire?.(reason);
      this.endWait?.();
    });
  }

  /** After a timeout, waits until the handler has returned or its messages are skipped, and reports the wait. */
  async waitForReturn(): Promise<void> {
    if (this.isGivenUp) return;
    const { session } = this.settings;
    const returned = new Promise<unknown>((resolve) => {
      this.endWait = () => resolve(undefined);
      void Promise.resolve(this.lateResult).then(resolve);
    });
    const cancel = session.host.timers.every(RECHECK_MS, () =>
      this.warn('has timed out but not returned, and later messages wait for it to keep their order'),
    );
    await session.within(Infinity, returned);
    cancel();
  }

  signal(): AbortSignal {
    this.controller ??= new AbortController();
    if (this.abortReason !== undefined) this.controller.abort(this.abortReason);
    return this.controller.signal;
  }

  private countUntilReturned(result: Promise<void>): void {
    const { session } = this.settings;
    session.timedOutHandlers += 1;
    this.lateResult = result.then(() => {
      session.timedOutHandlers -= 1;
    });
  }

  /** Sets one timer, for the next warning or for the timeout. The times count from the start of the call. */
  private watch(elapsedMs: number, warningMs: number, onTimeout: (error: ClientError) => void): void {
    const { session, timeoutMs } = this.settings;
    const dueMs = Math.min(warningMs, timeoutMs);
    if (dueMs === Infinity) return;
    this.cancelTimer = session.host.timers.after(dueMs - elapsedMs, () => {
      if (session.stopped) return;
      if (dueMs === timeoutMs) {
        return onTimeout(new ClientError('HANDLER_TIMEOUT', `the handler did not finish within ${timeoutMs} ms`));
      }
      this.warn(`has been running for ${dueMs} ms; handlerTimeoutMs is ${timeoutMs}`);
      this.watch(dueMs, dueMs + RECHECK_MS, onTimeout);
    });
  }

  private warn(state: string): void {
    const message = this.messages[0] as Buffered;
    const text = `the handler of message ${messageIdOf(message)} in ${keyOf(message)} ${state}`;
    const hint = 'pass its signal to the calls that it awaits';
    this.settings.session.events.warn(keyOf(message), new ClientError('HANDLER_SLOW', text, { hint }));
  }
}
