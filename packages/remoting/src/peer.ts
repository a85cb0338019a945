import { errorFields, textOf, type Cancel, type Logger } from '@batonmq/host';
import type { BufferBudget } from './buffer-budget';
import type { OutgoingRequest, RemotingCommand, Response } from './command';
import type { RequestRejected } from './errors';
import type { InputBudget } from './input-budget';
import type { LargeBodyParser } from './large-body-parser';
import type { Pool } from './pool';
import { ResponseCode } from './response-code';

/** The other end of a connection, as a request handler sees it. Both ends may send requests. */
export interface Peer {
  /** Unique within this process. */
  readonly id: number;
  /** `ip:port` */
  readonly remote: string;
  /** The first user that authenticated on this connection, or for whom a node did. Set by access control. */
  user?: string | undefined;
  readonly closed: boolean;
  /** Backpressure: unsent output exceeds the high-water mark. Defer or shrink large responses. */
  readonly busy: boolean;
  /** Sends a response. Sends nothing for a one-way request or a closed connection. */
  respond(request: RemotingCommand, response: Response): void;
  /** Sends an error response: the code of a RequestRejected, otherwise SYSTEM_ERROR, which is also logged. */
  fail(request: RemotingCommand, error: unknown): void;
  /** @throws RemotingError REQUEST_TIMEOUT, CONNECTION_CLOSED, TOO_MANY_REQUESTS */
  invoke(request: OutgoingRequest, timeoutMs: number): Promise<RemotingCommand>;
  /** @returns false if nothing was sent: the connection is closed, or `invoke` would fail because too much is unread */
  oneway(request: OutgoingRequest): boolean;
  /** Closes the connection, which fails its pending requests. */
  close(reason?: Error): void;
  /** Like `close` without a reason, but ends with a TCP reset where possible. See `Connection.end`. */
  reset(): void;
  /**
   * Stops reading until the result is called, once. Absent if the connection has no socket.
   * @internal
   */
  pause?(): Cancel;
}

/** Per-connection limits of servers and clients. */
export interface PeerOptions {
  /** Maximum inbound frame size. Default 16 MiB. */
  readonly maxFrameBytes?: number | undefined;
  /** Maximum outgoing requests awaiting a response. Default 65,535. */
  readonly maxPending?: number | undefined;
  /** Reading pauses while more output than this is unsent. Default 4 MiB. */
  readonly highWaterBytes?: number | undefined;
  /** Memory limit for partial frames, shared between connections. @internal */
  readonly inputBudget?: InputBudget | undefined;
  /**
   * Memory limit for responses that the other end has not read, shared between connections. Default: none.
   * @internal
   */
  readonly outputBudget?: BufferBudget | undefined;
  /** Memory limit for requests that the other end has not read, shared between connections. Default: none. @internal */
  readonly pushBudget?: Pool | undefined;
  /**
   * Memory limit for the unsent requests of a client that sends for others: a request that has timed out stays in the
   * output buffer.
   * @internal
   */
  readonly requestBudget?: BufferBudget | undefined;
  /**
   * Whose share of `requestBudget` and of the event loop the connections use.
   * @internal
   */
  readonly user?: string | undefined;
  /** Shared by the connections of a server: one large JSON body per user is read at a time. @internal */
  readonly largeBodyParser?: LargeBodyParser | undefined;
  /**
   * Commands are mostly passed on, so the fields of a response are parsed, and a body is joined, only when they are
   * read.
   * @internal
   */
  readonly isRelay?: boolean | undefined;
  /**
   * The requests that the other end works off in order. One of them does not time out within `stepMs` after an earlier
   * one has succeeded: it is waiting behind them for a peer that is slow, but alive.
   * @internal
   */
  readonly pipeline?: { has(code: number): boolean; readonly stepMs: number } | undefined;
}

let lastPeerId = 0;
export const nextPeerId = (): number => {
  lastPeerId += 1;
  return lastPeerId;
};

/** Maps an error to a response. Logs SYSTEM_ERROR only; other codes are deliberate rejections. */
export function responseToFailure(log: Logger, peer: Peer, request: RemotingCommand, error: unknown): Response {
  const { responseCode, responseHeader: header } = error as Partial<RequestRejected>;
  const code = responseCode ?? ResponseCode.SYSTEM_ERROR;
  // RocketMQ also uses SYSTEM_ERROR for ordinary outcomes, such as a statistic that does not exist.
  if (code === ResponseCode.SYSTEM_ERROR) {
    log[responseCode === undefined ? 'warn' : 'debug'](
      { peer: peer.remote, request: request.code, ...errorFields(error) },
      'request failed',
    );
  }
  return { code, remark: textOf(error), ...(header && { header }) };
}
