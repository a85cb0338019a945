import type { MessageInput } from '@batonmq/broker-store';
import {
  PROPERTY,
  SYS_FLAG,
  numberOf,
  propertyOf,
  MAX_PROPERTIES_BYTES,
  countBatch,
  splitLmqNames,
} from '@batonmq/message';
import { ResponseCode, type Response } from '@batonmq/remoting';
import type { BrokerCore } from '../../core/core';
import { INNER_BATCH_FLAGS } from '../../core/records/client-batch';
import { hasBatchQueues } from '../../core/topics/topic-config';
import { bornHostOf } from '../../core/write/born-host';
import { isUndecided } from '../../core/write/put-hooks';
import { withSendId } from '../../core/write/send-id';
import { withoutCopiedState } from './batch-properties';
import type { Send, Target } from './validate-send';

export type PlaceDeps = Pick<BrokerCore, 'store' | 'topics' | 'brokerProperties' | 'putHooks'>;

/** What to store for a send. */
export interface Placement {
  /**
   * - `plain`: one message, in the queue of the target.
   * - `redirected`: one message that a put hook has changed or moved, for example to the topic of timers.
   * - `batch`: a record for each message in the body.
   * - `innerBatch`: one record for all messages in the body.
   */
  readonly kind: 'plain' | 'redirected' | 'batch' | 'innerBatch';
  readonly target: Target;
  readonly input: MessageInput;
  /** The properties before a redirection. For a batch they are those of the request, not of a message in it. */
  readonly properties: string;
}

const COMPRESSED_FLAG = 0x1;
const MULTI_TAG_FLAG = 0x2;
/** Room for the name of the property with the LMQ offsets, and for the number of a timer message's rolls. */
const DELIVERY_BYTES = 64;
const NO_BODY = Buffer.alloc(0);

const illegal = (remark: string): Response => ({ code: ResponseCode.MESSAGE_ILLEGAL, remark });

/** Lets the put hooks check and redirect a single message. @returns what to store, or the rejection */
export function placeMessage(
  { putHooks, brokerProperties, store }: PlaceDeps,
  send: Send,
  target: Target,
): Placement | Response {
  const { request } = send;
  const stamped = putHooks.stamped(target.properties, request);
  const properties = withSendId(brokerProperties.add(stamped), request);
  const message = inputOf(send, target, request.body ?? NO_BODY, properties);
  if (isMalformedBatch(message)) return illegal('the body is not an inner batch of INNER_NUM messages');
  const input = putHooks.rejectionOf(message) ?? putHooks.place(message);
  if ('code' in input) return input;
  // The store gives such a record no queue offset, so it would be acknowledged and never delivered.
  if (isUndecided(input)) return illegal('sysFlag is prepared or rolled back, but the message starts no transaction');
  if (input === message) return { kind: 'plain', target, input, properties };
  const waits = input.topic !== message.topic;
  if (waits && !hasRoomForLmqOffsets(store, input)) {
    return illegal('the properties leave no room for the LMQ offsets; shorten them, or name fewer LMQs');
  }
  return { kind: 'redirected', target, input, properties };
}

/**
 * A message that waits in a system topic gets its LMQ offsets as a property only when it is delivered. If they did not
 * fit then, it would be dropped after its producer has been told that it is stored.
 */
function hasRoomForLmqOffsets(store: PlaceDeps['store'], { properties }: MessageInput): boolean {
  const names = propertyOf(properties, PROPERTY.lmqNames);
  if (names === undefined) return true;
  // Each offset is followed by a separator, and may gain a digit until the delivery.
  const sizes = splitLmqNames(names).map((name) => String(store.maxOffsetInQueue(name, 0)).length + 2);
  const offsetBytes = sizes.reduce((sum, size) => sum + size, 0);
  return Buffer.byteLength(properties) + DELIVERY_BYTES + offsetBytes <= MAX_PROPERTIES_BYTES;
}

/** Lets the put hooks check a batch, which cannot be redirected. @returns what to store, or the rejection */
export function placeBatch(deps: PlaceDeps, send: Send, target: Target): Placement | Response {
  if (target.topic.length > 127) return illegal('the topic of a batch has more than 127 characters');
  const { brokerProperties, topics, putHooks } = deps;
  const { properties } = send.header;
  const body = withoutCopiedState(send.request.body ?? NO_BODY);
  const input = inputOf(send, target, body, brokerProperties.pairs);
  const requested = { ...input, properties };
  const placed = putHooks.place(requested);
  if ('code' in placed) return placed;
  if (placed !== requested) return illegal('a batch cannot be delayed or half of a transaction, nor have a priority');
  const isInner = propertyOf(properties, 'UNIQ_KEY') !== undefined && hasBatchQueues(topics.get(target.topic));
  const sysFlag = isInner ? input.sysFlag | INNER_BATCH_FLAGS : input.sysFlag;
  const rejection = putHooks.rejectionOf({ ...requested, sysFlag }, !isInner);
  return rejection ?? { kind: isInner ? 'innerBatch' : 'batch', target, input, properties };
}

function inputOf({ header, request, peer }: Send, target: Target, body: Buffer, properties: string): MessageInput {
  return {
    topic: target.topic,
    queueId: target.queueId,
    flag: header.flag,
    sysFlag: target.multiTag ? header.sysFlag | MULTI_TAG_FLAG : header.sysFlag,
    bornTimestamp: header.bornTimestamp,
    bornHost: bornHostOf(request, peer),
    reconsumeTimes: header.reconsumeTimes,
    preparedTransactionOffset: 0,
    body,
    properties,
  };
}

/** Whether consumers or the broker would unpack a single message, and not find the messages that it announces. */
function isMalformedBatch({ sysFlag, body, properties }: MessageInput): boolean {
  if ((sysFlag & SYS_FLAG.innerBatch) === 0) return false;
  const count = countBatch(body);
  if (count === undefined) return (sysFlag & (INNER_BATCH_FLAGS | COMPRESSED_FLAG)) === INNER_BATCH_FLAGS;
  return count !== numberOf(properties, 'INNER_NUM');
}
