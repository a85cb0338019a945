import { constants, type IncomingHttpHeaders, type OutgoingHttpHeaders, type ServerHttp2Stream } from 'node:http2';
import { errorFields, textOf, type Logger } from '@batonmq/host';
import { GrpcStatus, type GrpcCall, type ResponseTracker } from '@batonmq/proxy';
import type { Payer, Reservation } from '@batonmq/remoting/internals';
import { GrpcError, MessageReader, frame } from './framing';
import { CONTENT_TYPE, failureTrailers } from './headers';
import { TrackedResponse, type Liveness } from './liveness';

/** What a call needs from its connection. */
export interface CallOwner {
  /** `ip:port` */
  readonly remote: string;
  /** The signer of its first authenticated call. */
  user: string | undefined;
  readonly log: Logger;
  readonly maxMessageBytes: number;
  readonly liveness: Liveness;
  /** Charges memory to the connection, which may close it. @param bytes negative to release memory */
  charge(bytes: number): void;
  /** Who is charged for the messages that methods are handling. Closing the connection would not release them. */
  payer(isControl: boolean): Payer;
  /** Calls `start` now or later in this tick. */
  startMethod(start: () => void): void;
  callClosed(): void;
}

/** A call as it arrives. */
export interface IncomingCall {
  readonly stream: ServerHttp2Stream;
  readonly headers: IncomingHttpHeaders;
  /** Total size of header names and values. */
  readonly headerBytes: number;
  /** On the monotonic clock. */
  readonly deadlineMs: number;
}

/** Approximate per-call overhead in Node.js, excluding headers and messages. */
const CALL_BYTES = 8 * 1024;
const RESPONSE_HEADERS = { ':status': 200, 'content-type': CONTENT_TYPE };
const WITH_TRAILERS = { waitForTrailers: true, sendDate: false };
const WITHOUT_MESSAGES = { endStream: true, sendDate: false };
const OK_TRAILERS = { 'grpc-status': String(GrpcStatus.OK) };

/** Ends a call that has sent nothing yet ("Trailers-Only"). */
export const respondWithTrailers = (stream: ServerHttp2Stream, trailers: OutgoingHttpHeaders): void =>
  stream.respond({ ...RESPONSE_HEADERS, ...trailers }, WITHOUT_MESSAGES);

const CALL = Symbol('call');
type CallStream = ServerHttp2Stream & { [CALL]?: ServerCall | undefined };

/** A gRPC call on an HTTP/2 stream. Its memory is charged to the connection until the stream closes. */
export abstract class ServerCall implements GrpcCall {
  readonly deadlineMs: number;
  protected readonly stream: CallStream;
  private readonly headers: IncomingHttpHeaders;
  private readonly reader: MessageReader;
  private chargedBytes = 0;
  private readonly headerBytes: number;
  /** The message that the running method holds. The method's own estimate covers a small one. */
  private reservation: Reservation | undefined = undefined;
  /** Set when the call ends. */
  private trailers: OutgoingHttpHeaders | undefined = undefined;
  private closeListener: (() => void) | undefined = undefined;
  private tracked: TrackedResponse | undefined = undefined;

  constructor(
    protected readonly owner: CallOwner,
    { stream, headers, headerBytes, deadlineMs }: IncomingCall,
  ) {
    this.stream = stream;
    this.headers = headers;
    this.deadlineMs = deadlineMs;
    this.headerBytes = headerBytes;
    this.reader = new MessageReader(owner.maxMessageBytes);
  }

  /** Takes the next message of the client. @throws GrpcError */
  abstract receive(message: Buffer): void;
  /** Called after the client's last message. @throws GrpcError */
  protected abstract halfClosed(): void;
  /** Memory held for complete messages of the client. */
  protected abstract readonly requestBytes: number;

  protected get responseBytes(): number {
    return this.stream.writableLength;
  }

  get remote(): string {
    return this.owner.remote;
  }

  get cancelled(): boolean {
    return this.trailers !== undefined || this.stream.closed;
  }

  header(name: string): string | undefined {
    return this.headers[name]?.toString();
  }

  authenticated(user: string): void {
    this.owner.user ??= user;
  }

