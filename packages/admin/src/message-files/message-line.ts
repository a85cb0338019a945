/** The format of all exports of messages: one JSON object per line. docs/operations/message-files.md describes it. */
import { areForwarded, isDelayed, type Delivery } from '@batonmq/client/internals';
import { ClientError } from '@batonmq/cluster-client';
import { textOf } from '@batonmq/host';
import { DLQ_PREFIX, SCHEDULE_TOPIC, TIMER_TOPIC } from '@batonmq/message';
import { MAX_DEPTH, hasManyValues, isTooDeep } from '@batonmq/remoting/internals';
import { checkFieldNames } from './line-fields';
import { membersOf } from './members-of';

/** What an import needs of a line. */
export interface MessageLine {
  /** Whether it describes a stored message. Any other line is taken as a producer takes a send. */
  readonly isExported: boolean;
  /** The topic that the message was sent to. */
  readonly topic: string | undefined;
  readonly messageId: string | undefined;
  readonly body: Buffer;
  readonly keys: string | readonly string[] | undefined;
  readonly tags: string | undefined;
  readonly orderKey: string | undefined;
  readonly properties: Readonly<Record<string, string>>;
  readonly flag: number;
  /** It has a compression flag only if the export could not decompress the body. */
  readonly sysFlag: number;
  readonly brokerName: string | undefined;
  readonly queueId: number | undefined;
  readonly liteTopic: string | undefined;
  readonly delayMs: number | undefined;
  /** Also of an exported delayed message that had not entered its topic. */
  readonly deliverAtMs: number | undefined;
  readonly delayLevel: number | undefined;
}

const ORDER_KEY = '__SHARDINGKEY';
/** Each takes up to some hundred bytes of heap. No message of an export has a tenth as many. */
const MAX_VALUES = 500_000;
const LONE_SURROGATE = /\p{Surrogate}/u;
/** A byte order mark is part of a body. */
const UTF8 = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true });

/** Converts a message for JSON output: a UTF-8 body as `body`, any other as `bodyHex`. */
export function messageJson(message: Delivery, withBody = true): object {
  const { body, properties } = message;
  // Assigned afterwards, because a spread is several times slower when further fields follow.
  const json: Record<string, unknown> = { ...message };
  const text = withBody ? exactText(body) : undefined;
  json['properties'] = Object.fromEntries(properties);
  json['body'] = text;
  json['orderKey'] = properties.get(ORDER_KEY);
  if (withBody && text === undefined) json['bodyHex'] = body.toString('hex');
  return json;
}

/** Without its line break. */
export const formatMessageLine = (message: Delivery): string => JSON.stringify(messageJson(message));

/** A body as text; undefined if it is not UTF-8. */
export function exactText(body: Buffer): string | undefined {
  try {
    return UTF8.decode(body);
  } catch {
    return undefined;
  }
}

type Json = Readonly<Record<string, unknown>>;

const isObject = (value: unknown): value is Json =>
  typeof value === 'object' && value !== null && !Array.isArray(value);
const isText = (value: unknown): value is string => typeof value === 'string';
const isKey = (value: unknown): value is string => isText(value) && !value.includes(' ');
const isKeys = (value: unknown): value is string | string[] =>
  Array.isArray(value) ? value.every(isKey) : isKey(value);
const isTime = (value: unknown): value is number => typeof value === 'number' && value >= 0;
const isInt32 = (value: unknown): value is number => typeof value === 'number' && (value | 0) === value;
const isQueueId = (value: unknown): value is number => isInt32(value) && value >= 0;
const isTextTable = (value: unknown): value is Record<string, string> =>
  isObject(value) && Object.values(value).every(isText);

function invalid(what: string, expected: string, found: unknown): ClientError {
  const shown = found === undefined ? 'none' : JSON.stringify(found).slice(0, 80);
  return new ClientError('INVALID_PAYLOAD', `${what}expected ${expected}, found ${shown}`);
}

/** Other programs write null for a field that they have no value for. */
function field<T>(json: Json, name: string, isValid: (value: unknown) => value is T, expected: string): T | undefined {
  const value = json[name] ?? undefined;
  if (value === undefined || isValid(value)) return value;
  throw invalid(`${name}: `, expected, value);
}

