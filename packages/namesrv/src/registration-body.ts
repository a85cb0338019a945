import type { Compression } from '@batonmq/host';
import type { Steps } from '@batonmq/host/internals';
import { readJson } from '@batonmq/remoting';
import { MAX_SYNC_JSON_BYTES, makeSparse, memberNames } from '@batonmq/remoting/internals';
import { toVersion } from '@batonmq/message';
import { NamesrvError } from './errors';
import type { TopicMapping, TopicRegistration, TopicTableRegistration } from './registration';

/** Largest inflated registration. */
const MAX_INFLATED_BYTES = 32 * 1024 * 1024;

/** Maximum topics and static topic mappings per registration. */
const MAX_TOPICS = 200_000;
const MAX_MAPPINGS = 20_000;
/** Of all mappings in a compressed body, which is not charged to `memory.parsed`. A broker's own limit is lower. */
const MAX_MAPPED_QUEUES = 500_000;

/** Per topic; the same limit as on brokers. */
const MAX_QUEUES = 65_536;

/** Topics that can be decoded in a few milliseconds. */
const READ_PER_STEP = 2000;

/** V5_0_0: from here on compressed bodies end with the queue mappings. */
const FIRST_VERSION_WITH_MAPPINGS = 413;

/** First byte of every zlib stream with the usual window; never the first byte of JSON. */
const ZLIB_FIRST_BYTE = 0x78;

export interface BodyForm {
  /** The header flag. 5.x brokers compress without setting it, so the first byte is checked too. */
  readonly compressed: boolean;
  /** The sender's version. */
  readonly version: number;
  readonly wallMs: number;
}

/**
 * Decodes a REGISTER_BROKER (103) body, a few thousand topics per step. Accepts RegisterBrokerBody, the bare topic
 * table of brokers before 3.0.11, the zlib stream of compressedRegister, or an empty body.
 * @throws NamesrvError REGISTRATION_MALFORMED; RemotingError BODY_MALFORMED; HostError COMPRESSION
 * @source RegisterBrokerBody, namesrv.md 3
 */
export function* readRegistrationBody(
  body: Buffer | undefined,
  form: BodyForm,
  compression: Compression,
): Steps<TopicTableRegistration> {
  if (body === undefined || body.length === 0) {
    const version = { counter: 0, stateVersion: 0, timestamp: 0 };
    return { version, topics: [], gone: [], mappings: [], filterServers: undefined };
  }
  if (form.compressed || body[0] === ZLIB_FIRST_BYTE) {
    // Only the first step runs on arrival. Later steps run for one registration at a time, so only one is inflated.
    yield;
    const inflated = compression.inflate(body, MAX_INFLATED_BYTES);
    if (inflated.length > READ_PER_STEP * 32) yield;
    return yield* readCompressed(inflated, form);
  }
  return yield* readPlain(readJson(body), form.wallMs);
}

function* readPlain(json: unknown, wallMs: number): Steps<TopicTableRegistration> {
  const outer = recordOf(json, 'the body');
  const isBareTable = outer['topicConfigTable'] !== undefined && outer['topicConfigSerializeWrapper'] === undefined;
  const wrapper = isBareTable ? outer : (optionalRecord(outer['topicConfigSerializeWrapper']) ?? {});

  const topics: TopicRegistration[] = [];
  const table = optionalRecord(wrapper['topicConfigTable']) ?? {};
  const named = memberNames(table);
  checkCount(named.length, MAX_TOPICS);
  const gone: string[] = [];
  for (const [at, topic] of named.entries()) {
    if (at % READ_PER_STEP === READ_PER_STEP - 1) yield;
    const value = table[topic];
    if (value === null) gone.push(topic);
    else topics.push(readTopic(topic, recordOf(value, `topic ${topic}`)));
  }

  const mappings: TopicMapping[] = [];
  const mapped = Object.entries(optionalRecord(wrapper['topicQueueMappingInfoMap']) ?? {});
  checkCount(mapped.length, MAX_MAPPINGS);
  let queues = 0;
  for (const [topic, info] of mapped) {
    if (info === null) continue;
    const mapping = readMapping(topic, info);
    mappings.push(mapping);

    queues += 1 + Object.keys(mapping.info.currIdMap).length;
    if (queues < READ_PER_STEP) continue;
    queues = 0;
    yield;
  }

  return {
    version: toVersion(wrapper['dataVersion'], wallMs),
    topics,
    gone,
    mappings,
    filterServers: readTexts(outer['filterServerList']),
  };
}

/** Absent members have the defaults of TopicConfig. */
export function readTopic(topic: string, fields: Record<string, unknown>): TopicRegistration {
  return {
    topic,
    readQueueNums: numberOf(fields['readQueueNums'], 16),
    writeQueueNums: numberOf(fields['writeQueueNums'], 16),
    perm: numberOf(fields['perm'], 6),
    topicSysFlag: numberOf(fields['topicSysFlag'], 0),
  };
}

