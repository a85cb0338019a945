import { errorFields, textOf, type Cancel, type Clock, type Connection, type Logger, type Timers } from '@batonmq/host';
import { InFlight, type TimeOwner, type TimeShares } from '@batonmq/host/internals';
import {
  FLAG_ONEWAY,
  FLAG_RESPONSE,
  isOneway,
  isResponse,
  type OutgoingRequest,
  type RemotingCommand,
  type Response,
} from './command';
import { RemotingError, type RequestRejected } from './errors';
import { FrameReader, MAX_FRAME_BYTES, encodeFrame } from './frame';
import type { BufferBudget } from './buffer-budget';
import type { FrameReceiver, InputBudget } from './input-budget';
import { ANONYMOUS, hasLargeJson, type LargeBodyParser } from './large-body-parser';
import type { Pool, Reservation } from './pool';
import { retainedBytes } from './retained-bytes';
import { ResponseCode } from './response-code';
import type { RequestRouter } from './router';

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

interface Pending {
  resolve(reply: RemotingCommand): void;
  reject(error: Error): void;
  cancelTimer: Cancel;
  /** Its place in the pipeline, from 1; 0 for other requests. */
  readonly place: number;
}

/** One connection's limit in `pushBudget`. */
const MAX_UNREAD_BYTES = 2 * MAX_FRAME_BYTES;

/**
 * Less output is not charged to `outputBudget`. It is also the high-water mark of a user who has much unread output.
 */
const SMALL_OUTPUT_BYTES = 32 * 1024;

/** Larger headers take long to authenticate. */
const SMALL_HEADER_BYTES = 1024;
/** First frames have queues of their own, so that anonymous traffic cannot keep new clients waiting. */
const NEW_CONNECTION = Symbol('new connection');
const LARGE_FIRST_HEADER = Symbol('large first header');

const weakly = (task: WeakRef<() => void>) => (): void => task.deref()?.();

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

/**
 * One remoting connection. Decodes frames, dispatches requests to the router and matches responses to pending calls.
 */
export class RemotingPeer implements Peer, FrameReceiver {
  readonly id = nextPeerId();
  /** Monotonic time of the last byte in or out. */
  lastActiveMs: number;
  /** Monotonic time of the last byte in, or of the connection's start. */
  lastReceivedMs: number;
  /** Called whenever a request of this side has timed out. */
  onTimeout: (() => void) | undefined;
  user: string | undefined;
  private readonly reader: FrameReader;
  private readonly pending = new InFlight<Pending>();
  private readonly maxPending: number;
  private readonly highWaterBytes: number;
  /** Set while requests are deferred, because of unread output or until the first turn. */
  private endDeferral: Cancel | undefined;
  private pauses = 0;
  private isNew = true;
  /** The memory of the first authenticated request, while it waits for its user's turn. */
  private firstRequestBytes = 0;
  /** Requests decoded after reading was paused; dispatched when it resumes. */
  private deferredRequests: RemotingCommand[] = [];
  private isClosed = false;
  /** The last place that was given out, and the place and time of the latest success. */
  private readonly pipeline = { lastPlace: 0, servedPlace: 0, servedMs: -Infinity };
  /** The requests in the output buffer, at most. */
  private unread: { readonly bytes: number; readonly reservation: Reservation } | undefined;

