import type { Compression } from '@batonmq/host';
import { runToCompletion, type Steps, unshared } from '@batonmq/host/internals';
import {
  ClientBatchReader,
  DLQ_PREFIX,
  RETRY_PREFIX,
  decodeMessages,
  decodeProperties,
  decompressBody,
  MAX_DECOMPRESSED_BYTES,
  countBatch,
  decompressInSteps,
  decompressStart,
  withoutCompression,
  FORMER_NAMES,
  type ReceivedMessage,
} from '@batonmq/message';
import { ClientError } from '../errors';
import { ownCopyOf } from './own-copy';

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

const INNER_BATCH = 0xc0;
/** The objects of a decoded message. */
const OVERHEAD_BYTES = 1024;
/** The default `maxMessageSize`, to which any record may expand. */
const USUAL_MAX_BYTES = 4 * 1024 * 1024;

/**
 * Decodes the messages of a response: splits inner batches, decompresses bodies and restores the original topic of
 * retries. A corrupt compressed body is returned unchanged, with its compression flag set, so that it does not block
 * later messages. So is a body that would expand its record beyond 64 MiB. A malformed inner batch is not split.
 * The messages share no memory, so application code may get them.
 * @param budgetBytes once the bodies have expanded to this total, the limit per record drops to 4 MiB
 */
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
  for (const delivery of decodeLazily(body, brokerName, compression, budgetBytes, previewBytes)) {
    if (delivery) deliveries.push(ownCopyOf(delivery));
    yield;
  }
  return deliveries;
}

/** Decompresses each message only when it is requested. Yields undefined between the steps of one decompression. */
export function* decodeLazily(
  body: Buffer | undefined,
  brokerName: string,
  compression: Compression,
  budgetBytes = Infinity,
  previewBytes?: number,
): Generator<Delivery | void, void> {
  if (body === undefined) return;
  // The bodies are slices of the response, and may wait for a handler for long.
  for (const record of decodeMessages(unshared(body))) {
    let leftBytes = Math.min(MAX_DECOMPRESSED_BYTES, Math.max(USUAL_MAX_BYTES, budgetBytes));
    for (const message of (record.sysFlag & INNER_BATCH) === INNER_BATCH ? unwrap(record) : [record]) {
      const plain =
        previewBytes === undefined
          ? yield* decompressInSteps(message, compression, leftBytes)
          : yield* decompressStart(message, compression, previewBytes);
      // A failure may have done all the work that it was allowed.
      const spentBytes = plain === message.body ? 0 : (plain?.length ?? leftBytes);
      leftBytes -= spentBytes;
      budgetBytes -= spentBytes;
      const delivery = withBody(message, brokerName, plain);
      yield spentBytes === previewBytes ? { ...delivery, isPartial: true } : delivery;
    }
  }
}

/** The error for a body that is still compressed after decoding. Application code must not get such a message. */
export const unreadableBodyError = (): ClientError =>
  new ClientError('UNREADABLE_BODY', `the compressed body is corrupt or exceeds ${MAX_DECOMPRESSED_BYTES} bytes`);

/** An estimate of the memory that a message takes. */
export function sizeOf({ body, properties }: ReceivedMessage): number {
  let bytes = OVERHEAD_BYTES + body.length;
  for (const [name, value] of properties) bytes += name.length + value.length;
  return bytes;
}

export const toDelivery = (message: ReceivedMessage, brokerName: string, compression: Compression): Delivery =>
  withBody(message, brokerName, decompressBody(message, compression));

/** @param body undefined if it could not be decompressed */
function withBody(message: ReceivedMessage, brokerName: string, body: Buffer | undefined): Delivery {
  const { sysFlag } = message;
  const properties = message.reconsumeTimes > 0 ? withoutFormerLmqs(message.properties) : message.properties;
  // Listed instead of spread, which is several times slower when further fields follow.
  return {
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
    topic: originalTopicOf(message),
    body: body ?? message.body,
    sysFlag: body === undefined ? sysFlag : withoutCompression(sysFlag),
    messageId: properties.get('UNIQ_KEY') ?? '',
    tags: properties.get('TAGS'),
    keys: properties.get('KEYS')?.split(' ').filter(Boolean) ?? [],
    brokerName,
    attempt: message.reconsumeTimes + 1,
    failureReason: properties.get(FAILURE_REASON) ?? properties.get(FORMER_NAMES[FAILURE_REASON]),
  };
}

/** In other topics, RETRY_TOPIC comes from an application that forwarded a retried message with its properties. */
const originalTopicOf = ({ topic, properties }: ReceivedMessage): string =>
  topic.startsWith(RETRY_PREFIX) || topic.startsWith(DLQ_PREFIX) ? (properties.get('RETRY_TOPIC') ?? topic) : topic;

/** A retry keeps the names of the original's LMQs, but is not in them. Forwarded, they would count as a new request. */
function withoutFormerLmqs(properties: ReceivedMessage['properties']): ReceivedMessage['properties'] {
  if (!properties.has('INNER_MULTI_DISPATCH') || properties.has('INNER_MULTI_QUEUE_OFFSET')) return properties;
  return new Map([...properties].filter(([name]) => name !== 'INNER_MULTI_DISPATCH'));
}

/** Message i of an inner batch has the queue offset of the batch plus i; flag, properties and body are its own. */
function* unwrap(batch: ReceivedMessage): Generator<ReceivedMessage, void> {
  const { body } = batch;
  if (countBatch(body) === undefined) return yield batch;
  const reader = new ClientBatchReader(body);
  for (let { queueOffset } = batch; reader.next() === 'message'; queueOffset += 1) {
    yield {
      ...batch,
      queueOffset,
      sysFlag: batch.sysFlag & ~INNER_BATCH,
      flag: reader.flag,
      body: body.subarray(reader.bodyStart, reader.bodyEnd),
      properties: decodeProperties(body.toString('utf8', reader.propertiesStart, reader.propertiesEnd)),
    };
  }
}
