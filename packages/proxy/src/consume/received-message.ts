import type { Checksums } from '@batonmq/host';
import { PROPERTY, presentNameOf, type ReceivedMessage } from '@batonmq/message';
import { SEND_ID_PROPERTY } from '@batonmq/protocol';
import { MAX_KEY_LENGTH } from '@batonmq/remoting/internals';
import { DigestType } from '../proto/messaging.gen';
import { RESERVED_NAMES } from '../send/reserved-names';
import { typeOf } from '../send/outgoing-message';
import { timeOf } from '../time';
import type { ClientBody } from './client-bodies';

/** The send id is hidden but not reserved: a bridge may send a copy of it, which the broker drops. */
const isUserProperty = (name: string): boolean => !RESERVED_NAMES.has(name) && presentNameOf(name) !== SEND_ID_PROPERTY;

/**
 * Converts a stored message to the gRPC format.
 * @param topic the requested topic; a retried message is stored in another
 * @param handle undefined for messages that need no ack
 */
export function receivedMessage(
  { checksums }: { readonly checksums: Checksums },
  message: ReceivedMessage,
  topic: object | null | undefined,
  handle: string | undefined,
  deliveryAttempt: number,
  { body, encoding }: ClientBody,
): object {
  const { properties } = message;
  const deliverMs = Number(properties.get('TIMER_DELIVER_MS') ?? NaN);
  const priority = Number(properties.get(PROPERTY.priority) ?? NaN);
  const originTopic = properties.get('DLQ_ORIGIN_TOPIC');
  const originId = properties.get('DLQ_ORIGIN_MESSAGE_ID');

  const userProperties: Record<string, string> = {};
  for (const [name, value] of properties) {
    if (name.length <= MAX_KEY_LENGTH && isUserProperty(name)) userProperties[name] = value;
  }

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
