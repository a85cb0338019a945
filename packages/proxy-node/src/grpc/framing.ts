import { BatonError } from '@batonmq/host';
import type { GrpcStatus } from '@batonmq/proxy';

/** Each message follows a compression flag (1 B) and its length (4 B, big-endian). */
const PREFIX_BYTES = 5;
/** A partial message's buffer grows by this factor, so a length prefix alone allocates nothing. */
const GROWTH = 4;
const EMPTY = Buffer.alloc(0);

/** A violation of the gRPC protocol or of a limit. It ends the call with the status of the same name. */
export class GrpcError extends BatonError<keyof typeof GrpcStatus> {}

/** Joins messages into the content of a gRPC stream. */
export function frame(messages: readonly Buffer[]): Buffer {
  let length = 0;
  for (const message of messages) length += PREFIX_BYTES + message.length;
  const bytes = Buffer.allocUnsafe(length);
  let at = 0;
  for (const message of messages) {
    bytes[at] = 0;
    at = bytes.writeUInt32BE(message.length, at + 1);
    bytes.set(message, at);
    at += message.length;
  }
  return bytes;
}

/**
 * Splits the content of a gRPC stream into messages. Each is copied to memory of its own, because a slice, however
 * small, would retain a whole socket buffer or buffer pool.
 * @source gRPC over HTTP2, Length-Prefixed-Message
 */
export class MessageReader {
  /** Holds the first `filled` bytes of an incomplete message, including its prefix. */
  private partial = EMPTY;
  private filled = 0;

  constructor(private readonly maxMessageBytes: number) {}

  /** Memory held for an incomplete message; 0 between messages. */
  get heldBytes(): number {
    return this.partial.length;
  }

  /**
   * @param receiver gets the messages that the chunk completes
   * @throws GrpcError RESOURCE_EXHAUSTED for a message above the limit, INTERNAL for a compressed one
   */
  read(chunk: Buffer, receiver: { receive(message: Buffer): void }): void {
    let at = 0;
    while (at < chunk.length) {
      if (this.filled === 0 && chunk.length - at >= PREFIX_BYTES) {
        const end = at + this.sizeAt(chunk, at);
        if (end <= chunk.length) {
          const message = Buffer.allocUnsafeSlow(end - at - PREFIX_BYTES);
          chunk.copy(message, 0, at + PREFIX_BYTES, end);
          receiver.receive(message);
          at = end;
          continue;
        }
      }
      at += this.append(chunk, at, this.wantedBytes());
      if (this.filled < this.wantedBytes()) continue;
      const message = this.partial.subarray(PREFIX_BYTES, this.filled);
      this.clear();
      receiver.receive(message);
    }
  }

  /** Discards an incomplete message. */
  clear(): void {
    this.partial = EMPTY;
    this.filled = 0;
  }

  private wantedBytes(): number {
    return this.filled < PREFIX_BYTES ? PREFIX_BYTES : this.sizeAt(this.partial, 0);
  }

  /** @returns the number of bytes taken from the chunk */
  private append(chunk: Buffer, at: number, wantedBytes: number): number {
    const taken = Math.min(wantedBytes - this.filled, chunk.length - at);
    if (this.filled + taken > this.partial.length) {
      const larger = Buffer.allocUnsafeSlow(Math.min(wantedBytes, GROWTH * (this.filled + taken)));
      this.partial.copy(larger, 0, 0, this.filled);
      this.partial = larger;
    }
    this.filled += chunk.copy(this.partial, this.filled, at, at + taken);
    return taken;
  }

  /** Validates a prefix. @returns the size of its message, including the prefix */
  private sizeAt(bytes: Buffer, at: number): number {
    if (bytes[at] !== 0) throw new GrpcError('INTERNAL', `the compression flag is ${bytes[at]} without an encoding`);
    const length = bytes.readUInt32BE(at + 1);
    if (length <= this.maxMessageBytes) return PREFIX_BYTES + length;
    throw new GrpcError('RESOURCE_EXHAUSTED', `the message has ${length} B, at most ${this.maxMessageBytes}`, {
      hint: 'send less per call, or raise grpcMaxInboundMessageSize',
    });
  }
}