/** Keeps only the members of TopicQueueMappingInfo, because the result is returned to clients. */
function readMapping(topic: string, value: unknown) {
  const fields = recordOf(value, `mapping of ${topic}`);
  const { bname, scope, dirty } = fields;
  if (typeof bname !== 'string') throw malformed(`mapping of ${topic} names no broker`);
  const ids = Object.entries(optionalRecord(fields['currIdMap']) ?? {});
  if (ids.length > MAX_QUEUES) throw malformed(`mapping of ${topic} has ${ids.length} queues, at most ${MAX_QUEUES}`);
  const optionalNumber = (name: string): number | undefined =>
    fields[name] === undefined || fields[name] === null ? undefined : numberOf(fields[name], 0);
  const currIdMap: Record<string, number> = {};
  makeSparse(currIdMap);
  for (const [id, queue] of ids) currIdMap[numberOf(id, 0)] = numberOf(queue, 0);
  const info = {
    bname,
    currIdMap,
    dirty: typeof dirty === 'boolean' ? dirty : undefined,
    epoch: optionalNumber('epoch'),
    scope: typeof scope === 'string' ? scope : undefined,
    topic,
    totalQueues: optionalNumber('totalQueues'),
  };
  return { topic, brokerName: bname, info };
}

function checkCount(count: number, max: number): number {
  if (count > max) throw malformed(`${count} topics, at most ${max} in one registration`);
  return count;
}

/**
 *     | n i32 | DataVersion JSON n | topics i32 | { n i32 | name read write perm filter attributes }* |
 *     | n i32 | filter servers JSON n | mappings i32 | { n i32 | TopicQueueMappingInfo JSON n }* |       big-endian
 */
function* readCompressed(bytes: Buffer, form: BodyForm): Steps<TopicTableRegistration> {
  const reader = new SectionReader(bytes);
  const version = toVersion(reader.json(), form.wallMs);

  const topics: TopicRegistration[] = [];
  for (let left = checkCount(reader.count(), MAX_TOPICS); left > 0; left -= 1) {
    if (left % READ_PER_STEP === 0) yield;
    topics.push(readTopicLine(reader.piece().toString('utf8')));
  }

  const filterServers = readTexts(reader.json());
  const mappings: TopicMapping[] = [];
  if (form.version >= FIRST_VERSION_WITH_MAPPINGS && !reader.atEnd) {
    let queues = 0;
    for (let left = checkCount(reader.count(), MAX_MAPPINGS); left > 0; left -= 1) {
      if (left % READ_PER_STEP === 0) yield;
      const info = reader.json();
      const { topic } = recordOf(info, 'a mapping');
      if (typeof topic !== 'string') continue;

      const mapping = readMapping(topic, info);
      mappings.push(mapping);
      queues += Object.keys(mapping.info.currIdMap).length;
      if (queues > MAX_MAPPED_QUEUES) throw malformed(`its mappings have more than ${MAX_MAPPED_QUEUES} queues`);
    }
  }

  return { version, topics, gone: [], mappings, filterServers };
}

/**
 * `name readQueueNums writeQueueNums perm topicFilterType attributes`; carries neither the order nor the unit flags.
 */
function readTopicLine(line: string): TopicRegistration {
  const [topic, read, write, perm, filterType] = line.split(' ', 5);
  if (topic === undefined || filterType === undefined) throw malformed(`topic line "${line.slice(0, 200)}"`);
  return {
    topic,
    readQueueNums: numberOf(read, 16),
    writeQueueNums: numberOf(write, 16),
    perm: numberOf(perm, 6),
    topicSysFlag: undefined,
  };
}

class SectionReader {
  private at = 0;

  constructor(private readonly bytes: Buffer) {}

  get atEnd(): boolean {
    return this.at >= this.bytes.length;
  }

  count(): number {
    if (this.bytes.length - this.at < 4) throw malformed(`compressed body ends at ${this.bytes.length} B`);
    const count = this.bytes.readInt32BE(this.at);
    this.at += 4;
    if (count < 0) throw malformed(`negative length at ${this.at - 4} B`);
    return count;
  }

  /** Parses a section synchronously, so its size is limited. */
  json(): unknown {
    const piece = this.piece();
    if (piece.length > MAX_SYNC_JSON_BYTES) {
      throw malformed(`JSON section of ${piece.length} B, at most ${MAX_SYNC_JSON_BYTES}`);
    }
    return readJson(piece);
  }

  piece(): Buffer {
    const length = this.count();
    if (length > this.bytes.length - this.at) throw malformed(`section of ${length} B at ${this.at} B`);
    this.at += length;
    return this.bytes.subarray(this.at - length, this.at);
  }
}

const malformed = (what: string): NamesrvError =>
  new NamesrvError('REGISTRATION_MALFORMED', `registration: ${what}`, { hint: 'is the sender a RocketMQ broker?' });

function recordOf(value: unknown, what: string): Record<string, unknown> {
  if (value === null || typeof value !== 'object' || Array.isArray(value)) throw malformed(`${what} is not an object`);
  return value as Record<string, unknown>;
}

function optionalRecord(value: unknown): Record<string, unknown> | undefined {
  return value === undefined || value === null ? undefined : recordOf(value, 'a table');
}

function readTexts(value: unknown): string[] | undefined {
  if (!Array.isArray(value)) return undefined;
  return value.filter((item): item is string => typeof item === 'string');
}

function numberOf(value: unknown, absent: number): number {
  if (value === undefined || value === null || value === '') return absent;
  const number = Number(value);
  if (!Number.isInteger(number)) throw malformed(`"${String(value)}" is not a whole number`);
  return number;
}
