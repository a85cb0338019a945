import type { MetadataChange } from '@batonmq/broker';
import { type QueueEnd, FRAME_HEADER_BYTES, payloadOf, sealFrame } from '@batonmq/broker-store/internals';
import type { Host } from '@batonmq/host';
import { FORMAT_VERSION, RELEASE, type Steps } from '@batonmq/host/internals';
import { TieredError, corruptObject } from '../errors';
import { isUserTable } from './user-tables';

const PLAIN = 1;
const ENCRYPTED = 2;
const NONCE_BYTES = 12;
const COUNT_AT = 1 + NONCE_BYTES;
const TAG_BYTES = 16;
const BYTES_PER_STEP = 1 << 20;

export interface SnapshotHeader {
  /** The format of the master's store, and so of the tables and the log (docs/decisions/0042-format-version.md). */
  readonly storeFormat: number;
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
  /** As of the end of the uploaded log; for lite topics, of the whole log. */
  readonly queueEnds?: readonly QueueEnd[];
}

/** What a restore needs besides the log: the metadata tables, including the catalog, and the consumers' progress. */
export interface Snapshot extends Required<SnapshotPart> {
  /** If not, anyone with access to the bucket may have written it, and `rows` has no users. */
  readonly isEncrypted: boolean;
}

type SnapshotHost = Pick<Host, 'checksums' | 'cipher' | 'random'>;

export const encodePart = (part: SnapshotPart): Buffer => Buffer.from(`${JSON.stringify(part)}\n`);

/**
 * The first frame has the format (1 byte), a nonce and the number of lines (u32). Each further one has a line, with a
 * secret under AES-256-GCM.
 */
export function* encodeSnapshot(
  host: SnapshotHost,
  path: string,
  lines: readonly Buffer[],
  secret: string | undefined,
): Steps<Buffer> {
  const key = secret === undefined ? undefined : keyOf(host, secret);
  const head = Buffer.alloc(COUNT_AT + 4);
  head[0] = key === undefined ? PLAIN : ENCRYPTED;
  if (key !== undefined) head.set(host.random.bytes(NONCE_BYTES), 1);
  head.writeUInt32BE(lines.length, COUNT_AT);

  const overhead = FRAME_HEADER_BYTES + (key === undefined ? 0 : TAG_BYTES);
  const object = Buffer.allocUnsafeSlow(
    lines.reduce((sum, line) => sum + overhead + line.length, FRAME_HEADER_BYTES + head.length),
  );

  let at = 0;
  let pausedAt = 0;
  const add = (payload: Buffer): void => {
    object.set(payload, at + FRAME_HEADER_BYTES);
    sealFrame(host.checksums, path, object, at, FRAME_HEADER_BYTES + payload.length);
    at += FRAME_HEADER_BYTES + payload.length;
  };

  add(head);
  for (const [index, line] of lines.entries()) {
    add(key === undefined ? line : host.cipher.encrypt(key, nonceOf(host, head, index), line));
    if (at - pausedAt < BYTES_PER_STEP) continue;
    pausedAt = at;
    yield;
  }

  return object;
}

/** A hash, so that lines cannot be moved or dropped by adjusting the first frame. */
function nonceOf({ checksums }: SnapshotHost, head: Buffer, index: number): Buffer {
  return checksums.hmacSha1(head, Buffer.from(String(index))).subarray(0, NONCE_BYTES);
}

/** @param object verified frames @throws TieredError TIERED_RESTORE, TIERED_CORRUPT */
export function decodeSnapshot(host: SnapshotHost, path: string, object: Buffer, secret: string | undefined): Snapshot {
  const head = payloadOf(object);
  if (head[0] !== PLAIN && head[0] !== ENCRYPTED) throw fromLaterRelease(path, `the unknown encoding ${head[0]}`);

  const isEncrypted = head[0] === ENCRYPTED;
  const key = secret === undefined ? undefined : keyOf(host, secret);
  const parts: SnapshotPart[] = [];
  for (let at = FRAME_HEADER_BYTES + head.length; at < object.length;) {
    const payload = payloadOf(object.subarray(at));
    const line = isEncrypted ? key && host.cipher.decrypt(key, nonceOf(host, head, parts.length), payload) : payload;
    if (line === undefined) {
      throw new TieredError('TIERED_RESTORE', `snapshot ${path} cannot be decrypted`, {
        hint: 'set tieredSnapshotSecret to the value that the group had',
      });
    }

    const part = JSON.parse(String(line)) as SnapshotPart;
    // The header is the first line, so nothing of a newer format is parsed.
    const format = part.header?.storeFormat ?? 0;
    if (format > FORMAT_VERSION) throw fromLaterRelease(path, `format ${format}, expected at most ${FORMAT_VERSION}`);
    parts.push(part);
    at += FRAME_HEADER_BYTES + payload.length;
  }

  const count = head.readUInt32BE(COUNT_AT);
  if (parts.length !== count) throw corruptObject(path, `has ${parts.length} parts, expected ${count}`);
  return {
    header: parts[0]?.header as SnapshotHeader,
    isEncrypted,
    rows: parts.flatMap(({ rows = [] }) => rows).filter(([table]) => isEncrypted || !isUserTable(table)),
    offsets: parts.flatMap(({ offsets = [] }) => offsets),
    queueEnds: parts.flatMap(({ queueEnds = [] }) => queueEnds),
  };
}

const fromLaterRelease = (path: string, found: string): TieredError =>
  new TieredError('TIERED_RESTORE', `BatonMQ ${RELEASE} cannot read snapshot ${path}: it has ${found}`, {
    hint: 'restore with the release that wrote it, or a later one',
  });

/** The secret is random text, not a password, so one HMAC per half of the key is enough. */
function keyOf({ checksums }: SnapshotHost, secret: string): Buffer {
  const half = (label: string): Buffer => checksums.hmacSha1(Buffer.from(secret), Buffer.from(label)).subarray(0, 16);
  return Buffer.concat([half('tiered snapshot 1'), half('tiered snapshot 2')]);
}
