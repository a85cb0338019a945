import {
  constants,
  performServerHandshake,
  type IncomingHttpHeaders,
  type ServerHttp2Session,
  type ServerHttp2Stream,
} from 'node:http2';
import type { Socket } from 'node:net';
import type { Duplex } from 'node:stream';
import { textOf, type Cancel, type Host, type Logger } from '@batonmq/host';
import { GrpcStatus, type GrpcMethods } from '@batonmq/proxy';
import { BufferBudget, payerOfInput, type Payer } from '@batonmq/remoting/internals';
import { BidirectionalCall } from './bidirectional-call';
import type { CallBatcher } from './call-batcher';
import { GrpcError } from './framing';
import { CONTENT_TYPE, checkEncoding, failureTrailers, timeoutOf } from './headers';
import { Liveness } from './liveness';
import { respondWithTrailers, type CallOwner, type ServerCall } from './server-call';
import { SingleRequestCall } from './single-request-call';

/** What all connections of a server share. */
export interface ConnectionDeps {
  readonly host: Pick<Host, 'clock' | 'timers' | 'log' | 'network' | 'limits'>;
  readonly methods: GrpcMethods;
  readonly batcher: CallBatcher;
  /** For open calls, their partial messages and their unread responses. */
  readonly budget: BufferBudget;
  readonly maxMessageBytes: number;
  /** A connection without calls is closed after this long. */
  readonly idleMs: number;
}

/** Uncounted allowance per connection, enough for a few long polls. The connection count is limited separately. */
const FREE_BYTES = 64 * 1024;
/** The flow control window of a call, as in grpc-java. */
const WINDOW_BYTES = 1024 * 1024;
/**
 * Of one call, decompressed: twice grpc-java's limit. It also excludes the names that V8 hashes only by their length.
 */
const MAX_HEADER_BYTES = 16_383;

const SESSION_OPTIONS = {
  settings: {
    // Clients queue further calls.
    maxConcurrentStreams: 10_000,
    initialWindowSize: WINDOW_BYTES,
    maxHeaderListSize: MAX_HEADER_BYTES,
  },
  // In MB. `memory.grpc` applies instead: this limit would reject the calls that follow one large response.
  maxSessionMemory: 1_000_000,
};
/** Node.js replenishes it as data arrives, so it limits only the data in transit. */
const CONNECTION_WINDOW_BYTES = 4 * WINDOW_BYTES;
/** Interval of pings, and the time to respond to one. */
const KEEPALIVE_MS = 60_000;
/** Ending so many calls, or connections, takes about one turn. */
const CALLS_PER_TURN = 100;
const CLOSES_PER_TURN = 16;
const ANONYMOUS = Symbol('anonymous timeouts');
const UNSUPPORTED_MEDIA_TYPE = 415;

const ignore = (): void => {};

/** One HTTP/2 connection of the gRPC server. */
export class ServerConnection implements CallOwner {
  readonly remote: string;
  readonly log: Logger;
  readonly maxMessageBytes: number;
  readonly liveness: Liveness;
  /** Resolves when the socket has closed. */
  readonly closed: Promise<void>;
  user: string | undefined = undefined;
  private bytes = 0;
  private readonly session: ServerHttp2Session;
  private openCalls = 0;
  private socketBytes = 0;
  private isDraining = false;
  private isEnding = false;
  private awaitsPingResponse = false;
  private idleSinceMs: number;
  private cancelIdleTimer: Cancel = ignore;

