import { BatonError } from '@batonmq/host';
import { ResponseCode, type RemotingCommand } from '@batonmq/remoting';

/** Values of `ClientError.code`. */
export type ClientErrorCode =
  /** The topic has no route, or its brokers have no master. */
  | 'NO_ROUTE'
  /** No name server is configured or reachable. */
  | 'NO_NAME_SERVER'
  /** No attempt was acknowledged in time, or the broker returned a non-retryable error. */
  | 'SEND_FAILED'
  /** A broker, name server or controller returned an error; see `responseCode`. */
  | 'REQUEST_FAILED'
  /** No controller reports a leader. */
  | 'NO_LEADER'
  /** The caller's timeout expired. */
  | 'TIMEOUT'
  /** The caller's AbortSignal fired; `cause` is its reason. */
  | 'ABORTED'
  /** The client was stopped. */
  | 'STOPPED'
  /** Invalid options or an invalid message. */
  | 'BAD_OPTION'
  /** A payload is not JSON, or does not match the schema. */
  | 'INVALID_PAYLOAD'
  /** A message handler threw `cause`. Reported by the `error` event. */
  | 'HANDLER_FAILED'
  /** A handler exceeded `handlerTimeoutMs`. */
  | 'HANDLER_TIMEOUT'
  /** The reason of a handler's signal: another consumer may now receive the message. */
  | 'QUEUE_LOST'
  /** A compressed body is corrupt, or expands beyond 64 MiB. */
  | 'UNREADABLE_BODY'
  /** A warning: a handler has been running for longer than `slowHandlerMs`. */
  | 'HANDLER_SLOW'
  /** A warning: an ordered consumer waits for a queue that another client has locked. */
  | 'QUEUE_LOCKED'
  /** A warning: a consumer continues at another offset, so messages are skipped or repeated. */
  | 'OFFSET_MOVED'
  /** A warning: members of a consumer group have different topics or filters. */
  | 'SUBSCRIPTIONS_DIFFER'
  /** A warning: a popped message was not acknowledged within its invisible time, so it is probably delivered again. */
  | 'ACK_TOO_LATE'
  /** Too many sends are pending. */
  | 'BUFFER_FULL'
  /** There is no such topic, group, broker or message. */
  | 'NOT_FOUND';

/** The optional parts of a `ClientError`. */
export interface ClientErrorDetails {
  readonly hint?: string;
  readonly cause?: unknown;
  readonly responseCode?: number;
}

/** Thrown by producers, consumers and the admin API. Branch on `code`. */
export class ClientError extends BatonError<ClientErrorCode> {
  /** The server's ResponseCode, if there was a response. */
  readonly responseCode: number | undefined;

  constructor(code: ClientErrorCode, message: string, details: ClientErrorDetails = {}) {
    super(code, message, details);
    this.responseCode = details.responseCode;
  }
}

/** @throws ClientError ABORTED once the signal has fired */
export function checkAborted(signal: AbortSignal | undefined): void {
  if (signal?.aborted === true) throw abortedError(signal);
}

/** The error for a signal that has fired. */
export function abortedError(signal: AbortSignal): ClientError {
  return new ClientError('ABORTED', 'aborted by the caller', { cause: signal.reason });
}

/** @throws ClientError REQUEST_FAILED unless the response code is SUCCESS */
export function succeeded(response: RemotingCommand, what: string): RemotingCommand {
  if (response.code === ResponseCode.SUCCESS) return response;
  throw new ClientError('REQUEST_FAILED', `${what} failed with code ${response.code}: ${response.remark ?? ''}`, {
    responseCode: response.code,
  });
}

/** Returns the server's response code carried by an error, or undefined. */
export function responseCodeOf(error: unknown): number | undefined {
  const code = (error as { responseCode?: unknown } | undefined)?.responseCode;
  return typeof code === 'number' ? code : undefined;
}
