import { PROPERTY } from '@batonmq/message';
import type { Call } from '../call';
import { StatusError, type StatusName } from '../errors';
import { liteTopicName } from '../names';
import { Encoding, MessageType, type Message, type SystemProperties } from '../proto/messaging.gen';
import type { ProxySettings } from '../settings';
import { millisOf } from '../time';
import { delayLevelFor } from './delay-level';
import { RESERVED_NAMES } from './reserved-names';

/** A message converted for the remoting protocol. */
export interface OutgoingMessage {
  readonly id: string;
  readonly topic: string;
  readonly body: Buffer;
  readonly sysFlag: number;
  readonly bornMs: number;
  /** A MessageType. */
  readonly type: number;
  /** The message group or lite topic. Its messages go to one queue and keep their order. */
  readonly group: string | undefined;
  readonly properties: ReadonlyMap<string, string>;
}

/** Characters of an invalid text that an error repeats. */
const QUOTED = 200;
const GZIPPED = 1;
const PREPARED = 4;
// oxlint-disable-next-line no-control-regex
const CONTROL = /[\u0000-\u001f\u007f-\u009f]/;

/**
 * Validates and converts a gRPC message.
 * @throws StatusError if the broker would misread, lose or reject it
 * @source SendMessageActivity.buildMessageProperty
 */
export function outgoingMessage(
  message: Message,
  topic: string,
  call: Call,
  config: ProxySettings,
  nowMs: number,
): OutgoingMessage {
  const { body, userProperties, systemProperties: system } = message;
  if (!system) throw new StatusError('MESSAGE_CORRUPTED', 'the message has no system properties');
  if (system.messageId.trim() === '') throw new StatusError('ILLEGAL_MESSAGE_ID', 'message id cannot be empty');
  // Control characters separate properties, so they could inject a reserved property.
  textIn(system.messageId, 'id', 'ILLEGAL_MESSAGE_ID');
  if (CONTROL.test(system.bornHost) || CONTROL.test(system.traceContext ?? '')) {
    throw new StatusError('BAD_REQUEST', 'the host or the trace context of the message has a control character');
  }
  checkBody(body, config);
  checkUserProperties(userProperties, system, config);

  const properties = new Map(Object.entries(userProperties));
  const set = (name: string, value: string | undefined | null): void => {
    if (value !== undefined && value !== null && value !== '') properties.set(name, value);
  };

  const group = textIn(system.messageGroup, 'message group', 'ILLEGAL_MESSAGE_GROUP');
  if (group !== undefined && Buffer.byteLength(group) >= config.maxMessageGroupSize) {
    throw new StatusError(
      'ILLEGAL_MESSAGE_GROUP',
      `message group exceed the max size ${config.maxMessageGroupSize} B (exclusive)`,
    );
  }

  const tag = textIn(system.tag, 'tag', 'ILLEGAL_MESSAGE_TAG');
  if (tag?.includes('|')) {
    throw new StatusError('ILLEGAL_MESSAGE_TAG', "tag cannot contain '|'", { hint: 'it separates tags in a filter' });
  }
  for (const key of system.keys) textIn(key, 'key', 'ILLEGAL_MESSAGE_KEY', true);

  const bornMs = millisOf(system.bornTimestamp) ?? nowMs;
  set('UNIQ_KEY', system.messageId);
  set('TAGS', tag);
  set('KEYS', system.keys.join(' '));
  set('__SHARDINGKEY', group);
  set('TRACE_CONTEXT', system.traceContext);
  set('__BORNHOST', system.bornHost || call.remote.replace(/:\d+$/, ''));
  set('BORN_TIMESTAMP', String(bornMs));
  set('RECONSUME_TIME', String(system.deliveryAttempt ?? 0));
  set('PGROUP', topic);

  setDelivery(system, set, config, nowMs);
  const isTransactional = system.messageType === MessageType.TRANSACTION;
  if (isTransactional) setTransaction(system, set, config);
  if (typeof system.priority === 'number') setPriority(system.priority, properties);
  const isLite = Boolean(system.liteTopic) || system.messageType === MessageType.LITE;
  if (isLite) setLiteTopic(liteTopicName(system.liteTopic ?? '', config), properties);

  return {
    id: system.messageId,
    topic,
    body,
    sysFlag: (system.bodyEncoding === Encoding.GZIP ? GZIPPED : 0) | (isTransactional ? PREPARED : 0),
    bornMs,
    type: typeOf(properties),
    group: properties.get('__SHARDINGKEY') ?? properties.get(PROPERTY.liteTopic),
    properties,
  };
}

/**
 * Derives the message type from the properties.
 * @source TopicMessageType.parseFromMessageProperty
 */
export function typeOf(properties: ReadonlyMap<string, string>): number {
  if (properties.get('TRAN_MSG') === 'true') return MessageType.TRANSACTION;
  for (const name of ['DELAY', 'TIMER_DELIVER_MS', 'TIMER_DELAY_SEC', 'TIMER_DELAY_MS']) {
    if (properties.has(name)) return MessageType.DELAY;
  }
  if (properties.has('__SHARDINGKEY')) return MessageType.FIFO;
  if (properties.has(PROPERTY.priority)) return MessageType.PRIORITY;
  return properties.has(PROPERTY.liteTopic) ? MessageType.LITE : MessageType.NORMAL;
}