  whenClosed(listener: () => void): void {
    if (this.stream[CALL] === undefined) listener();
    else this.closeListener = listener;
  }

  trackResponse(): ResponseTracker {
    this.tracked ??= new TrackedResponse(this.owner.liveness, this.deadlineMs);
    return this.tracked;
  }

  /** Starts reading the request. */
  start(): void {
    this.stream[CALL] = this;
    this.stream
      .on('data', ServerCall.onData)
      .on('end', ServerCall.onEnd)
      .on('wantTrailers', ServerCall.onWantTrailers)
      .on('close', ServerCall.onClose);
    this.meter();
  }

  /** @param last messages to send before the status */
  end(status: number = GrpcStatus.OK, details = '', last?: readonly Buffer[]): void {
    if (this.cancelled) return;
    const bytes = last && frame(last);
    this.trailers = status === GrpcStatus.OK ? OK_TRAILERS : failureTrailers(status, details);
    this.reader.clear();
    if (bytes === undefined && !this.stream.headersSent) respondWithTrailers(this.stream, this.trailers);
    else this.responding().end(bytes);
    this.meter();
  }

  /** Ends the call with the status of a GrpcError. Any other error is a defect. */
  protected fail(error: unknown): void {
    if (error instanceof GrpcError) return this.end(GrpcStatus[error.code], error.message);
    this.owner.log.error({ path: this.header(':path'), ...errorFields(error) }, 'gRPC method failed');
    this.end(GrpcStatus.INTERNAL, 'internal error: see the log of the proxy');
  }

  /** The stream, with the response headers sent. */
  protected responding(): ServerHttp2Stream {
    if (!this.stream.headersSent) this.stream.respond(RESPONSE_HEADERS, WITH_TRAILERS);
    return this.stream;
  }

  /** Updates the connection's memory use. */
  protected meter(): void {
    const { stream, chargedBytes } = this;
    const bytes = CALL_BYTES + this.headerBytes + this.reader.heldBytes + this.requestBytes + this.responseBytes;
    this.chargedBytes = stream[CALL] === undefined ? 0 : bytes;
    if (this.chargedBytes !== chargedBytes) this.owner.charge(this.chargedBytes - chargedBytes);
  }

  /** Keeps `request` charged until `methodReturned`, even if the call closes. @throws GrpcError RESOURCE_EXHAUSTED */
  protected methodStarts(request: Buffer, isControl = false): void {
    const bytes = this.headerBytes + request.length;
    if (bytes <= CALL_BYTES) return;
    try {
      this.reservation = this.owner.payer(isControl).reserve(bytes);
    } catch (cause) {
      throw new GrpcError('RESOURCE_EXHAUSTED', textOf(cause), { cause });
    }
  }

  protected methodReturned(): void {
    this.reservation?.release();
  }

  protected closed(): void {
    this.tracked?.onStreamClosed(this.stream.rstCode !== constants.NGHTTP2_NO_ERROR);
    this.stream[CALL] = undefined;
    this.reader.clear();
    this.meter();
    this.owner.callClosed();
    this.closeListener?.();
  }

  // Node.js retains a closed stream until the next full GC. Closures as listeners would retain the call's headers,
  // request and response with it (decision 21), so all streams share these functions.

  private static onData(this: CallStream, chunk: Buffer): void {
    const call = this[CALL];
    if (call === undefined || call.cancelled) return;
    try {
      call.reader.read(chunk, call);
    } catch (error) {
      call.fail(error);
    }
    call.meter();
  }

  private static onEnd(this: CallStream): void {
    const call = this[CALL];
    // A reset also ends the readable side.
    if (call === undefined || call.cancelled) return;
    try {
      if (call.reader.heldBytes > 0) throw new GrpcError('INTERNAL', 'the request ends within a message');
      call.halfClosed();
    } catch (error) {
      call.fail(error);
    }
  }

  private static onWantTrailers(this: CallStream): void {
    const trailers = this[CALL]?.trailers;
    if (trailers === undefined) this.close(constants.NGHTTP2_CANCEL);
    else this.sendTrailers(trailers);
  }

  private static onClose(this: CallStream): void {
    this[CALL]?.closed();
  }
}
