import { textOf, type Cancel, type Clock, type Connection, type Logger, type Timers } from '@batonmq/host';
import type { TimeOwner, TimeShares } from '@batonmq/host/internals';
import {
  FLAG_ONEWAY,
  FLAG_RESPONSE,
  isOneway,
  isResponse,
  type OutgoingRequest,
  type RemotingCommand,
  type Response,
} from './command';
import { RemotingError } from './errors';
import { FrameReader, MAX_FRAME_BYTES, encodeFrame } from './frame';
import { InboundRequests } from './inbound-requests';
import type { FrameReceiver } from './input-budget';
import { ANONYMOUS } from './large-body-parser';
import { nextPeerId, responseToFailure, type Peer, type PeerOptions } from './peer';
import { PendingCalls } from './pending-calls';
import { isUse } from './port-input';
import { ResponseCode } from './response-code';
import type { RequestRouter } from './router';
import { UnreadOutput } from './unread-output';

const DEFAULT_MAX_PENDING = 65_535;
/** Larger headers take long to authenticate. */
const SMALL_HEADER_BYTES = 1024;
/** First frames have queues of their own, so that anonymous traffic cannot keep new clients waiting. */
const NEW_CONNECTION = Symbol('new connection');
const LARGE_FIRST_HEADER = Symbol('large first header');

/**
 * One remoting connection. It reads and writes frames, and leaves the rest to three parts: `InboundRequests` passes
 * requests to the router, `PendingCalls` matches responses to this side's requests, and `UnreadOutput` bounds the
 * memory of what was written.
 */
export class RemotingPeer implements Peer, FrameReceiver {
  readonly id = nextPeerId();
  /** Monotonic time of the last byte in or out. */
  lastActiveMs: number;
  /** Monotonic time of the last byte in, or of the connection's start. */
  lastReceivedMs: number;
  /** Monotonic time of the last frame in. */
  lastFrameMs = -Infinity;
  /** The same without polls, except for the first frame, which shows that a connection could be opened. */
  lastUseMs = -Infinity;
  /** Called whenever a request of this side has timed out. */
  onTimeout: (() => void) | undefined;
  user: string | undefined;
  private readonly reader: FrameReader;
  private readonly requests: InboundRequests;
  private readonly calls: PendingCalls;
  private readonly output: UnreadOutput;
  private pauses = 0;
  private hasReceivedFrame = false;
  private isClosed = false;

  constructor(
    private readonly host: { readonly clock: Clock; readonly timers: Timers; readonly log: Logger },
    private readonly connection: Connection,
    private readonly router: RequestRouter,
    private readonly onClosed: (peer: RemotingPeer, reason: Error | undefined) => void,
    private readonly options: PeerOptions = {},
    private readonly shares?: TimeShares,
  ) {
    const { maxFrameBytes = MAX_FRAME_BYTES, isRelay } = options;
    this.reader = new FrameReader(maxFrameBytes, (bytes) => this.chargePartialFrame(bytes), isRelay);
    this.requests = new InboundRequests(this, router, options, shares);
    this.calls = new PendingCalls(host, options);
    this.output = new UnreadOutput(connection, this, options);

    this.user = options.user;
    this.lastActiveMs = host.clock.monotonicMs();
    this.lastReceivedMs = this.lastActiveMs;
  }

  /** Starts reading. */
  open(): void {
    this.connection.receive({
      data: (bytes) => {
        this.lastActiveMs = this.host.clock.monotonicMs();
        this.lastReceivedMs = this.lastActiveMs;
        this.reader.push(bytes, this.onCommand);
      },
      drain: () => {
        this.output.release();
        this.requests.onOutputDrained();
      },
      close: (reason) => this.onConnectionClosed(reason),
      turns: this.shares && {
        shares: this.shares,
        ownerOf: (next) => this.ownerOf(next),
        lengthOf: (next) => this.reader.bytesToFrameEnd(next),
      },
    });
  }

  get local(): string {
    return this.connection.local;
  }

  get remote(): string {
    return this.connection.remote;
  }

  get closed(): boolean {
    return this.isClosed || this.connection.closed;
  }

  get busy(): boolean {
    return this.output.isFull;
  }

  get isPaused(): boolean {
    return this.pauses > 0;
  }

  pause(): Cancel {
    this.pauses += 1;
    if (this.pauses === 1) this.connection.pause();
    return () => {
      this.pauses -= 1;
      if (this.pauses === 0) this.connection.resume();
    };
  }

  respond(request: RemotingCommand, response: Response): void {
    this.record(request, response);
    request.onResponse?.(response);
    if (isOneway(request) || this.closed) return;

    this.writeResponse(request, response);
    this.output.chargeResponses();
    if (this.output.isFull) this.requests.defer();
  }

  fail(request: RemotingCommand, error: unknown): void {
    this.respond(request, responseToFailure(this.host.log, this, request, error));
  }

