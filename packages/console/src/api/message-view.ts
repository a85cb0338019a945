import { isUtf8 } from 'node:buffer';
import type { Delivery } from '@batonmq/admin';

type Copied = 'brokerName' | 'queueId' | 'queueOffset' | 'messageId' | 'tags' | 'keys' | 'storeTimestamp' | 'attempt';

/** A message in a list, with the start of its body. */
export interface MessageRow extends Pick<Delivery, Copied | 'failureReason'> {
  /** The topic that stores it. For a retry, `Delivery.topic` is the original one. */
  readonly topic: string;
  /** Of the whole body. */
  readonly bytes: number;
  /** `base64` if the body is not UTF-8. */
  readonly encoding: 'utf8' | 'base64';
  readonly body: string;
  readonly isTruncated: boolean;
}

/** A message with all its fields. */
export interface MessageView extends MessageRow, Pick<Delivery, 'bornTimestamp' | 'bornHost' | 'storeHost'> {
  readonly properties: Readonly<Record<string, string>>;
}

export function rowOf(topic: string, message: Delivery, maxBytes = 200): MessageRow {
  const { brokerName, queueId, queueOffset, messageId, tags, keys, storeTimestamp, attempt, failureReason } = message;
  const { body } = message;
  const encoding = isUtf8(body) ? 'utf8' : 'base64';
  return {
    topic,
    brokerName,
    queueId,
    queueOffset,
    messageId,
    tags,
    keys,
    storeTimestamp,
    attempt,
    failureReason,
    bytes: body.length,
    encoding,
    body: body.subarray(0, maxBytes).toString(encoding),
    isTruncated: body.length > maxBytes,
  };
}

export function viewOf(topic: string, message: Delivery, maxBytes: number): MessageView {
  const { bornTimestamp, bornHost, storeHost, properties } = message;
  return {
    ...rowOf(topic, message, maxBytes),
    bornTimestamp,
    bornHost,
    storeHost,
    properties: Object.fromEntries(properties),
  };
}
