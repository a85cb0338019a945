import type { Host } from '@batonmq/host';
import { SYSTEM_PREFIX } from '@batonmq/message';
import type { MetadataKey } from './metadata-key';
import type { MetadataChange } from './metadata-table';

/** Has one queue. It is not in the topic table, so clients can neither route to it nor read it. */
export const METADATA_TOPIC = `${SYSTEM_PREFIX}BATON_METADATA`;

/** The store format that introduced this encoding (docs/decisions/0042-format-version.md). */
const FORMAT = 1;
const NONCE_BYTES = 12;

export interface MetadataRecord {
  /** The log end when the record was appended. It makes a copy of the record invalid at any other offset. */
  readonly at: number;
  readonly changes: readonly MetadataChange[];
}

/** Encodes a message body: the format (1 byte), a nonce, and the record as JSON under AES-256-GCM. */
export function encodeRecord(host: Pick<Host, 'cipher' | 'random'>, key: MetadataKey, record: MetadataRecord): Buffer {
  const nonce = host.random.bytes(NONCE_BYTES);
  const sealed = host.cipher.encrypt(Buffer.from(key.secret, 'hex'), nonce, Buffer.from(JSON.stringify(record)));
  return Buffer.concat([Buffer.of(FORMAT), nonce, sealed]);
}

/** The format of a body from `encodeRecord`. In a body from the log, the byte proves nothing. */
export const formatOfRecord = (body: Buffer): number => body.readUInt8(0);

/**
 * @param segmentBytes the size of commit log files; a record that does not fit starts the next one
 * @returns undefined unless a master with this key wrote the message at this offset
 */
export function decodeRecord(
  { cipher }: Pick<Host, 'cipher'>,
  key: MetadataKey,
  { body, physicalOffset }: { readonly body: Buffer; readonly physicalOffset: number },
  segmentBytes: number,
): MetadataRecord | undefined {
  if (body[0] !== FORMAT) return undefined;
  const nonce = body.subarray(1, 1 + NONCE_BYTES);
  const sealed = body.subarray(1 + NONCE_BYTES);
  const json = cipher.decrypt(Buffer.from(key.secret, 'hex'), nonce, sealed);
  if (json === undefined) return undefined;
  const record = JSON.parse(json.toString('utf8')) as MetadataRecord;
  const nextSegment = Math.ceil(record.at / segmentBytes) * segmentBytes;
  return physicalOffset === record.at || physicalOffset === nextSegment ? record : undefined;
}

/** Splits changes into batches of at most `maxBytes` of JSON. A larger change gets its own batch. */
export function* batchesOf(changes: Iterable<MetadataChange>, maxBytes: number): IterableIterator<MetadataChange[]> {
  let batch: MetadataChange[] = [];
  let bytes = 0;
  for (const change of changes) {
    const size = Buffer.byteLength(JSON.stringify(change)) + 1;
    if (batch.length > 0 && bytes + size > maxBytes) {
      yield batch;
      batch = [];
      bytes = 0;
    }
    batch.push(change);
    bytes += size;
  }
  if (batch.length > 0) yield batch;
}