type Set = (name: string, value: string | undefined) => void;

function setDelivery({ deliveryTimestamp }: SystemProperties, set: Set, config: ProxySettings, nowMs: number): void {
  const deliverMs = millisOf(deliveryTimestamp);
  if (deliverMs === undefined) return;
  const aheadMs = deliverMs - nowMs;
  if (config.maxDelayTimeMills > 0 && aheadMs > config.maxDelayTimeMills) {
    throw new StatusError(
      'ILLEGAL_DELIVERY_TIME',
      `the max delay time of message is too large, max is ${config.maxDelayTimeMills} ms, found ${aheadMs}`,
      {
        hint: 'maxDelayTimeMills of the proxy',
      },
    );
  }
  set('TIMER_DELIVER_MS', String(deliverMs));
  if (config.useDelayLevel) set('DELAY', String(delayLevelFor(aheadMs, config.messageDelayLevel)));
}

function setTransaction(system: SystemProperties, set: Set, config: ProxySettings): void {
  set('TRAN_MSG', 'true');
  const recoveryMs = millisOf(system.orphanedTransactionRecoveryDuration);
  if (recoveryMs === undefined) return;
  const seconds = Math.ceil(recoveryMs / 1000);
  if (seconds > config.maxTransactionRecoverySecond) {
    throw new StatusError(
      'BAD_REQUEST',
      `the max transaction recovery time of message is too large, max is ${config.maxTransactionRecoverySecond} s, not ${seconds}`,
    );
  }
  if (seconds > 0) set('CHECK_IMMUNITY_TIME_IN_SECONDS', String(seconds));
}

function setPriority(priority: number, properties: Map<string, string>): void {
  if (priority < 0) throw new StatusError('BAD_REQUEST', `a priority is 0 or more, not ${priority}`);
  if (typeOf(properties) !== MessageType.NORMAL) {
    throw new StatusError(
      'MESSAGE_PROPERTY_CONFLICT_WITH_TYPE',
      'a priority cannot be combined with a delay, message group or transaction',
    );
  }
  properties.set(PROPERTY.priority, String(priority));
}

function setLiteTopic(liteTopic: string, properties: Map<string, string>): void {
  if (typeOf(properties) !== MessageType.NORMAL) {
    throw new StatusError(
      'MESSAGE_PROPERTY_CONFLICT_WITH_TYPE',
      'a lite topic cannot be combined with a delay, message group, priority or transaction',
    );
  }
  properties.set(PROPERTY.liteTopic, liteTopic);
}

function checkBody(body: Buffer, config: ProxySettings): void {
  if (body.length === 0 && config.enableMessageBodyEmptyCheck) {
    throw new StatusError('MESSAGE_BODY_EMPTY', 'message body cannot be empty');
  }
  if (config.maxMessageSize > 0 && body.length > config.maxMessageSize) {
    throw new StatusError(
      'MESSAGE_BODY_TOO_LARGE',
      `message body cannot exceed the max ${config.maxMessageSize} B, found ${body.length}`,
    );
  }
}

function checkUserProperties(
  user: Readonly<Record<string, string>>,
  system: SystemProperties,
  config: ProxySettings,
): void {
  const entries = Object.entries(user);
  let bytes = Buffer.byteLength(system.tag ?? '') + Buffer.byteLength(system.keys.join(' '));
  for (const [name, value] of entries) {
    if (RESERVED_NAMES.has(name)) {
      throw new StatusError('ILLEGAL_MESSAGE_PROPERTY_KEY', `property is used by system: ${name}`, {
        hint: 'use another name',
      });
    }
    if (CONTROL.test(name) || CONTROL.test(value)) {
      throw new StatusError(
        'ILLEGAL_MESSAGE_PROPERTY_KEY',
        `the ${CONTROL.test(name) ? 'key' : 'value'} of property cannot contain control character: ${JSON.stringify(name.slice(0, QUOTED))}`,
      );
    }
    bytes += Buffer.byteLength(name) + Buffer.byteLength(value);
  }
  if (entries.length > config.userPropertyMaxNum || bytes > config.maxUserPropertySize) {
    throw new StatusError(
      'MESSAGE_PROPERTIES_TOO_LARGE',
      entries.length > config.userPropertyMaxNum
        ? `too many user properties, max is ${config.userPropertyMaxNum}, found ${entries.length}`
        : `the total size of user property is too large, max is ${config.maxUserPropertySize} B, found ${bytes}`,
    );
  }
}

/** Validates an optional string: rejects blank text and control characters. */
function textIn(text: string | null | undefined, what: string, code: StatusName, needed = false): string | undefined {
  if (text === null || text === undefined || (text === '' && !needed)) return undefined;
  if (text.trim() === '') throw new StatusError(code, `${what} cannot be the char sequence of whitespace`);
  if (CONTROL.test(text)) {
    throw new StatusError(code, `${what} cannot contain control character: ${JSON.stringify(text.slice(0, QUOTED))}`);
  }
  return text;
}
