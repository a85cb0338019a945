import { binaryHeader, readBinaryHeader } from './binary-header';
import {
  PROTOCOL_LANGUAGE,
  PROTOCOL_VERSION,
  type ExtFields,
  type RemotingCommand,
  type SerializeType,
} from './command';
import { RemotingError } from './errors';
import { jsonHeaderText, readJsonHeader } from './json-header';
import { UnparsedResponse } from './unparsed-response';

/** Largest frame, its length field included (com.rocketmq.remoting.frameMaxLength). */
export const MAX_FRAME_BYTES = 16 * 1024 * 1024;

/**
 * Maximum header size. The largest valid header has 32,767 B of message properties, at up to six bytes each when
 * JSON-escaped. Parsing a header of several MB would block the event loop for a second.
 */
const MAX_HEADER_BYTES = 256 * 1024;

/** Initial buffer size for a frame that spans reads. */
const INITIAL_CAPACITY_BYTES = 16 * 1024;

/**
 * Splits a connection's byte stream into commands. Complete frames are decoded in place. A frame that spans reads is
 * copied to a buffer that grows as bytes arrive, so an untrusted length field cannot force a large allocation.
 *
 *     0          4        5          8            8+H          4+L     big-endian; L counts what follows itself
 *     | L  u32   | codec  | H  u24   | header     | body       |       codec: 0 JSON, 1 ROCKETMQ
 *
 * @source NettyDecoder, RemotingCommand.decode
 */
export class FrameReader {
  /** The partial frame, followed by spare capacity. */
  private partial: Buffer | undefined;
  private partialBytes = 0;
  /** Length of the incomplete frame; 4 while its length field is incomplete. */
  private wantedBytes = 0;
  /** Length of the largest frame that this connection has completed across reads. */
  private largestBytes = 0;

  /**
   * @param onCapacity called with the bytes allocated for the partial frame, or 0 on release; may throw
   * @param mayPreallocate whether the peer is trusted to complete a frame like its earlier ones
   * @param relaysResponses see {@link decodeFrame}
   */
  constructor(
    private readonly maxFrameBytes: number = MAX_FRAME_BYTES,
    private readonly onCapacity: (bytes: number) => void = () => {},
    private readonly mayPreallocate: () => boolean = () => true,
    private readonly relaysResponses = false,
  ) {}

  /**
   * Consumes the next bytes of the stream and calls `onCommand` for each completed frame.
   * @throws RemotingError FRAME_TOO_LARGE, FRAME_MALFORMED, HEADER_TOO_LARGE, HEADER_MALFORMED; the connection must
   * then be closed
   */
  push(bytes: Buffer, onCommand: (command: RemotingCommand) => void): void {
    let at = 0;
    while (at < bytes.length) {
      if (this.partial !== undefined) {
        at += this.appendPartial(bytes, at);
        const whole = this.takeComplete();
        if (whole !== undefined) onCommand(decodeFrame(whole, 0, whole.length, this.relaysResponses));
        continue;
      }
      const total = this.frameBytes(bytes, at);
      if (total === undefined || bytes.length - at < total) {
        this.startPartial(bytes, at, total);
        return;
      }
      onCommand(decodeFrame(bytes, at, at + total, this.relaysResponses));
      at += total;
    }
  }

  /** Length of the frame that starts at `at`, undefined while its length field is incomplete. */
  private frameBytes(bytes: Buffer, at: number, end = bytes.length): number | undefined {
    if (end - at < 4) return undefined;
    const length = bytes.readUInt32BE(at);
    if (length + 4 > this.maxFrameBytes) {
      throw new RemotingError('FRAME_TOO_LARGE', `frame of ${length + 4} B, limit ${this.maxFrameBytes} B`, {
        hint: 'is the peer a RocketMQ program?',
      });
    }
    if (length < 4) throw new RemotingError('FRAME_MALFORMED', `frame length ${length}, at least 4 expected`);
    return length + 4;
  }

  private startPartial(bytes: Buffer, at: number, total: number | undefined): void {
    this.wantedBytes = total ?? 4;
    this.partialBytes = 0;
    this.ensureCapacity(bytes.length - at);
    this.partialBytes = bytes.copy(this.partial as Buffer, 0, at);
  }

  /** Appends to the partial frame and returns the number of bytes consumed. */
  private appendPartial(bytes: Buffer, at: number): number {
    const count = Math.min(this.wantedBytes - this.partialBytes, bytes.length - at);
    this.ensureCapacity(this.partialBytes + count);
    bytes.copy(this.partial as Buffer, this.partialBytes, at, at + count);
    this.partialBytes += count;
    return count;
  }

  /**
   * Grows by a factor of 4, so each byte is copied about 4/3 times. A trusted peer that has completed a frame of similar size
   * gets the whole buffer at once, and its bytes are copied once.
   */
  private ensureCapacity(bytes: number): void {
    const { partial } = this;
    if (partial !== undefined && partial.length >= bytes) return;
    const expected = this.mayPreallocate() ? this.largestBytes * 2 : 0;
    const capacity = Math.min(this.wantedBytes, Math.max(INITIAL_CAPACITY_BYTES, bytes * 4, expected));
    this.onCapacity(capacity);
    this.partial = Buffer.allocUnsafe(capacity);
    partial?.copy(this.partial, 0, 0, this.partialBytes);
  }

  private takeComplete(): Buffer | undefined {
    if (this.partialBytes < this.wantedBytes) return undefined;
    const partial = this.partial as Buffer;
    if (this.wantedBytes === 4) {
      this.wantedBytes = this.frameBytes(partial, 0) as number;
      return undefined;
    }
    this.partial = undefined;
    this.largestBytes = Math.max(this.largestBytes, partial.length);
    this.onCapacity(0);
    return partial;
  }
}

