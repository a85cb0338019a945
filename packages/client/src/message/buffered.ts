import type { Compression } from '@batonmq/host';
import { unshared } from '@batonmq/host/internals';
import {
  ClientBatchReader,
  DLQ_PREFIX,
  MAX_DECOMPRESSED_BYTES,
  RETRY_PREFIX,
  RecordReader,
  countBatch,
  decodedPropertyOf,
  decompressBody,
  decompressInSteps,
  decompressStart,
  isCompressed,
  withoutCompression,
  type ReceivedMessage,
} from '@batonmq/message';

/**
 * A message as the client keeps it. Retries, dead letters and commits are made from it, and its body may be a slice of
 * a response that other messages share. So application code never gets it, but only what `deliveryOf` builds from it.
 */
export interface Buffered<Extra extends object = object> extends Omit<ReceivedMessage, 'properties'> {
  /** The stored text. Only a pop has parsed it already, to find the receipt handle. */
  readonly properties: string | ReadonlyMap<string, string>;
  readonly brokerName: string;
  /** The further fields of its delivery, such as `value`. */
  readonly extra: Extra | undefined;
}

const INNER_BATCH = 0xc0;
/** The objects of a decoded message. */
const OVERHEAD_BYTES = 1024;
/** The default `maxMessageSize`, to which any record may expand. */
const USUAL_MAX_BYTES = 4 * 1024 * 1024;

/**
 * Decodes the messages of a response: splits inner batches, decompresses bodies and restores the original topic of
 * retries. A corrupt compressed body is returned unchanged, with its compression flag set, so that it does not block
 * later messages. So is a body that would expand its record beyond 64 MiB. A malformed inner batch is not split.
 * Decompresses each message only when it is requested. Yields undefined between the steps of one decompression.
 * @param budgetBytes once the bodies have expanded to this total, the limit per record drops to 4 MiB
 * @param previewBytes if set, only so much of each body is decompressed
 */
export function* decodeLazily(
  body: Buffer | undefined,
  brokerName: string,
  compression: Compression,
  budgetBytes = Infinity,
  previewBytes?: number,
): Generator<Buffered | void, void> {
  if (body === undefined) return;
  // The bodies are slices of the response, and may wait for a handler for long.
  for (const reader = new RecordReader(unshared(body)); reader.next();) {
    const record = recordAt(reader, brokerName);
    const isBatch = (record.sysFlag & INNER_BATCH) === INNER_BATCH;
    if (!isBatch && !isCompressed(record)) {
      yield withOriginalTopic(record);
      continue;
    }

    let leftBytes = Math.min(MAX_DECOMPRESSED_BYTES, Math.max(USUAL_MAX_BYTES, budgetBytes));
    for (const message of isBatch ? unwrap(record) : [record]) {
      const plain =
        previewBytes === undefined
          ? yield* decompressInSteps(message, compression, leftBytes)
          : yield* decompressStart(message, compression, previewBytes);
      // A failure may have done all the work that it was allowed.
      const spentBytes = plain === message.body ? 0 : (plain?.length ?? leftBytes);
      leftBytes -= spentBytes;
      budgetBytes -= spentBytes;
      const decoded = withOriginalTopic(withBody(message, plain));
      yield spentBytes === previewBytes ? { ...decoded, extra: { isPartial: true } } : decoded;
    }
  }
}

/** Decompresses the body of a popped message, and restores its original topic. */
export const unpack = <Extra extends object>(message: Buffered<Extra>, compression: Compression): Buffered<Extra> =>
  withOriginalTopic(withBody(message, decompressBody(message, compression)));

/** The value that the `properties` of its delivery have. */
export const propertyIn = ({ properties }: Pick<Buffered, 'properties'>, name: string): string | undefined =>
  typeof properties === 'string' ? decodedPropertyOf(properties, name) : properties.get(name);

/** The `messageId` of its delivery. */
export const messageIdOf = (message: Buffered): string => propertyIn(message, 'UNIQ_KEY') ?? '';

/** An estimate of the memory that a message takes. */
export function sizeOf({ body, properties }: Pick<Buffered, 'body' | 'properties'>): number {
  let bytes = OVERHEAD_BYTES + body.length;
  if (typeof properties === 'string') return bytes + properties.length;
  for (const [name, value] of properties) bytes += name.length + value.length;
  return bytes;
}

function recordAt(reader: RecordReader, brokerName: string): Buffered {
  const { header } = reader;
  return {
    topic: reader.topic,
    queueId: header.queueId,
    queueOffset: header.queueOffset,
    physicalOffset: header.physicalOffset,
    flag: reader.flag,
    sysFlag: header.sysFlag,
    bornTimestamp: reader.bornTimestamp,
    storeTimestamp: header.storeTimestamp,
    bornHost: reader.bornHost,
    storeHost: reader.storeHost,
    preparedTransactionOffset: reader.preparedTransactionOffset,
    reconsumeTimes: reader.reconsumeTimes,
    body: reader.body,
    properties: reader.properties,
    brokerName,
    extra: undefined,
  };
}

/** @param body undefined if it could not be decompressed */
const withBody = <M extends Buffered>(message: M, body: Buffer | undefined): M =>
  body === undefined ? message : { ...message, body, sysFlag: withoutCompression(message.sysFlag) };

/** In other topics, RETRY_TOPIC comes from an application that forwarded a retried message with its properties. */
function withOriginalTopic<M extends Buffered>(message: M): M {
  const { topic } = message;
  if (!topic.startsWith(RETRY_PREFIX) && !topic.startsWith(DLQ_PREFIX)) return message;
  return { ...message, topic: propertyIn(message, 'RETRY_TOPIC') ?? topic };
}

/** Message i of an inner batch has the queue offset of the batch plus i; flag, properties and body are its own. */
function* unwrap(batch: Buffered): Generator<Buffered, void> {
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
      properties: body.toString('utf8', reader.propertiesStart, reader.propertiesEnd),
    };
  }
}
