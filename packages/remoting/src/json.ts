import { RemotingError } from './errors';
import { JsonReader } from './json-reader';
import { findReferences, resolveReferences } from './json-references';
import { hasLongKey, isTooDeep } from './long-keys';

/** Results of parsing bodies before their handlers run (see LargeBodyParser). */
const preparsed = new WeakMap<
  Buffer,
  { readonly value: unknown; readonly heapBytes: number } | { readonly problem: string }
>();

/** An array with one member takes about this much. */
const HEAP_BYTES_PER_VALUE = 200;

/** Of a small body at worst: nested arrays. */
const HEAP_BYTES_PER_BYTE = 32;
const decoded = new WeakSet<Buffer>();

/**
 * Notes that a handler has the parsed form of this body, so that {@link preparsedBytes} counts it even if it is small.
 */
export function markDecoded(body: Buffer): void {
  if (body.length <= MAX_SYNC_JSON_BYTES) decoded.add(body);
}

/** Estimates the memory of the parsed form that a body keeps alive; 0 if it has none. */
export function preparsedBytes(body: Buffer): number {
  if (decoded.has(body)) return HEAP_BYTES_PER_BYTE * body.length;
  const known = preparsed.get(body);
  return known !== undefined && 'value' in known ? known.heapBytes : 0;
}

/** JSON up to this size is parsed synchronously; that takes a few milliseconds in the worst case. */
export const MAX_SYNC_JSON_BYTES = 64 * 1024;

/** Whether a body starts with `{`, `[`, a comment or whitespace. Compressed tables and properties text do not. */
export const looksLikeJson = (body: Buffer): boolean => '{[/ \n\r\t'.includes(String.fromCharCode(body[0] as number));

/** Tokens that can be parsed in a few milliseconds. */
const TOKENS_PER_STEP = 10_000;
const DECODED_PER_STEP = 1024 * 1024;

/**
 * Parses a UTF-8 JSON body. Falls back from strict JSON to fastjson's dialect: integers, objects and bare words as
 * keys, single quotes, comments and trailing commas (remoting.md 9.3). An object key becomes its JSON text. Absolute
 * `$ref` paths, which heartbeats use, are resolved.
 * @throws RemotingError BODY_MALFORMED
 */
export function readJson(bytes: Buffer): unknown {
  const known = bytes.length > MAX_SYNC_JSON_BYTES ? preparsed.get(bytes) : undefined;
  if (known !== undefined) {
    if ('problem' in known) throw malformed(bytes, new Error(known.problem));
    return known.value;
  }
  // A large scalar was not parsed incrementally, and no request has one.
  if (bytes.length > MAX_SYNC_JSON_BYTES && !looksLikeJson(bytes)) {
    throw malformed(bytes, new Error('expected an object or array'));
  }
  try {
    return parse(bytes.toString('utf8'));
  } catch (cause) {
    throw malformed(bytes, cause as Error);
  }
}

function parse(text: string): unknown {
  // The reader rejects both. Larger requests have been through it.
  if (text.length <= MAX_SYNC_JSON_BYTES && (hasLongKey(text) || isTooDeep(text))) return new JsonReader(text).read();
  let value: unknown;
  try {
    value = JSON.parse(text);
  } catch {
    return new JsonReader(text).read();
  }
  if (!text.includes('$ref')) return value;
  const root = [value];
  resolveReferences(root, findReferences(root));
  return root[0];
}

function malformed(bytes: Buffer, cause: Error): RemotingError {
  return new RemotingError('BODY_MALFORMED', `body of ${bytes.length} B is not JSON: ${cause.message}`, { cause });
}

/**
 * Parses a body incrementally and caches the result for `readJson`.
 * @param maxMembers limit per object or array
 * @yields every few milliseconds, with an estimate of the memory that the text and its values take so far, in bytes
 */
export function* preparseJson(bytes: Buffer, maxMembers: number): Generator<number, void, undefined> {
  const decoder = new TextDecoder();
  let text = '';
  for (let at = 0; at < bytes.length; at += DECODED_PER_STEP) {
    text += decoder.decode(bytes.subarray(at, at + DECODED_PER_STEP), { stream: true });
    yield text.length;
  }
  const reader = new JsonReader(text, maxMembers);
  try {
    while (!reader.step(TOKENS_PER_STEP)) yield text.length + reader.heap.bytes;
    preparsed.set(bytes, { value: reader.value(), heapBytes: 2 * text.length + HEAP_BYTES_PER_VALUE * reader.values });
  } catch (cause) {
    // The error's stack trace would keep the reader alive, and all that it has parsed.
    preparsed.set(bytes, { problem: (cause as Error).message });
  }
}

/**
 * Serializes a body for RocketMQ clients. Omits undefined and null members and writes bigint as digits. A Map with
 * object keys (MessageQueue tables) keeps them as objects, the only form that Java accepts.
 * @param maxLength of all its strings and keys, in characters after escaping
 * @throws RemotingError FRAME_TOO_LARGE as soon as `maxLength` is exceeded
 */
export function writeJson(value: unknown, maxLength = Infinity): Buffer {
  return Buffer.from(jsonText(value, { used: 0, max: maxLength }), 'utf8');
}

interface TextBudget {
  used: number;
  readonly max: number;
}

function quoted(value: string, budget: TextBudget): string {
  const text = JSON.stringify(value);
  budget.used += text.length;
  if (budget.used <= budget.max) return text;
  throw new RemotingError('FRAME_TOO_LARGE', `the body to send exceeds the limit of ${budget.max} B`);
}

function jsonText(value: unknown, budget: TextBudget): string {
  switch (typeof value) {
    case 'string':
      return quoted(value, budget);
    case 'boolean':
      return JSON.stringify(value);
    case 'number':
      return Number.isFinite(value) ? String(value) : 'null';
    case 'bigint':
      return value.toString();
    case 'object':
      return value === null ? 'null' : objectText(value, budget);
    default:
      return 'null';
  }
}

const MAX_COPIED_LENGTH = 1024;

/** `join` would copy a long part again at each level of nesting. Concatenation does not copy. */
const withCommas = (parts: readonly string[]): string =>
  parts.some((part) => part.length > MAX_COPIED_LENGTH)
    ? parts.reduce((text, part) => `${text},${part}`)
    : parts.join(',');

function objectText(value: object, budget: TextBudget): string {
  if (Array.isArray(value)) {
    // Fast path for long lists of names.
    if (budget.max === Infinity && value.every((item) => typeof item === 'string')) return JSON.stringify(value);
    return `[${withCommas(value.map((item) => jsonText(item, budget)))}]`;
  }
  if (value instanceof Set) return objectText([...value], budget);
  const entries: Iterable<[unknown, unknown]> = value instanceof Map ? value : Object.entries(value);
  const members: string[] = [];
  for (const [key, item] of entries) {
    if (item === undefined || item === null) continue;
    const keyText = typeof key === 'object' && key !== null ? objectText(key, budget) : quoted(String(key), budget);
    members.push(`${keyText}:${jsonText(item, budget)}`);
  }
  return `{${withCommas(members)}}`;
}
