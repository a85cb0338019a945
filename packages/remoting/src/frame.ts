import { allocatedBytes } from '@batonmq/host/internals';
import { binaryHeader, readBinaryHeader } from './binary-header';
import { withChunkedBody } from './chunked-body';
import {
  PROTOCOL_LANGUAGE,
  PROTOCOL_VERSION,
  type ExtFields,
  type RemotingCommand,
  type SerializeType,
} from './command';
import { RemotingError } from './errors';
import { jsonHeaderText, readJsonHeader } from './json-header';
import { PartialFrame } from './partial-frame';
import { UnparsedResponse } from './unparsed-response';

/** Largest frame, its length field included (com.rocketmq.remoting.frameMaxLength). */
export const MAX_FRAME_BYTES = 16 * 1024 * 1024;

/** `PRI `, with which every HTTP/2 connection starts, read as the length of a frame. */
const HTTP2_PREFACE_START = 0x50524920;
const GRPC_HINT = 'the peer speaks HTTP/2: connect a gRPC client to the grpcServerPort of a proxy, by default 8081';

/**
 * Maximum header size. The largest valid header has 32,767 B of message properties, at up to six bytes each when
 * JSON-escaped. Parsing a header of several MB would block the event loop for a second.
 */
const MAX_HEADER_BYTES = 256 * 1024;

/**
 * Splits a connection's byte stream into commands. A frame within one read is decoded in place. One that spans reads is
 * copied once, when it is complete; a relay does not copy its body at all.
 *
 *     0          4        5          8            8+H          4+L     big-endian; L counts what follows itself
 *     | L  u32   | codec  | H  u24   | header     | body       |       codec: 0 JSON, 1 ROCKETMQ
 *
 * @source NettyDecoder, RemotingCommand.decode
 */
export class FrameReader {
  private partial: PartialFrame | undefined;

  /**
   * @param onRetained called with the bytes that are kept for a partial frame, or 0 on release; may throw
   * @param isRelay see `PeerOptions`
   */
  constructor(
    private readonly maxFrameBytes: number = MAX_FRAME_BYTES,
    private readonly onRetained: (bytes: number) => void = () => {},
    private readonly isRelay = false,
  ) {}

  /**
   * Consumes the next bytes of the stream and calls `onCommand` for each completed frame.
   * @param bytes must not be changed afterwards
   * @throws RemotingError FRAME_TOO_LARGE, FRAME_MALFORMED, HEADER_TOO_LARGE, HEADER_MALFORMED; the connection must
   * then be closed
   */
  push(bytes: Buffer, onCommand: (command: RemotingCommand) => void): void {
    let at = 0;
    while (at < bytes.length) {
      const total = this.partial === undefined ? this.frameBytes(bytes, at) : undefined;
      if (total !== undefined && at + total <= bytes.length) {
        onCommand(decodeFrame(bytes, at, at + total, this.isRelay));
        at += total;
        continue;
      }
      this.partial ??= new PartialFrame(at);
      const partial = this.partial;
      partial.total ??= total;
      const part = bytes.subarray(at, at + (partial.total ?? 4) - partial.length);
      partial.append(part);
      at += part.length;
      partial.total ??= this.frameBytes(partial.head(partial.length), 0);
      if (partial.length === partial.total) onCommand(this.complete(partial));
      else this.onRetained(partial.retainedBytes);
    }
  }

  /** Frees the partial frame, if there is one. */
  discard(): void {
    this.partial = undefined;
    this.onRetained(0);
  }

  /** How many of the next bytes of the stream belong to the current frame. @internal */
  bytesToFrameEnd(next: Buffer): number {
    const { partial } = this;
    if (partial !== undefined) return Math.min(next.length, (partial.total ?? 4) - partial.length);
    return next.length < 4 ? next.length : Math.min(next.length, 4 + next.readUInt32BE(0));
  }