/** Reads a line of any export of any release, or with the fields of a send. @throws ClientError INVALID_PAYLOAD */
export function parseMessageLine(line: string): MessageLine {
  const json = parseObject(line);
  checkFieldNames(json);
  const sources = membersOf(line);
  const properties = field(json, 'properties', isTextTable, 'an object with texts as values') ?? {};
  // This refuses a repeated property.
  membersOf(sources.get('properties') ?? '');
  const isExported = 'storeTimestamp' in json || 'queueOffset' in json || areForwarded(properties);
  // An import leaves these out, because in an export they belong to a delay that is over.
  if (!isExported && isDelayed({ topic: '', body: '', properties })) {
    throw invalid('properties: ', 'a delay in the field delayMs, deliverAtMs or delayLevel', properties);
  }

  const storedIn = field(json, 'topic', isText, 'a text');
  const queueId = field(json, 'queueId', isQueueId, 'a whole number');
  // A record that recalls a timer message has the same destination, but is no message.
  const isTimer = storedIn === TIMER_TOPIC && properties['TIMER_DEL_UNIQKEY'] === undefined;
  const isScheduled = storedIn === SCHEDULE_TOPIC;
  const timerMs = (isTimer && Number(properties['TIMER_OUT_MS'])) || undefined;
  let topic = storedIn;
  if (isTimer || isScheduled) topic = properties['REAL_TOPIC'] ?? storedIn;
  else if (storedIn?.startsWith(DLQ_PREFIX) === true) topic = properties['RETRY_TOPIC'] ?? storedIn;

  return {
    isExported,
    topic,
    messageId: field(json, 'messageId', isText, 'a text') || properties['UNIQ_KEY'],
    body: bodyOf(json, sources.get('value')),
    keys: field(json, 'keys', isKeys, 'a text or a list of texts, without spaces'),
    tags: field(json, 'tags', isText, 'a text'),
    orderKey: field(json, 'orderKey', isText, 'a text') ?? properties[ORDER_KEY],
    properties,
    flag: field(json, 'flag', isInt32, 'a whole number') ?? 0,
    sysFlag: field(json, 'sysFlag', isInt32, 'a whole number') ?? 0,
    brokerName: field(json, 'brokerName', isText, 'a text'),
    queueId,
    liteTopic: field(json, 'liteTopic', isText, 'a text'),
    delayMs: field(json, 'delayMs', isTime, 'milliseconds'),
    deliverAtMs: field(json, 'deliverAtMs', isTime, 'milliseconds since 1970') ?? timerMs,
    delayLevel:
      field(json, 'delayLevel', isQueueId, 'a whole number') ?? (isScheduled ? (queueId ?? 0) + 1 : undefined),
  };
}

function parseObject(line: string): Json {
  // These are checked first, because parsing such a line could exhaust the heap. The option --json prints an array.
  if (line.startsWith('[')) {
    const hint = "convert a JSON array with jq -c '.[]'";
    throw new ClientError('INVALID_PAYLOAD', 'expected one JSON object on each line, found an array', { hint });
  }
  if (isTooDeep(line) || hasManyValues(line, MAX_VALUES)) {
    const problem = `expected at most ${MAX_DEPTH} levels and ${MAX_VALUES} values of JSON, found more`;
    throw new ClientError('INVALID_PAYLOAD', problem, { hint: 'write a large value as text in body' });
  }

  let json: unknown;
  try {
    json = JSON.parse(line);
  } catch (cause) {
    const problem = `expected one whole JSON object on the line: ${textOf(cause)}`;
    throw new ClientError('INVALID_PAYLOAD', problem, { cause });
  }
  if (isObject(json)) return json;
  throw invalid('', 'one JSON object on each line', json);
}

function bodyOf(json: Json, valueSource: string | undefined): Buffer {
  const { body, bodyHex, value, encoding, isTruncated } = json;
  if (valueSource !== undefined) {
    if ((body ?? bodyHex ?? encoding ?? undefined) === undefined) return Buffer.from(valueSource);
    if (value !== null) throw invalid('', 'either a body or a value', { value });
  }
  if (isTruncated === true) throw invalid('', 'a whole body', { isTruncated });
  if (isText(bodyHex) && !isText(body)) return decoded('bodyHex', bodyHex, 'hex');
  if (!isText(body) || isText(bodyHex)) throw invalid('body: ', 'a text in either body or bodyHex', body);
  // The console's exports of dead letters had this form.
  if (encoding === 'base64') return decoded('body', body, 'base64');
  if ((encoding ?? 'utf8') !== 'utf8') throw invalid('encoding: ', 'utf8 or base64', encoding);
  // `Buffer.from` would replace it.
  if (LONE_SURROGATE.test(body)) throw invalid('body: ', 'Unicode text, or bytes in bodyHex', body);
  return Buffer.from(body, 'utf8');
}

/** `Buffer.from` skips what it cannot decode. */
function decoded(name: string, text: string, encoding: 'hex' | 'base64'): Buffer {
  const bytes = Buffer.from(text, encoding);
  if (bytes.length === Buffer.byteLength(text, encoding) && (encoding !== 'hex' || text.length % 2 === 0)) return bytes;
  throw invalid(`${name}: `, encoding, text.slice(0, 80));
}
