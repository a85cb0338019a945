import type { MetadataChange } from '@batonmq/broker';
import type { QueueEnd } from '@batonmq/broker-store/internals';
import type { Host } from '@batonmq/host';
import { TieredError } from '../errors';
import { payloadOf, encodeFrame } from '../format/frame';

const [PLAIN, ENCRYPTED] = [1, 2];
const NONCE_BYTES = 12;
const NEWLINE = 0x0a;

export interface SnapshotHeader {
  readonly takenMs: number;
  readonly fileSize: number;
  /** The end of the commit log. The consumer offsets depend on nothing beyond it. */
  readonly logEnd: number;
  /** The commit log offset from which timers, transactions and popped messages needed the log. */
  readonly heldFrom: number;
}

export type GroupOffsets = readonly [topic: string, group: string, queues: [queueId: number, offset: number][]];

/** A snapshot is a sequence of these, one JSON line each, so that it can be encoded in small steps. */
export interface SnapshotPart {
  readonly header?: SnapshotHeader;
  readonly rows?: readonly MetadataChange[];
  readonly offsets?: readonly GroupOffsets[];
  /** As of the end of the uploaded log. */
  readonly queueEnds?: readonly QueueEnd[];
}

/** What a restore needs besides the log: all metadata tables, including the catalog, and the consumers' progress. */
export type Snapshot = Required<SnapshotPart>;

type SnapshotHost = Pick<Host, 'checksums' | 'cipher' | 'random'>;

export const encodePart = (part: SnapshotPart): Buffer => Buffer.from(`${JSON.stringify(part)}\n`);

/** One frame: the format (1 byte), then the lines, or a nonce and the lines under AES-256-GCM. */
export function encodeSnapshot(host: SnapshotHost, path: string, lines: Buffer[], secret: string | undefined): Buffer {
  const frame = (parts: Buffer[]): Buffer => encodeFrame(host.checksums, path, 0, Buffer.concat(parts));
  if (secret === undefined) return frame([Buffer.of(PLAIN), ...lines]);
  const nonce = host.random.bytes(NONCE_BYTES);
  return frame([Buffer.of(ENCRYPTED), nonce, host.cipher.encrypt(keyOf(host, secret), nonce, Buffer.concat(lines))]);
}

/** @param object a verified frame @throws TieredError TIERED_RESTORE */
export function decodeSnapshot(host: SnapshotHost, path: string, object: Buffer, secret: string | undefined): Snapshot {
  const payload = payloadOf(object);
  const [nonce, sealed] = [payload.subarray(1, 1 + NONCE_BYTES), payload.subarray(1 + NONCE_BYTES)];
  const lines =
    payload[0] === PLAIN ? payload.subarray(1) : host.cipher.decrypt(keyOf(host, secret ?? ''), nonce, sealed);
  if (lines === undefined)
    throw new TieredError('TIERED_RESTORE', `snapshot ${path} cannot be decrypted`, {
      hint: 'set tieredSnapshotSecret to the value that the group had',
    });
  const parts: SnapshotPart[] = [];
  for (let at = 0; at < lines.length;) {
    const end = lines.indexOf(NEWLINE, at);
    parts.push(JSON.parse(lines.toString('utf8', at, end)) as SnapshotPart);
    at = end + 1;
  }
  return {
    header: parts[0]?.header as SnapshotHeader,
    rows: parts.flatMap(({ rows = [] }) => rows),
    offsets: parts.flatMap(({ offsets = [] }) => offsets),
    queueEnds: parts.flatMap(({ queueEnds = [] }) => queueEnds),
  };
}

/** The secret is random text, not a password, so one HMAC per half of the key is enough. */
function keyOf({ checksums }: SnapshotHost, secret: string): Buffer {
  const half = (label: string): Buffer => checksums.hmacSha1(Buffer.from(secret), Buffer.from(label)).subarray(0, 16);
  return Buffer.concat([half('tiered snapshot 1'), half('tiered snapshot 2')]);
}
