import { isUtf8 } from 'node:buffer';
import type { Delivery } from '@batonmq/admin';
import { isHeldFor } from '@batonmq/admin/internals';

type Copied = 'brokerName' | 'queueId' | 'queueOffset' | 'messageId' | 'tags' | 'keys' | 'storeTimestamp' | 'attempt';

/** A message in a list, with the start of its body. */
export interface MessageRow extends Pick<Delivery, Copied | 'failureReason'> {
  /** The topic that stores it. For a retry, `Delivery.topic` is the original one. */
  readonly topic: string;
  /** It is delayed or uncommitted, and its position is that in a system topic. */
  readonly isHeld: boolean;
  /** Of the whole body. Undefined if only its start was decompressed. */
  readonly bytes: number | undefined;
  /** `base64` if the body is not UTF-8. */
  readonly encoding: 'utf8' | 'base64';
  readonly body: string;
  readonly isTruncated: boolean;
}

/** A message with all its fields. */
export interface MessageView extends MessageRow, Pick<Delivery, 'bornTimestamp' | 'bornHost' | 'storeHost'> {
  /** Of the whole body. */
  readonly bytes: number;
  readonly properties: Readonly<Record<string, string>>;
}

export function rowOf(topic: string, message: Delivery, maxBytes = 200): MessageRow {
  const { brokerName, queueId, queueOffset, messageId, tags, keys, storeTimestamp, attempt, failureReason } = message;
  const { body } = message;
  const isTruncated = body.length > maxBytes;
  // A preview can end within a character, which has up to four bytes.
  const cuts = isTruncated ? [0, 1, 2, 3] : [0];
  const encoding = cuts.some((cut) => isUtf8(body.subarray(0, body.length - cut))) ? 'utf8' : 'base64';

  return {
    topic,
    isHeld: isHeldFor(message, topic),
    brokerName,
    queueId,
    queueOffset,
    messageId,
    tags,
    keys,
    storeTimestamp,
    attempt,
    failureReason,
    bytes: message.isPartial ? undefined : body.length,
    encoding,
    body: body.subarray(0, maxBytes).toString(encoding),
    isTruncated,
  };
}

export function viewOf(topic: string, message: Delivery, maxBytes: number): MessageView {
  const { bornTimestamp, bornHost, storeHost, properties } = message;
  return {
    ...rowOf(topic, message, maxBytes),
    bytes: message.body.length,
    bornTimestamp,
    bornHost,
    storeHost,
    properties: Object.fromEntries(properties),
  };
}
