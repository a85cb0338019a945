import type { ExtFields, RemotingCommand } from './command';
import { RemotingError } from './errors';
import { LANGUAGES } from './language-code';
import { MAX_HEADER_VALUES, MAX_KEY_LENGTH, isLargeIndex } from './long-keys';

const malformed = (what: string): RemotingError => new RemotingError('HEADER_MALFORMED', `binary header: ${what}`);

/**
 * Java truncates pop request codes to 16 bits. The results (3442..3448, 3543) are unused, so they can be mapped back.
 */
const TRUNCATED_CODES = new Map<number, number>(
  [200050, 200051, 200052, 200053, 200054, 200055, 200056, 200151].map((code) => [(code << 16) >> 16, code]),
);

/**
 * A map up to this size is converted to one string and then sliced, since each call into Node.js costs more than a
 * short field. A retained field may keep that string alive, hence the limit.
 */
const MAX_SLICED_MAP_BYTES = 1024;
/** Up to this length, a loop encodes ASCII faster than a call into Node.js. */
const MAX_SHORT_TEXT = 64;

/**
 *     0     2         3        5       9     13            17        17+r       21+r
 *     | code | language | version | opaque | flag | r  i32 | remark r | m  i32 | map m: { i16 key, i32 value }*
 *
 * @throws RemotingError HEADER_MALFORMED
 * @source RocketMQSerializable
 */
export function readBinaryHeader(bytes: Buffer, body: Buffer | undefined): RemotingCommand {
  if (bytes.length < 21) throw malformed(`${bytes.length} B, at least 21 expected`);
  const code = bytes.readInt16BE(0);
  const remarkBytes = bytes.readInt32BE(13);
  if (remarkBytes < 0 || remarkBytes > bytes.length - 21) throw malformed(`remark of ${remarkBytes} B`);
  const mapAt = 17 + remarkBytes;
  const mapBytes = bytes.readInt32BE(mapAt);
  if (mapBytes < 0 || mapBytes > bytes.length - mapAt - 4) throw malformed(`map of ${mapBytes} B`);
  return {
    code: TRUNCATED_CODES.get(code) ?? code,
    language: LANGUAGES[bytes.readUInt8(2)] ?? 'OTHER',
    version: bytes.readInt16BE(3),
    opaque: bytes.readInt32BE(5),
    flag: bytes.readInt32BE(9),
    remark: remarkBytes === 0 ? undefined : bytes.toString('utf8', 17, mapAt),
    extFields: readMap(bytes, mapAt + 4, mapAt + 4 + mapBytes),
    body,
    serializeType: 'ROCKETMQ',
    arrivedMs: undefined,
    wasSuspended: undefined,
  };
}

function readMap(bytes: Buffer, start: number, end: number): ExtFields {
  const fields: ExtFields = {};
  const latin1 = end - start <= MAX_SLICED_MAP_BYTES ? bytes.toString('latin1', start, end) : undefined;
  const textOf = (from: number, to: number): string =>
    latin1 !== undefined && isAscii(bytes, from, to)
      ? latin1.slice(from - start, to - start)
      : bytes.toString('utf8', from, to);
  for (let at = start, count = 1; at < end; count++) {
    if (count > MAX_HEADER_VALUES) throw malformed(`more than ${MAX_HEADER_VALUES} fields`);
    if (end - at < 2) throw malformed('truncated entry');
    const keyBytes = bytes.readInt16BE(at);
    const valueAt = at + 2 + keyBytes;
    if (keyBytes < 0 || keyBytes > MAX_KEY_LENGTH || end - valueAt < 4) throw malformed(`key of ${keyBytes} B`);
    const valueBytes = bytes.readInt32BE(valueAt);
    if (valueBytes < 0 || end - valueAt - 4 < valueBytes) throw malformed(`value of ${valueBytes} B`);
    const name = textOf(at + 2, valueAt);
    if (isLargeIndex(name)) throw malformed('a key is a number above 9');
    fields[name] = valueBytes === 0 ? undefined : textOf(valueAt + 4, valueAt + 4 + valueBytes);
    at = valueAt + 4 + valueBytes;
  }
  return fields;
}

function isAscii(bytes: Buffer, start: number, end: number): boolean {
  for (let at = start; at < end; at++) if ((bytes[at] as number) > 0x7f) return false;
  return true;
}

function isShortAscii(text: string): boolean {
  if (text.length > MAX_SHORT_TEXT) return false;
  for (let i = 0; i < text.length; i++) if (text.charCodeAt(i) > 0x7f) return false;
  return true;
}

const utf8Length = (text: string): number => (isShortAscii(text) ? text.length : Buffer.byteLength(text));

/** @returns the number of bytes written */
function writeUtf8(bytes: Buffer, text: string, at: number): number {
  if (!isShortAscii(text)) return bytes.write(text, at, 'utf8');
  for (let i = 0; i < text.length; i++) bytes[at + i] = text.charCodeAt(i);
  return text.length;
}

/** @throws RemotingError HEADER_MALFORMED for a name of more than 16,383 B */
export function binaryHeader(
  code: number,
  opaque: number,
  flag: number,
  version: number,
  language: string,
  remark: string | undefined,
  fields: ExtFields | undefined,
): Buffer {
  const remarkBytes = utf8Length(remark ?? '');
  let mapBytes = 0;
  for (const name in fields) {
    const value = fields[name];
    if (value !== undefined) mapBytes += 6 + utf8Length(name) + utf8Length(String(value));
  }

  const bytes = Buffer.allocUnsafe(21 + remarkBytes + mapBytes);
  const language8 = Math.max(0, (LANGUAGES as readonly string[]).indexOf(language));
  let at = bytes.writeInt16BE((code << 16) >> 16, 0);
  at = bytes.writeUInt8(language8, at);
  at = bytes.writeInt16BE(version, at);
  at = bytes.writeInt32BE(opaque, at);
  at = bytes.writeInt32BE(flag, at);
  at = bytes.writeInt32BE(remarkBytes, at);
  at += writeUtf8(bytes, remark ?? '', at);

  at = bytes.writeInt32BE(mapBytes, at);
  for (const name in fields) {
    const value = fields[name];
    if (value === undefined) continue;

    const keyBytes = writeUtf8(bytes, name, at + 2);
    if (keyBytes > MAX_KEY_LENGTH) throw malformed(`key of ${keyBytes} B to send`);
    bytes.writeInt16BE(keyBytes, at);
    at += 2 + keyBytes;

    const valueBytes = writeUtf8(bytes, String(value), at + 4);
    bytes.writeInt32BE(valueBytes, at);
    at += 4 + valueBytes;
  }

  return bytes;
}
