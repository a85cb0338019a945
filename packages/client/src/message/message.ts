import type { Host } from '@batonmq/host';
import { MAX_DECOMPRESSED_BYTES, PROPERTY, encodeProperties } from '@batonmq/message';
import { ClientError } from '../errors';

/** A message to send. Set either `body` or `value`, and at most one of `delayMs`, `deliverAtMs` and `delayLevel`. */
export type Message<T = unknown> = MessageFields &
  (
    | {
        /** Text is sent as UTF-8. Bytes are not copied, so do not modify them until the send has settled. */
        readonly body: Uint8Array | string;
        readonly value?: undefined;
      }
    | {
        /** Sent as JSON. */
        readonly value: T;
        readonly body?: undefined;
      }
  );

/** The fields of a `Message` other than its payload. */
export interface MessageFields {
  /** Up to 127 letters, digits and `_-%|`. */
  readonly topic: string;
  /** The tag that subscriptions filter on. */
  readonly tags?: string;
  /** Index keys without spaces, for `mqadmin queryMsgByKey`. */
  readonly keys?: string | readonly string[];
  /**
   * User properties, up to 32 KiB in total. RocketMQ's wire format drops those with an empty value. If they are those
   * of a received message, its delay, retry and transaction state is left out.
   */
  readonly properties?: Readonly<Record<string, string>>;
  /**
   * Messages with the same key are sent sequentially to one queue, so an ordered consumer receives them in order. A
   * delayed message joins that order only when it is due. A transaction cannot have a key.
   */
  readonly orderKey?: string;
  /**
   * The lite topic under `topic`, which must have `message.type=LITE`: up to 64 letters, digits, `_` and `-`. Its
   * messages are sent sequentially. Excludes `orderKey`, `queueId`, `brokerName`, delays, batches and transactions.
   */
  readonly liteTopic?: string;
  /** Default: selected by `orderKey`, otherwise round-robin. */
  readonly queueId?: number;
  /** Restricts the send to this broker name. Default: any broker that has the topic. */
  readonly brokerName?: string;
  /** Delivery delay; up to 3 days, unless the broker allows more. */
  readonly delayMs?: number;
  /** Delivered at this time, in ms since 1970. */
  readonly deliverAtMs?: number;
  /** RocketMQ's levels 1 (1 s) to 18 (2 h): for brokers older than 5.0. */
  readonly delayLevel?: number;
}

const COMPRESSED_ZLIB = 0x301;
const DEFLATE_LEVEL = 5;

export const COMPRESS_FROM_BYTES = 4096;
/** A record stores the length of its properties in a signed 16-bit field. */
const MAX_PROPERTY_BYTES = 32_767;

export function bytesOf(body: Uint8Array | string): Buffer {
  if (typeof body === 'string') return Buffer.from(body, 'utf8');
  return Buffer.isBuffer(body) ? body : Buffer.from(body.buffer, body.byteOffset, body.byteLength);
}

/** A broker checks only the compressed size. @throws ClientError BAD_OPTION */
export function checkBodySize({ length }: Buffer): void {
  if (length <= MAX_DECOMPRESSED_BYTES) return;
  const text = `the body has ${length} bytes, but consumers decompress at most ${MAX_DECOMPRESSED_BYTES}`;
  throw new ClientError('BAD_OPTION', text, { hint: 'store the content elsewhere, and send a reference' });
}

const DELAY_PROPERTIES = ['DELAY', 'TIMER_DELAY_SEC', 'TIMER_DELAY_MS', 'TIMER_DELIVER_MS'];

export const isDelayed = ({ delayMs, deliverAtMs, delayLevel, properties }: Message): boolean =>
  (delayMs ?? deliverAtMs ?? delayLevel) !== undefined ||
  (properties !== undefined && DELAY_PROPERTIES.some((name) => name in properties));

/**
 * @param extra system properties; they override the message's
 * @throws ClientError BAD_OPTION if a property contains a separator, or options exclude each other
 */
export function propertiesOf(message: Message, extra: Readonly<Record<string, string>>): string {
  const { tags, keys, orderKey, delayMs, deliverAtMs, delayLevel } = message;
  if ([delayMs, deliverAtMs, delayLevel].filter((one) => one !== undefined).length > 1) {
    throw new ClientError('BAD_OPTION', 'a message can have only one of delayMs, deliverAtMs and delayLevel');
  }

  if (orderKey !== undefined && extra['TRAN_MSG'] !== undefined) {
    const text =
      'a transaction cannot have an orderKey: its message is queued at the commit, so later ones can overtake it';
    throw new ClientError('BAD_OPTION', text, {
      hint: 'for order, save the message in an outbox table in your database transaction, and send it from there with its orderKey; otherwise remove orderKey, and set queueId if you need a fixed queue',
    });
  }

  const properties: Record<string, string> = { ...message.properties };
  if (keys !== undefined && keys.length > 0) properties['KEYS'] = typeof keys === 'string' ? keys : keys.join(' ');
  if (tags) properties['TAGS'] = tags;
  if (orderKey !== undefined) properties['__SHARDINGKEY'] = orderKey;

  if (message.liteTopic !== undefined) {
    if (isDelayed(message) || (orderKey ?? message.queueId ?? message.brokerName ?? extra['TRAN_MSG']) !== undefined) {
      throw new ClientError('BAD_OPTION', 'liteTopic excludes orderKey, queueId, brokerName, delays and transactions');
    }
    properties[PROPERTY.liteTopic] = message.liteTopic;
  }

  if (delayMs !== undefined) properties['TIMER_DELAY_MS'] = String(Math.ceil(delayMs));
  if (deliverAtMs !== undefined) properties['TIMER_DELIVER_MS'] = String(Math.ceil(deliverAtMs));
  if (delayLevel !== undefined) properties['DELAY'] = String(delayLevel);

  const entries = Object.entries(Object.assign(properties, extra));
  for (const [name, value] of entries) {
    // Injected properties were not validated with the message.
    if (typeof value !== 'string') {
      throw new ClientError('BAD_OPTION', `property ${JSON.stringify(name)} must be a string, found ${typeof value}`);
    }
    if (!separates(name) && !separates(value)) continue;
    throw new ClientError('BAD_OPTION', `property ${JSON.stringify(name)} contains \\u0001 or \\u0002`, {
      hint: 'these separate properties on the wire; encode the value, or put it into the body',
    });
  }

  const text = encodeProperties(entries);
  if (text.length * 3 <= MAX_PROPERTY_BYTES || Buffer.byteLength(text) <= MAX_PROPERTY_BYTES) return text;
  throw new ClientError(
    'BAD_OPTION',
    `the properties have ${Buffer.byteLength(text)} bytes, at most ${MAX_PROPERTY_BYTES} are allowed`,
  );
}

const separates = (text: string): boolean => text.includes('\u0001') || text.includes('\u0002');

/** @param compressFromBytes smaller bodies are sent as they are */
export function encodeBody(
  body: Buffer | string,
  compressFromBytes: number,
  compression: Host['compression'],
): { body: Buffer; sysFlag: number } {
  const bytes = bytesOf(body);
  if (bytes.length < compressFromBytes) return { body: bytes, sysFlag: 0 };
  const small = compression.deflate(bytes, DEFLATE_LEVEL);
  return small.length < bytes.length ? { body: small, sysFlag: COMPRESSED_ZLIB } : { body: bytes, sysFlag: 0 };
}