  /** The header size that the current frame announces; 0 if not even the next bytes of the stream tell it. @internal */
  headerBytes(next: Buffer): number {
    const { partial } = this;
    if ((partial?.length ?? 0) + next.length < 8) return 0;
    const start = partial === undefined ? next : Buffer.concat([partial.head(Math.min(8, partial.length)), next], 8);
    return start.readUIntBE(5, 3);
  }

  /** Length of the frame that starts at `at`, undefined while its length field is incomplete. */
  private frameBytes(bytes: Buffer, at: number): number | undefined {
    if (bytes.length - at < 4) return undefined;
    const length = bytes.readUInt32BE(at);
    if (length + 4 > this.maxFrameBytes) {
      throw new RemotingError('FRAME_TOO_LARGE', `frame of ${length + 4} B, limit ${this.maxFrameBytes} B`, {
        hint: length === HTTP2_PREFACE_START ? GRPC_HINT : 'is the peer a RocketMQ program?',
      });
    }
    if (length < 4) throw new RemotingError('FRAME_MALFORMED', `frame length ${length}, at least 4 expected`);
    return length + 4;
  }

  private complete(frame: PartialFrame): RemotingCommand {
    this.discard();
    const bodyAt = 8 + frame.head(8).readUIntBE(5, 3);
    const keepsChunks = this.isRelay && frame.length - bodyAt > COPY_BODY_BYTES;
    const end = keepsChunks ? bodyAt : frame.length;
    const command = decodeFrame(frame.head(end), 0, end, this.isRelay);
    return keepsChunks ? withChunkedBody(command, frame.tail(bodyAt)) : command;
  }
}

/**
 * Decodes the frame in `[at, end)`. The body aliases `bytes`.
 * @param isRelay whether to parse the fields of a response only when they are read
 * @throws RemotingError FRAME_MALFORMED, HEADER_TOO_LARGE, HEADER_MALFORMED
 */
export function decodeFrame(bytes: Buffer, at: number, end: number, isRelay = false): RemotingCommand {
  if (end - at < 8) throw new RemotingError('FRAME_MALFORMED', `frame of ${end - at} B has no header word`);
  const codec = bytes.readUInt8(at + 4);
  const headerBytes = bytes.readUIntBE(at + 5, 3);
  const bodyAt = at + 8 + headerBytes;
  if (bodyAt > end) {
    throw new RemotingError('FRAME_MALFORMED', `header of ${headerBytes} B in a frame of ${end - at} B`);
  }
  if (headerBytes > MAX_HEADER_BYTES) {
    throw new RemotingError('HEADER_TOO_LARGE', `header of ${headerBytes} B, limit ${MAX_HEADER_BYTES} B`);
  }
  const header = bytes.subarray(at + 8, bodyAt);
  const body = bodyAt === end ? undefined : bytes.subarray(bodyAt, end);
  if (codec === 0) return (isRelay ? UnparsedResponse.read(header, body) : undefined) ?? readJsonHeader(header, body);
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
/** Unread output is charged by its length, so it must not keep much more memory alive. */
const MAX_BACKING_FACTOR = 4;

/** The size of the buffers that a body is sliced from. */
function backingBytes(body: Buffer | readonly Buffer[] = []): number {
  if (Buffer.isBuffer(body)) return allocatedBytes(body);
  return body.reduce(
    (sum, part, at) => sum + (at > 0 && part.buffer === body[at - 1]?.buffer ? 0 : allocatedBytes(part)),
    0,
  );
}

/**
 * Encodes a frame and calls `write` for each buffer. Bodies are copied only up to 4 KiB, or if they are slices of much
 * larger buffers.
 * @param onFlushed passed to `write` with the last buffer, or called at once if the body is copied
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

  const isCopied = bodyBytes <= COPY_BODY_BYTES || backingBytes(body) > MAX_BACKING_FACTOR * bodyBytes;
  const copied = isCopied ? bodyBytes : 0;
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

  write(bytes);
  if (isCopied) return onFlushed?.();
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