  /**
   * @param socket carries plaintext; `remote` is set if it is not a network socket
   * @param refusal the error of every call, if the client is not admitted
   */
  constructor(
    private readonly deps: ConnectionDeps,
    private readonly socket: Duplex & { readonly remote?: string },
    private readonly refusal?: string,
  ) {
    const { remoteAddress, remotePort } = socket as Socket;
    this.remote = socket.remote ?? `${remoteAddress}:${remotePort}`;
    this.log = deps.host.log;
    this.maxMessageBytes = deps.maxMessageBytes;
    this.idleSinceMs = deps.host.clock.monotonicMs();

    const stopPings = deps.host.timers.every(KEEPALIVE_MS, () => this.keepAlive());
    this.closed = new Promise((resolve) => socket.on('error', () => socket.destroy()).once('close', resolve)).then(
      () => {
        stopPings();
        this.liveness.close();
        this.meterSocket();
        this.cancelIdleTimer();
      },
    );
    socket.on('drain', () => this.meterSocket()).once('close', () => this.chargeEnd());

    this.session = guard(
      performServerHandshake(socket, SESSION_OPTIONS),
      () => this.drain(),
      () => this.chargeEnd(),
    )
      .on('error', (error) => this.log.debug({ remote: this.remote, error: textOf(error) }, 'HTTP/2 session failed'))
      .on('stream', (stream, headers, _flags, raw: string[] = []) => this.accept(stream, headers, bytesOf(raw)))
      .once('connect', () => this.session.destroyed || this.session.setLocalWindowSize(CONNECTION_WINDOW_BYTES));
    this.liveness = new Liveness(deps.host, this.session);
    this.checkIdle();
  }

  /** Sends GOAWAY. The connection closes when its calls have ended. */
  drain(): void {
    if (this.isDraining || this.session.destroyed) return;
    this.isDraining = true;
    this.session.goaway();
    if (this.openCalls === 0) this.session.destroy();
  }

  /** Closes the connection immediately, cancelling its calls. */
  close(): void {
    // This can be another user's turn.
    this.isEnding = true;
    this.session.destroy();
    this.socket.destroy();
  }

  charge(bytes: number): void {
    this.bytes += bytes;
    if (this.bytes > FREE_BYTES) this.deps.budget.hold(this, this.bytes - FREE_BYTES);
    else this.deps.budget.release(this);
  }

  payer(isControl: boolean): Payer {
    return payerOfInput(this.deps.host, this.user, isControl);
  }

  startMethod(start: () => void): void {
    // At the end of the tick, the method would run in no user's turn.
    if (this.deps.host.network.timeShares !== undefined) start();
    else this.deps.batcher.add(start);
  }

  /** For `BufferBudget`. */
  abort(): void {
    // Its calls end asynchronously. Their remaining changes must not count again.
    this.bytes = -Infinity;
    this.close();
  }

  callClosed(): void {
    // The session would wait for the client to read the responses of the calls that it has cancelled.
    if (this.session.destroyed) this.socket.destroy();
    this.meterSocket();
    if (--this.openCalls > 0) return;
    this.idleSinceMs = this.deps.host.clock.monotonicMs();
    if (this.isDraining) this.session.destroy();
  }

  /** Like `close`, in this connection's turn. Safe while the input is being parsed. */
  private closeSoon(): void {
    this.chargeEnd();
    setImmediate(() => this.close());
  }

  /** The timers of any number of connections can fire at once. */
  private inTurn(task: () => void): void {
    const { timeShares } = this.deps.host.network;
    if (timeShares === undefined) task();
    else timeShares.run(this.user ?? ANONYMOUS, task);
  }

  /** Node.js ends all calls of a connection at once, after the turn of the input that has ended it. */
  private chargeEnd(): void {
    if (!this.isEnding) {
      this.deps.host.network.timeShares?.charge(1 / CLOSES_PER_TURN + this.openCalls / CALLS_PER_TURN);
    }
    this.isEnding = true;
  }

  /** The response of a closed call can still be in the socket. */
  private meterSocket(): void {
    const before = this.socketBytes;
    this.socketBytes = this.socket.destroyed ? 0 : this.socket.writableLength;
    this.charge(this.socketBytes - before);
  }

