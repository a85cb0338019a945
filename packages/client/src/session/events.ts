import { textOf, type Host } from '@batonmq/host';
import { ResponseCode } from '@batonmq/remoting';
import { LRUCache } from '@batonmq/host/lru-cache';
import type { MessageQueue } from '../consumer/message-queue';
import { ClientError, responseCodeOf } from '../errors';
import type { Delivery } from '../message/received';

/** Event names and their payloads. */
export interface ClientEvents {
  /**
   * A failure that no call can reject with: a handler threw, or background work keeps failing. The client continues.
   */
  error: ClientError;
  /**
   * Nothing has failed, but messages wait, are skipped or are repeated: HANDLER_SLOW, QUEUE_LOCKED, OFFSET_MOVED,
   * SUBSCRIPTIONS_DIFFER or ACK_TOO_LATE. Repeated about every 30 s while the condition lasts, and logged if there is
   * no listener.
   */
  warning: ClientError;
  /** A connection to a broker or name server was opened. */
  connect: { readonly address: string };
  /** A connection was lost. It is reopened on demand. */
  disconnect: { readonly address: string };
  /** The queues of a topic that are assigned to this consumer have changed. */
  rebalance: {
    readonly topic: string;
    readonly assigned: readonly MessageQueue[];
    readonly revoked: readonly MessageQueue[];
  };
  /** The broker stored a message in `%DLQ%<group>`. `error` is what the handler threw last. */
  deadLetter: { readonly message: Delivery; readonly error: unknown };
  /** Another consumer of an exclusive lite group has subscribed to the lite topic, which ends this subscription. */
  evicted: { readonly liteTopic: string };
}

type Repetition = 'once' | 'always';

export type Listener<E extends keyof ClientEvents> = (event: ClientEvents[E]) => unknown;

const PERMANENT_CODES = new Set<number | undefined>([
  ResponseCode.NO_PERMISSION,
  ResponseCode.SUBSCRIPTION_GROUP_NOT_EXIST,
  ResponseCode.SUBSCRIPTION_PARSE_FAILED,
  ResponseCode.INVALID_PARAMETER,
]);

/** Whether retries will fail until the configuration is changed. */
export const isPermanent = (error: unknown): boolean => PERMANENT_CODES.has(responseCodeOf(error));

/** Shorter failures, such as a failover, are only logged at debug level. */
const GRACE_MS = 3000;
const REPEAT_MS = 30_000;
const MAX_WARNINGS = 1000;

/** Emits events and reports errors. Unlike with EventEmitter, a listener that throws cannot disturb the client. */
export class Events {
  private readonly listeners = new Map<keyof ClientEvents, Map<(event: never) => unknown, Repetition>>();
  /** When to report each failing operation next. */
  private readonly failing = new Map<string, number>();
  /** The latest warning about each subject. */
  private readonly warnings = new LRUCache<string, { readonly warning: ClientError; readonly atMs: number }>({
    maxSize: MAX_WARNINGS,
    sizeCalculation: () => 1,
  });

  constructor(
    private readonly host: Pick<Host, 'clock' | 'log'>,
    private readonly alwaysLog: boolean,
  ) {}

  listenersOf<E extends keyof ClientEvents>(name: E): Map<Listener<E>, Repetition> {
    if (!this.listeners.has(name)) this.listeners.set(name, new Map());
    return this.listeners.get(name) as Map<Listener<E>, Repetition>;
  }

  emit<E extends keyof ClientEvents>(name: E, event: ClientEvents[E]): void {
    const listeners = this.listenersOf(name);
    for (const [listener, repetition] of listeners) {
      if (repetition === 'once') listeners.delete(listener);
      Promise.resolve(event)
        .then(listener)
        .catch((error: unknown) => this.host.log.warn({ event: name, error: textOf(error) }, 'event listener failed'));
    }
  }

  report(error: ClientError): void {
    if (this.alwaysLog || this.listenersOf('error').size === 0) {
      const stack = error.code === 'HANDLER_FAILED' && error.cause instanceof Error ? { stack: error.cause.stack } : {};
      this.host.log.warn({ code: error.code, error: error.message, ...stack }, 'BatonMQ client error');
    }
    this.emit('error', error);
  }

  /** Reports a warning, unless one with the same code and subject was reported in the last 30 s. */
  warn(subject: string, warning: ClientError): void {
    const key = `${warning.code} ${subject}`;
    const atMs = this.host.clock.monotonicMs();
    if (atMs - (this.warnings.peek(key)?.atMs ?? -Infinity) < REPEAT_MS) return;
    this.warnings.set(key, { warning, atMs });
    if (this.alwaysLog || this.listenersOf('warning').size === 0) {
      this.host.log.warn({ code: warning.code, error: warning.message }, 'BatonMQ client warning');
    }
    this.emit('warning', warning);
  }

  /** The warnings of the last minute, which include every condition that still lasts. */
  recentWarnings(): ClientError[] {
    const sinceMs = this.host.clock.monotonicMs() - 2 * REPEAT_MS;
    return [...this.warnings.values()].filter(({ atMs }) => atMs > sinceMs).map(({ warning }) => warning);
  }

  /** Records a failure of a repeated operation. Reports it if it is permanent or persists, at most every 30 s. */
  failed(operation: string, cause: unknown): void {
    const nowMs = this.host.clock.monotonicMs();
    const dueMs = this.failing.get(operation) ?? nowMs + (isPermanent(cause) ? 0 : GRACE_MS);
    if (!this.failing.has(operation)) {
      this.host.log.debug({ operation, error: textOf(cause) }, 'operation failed; retrying');
    }
    this.failing.set(operation, nowMs < dueMs ? dueMs : nowMs + REPEAT_MS);
    if (nowMs >= dueMs) this.report(failureOf(operation, cause));
  }

  recovered(operation: string): void {
    this.failing.delete(operation);
  }
}

/** Wraps any error in a ClientError that names the operation. */
export function failureOf(operation: string, cause: unknown): ClientError {
  const code = cause instanceof ClientError ? cause.code : 'REQUEST_FAILED';
  return new ClientError(code, `${operation} failed: ${textOf(cause)}`, { cause, responseCode: responseCodeOf(cause) });
}