  invoke(request: OutgoingRequest, timeoutMs: number): Promise<RemotingCommand> {
    if (this.closed) return Promise.reject(this.closedError());
    if (this.calls.size >= (this.options.maxPending ?? DEFAULT_MAX_PENDING)) {
      const found = `${this.calls.size} requests to ${this.remote} are awaiting a response`;
      return Promise.reject(new RemotingError('TOO_MANY_REQUESTS', found));
    }

    return new Promise((resolve, reject) => {
      const onTimeout = (): void => {
        this.onTimeout?.();
        const found = `no response from ${this.remote} to request ${request.code} within ${Math.round(timeoutMs)} ms`;
        reject(new RemotingError('REQUEST_TIMEOUT', found));
      };
      const opaque = this.calls.add(request.code, timeoutMs, { resolve, reject, onTimeout });

      try {
        if (this.writeRequest(request, opaque, 0)) return;
        const found = `[LIMIT memory.pushes] ${this.remote} or its user has not read the earlier requests`;
        this.calls.reject(opaque, new RemotingError('TOO_MANY_REQUESTS', found));
      } catch (error) {
        this.calls.reject(opaque, error as Error);
      }
    });
  }

  oneway(request: OutgoingRequest): boolean {
    if (this.closed) return false;
    if (this.writeRequest(request, this.calls.nextOpaque(), FLAG_ONEWAY)) return true;
    this.host.log.debug({ peer: this.remote, request: request.code }, 'dropped a request: earlier ones are unread');
    return false;
  }

  /** Fails pending requests immediately. Without a reason, buffered output is still sent. */
  close(reason?: Error): void {
    if (!this.isClosed) this.failAll(reason);
    if (reason === undefined) this.connection.end();
    else this.connection.destroy(reason);
  }

  reset(): void {
    if (!this.isClosed) this.failAll(undefined);
    this.connection.end('reset');
  }

  /** Like `close` with a reason, but requests that the kernel still holds are not delivered either. */
  discard(reason: Error): void {
    if (!this.isClosed) this.failAll(reason);
    this.connection.destroy(reason, 'reset');
  }

  abort(reason: Error): void {
    this.close(reason);
  }

  private readonly onCommand = (command: RemotingCommand): void => {
    this.lastFrameMs = this.lastReceivedMs;
    if (!this.hasReceivedFrame || isUse(command.code)) this.lastUseMs = this.lastReceivedMs;
    this.hasReceivedFrame = true;
    if (isResponse(command)) return this.calls.resolve(command, this.lastActiveMs);
    command.arrivedMs ||= this.lastActiveMs;
    this.requests.receive(command);
  };

  private chargePartialFrame(bytes: number): void {
    if (bytes === 0) this.options.inputBudget?.release(this);
    else this.options.inputBudget?.hold(this, bytes);
  }

  /** In whose share of the event loop the frame that starts with `next` is read. */
  private ownerOf(next: Buffer): TimeOwner {
    if (this.user !== undefined) return this.user;
    if (this.hasReceivedFrame) return ANONYMOUS;
    return this.reader.headerBytes(next) <= SMALL_HEADER_BYTES ? NEW_CONNECTION : LARGE_FIRST_HEADER;
  }

  /** Updates the server's statistics. */
  private record(request: RemotingCommand, { code }: Response): void {
    const tookMs = this.host.clock.monotonicMs() - (request.arrivedMs ?? 0);
    const delivery = this.closed ? 'cancelled' : 'success';
    const result = isOneway(request) ? 'oneway' : delivery;
    this.router.counts.record(request.code, code, tookMs, result, request.wasSuspended);
    if (code !== ResponseCode.SUCCESS) this.router.onUnsuccessful?.(request, code);
  }

  /** A response that cannot be encoded is replaced by an error response, so that the client does not wait for it. */
  private writeResponse({ opaque, serializeType }: RemotingCommand, response: Response): void {
    const { code, remark, header, fieldsJson, body, onFlushed } = response;
    const flag = FLAG_RESPONSE;
    try {
      encodeFrame({ code, remark, header, fieldsJson, body, opaque, flag, serializeType }, this.write, onFlushed);
    } catch (error) {
      encodeFrame({ code: ResponseCode.SYSTEM_ERROR, remark: textOf(error), opaque, flag, serializeType }, this.write);
    }
  }

  /** @returns false if nothing was written, because too many earlier requests are unread */
  private writeRequest({ code, header, body }: OutgoingRequest, opaque: number, flag: number): boolean {
    const parts: Buffer[] = [];
    // Not a spread of the request (decision 21).
    encodeFrame({ code, header, body, opaque, flag }, (part) => parts.push(part));
    if (!this.output.reservePush(parts)) return false;

    for (const part of parts) this.write(part);
    this.output.chargeRequests();
    return true;
  }

  private readonly write = (bytes: Buffer, onFlushed?: () => void): void => {
    this.connection.write(bytes, onFlushed);
    this.lastActiveMs = this.host.clock.monotonicMs();
  };

  private closedError(cause?: Error): RemotingError {
    const reason = cause ? `: ${cause.message}` : '';
    return new RemotingError('CONNECTION_CLOSED', `the connection to ${this.remote} is closed${reason}`, { cause });
  }

  private failAll(reason: Error | undefined): void {
    this.isClosed = true;
    this.calls.rejectAll(this.closedError(reason));
  }

  private onConnectionClosed(reason: Error | undefined): void {
    // A suspended request keeps this object alive, so its memory is released now.
    this.reader.discard();
    this.output.release();
    this.failAll(reason);
    this.requests.onClosed(reason === undefined);
    this.onClosed(this, reason);
  }
}
