import { constants } from 'node:http2';
import type { GrpcMethod, GrpcStream } from '@batonmq/proxy';
import { GrpcError, frame } from './framing';
import { OutputBuffer } from './output-buffer';
import { ServerCall, type CallOwner, type IncomingCall } from './server-call';

/**
 * A message that finds more than this waiting ends the call. Pausing the stream instead would not bound memory: each
 * unread frame, however small, retains the socket buffer that it arrived in.
 */
const MAX_QUEUED_BYTES = 8 * 1024 * 1024;
/** Approximate memory of a Buffer and its ArrayBuffer, so that empty messages count too. */
const MESSAGE_BYTES = 256;
/** Small enough for the progress of a slow reader to show. */
const WRITE_BYTES = 64 * 1024;

/**
 * A long-lived call that streams in both directions. Its deadline is left to the client; the Java client sets 60
 * years.
 */
export class BidirectionalCall extends ServerCall implements GrpcStream {
  private readonly output = new OutputBuffer();
  private readonly queue: Buffer[] = [];
  /** Includes the messages that are being handled. */
  protected requestBytes = 0;
  private isHalfClosed = false;
  private wake: (() => void) | undefined = undefined;

  constructor(
    owner: CallOwner,
    incoming: IncomingCall,
    private readonly method: GrpcMethod & { readonly requestStream: true },
  ) {
    super(owner, incoming);
  }

  get unsentBytes(): number {
    return this.stream.writableLength + this.output.length;
  }

  protected override get responseBytes(): number {
    return this.stream.writableLength + this.output.capacity;
  }

  override start(): void {
    super.start();
    this.deliver().catch((error: unknown) => this.fail(error));
  }

  write(message: Buffer): void {
    if (this.cancelled) return;
    this.output.append(frame([message]));
    if (this.stream.writableLength === 0) this.flush();
    this.meter();
  }

  override end(status?: number, details?: string): void {
    this.flush(Infinity);
    super.end(status, details);
  }

  /** One write at a time: when a stream is destroyed, Node.js creates an error for each of its pending writes. */
  private flush(maxBytes = WRITE_BYTES): void {
    const bytes = this.output.take(maxBytes);
    if (bytes.length === 0 || this.cancelled) return;
    this.responding().write(bytes, () => {
      this.flush();
      this.meter();
    });
  }

  reset(): void {
    if (!this.cancelled) this.stream.close(constants.NGHTTP2_CANCEL);
  }

  receive(message: Buffer): void {
    if (this.requestBytes > MAX_QUEUED_BYTES) {
      throw new GrpcError(
        'RESOURCE_EXHAUSTED',
        `${this.requestBytes} B of this stream wait, at most ${MAX_QUEUED_BYTES}`,
        { hint: 'wait for the responses to earlier commands' },
      );
    }
    this.queue.push(message);
    this.requestBytes += MESSAGE_BYTES + message.length;
    this.wake?.();
  }

  protected halfClosed(): void {
    this.isHalfClosed = true;
    this.wake?.();
  }

  protected override closed(): void {
    super.closed();
    this.queue.length = 0;
    this.output.clear();
    this.wake?.();
  }

  private async deliver(): Promise<void> {
    const receiver = await this.method.open(this);
    while (!this.cancelled) {
      if (this.queue.length > 0) {
        await this.deliverNext(receiver);
      } else if (this.isHalfClosed) {
        this.end();
      } else {
        await new Promise<void>((resolve) => {
          this.wake = resolve;
        });
      }
    }
  }

  private async deliverNext(receiver: (message: Buffer) => Promise<void>): Promise<void> {
    const message = this.queue.shift() as Buffer;
    this.methodStarts(message);
    try {
      await receiver(message);
    } finally {
      this.methodReturned();
    }
    this.requestBytes -= MESSAGE_BYTES + message.length;
    this.meter();
  }
}