  constructor(
    private readonly host: { readonly clock: Clock; readonly timers: Timers; readonly log: Logger },
    private readonly connection: Connection,
    private readonly router: RequestRouter,
    private readonly onClosed: (peer: RemotingPeer, reason: Error | undefined) => void,
    private readonly options: PeerOptions = {},
    private readonly shares?: TimeShares,
  ) {
    this.reader = new FrameReader(
      options.maxFrameBytes ?? MAX_FRAME_BYTES,
      (bytes) => {
        if (bytes === 0) options.inputBudget?.release(this);
        else options.inputBudget?.hold(this, bytes);
      },
      options.isRelay,
    );
    this.user = options.user;
    this.maxPending = options.maxPending ?? 65535;
    this.highWaterBytes = options.highWaterBytes ?? 4 * 1024 * 1024;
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
        this.releaseUnread();
        if (this.firstRequestBytes === 0) this.resumeReading();
      },
      close: (reason) => this.finish(reason),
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
    const bytes = this.connection.bufferedBytes;
    return (
      bytes > this.highWaterBytes || (bytes > SMALL_OUTPUT_BYTES && this.options.outputBudget?.isLarge(this) === true)
    );
  }

  respond(request: RemotingCommand, response: Response): void {
    const tookMs = this.host.clock.monotonicMs() - (request.arrivedMs ?? 0);
    const result = isOneway(request) ? 'oneway' : this.closed ? 'cancelled' : 'success';
    this.router.counts.record(request.code, response.code, tookMs, result, request.wasSuspended);
    if (response.code !== ResponseCode.SUCCESS) this.router.onUnsuccessful?.(request, response.code);
    request.onResponse?.(response);
    if (isOneway(request) || this.closed) return;

    const { code, remark, header, fieldsJson, body, onFlushed } = response;
    const frame = {
      code,
      remark,
      header,
      fieldsJson,
      body,
      opaque: request.opaque,
      flag: FLAG_RESPONSE,
      serializeType: request.serializeType,
    };

    try {
      encodeFrame(frame, this.send, onFlushed);
    } catch (error) {
      const { opaque, flag, serializeType } = frame;
      encodeFrame({ code: ResponseCode.SYSTEM_ERROR, remark: textOf(error), opaque, flag, serializeType }, this.send);
    }

    const { bufferedBytes } = this.connection;
    if (bufferedBytes > SMALL_OUTPUT_BYTES) this.options.outputBudget?.hold(this, bufferedBytes);
    if (this.busy) this.pauseReading();
  }

  get isPaused(): boolean {
    return this.pauses > 0;
  }

  pause(): Cancel {
    if (this.pauses++ === 0) this.connection.pause();
    return () => {
      if (--this.pauses === 0) this.connection.resume();
    };
  }

  fail(request: RemotingCommand, error: unknown): void {
    this.respond(request, responseToFailure(this.host.log, this, request, error));
  }

  invoke(request: OutgoingRequest, timeoutMs: number): Promise<RemotingCommand> {
    if (this.closed) return Promise.reject(this.closedError());
    if (this.pending.size >= this.maxPending) {
      return Promise.reject(
        new RemotingError(
          'TOO_MANY_REQUESTS',
          `${this.pending.size} requests to ${this.remote} are awaiting a response`,
        ),
      );
    }
    return new Promise((resolve, reject) => {
      const opaque = this.pending.nextId();
      const place = this.options.pipeline?.has(request.code) ? ++this.pipeline.lastPlace : 0;

      const expire = (): void => {
        const leftMs = this.timeLeftAt(place);
        if (leftMs > 0) {
          pending.cancelTimer = this.host.timers.after(leftMs, expire);
          return;
        }

        this.pending.take(opaque);
        this.onTimeout?.();
        reject(
          new RemotingError(
            'REQUEST_TIMEOUT',
            `no response from ${this.remote} to request ${request.code} within ${Math.round(timeoutMs)} ms`,
          ),
        );
      };

      const pending: Pending = { resolve, reject, cancelTimer: this.host.timers.after(timeoutMs, expire), place };
      this.pending.add(pending, opaque);
      try {
        if (!this.sendRequest(request, opaque, 0)) {
          throw new RemotingError(
            'TOO_MANY_REQUESTS',
            `[LIMIT memory.pushes] ${this.remote} or its user has not read the earlier requests`,
          );
        }
      } catch (error) {
        this.settle(opaque)?.reject(error as Error);
      }
    });
  }

  oneway(request: OutgoingRequest): boolean {
    if (this.closed) return false;
    if (this.sendRequest(request, this.pending.nextId(), FLAG_ONEWAY)) return true;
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

  /**
   * Pausing the input limits responses, but not requests, which other connections cause.
   * @returns false if `pushBudget` has no room. The connection stays open, because its peer may be the one who is
   * flooded
   */
  private sendRequest({ code, header, body }: OutgoingRequest, opaque: number, flag: number): boolean {
    const { pushBudget } = this.options;
    const parts: Buffer[] = [];
    // Not a spread of the request (decision 21).
    encodeFrame({ code, header, body, opaque, flag }, (part) => parts.push(part));
    if (pushBudget !== undefined) {
      const earlier = Math.min(this.unread?.bytes ?? 0, this.connection.bufferedBytes);
      const bytes = parts.reduce((sum, part) => sum + part.length, earlier);
      if (bytes > MAX_UNREAD_BYTES) return pushBudget.refuse(this.user, `${this.remote} has not read ${earlier} B`);
      const reservation = pushBudget.payer(this.user).tryReserve(bytes, this.unread?.reservation);
      if (reservation === undefined) return false;
      this.unread = { bytes, reservation };
    }
    for (const part of parts) this.send(part);
    const { bufferedBytes } = this.connection;
    if (bufferedBytes > SMALL_OUTPUT_BYTES) this.options.requestBudget?.hold(this, bufferedBytes);
    return true;
  }

  private releaseUnread(): void {
    this.options.outputBudget?.release(this);
    this.options.requestBudget?.release(this);
    this.unread?.reservation.release();
    this.unread = undefined;
  }

  private readonly send = (bytes: Buffer, onFlushed?: () => void): void => {
    this.connection.write(bytes, onFlushed);
    this.lastActiveMs = this.host.clock.monotonicMs();
  };

  private readonly onCommand = (command: RemotingCommand): void => {
    this.isNew = false;
    if (isResponse(command)) {
      // An unmatched response is not an error: the request may have timed out.
      const pending = this.settle(command.opaque);
      if (pending !== undefined && pending.place > 0 && command.code === ResponseCode.SUCCESS) {
        this.pipeline.servedPlace = pending.place;
        this.pipeline.servedMs = this.lastActiveMs;
      }
      pending?.resolve(command);
      return;
    }
    command.arrivedMs ||= this.lastActiveMs;
    if (this.endDeferral !== undefined) this.deferredRequests.push(command);
    else if (this.user === undefined && this.shares !== undefined) this.handleAnonymous(command, this.shares);
    else this.handle(command);
  };

  /**
   * Only authenticates in the anonymous turn. Otherwise a user could escape its share with a connection per request.
   */
  private handleAnonymous(command: RemotingCommand, shares: TimeShares): void {
    this.router.identify(command, this);
    if (this.user === undefined) return this.handle(command);
    this.deferredRequests.push(command);
    this.pauseReading();
    this.setFirstRequestBytes(retainedBytes(command));
    // The connection limit does not count a closed connection, so the queue must not keep one alive.
    shares.run(this.user, weakly(new WeakRef(this.onFirstTurn)));
  }

  private readonly onFirstTurn = (): void => {
    this.setFirstRequestBytes(0);
    this.resumeReading();
  };

  private setFirstRequestBytes(bytes: number): void {
    this.options.inputBudget?.addWaiting(this.user, bytes - this.firstRequestBytes);
    this.firstRequestBytes = bytes;
  }

  private ownerOf(next: Buffer): TimeOwner {
    if (this.user !== undefined || !this.isNew) return this.user ?? ANONYMOUS;
    return this.reader.headerBytes(next) <= SMALL_HEADER_BYTES ? NEW_CONNECTION : LARGE_FIRST_HEADER;
  }

  private handle(command: RemotingCommand): void {
    const { largeBodyParser } = this.options;
    if (largeBodyParser !== undefined && hasLargeJson(command, this.router.typeOf(command.code)?.body)) {
      this.handleLargeJson(command, largeBodyParser).catch((error: unknown) => this.fail(command, error));
    } else {
      this.router.dispatch(command, this);
    }
  }

  /** Authorization may need the parsed body, so access control runs in two parts, before and after the parser. */
  private async handleLargeJson(command: RemotingCommand, parser: LargeBodyParser): Promise<void> {
    const rejection = await this.router.screen(command, this);
    if (rejection !== undefined) return this.respond(command, rejection);
    await parser.read(command, () => !this.closed, this.router.typeOf(command.code)?.body, this.user);
    if (!this.closed) this.router.dispatch(command, this);
  }

  /** How much longer a request may wait after its timeout; see `PeerOptions.pipeline`. */
  private timeLeftAt(place: number): number {
    const { servedPlace, servedMs } = this.pipeline;
    if (place <= servedPlace) return 0;
    return Math.floor(servedMs + (this.options.pipeline?.stepMs ?? 0) - this.host.clock.monotonicMs());
  }

  private settle(opaque: number): Pending | undefined {
    const waiting = this.pending.take(opaque);
    waiting?.cancelTimer();
    return waiting;
  }

  private pauseReading(): void {
    this.endDeferral ??= this.pause();
  }

  private resumeReading(): void {
    const { endDeferral } = this;
    if (endDeferral === undefined) return;
    this.endDeferral = undefined;
    const requests = this.deferredRequests;
    this.deferredRequests = [];
    // These responses may pause reading again; the remaining requests are then deferred again.
    for (const request of requests) this.onCommand(request);
    endDeferral();
  }

  private closedError(cause?: Error): RemotingError {
    return new RemotingError(
      'CONNECTION_CLOSED',
      `the connection to ${this.remote} is closed${cause ? `: ${cause.message}` : ''}`,
      { cause },
    );
  }

  private failAll(reason: Error | undefined): void {
    this.isClosed = true;
    const error = this.closedError(reason);
    for (const opaque of this.pending.ids()) this.settle(opaque)?.reject(error);
  }

  private finish(reason: Error | undefined): void {
    // A suspended request keeps this object alive.
    this.reader.discard();
    this.setFirstRequestBytes(0);
    this.releaseUnread();
    this.failAll(reason);
    // A client may close as soon as it has written a one-way request.
    for (const request of this.deferredRequests.splice(0)) {
      if (reason === undefined && isOneway(request)) this.handle(request);
    }
    this.onClosed(this, reason);
  }
}
