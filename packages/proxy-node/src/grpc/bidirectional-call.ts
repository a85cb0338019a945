import { constants } from 'node:http2';
import type { GrpcMethod, GrpcStream } from '@batonmq/proxy';
import { frame } from './framing';
import { ServerCall, type CallOwner, type IncomingCall } from './server-call';

/** The flow control window of a call, as in grpc-java: what a client can still send after reading has paused. */
export const WINDOW_BYTES = 1024 * 1024;
/** Reading pauses while the waiting messages exceed this. */
const MAX_QUEUED_BYTES = 64 * 1024;
/** Approximate memory of a Buffer and its ArrayBuffer, so that empty messages count too. */
const MESSAGE_BYTES = 256;

/**
 * A long-lived call that streams in both directions. Its deadline is left to the client; the Java client sets 60
 * years.
 */
export class BidirectionalCall extends ServerCall implements GrpcStream {
  unsent = 0;
  private readonly queue: Buffer[] = [];
  /** Includes the messages that are being handled. */
  private queuedBytes = 0;
  private isHalfClosed = false;
  private wake: (() => void) | undefined = undefined;

  constructor(
    owner: CallOwner,
    incoming: IncomingCall,
    private readonly method: GrpcMethod & { readonly requestStream: true },
  ) {
    super(owner, incoming);
  }

  protected get requestBytes(): number {
    return this.queuedBytes + (this.stream.isPaused() ? WINDOW_BYTES : 0);
  }

  override start(): void {
    super.start();
    this.deliver().catch((error: unknown) => this.fail(error));
  }

  write(message: Buffer): void {
    if (this.cancelled) return;
    this.unsent += 1;
    this.responding().write(frame([message]), () => {
      this.unsent -= 1;
      this.meter();
    });
    this.meter();
  }

  reset(): void {
    if (!this.cancelled) this.stream.close(constants.NGHTTP2_CANCEL);
  }

  receive(message: Buffer): void {
    this.queue.push(message);
    this.queuedBytes += MESSAGE_BYTES + message.length;
    if (this.queuedBytes > MAX_QUEUED_BYTES) this.stream.pause();
    this.wake?.();
  }

  protected halfClosed(): void {
    this.isHalfClosed = true;
    this.wake?.();
  }

  protected override closed(): void {
    super.closed();
    this.wake?.();
  }

  private async deliver(): Promise<void> {
    try {
      const receiver = await this.method.open(this);
      while (!this.cancelled) {
        if (this.queue.length > 0) await this.deliverQueued(receiver);
        else if (this.isHalfClosed) this.end();
        else await new Promise<void>((resolve) => (this.wake = resolve));
      }
    } finally {
      // A stream closes only after its remaining input is consumed.
      this.stream.resume();
    }
  }

  private async deliverQueued(receiver: (message: Buffer) => Promise<void>): Promise<void> {
    for (const message of this.queue.splice(0)) {
      if (this.cancelled) return;
      await receiver(message);
      this.queuedBytes -= MESSAGE_BYTES + message.length;
    }
    if (this.queuedBytes <= MAX_QUEUED_BYTES) this.stream.resume();
    this.meter();
  }
}