  private accept(stream: ServerHttp2Stream, headers: IncomingHttpHeaders, headerBytes: number): void {
    // A reset by the client is reported as an error, and then as `close`.
    stream.on('error', ignore);
    // The setting applies only once the client has acknowledged it.
    if (headerBytes > MAX_HEADER_BYTES) return this.closeSoon();
    // Node.js leaves such a stream open after its response, and buffers its input outside the budget.
    if (headers[':method'] === 'HEAD') return this.closeSoon();
    if (stream.closed) return;
    // GOAWAY tells the client that this call has not run.
    if (this.isDraining) return void setImmediate(() => stream.close(constants.NGHTTP2_REFUSED_STREAM));
    if (headers['content-type']?.startsWith(CONTENT_TYPE) !== true) {
      return stream.respond({ ':status': UNSUPPORTED_MEDIA_TYPE }, { endStream: true });
    }
    let call: ServerCall;
    try {
      call = this.callOf(stream, headers, headerBytes);
    } catch (error) {
      const status = error instanceof GrpcError ? GrpcStatus[error.code] : GrpcStatus.INTERNAL;
      return respondWithTrailers(stream, failureTrailers(status, textOf(error)));
    }
    this.openCalls += 1;
    call.start();
  }

  /** @throws GrpcError */
  private callOf(stream: ServerHttp2Stream, headers: IncomingHttpHeaders, headerBytes: number): ServerCall {
    if (this.refusal !== undefined) throw new GrpcError('PERMISSION_DENIED', this.refusal);
    const { host, methods } = this.deps;
    const path = headers[':path'] ?? '';
    const method = methods.get(path);
    if (method === undefined) throw new GrpcError('UNIMPLEMENTED', `there is no method ${path}`);
    checkEncoding(headers);
    const timeoutMs = timeoutOf(headers);
    const deadlineMs = host.clock.monotonicMs() + timeoutMs;
    const incoming = { stream, headers, headerBytes, deadlineMs };
    if (method.requestStream) return new BidirectionalCall(this, incoming, method);
    const call = new SingleRequestCall(this, incoming, method);
    if (this.user === undefined) method.identify?.(call);
    call.expireAfter(host, timeoutMs);
    return call;
  }

  /**
   * Detects dead peers. It also closes connections after a protocol error: Node.js then sends GOAWAY and stops reading,
   * without an event, so it would never notice even the end of the socket.
   */
  private keepAlive(): void {
    if (this.awaitsPingResponse || this.session.destroyed) return this.inTurn(() => this.closeSoon());
    this.awaitsPingResponse = true;
    this.session.ping((error) => {
      this.awaitsPingResponse = error !== null;
    });
  }

  /** An idle connection gets GOAWAY, and is closed after another period if the client does not close it. */
  private checkIdle(): void {
    const { host, idleMs } = this.deps;
    const idleForMs = this.openCalls > 0 ? 0 : host.clock.monotonicMs() - this.idleSinceMs;
    const isIdle = idleForMs >= idleMs;
    if (isIdle && this.isDraining) return this.inTurn(() => this.closeSoon());
    if (isIdle) this.inTurn(() => this.drain());
    this.cancelIdleTimer = host.timers.after(isIdle ? idleMs : idleMs - idleForMs, () => this.checkIdle());
  }
}

/**
 * Replaces two methods that Node.js calls while nghttp2 is still parsing the input, for example on GOAWAY.
 *
 * - After `destroy`, early releases of Node.js 26 abort the process at a later frame of that input (CVE-2026-27135,
 *   nodejs/node#64850). Deferring it lets the parser return first.
 * - After `close`, Node.js resets new streams from within the parser, which has corrupted the heap in some releases.
 *   So the session is never closed while it can receive, and `drain` takes the place of `close`.
 */
function guard(session: ServerHttp2Session, drain: () => void, onDestroy: () => void): ServerHttp2Session {
  const close = session.close.bind(session);
  const destroy = session.destroy.bind(session);
  session.close = () => void setImmediate(drain);
  session.destroy = (error?: Error, code?: number) => {
    onDestroy();
    setImmediate(() => {
      // A closed session leaves it to the client to close the socket, so that no reset discards the last responses.
      if (error === undefined) close();
      destroy(error, code);
    });
  };
  return session;
}

/** A name that is an array index exceeds any limit: V8 can allocate over 10 KiB for it, which no budget would see. */
const bytesOf = (namesAndValues: readonly string[]): number =>
  namesAndValues.reduce((sum, text, at) => sum + (at % 2 === 0 && isNumeric(text) ? Infinity : text.length), 0);

/** The first test spares ordinary names the regular expression. */
const isNumeric = (name: string): boolean => name.charAt(0) <= '9' && /^\d+$/.test(name);
