import {
  RETRY_PREFIX,
  decodeMessage,
  propertyOf,
  lmqOffsetOf,
  splitRecord,
  type StoredMessage,
  type UntrustedOffset,
} from '@batonmq/message';
import { RequestRejected, ResponseCode, type RemotingCommand } from '@batonmq/remoting';
import type { BrokerCore } from '../../core/core';
import { liteRedriveTopic } from '../../core/records/lite-redrive';
import { isForeignRetry } from '../../core/read/retry-owner';

type Deps = Pick<BrokerCore, 'host' | 'config' | 'queues' | 'topics'>;

interface Reference {
  /** In the commit log. */
  readonly offset: UntrustedOffset;
  readonly group: string;
  readonly originMsgId?: string | undefined;
  readonly originTopic?: string | undefined;
  readonly originQueueId?: number | undefined;
  readonly originQueueOffset?: number | undefined;
}

/**
 * Finds the record that a consumer sends back. The messages of an inner batch share one commit log offset; if the
 * request does not identify one of them, all candidates are returned.
 * @throws RequestRejected if there is no such message, or the consumer may not read it; NotLoaded
 */
export function findFailedMessages(deps: Deps, reference: Reference, request: RemotingCommand): Buffer[] {
  const { offset, originMsgId, originQueueOffset, originTopic = '' } = reference;
  const record = deps.queues.messageAt(offset, request) ?? compactedRecord(deps, reference);
  if (record === undefined || isOfDeletedOrigin(deps, record, reference)) {
    throw new RequestRejected(ResponseCode.SYSTEM_ERROR, `there is no message at offset ${offset}`);
  }
  if ((deps.config.authorizationEnabled || deps.config.aclEnable) && !isAuthorized(decodeMessage(record), reference)) {
    throw new RequestRejected(ResponseCode.NO_PERMISSION, `the message at this offset is not one of ${originTopic}`);
  }
  const all = [...splitRecord(record, deps.host.checksums)];
  if (isAnother(all, reference)) {
    throw new RequestRejected(ResponseCode.SYSTEM_ERROR, `the message at offset ${offset} is not ${originMsgId}`);
  }
  const named = all.filter((one) => {
    const { queueOffset, properties } = decodeMessage(one);
    return originQueueOffset === undefined
      ? propertyOf(properties, 'UNIQ_KEY') === originMsgId
      : queueOffset === originQueueOffset;
  });
  return named.length > 0 ? named : all;
}

/**
 * Whether the message was lost in a failover, and a record of another topic has its offset now. Topic and id must both
 * differ: clients omit the namespace from the topic, and not every message has a UNIQ_KEY.
 */
function isAnother(records: readonly Buffer[], reference: Reference): boolean {
  const { originTopic, originMsgId } = reference;
  if (!originTopic || !originMsgId) return false;
  return records.every((record) => {
    const message = decodeMessage(record);
    return !isAuthorized(message, reference) && propertyOf(message.properties, 'UNIQ_KEY') !== originMsgId;
  });
}

/** A record in a topic and its LMQs outlives the deletion of one of them, whose name can pass to another user. */
function isOfDeletedOrigin({ topics }: Deps, record: Buffer, { offset, originTopic = '' }: Reference): boolean {
  return offset < (topics.deletedAt(originTopic) ?? 0) && !decodeMessage(record).topic.startsWith(RETRY_PREFIX);
}

function compactedRecord({ queues }: Deps, reference: Reference): Buffer | undefined {
  const { originTopic, originQueueId, originQueueOffset } = reference;
  if (originTopic === undefined || originQueueId === undefined || originQueueOffset === undefined) return undefined;
  const [record] = queues.getMessages(originTopic, originQueueId, originQueueOffset, 1, 1).chunks;
  return record !== undefined && decodeMessage(record).physicalOffset === reference.offset ? record : undefined;
}

/** The offset can refer to any message, but only the named topic and the group's retries were authorized. */
function isAuthorized(message: StoredMessage, { group, originTopic = '' }: Reference): boolean {
  const own = RETRY_PREFIX + group;
  const topics = [originTopic, own, `${own}_${originTopic}`, `${own}+${originTopic}`];
  if (message.topic === liteRedriveTopic(originTopic, group)) return true;
  if (topics.includes(message.topic)) return !isForeignRetry(message, group);
  return lmqOffsetOf(message.properties, originTopic) !== undefined;
}
