import type { Compression } from '@batonmq/host';
import { runToCompletion, type Steps } from '@batonmq/host/internals';
import { FORMER_NAMES, MAX_DECOMPRESSED_BYTES, decodeProperties, type ReceivedMessage } from '@batonmq/message';
import { ClientError } from '../errors';
import { decodeLazily, type Buffered } from './buffered';
import { ownBytes } from './own-copy';

/** A received message, with its body decompressed. Its receiver owns it, and may change or transfer the body. */
export interface Delivery extends ReceivedMessage {
  /** The unique id assigned by the producer (UNIQ_KEY). */
  readonly messageId: string;
  readonly tags: string | undefined;
  readonly keys: readonly string[];
  /** The replica group that stores it. */
  readonly brokerName: string;
  /** Delivery attempt, starting at 1. */
  readonly attempt: number;
  /** On a dead letter stored by this library: the message of the handler's last error. */
  readonly failureReason?: string | undefined;
  /** Set in an administrative preview if only the start of `body` was decompressed. @internal */
  readonly isPartial?: true;
}

/** The property that holds `failureReason`. */
export const FAILURE_REASON = 'batonfailurereason';

/** All messages of a response, as `decodeLazily` decodes them, for application code. */
export const readDeliveries = (
  body: Buffer | undefined,
  brokerName: string,
  compression: Compression,
  budgetBytes?: number,
): Delivery[] => runToCompletion(readDeliveriesInSteps(body, brokerName, compression, budgetBytes));

/**
 * {@link readDeliveries} for a `DecompressionQueue`.
 * @param previewBytes if set, only so much of each body is decompressed
 */
export function* readDeliveriesInSteps(
  body: Buffer | undefined,
  brokerName: string,
  compression: Compression,
  budgetBytes = Infinity,
  previewBytes?: number,
): Steps<Delivery[]> {
  const deliveries: Delivery[] = [];
  for (const message of decodeLazily(body, brokerName, compression, budgetBytes, previewBytes)) {
    if (message) deliveries.push(deliveryOf(message));
    yield;
  }
  return deliveries;
}

/** The error for a body that is still compressed after decoding. Application code must not get such a message. */
export const unreadableBodyError = (): ClientError =>
  new ClientError('UNREADABLE_BODY', `the compressed body is corrupt or exceeds ${MAX_DECOMPRESSED_BYTES} bytes`);

/** Builds a message for application code. It shares no memory with `message` or with another delivery. */
export function deliveryOf<Extra extends object>(message: Buffered<Extra>): Delivery & Extra {
  const properties = ownPropertiesOf(message);
  // Listed instead of spread, which is several times slower when further fields follow.
  const delivery: Delivery = {
    queueId: message.queueId,
    queueOffset: message.queueOffset,
    physicalOffset: message.physicalOffset,
    flag: message.flag,
    bornTimestamp: message.bornTimestamp,
    storeTimestamp: message.storeTimestamp,
    bornHost: message.bornHost,
    storeHost: message.storeHost,
    preparedTransactionOffset: message.preparedTransactionOffset,
    reconsumeTimes: message.reconsumeTimes,
    properties,
    topic: message.topic,
    body: ownBytes(message.body),
    sysFlag: message.sysFlag,
    messageId: properties.get('UNIQ_KEY') ?? '',
    tags: properties.get('TAGS'),
    keys: splitKeys(properties.get('KEYS')),
    brokerName: message.brokerName,
    attempt: message.reconsumeTimes + 1,
    failureReason: properties.get(FAILURE_REASON) ?? properties.get(FORMER_NAMES[FAILURE_REASON]),
  };
  return Object.assign(delivery, message.extra);
}

function ownPropertiesOf({ properties: stored, reconsumeTimes }: Buffered): Map<string, string> {
  const properties = typeof stored === 'string' ? decodeProperties(stored) : new Map(stored);
  // A retry keeps the names of the original's LMQs, but is not in them. Forwarded, they would count as a new request.
  if (reconsumeTimes > 0 && !properties.has('INNER_MULTI_QUEUE_OFFSET')) properties.delete('INNER_MULTI_DISPATCH');
  return properties;
}

function splitKeys(keys: string | undefined): string[] {
  if (keys === undefined) return [];
  // Most messages have one key, and `split` is a call into V8's runtime.
  return keys.includes(' ') ? keys.split(' ').filter(Boolean) : [keys];
}