/**
 * Decodes the frame in `[at, end)`. The body aliases `bytes`.
 * @param relaysResponses whether to parse the fields of a response only when they are read
 * @throws RemotingError FRAME_MALFORMED, HEADER_TOO_LARGE, HEADER_MALFORMED
 */
export function decodeFrame(bytes: Buffer, at: number, end: number, relaysResponses = false): RemotingCommand {
  if (end - at < 8) throw new RemotingError('FRAME_MALFORMED', `frame of ${end - at} B has no header word`);
  const codec = bytes.readUInt8(at + 4);
  const headerBytes = bytes.readUIntBE(at + 5, 3);
  const bodyAt = at + 8 + headerBytes;
  if (bodyAt > end)
    throw new RemotingError('FRAME_MALFORMED', `header of ${headerBytes} B in a frame of ${end - at} B`);
  if (headerBytes > MAX_HEADER_BYTES)
    throw new RemotingError('HEADER_TOO_LARGE', `header of ${headerBytes} B, limit ${MAX_HEADER_BYTES} B`);
  const header = bytes.subarray(at + 8, bodyAt);
  const body = bodyAt === end ? undefined : bytes.subarray(bodyAt, end);
  if (codec === 0)
    return (relaysResponses ? UnparsedResponse.read(header, body) : undefined) ?? readJsonHeader(header, body);
  if (codec === 1) return readBinaryHeader(header, body);
  throw new RemotingError('FRAME_MALFORMED', `serialize type ${codec}, 0 (JSON) or 1 (ROCKETMQ) expected`);
}

/** Input of {@link encodeFrame}. Fields are as in `RemotingCommand`; `serializeType` defaults to JSON. */
export interface OutgoingFrame {
  readonly code: number;
  readonly opaque: number;
  readonly flag: number;
  readonly remark?: string | undefined;
  readonly header?: ExtFields | undefined;
  /**
   * Takes the place of `header`; see `Response`.
   * @internal
   */
  readonly fieldsJson?: string | undefined;
  readonly body?: Buffer | readonly Buffer[] | undefined;
  readonly serializeType?: SerializeType;
}

/** Bodies up to this size share the header's buffer, because one write is cheaper than two. */
const COPY_BODY_BYTES = 4096;

/**
 * Encodes a frame and calls `write` for each buffer. Bodies up to 4 KiB are copied; larger ones are not.
 * @param onFlushed passed to `write` with the last buffer
 * @throws RemotingError FRAME_TOO_LARGE, HEADER_TOO_LARGE
 */
export function encodeFrame(
  frame: OutgoingFrame,
  write: (bytes: Buffer, onFlushed?: () => void) => void,
  onFlushed?: () => void,
): void {
  const { body } = frame;
  const single = body === undefined || Buffer.isBuffer(body);
  const bodyBytes =
    body === undefined
      ? 0
      : single
        ? (body as Buffer).length
        : (body as readonly Buffer[]).reduce((sum, part) => sum + part.length, 0);
  const copied = bodyBytes <= COPY_BODY_BYTES ? bodyBytes : 0;
  const { bytes, end } = frame.serializeType === 'ROCKETMQ' ? binaryStart(frame, copied) : jsonStart(frame, copied);
  const length = end - 4 + bodyBytes;
  if (length + 4 > MAX_FRAME_BYTES) {
    throw new RemotingError('FRAME_TOO_LARGE', `frame of ${length + 4} B to send, limit ${MAX_FRAME_BYTES} B`);
  }
  if (end - 8 > MAX_HEADER_BYTES) {
    throw new RemotingError('HEADER_TOO_LARGE', `header of ${end - 8} B to send, limit ${MAX_HEADER_BYTES} B`);
  }
  bytes.writeUInt32BE(length, 0);
  if (copied > 0) {
    let at = end;
    if (single) (body as Buffer).copy(bytes, at);
    else for (const part of body as readonly Buffer[]) at += part.copy(bytes, at);
  }
  if (bodyBytes === copied || body === undefined) return write(bytes, onFlushed);
  write(bytes);
  if (single) return write(body as Buffer, onFlushed);
  const chunks = body as readonly Buffer[];
  for (let i = 0; i < chunks.length - 1; i++) write(chunks[i] as Buffer);
  write(chunks.at(-1) as Buffer, onFlushed);
}

function jsonStart(frame: OutgoingFrame, capacity: number): { bytes: Buffer; end: number } {
  const text = jsonHeaderText(
    frame.code,
    frame.opaque,
    frame.flag,
    PROTOCOL_VERSION,
    PROTOCOL_LANGUAGE,
    frame.remark,
    frame.fieldsJson ?? frame.header,
  );
  const headerBytes = Buffer.byteLength(text, 'utf8');
  const bytes = Buffer.allocUnsafe(8 + headerBytes + capacity);
  bytes.writeUInt32BE(headerBytes, 4);
  if (headerBytes === text.length) bytes.write(text, 8, 'latin1');
  else bytes.write(text, 8, 'utf8');
  return { bytes, end: 8 + headerBytes };
}

function binaryStart(frame: OutgoingFrame, capacity: number): { bytes: Buffer; end: number } {
  const header = binaryHeader(
    frame.code,
    frame.opaque,
    frame.flag,
    PROTOCOL_VERSION,
    PROTOCOL_LANGUAGE,
    frame.remark,
    frame.fieldsJson === undefined ? frame.header : (JSON.parse(frame.fieldsJson) as ExtFields),
  );
  const bytes = Buffer.allocUnsafe(8 + header.length + capacity);
  bytes.writeUInt32BE((0x01000000 | header.length) >>> 0, 4);
  header.copy(bytes, 8);
  return { bytes, end: 8 + header.length };
}
