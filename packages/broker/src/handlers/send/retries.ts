import type { MessageInput } from '@batonmq/broker-store';
import {
  DEAD_SINCE,
  DLQ_PREFIX,
  MAX_PROPERTIES_BYTES,
  RETRY_PREFIX,
  decodeProperties,
  encodeProperties,
  type StoredMessage,
} from '@batonmq/message';
import { RequestRejected, ResponseCode } from '@batonmq/remoting';
import type { BrokerCore } from '../../core/core';
import type { Charges } from '../../core/limits/table-limits';
import { FIRST_POP_TIME } from '../../core/read/retry-owner';
import { contentOf } from '../../core/records/content-of';
import { offsetIdOf } from '../../core/records/offset-id';
import { ensureTopic } from '../../core/topics/create-topic';
import { PERM_WRITE } from '../../core/topics/topic-config';

/** Creates the retry topic of a group if need be. @returns its name @throws RequestRejected */
export function writableRetryTopic(
  topics: BrokerCore['topics'],
  group: string,
  queueCount: number,
  charges: Charges,
): string {
  const { topicName, perm } = ensureTopic(topics, RETRY_PREFIX + group, queueCount, charges);
  if ((perm & PERM_WRITE) !== 0) return topicName;
  throw new RequestRejected(ResponseCode.NO_PERMISSION, `the topic ${topicName} is not writable`);
}

/**
 * The retry or the dead letter that is made from a message.
 * @param topic a retry topic or a dead-letter topic
 * @param delayLevel for a retry that must wait
 */
export function failedCopyOf(original: StoredMessage, topic: string, delayLevel?: number): MessageInput {
  const isDead = topic.startsWith(DLQ_PREFIX);
  const properties = decodeProperties(original.properties);
  const lacksTopic = !properties.has('RETRY_TOPIC');
  const lacksId = !properties.has('ORIGIN_MESSAGE_ID');
  if (lacksTopic) properties.set('RETRY_TOPIC', original.topic);
  if (lacksId) properties.set('ORIGIN_MESSAGE_ID', offsetIdOf(original.storeHost, original.physicalOffset));

  // A redriven letter that fails again is a new dead letter.
  properties.delete(DEAD_SINCE);
  properties.delete('DELAY');
  if (!isDead) properties.delete(FIRST_POP_TIME);
  if (delayLevel !== undefined) properties.set('DELAY', String(delayLevel));

  let text = encodeProperties(properties);
  if (isDead && Buffer.byteLength(text) > MAX_PROPERTIES_BYTES) {
    // Otherwise the message would be redelivered forever.
    if (lacksTopic) properties.delete('RETRY_TOPIC');
    if (lacksId) properties.delete('ORIGIN_MESSAGE_ID');
    text = encodeProperties(properties);
  }

  return {
    ...contentOf(original),
    topic,
    queueId: 0,
    sysFlag: original.sysFlag,
    reconsumeTimes: original.reconsumeTimes + 1,
    preparedTransactionOffset: 0,
    properties: text,
  };
}
