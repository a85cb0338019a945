import type { Checksums, Compression } from '@batonmq/host';
import { PROPERTY, decompressBody, type ReceivedMessage } from '@batonmq/message';
import { DigestType, Encoding } from '../proto/messaging.gen';
import { RESERVED_NAMES } from '../send/reserved-names';
import { typeOf } from '../send/outgoing-message';
import { timeOf } from '../time';

const COMPRESSED = 1;
/** Total size that one call may decompress to. */
const MAX_PLAIN = 32 * 1024 * 1024;

interface ClientBody {
  readonly body: Buffer;
  readonly encoding: number;
}

interface Tools {
  readonly checksums: Checksums;
  readonly compression: Compression;
}

/**
 * Converts a stored message to the gRPC format.
 * @param topic the requested topic; a retried message is stored in another
 * @param handle undefined for messages that need no ack
 */
export function receivedMessage(
  { checksums, compression }: Tools,
  message: ReceivedMessage,
  topic: object | null | undefined,
  handle: string | undefined,
  deliveryAttempt: number,
  { body, encoding } = clientBodies([message], compression)[0] as ClientBody,
): object {
  const { properties } = message;
  const deliverMs = Number(properties.get('TIMER_DELIVER_MS') ?? NaN);
  const priority = Number(properties.get(PROPERTY.priority) ?? NaN);
  const originTopic = properties.get('DLQ_ORIGIN_TOPIC');
  const originId = properties.get('DLQ_ORIGIN_MESSAGE_ID');
  const userProperties: Record<string, string> = {};
  for (const [name, value] of properties) if (!RESERVED_NAMES.has(name)) userProperties[name] = value;
  return {
    topic,
    userProperties,
    body,
    systemProperties: {
      tag: properties.get('TAGS'),
      keys: properties.get('KEYS')?.split(' ').filter(Boolean) ?? [],
      messageId: properties.get('UNIQ_KEY') ?? `${message.storeTimestamp}-${message.physicalOffset}`,
      // Clients compare the string exactly. Uppercase MD5 is the only digest that all of them format the same way.
      bodyDigest: { type: DigestType.MD5, checksum: checksums.md5(body).toString('hex').toUpperCase() },
      bodyEncoding: encoding,
      messageType: typeOf(properties),
      bornTimestamp: timeOf(message.bornTimestamp),
      bornHost: properties.get('__BORNHOST') ?? message.bornHost.replace(/:\d+$/, ''),
      storeTimestamp: timeOf(message.storeTimestamp),
      storeHost: message.storeHost,
      deliveryTimestamp: Number.isFinite(deliverMs) ? timeOf(deliverMs) : undefined,
      receiptHandle: handle,
      queueId: message.queueId,
      queueOffset: message.queueOffset,
      deliveryAttempt,
      messageGroup: properties.get('__SHARDINGKEY'),
      liteTopic: properties.get(PROPERTY.liteTopic),
      priority: priority >= 0 ? priority : undefined,
      traceContext: properties.get('TRACE_CONTEXT'),
      deadLetterQueue:
        originTopic === undefined || originId === undefined ? undefined : { topic: originTopic, messageId: originId },
    },
  };
}

/**
 * Decompresses the formats of remoting producers, which not all 5.x clients support. gzip is passed through.
 * @returns the bodies of as many leading messages as fit the budget of one call, at least one
 */
export function clientBodies(messages: readonly ReceivedMessage[], compression: Compression): ClientBody[] {
  const bodies: ClientBody[] = [];
  let budget = MAX_PLAIN;
  for (const message of messages) {
    const { sysFlag, body } = message;
    if ((sysFlag & COMPRESSED) === 0) bodies.push({ body, encoding: Encoding.IDENTITY });
    else if (body[0] === 0x1f && body[1] === 0x8b) bodies.push({ body, encoding: Encoding.GZIP });
    else {
      const plain = decompressBody(message, compression, budget);
      if (plain === undefined && budget < MAX_PLAIN) break;
      // A body that no call can decompress is delivered unchanged, so that the client fails it and it reaches the dead-letter queue.
      bodies.push(
        plain === undefined ? { body, encoding: Encoding.GZIP } : { body: plain, encoding: Encoding.IDENTITY },
      );
      budget -= plain?.length ?? budget;
    }
  }
  return bodies;
}
