import { HaError } from '../errors';
import { readInt64, writeInt64 } from '../wire/int64';

const HEADER_BYTES = 12;
const REPORT_BYTES = 8;
/** Well above any valid size; detects a corrupt header early. */
const MAX_PACKET_BODY = 64 * 1024 * 1024;

/** Header and body must fit the Java slave's read buffer. */
export const MAX_CLASSIC_BODY = 4 * 1024 * 1024 - HEADER_BYTES;

/**
 * Master to slave. Without a body it is a heartbeat, with the next offset to be sent.
 *
 *     0            8           12
 *     | offset i64 | body i32  | body ...
 */
export function encodeClassicHeader(offset: number, bodyBytes: number): Buffer {
  const bytes = Buffer.allocUnsafe(HEADER_BYTES);
  writeInt64(bytes, offset, 0);
  bytes.writeInt32BE(bodyBytes, 8);
  return bytes;
}

/** Slave to master: the slave's log end, 8 bytes. Each report is an ack; the first also sets the start offset. */
export function encodeClassicReport(maxOffset: number): Buffer {
  const bytes = Buffer.allocUnsafe(REPORT_BYTES);
  writeInt64(bytes, maxOffset, 0);
  return bytes;
}

/** Decodes offset reports from a slave's TCP stream. */
export class ClassicReportReader {
  private readonly partial = Buffer.alloc(REPORT_BYTES);
  private count = 0;

  /** @returns the last whole report, undefined while there is none */
  push(bytes: Buffer): number | undefined {
    const whole = this.count + bytes.length - ((this.count + bytes.length) % REPORT_BYTES);
    let last: number | undefined;
    if (whole > 0) {
      // The last complete report starts either in the buffered remainder or in `bytes`.
      const start = whole - REPORT_BYTES - this.count;
      if (start >= 0) {
        last = readInt64(bytes, start);
      } else {
        bytes.copy(this.partial, this.count, 0, REPORT_BYTES - this.count);
        last = readInt64(this.partial, 0);
      }
      const rest = bytes.subarray(whole - this.count);
      rest.copy(this.partial);
      this.count = rest.length;
    } else {
      bytes.copy(this.partial, this.count);
      this.count += bytes.length;
    }
    return last;
  }
}

export interface ClassicPackets {
  /** Called for each packet header. `bodyBytes` is 0 for a heartbeat. */
  packet(offset: number, bodyBytes: number): void;
  /** The next chunk of the body. `bytes` is valid only during the call. */
  body(offset: number, bytes: Buffer): void;
}

/** Decodes packets from a master's TCP stream. Bodies are streamed; the log does not need packet boundaries. */
export class ClassicPacketReader {
  private readonly head = Buffer.alloc(HEADER_BYTES);
  private headBytes = 0;
  private offset = 0;
  private bodyLeft = 0;
  private stopped = false;

  constructor(private readonly packets: ClassicPackets) {}

  /** Stops all callbacks, including those for the chunk being decoded. */
  stop(): void {
    this.stopped = true;
  }

  /** @throws HaError HA_PROTOCOL: the connection cannot be resumed */
  push(bytes: Buffer): void {
    for (let at = 0; at < bytes.length && !this.stopped;) {
      if (this.bodyLeft > 0) {
        const count = Math.min(this.bodyLeft, bytes.length - at);
        this.packets.body(this.offset, bytes.subarray(at, at + count));
        this.offset += count;
        this.bodyLeft -= count;
        at += count;
        continue;
      }
      const count = Math.min(HEADER_BYTES - this.headBytes, bytes.length - at);
      bytes.copy(this.head, this.headBytes, at, at + count);
      this.headBytes += count;
      at += count;
      if (this.headBytes === HEADER_BYTES) this.begin();
    }
  }

  private begin(): void {
    this.headBytes = 0;
    this.offset = readInt64(this.head, 0);
    this.bodyLeft = this.head.readInt32BE(8);
    if (this.bodyLeft < 0 || this.bodyLeft > MAX_PACKET_BODY || this.offset < 0) {
      throw new HaError('HA_PROTOCOL', `the master sent a packet of ${this.bodyLeft} B from ${this.offset}`, {
        hint: 'a master with enableControllerMode uses another protocol on this port',
      });
    }
    this.packets.packet(this.offset, this.bodyLeft);
  }
}
