import type { Clock } from '@batonmq/host';
import type { Credentials } from '@batonmq/remoting';
import type { Call } from '../call';
import { StatusError } from '../errors';
import type { GrpcCall } from './transport';

/** For callers without a deadline. */
const DEFAULT_TIMEOUT_MS = 30_000;
/** It is kept with every message that the proxy renews. */
const MAX_CLIENT_ID = 512;

/**
 * The caller of an RPC, from its metadata. Rarely used headers are read lazily. A class, because object literals with
 * getters are slow (decision 21).
 */
export class Caller implements Call {
  readonly clientId: string;
  deadlineMs: number;
  readonly remote: string;
  credentials: Credentials | undefined = undefined;
  memory: Call['memory'] = undefined;

  /** @throws StatusError CLIENT_ID_REQUIRED, BAD_REQUEST */
  constructor(
    private readonly call: GrpcCall,
    clock: Clock,
  ) {
    this.clientId = this.header('x-mq-client-id');
    if (this.clientId === '') {
      throw new StatusError('CLIENT_ID_REQUIRED', 'the header x-mq-client-id is missing', {
        hint: 'use a RocketMQ 5.x client, or set it',
      });
    }
    // With its padding, which the trimmed id keeps in memory.
    const { length } = call.header('x-mq-client-id') ?? '';
    if (length > MAX_CLIENT_ID) {
      throw new StatusError('BAD_REQUEST', `the client id has ${length} characters, at most ${MAX_CLIENT_ID}`);
    }
    this.deadlineMs = Number.isFinite(call.deadlineMs) ? call.deadlineMs : clock.monotonicMs() + DEFAULT_TIMEOUT_MS;
    this.remote = call.remote;
  }

  get language(): string {
    return this.header('x-mq-language') || 'OTHER';
  }

  get version(): string {
    return this.header('x-mq-client-version');
  }

  get transport(): GrpcCall {
    return this.call;
  }

  get cancelled(): boolean {
    return this.call.cancelled;
  }

  /** Empty when it was not sent. */
  header(name: string): string {
    return this.call.header(name)?.trim() ?? '';
  }
}
