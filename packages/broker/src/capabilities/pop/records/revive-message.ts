import type { MessageInput } from '@batonmq/broker-store';
import { propertyOf, type StoredMessage } from '@batonmq/message';
import { encodeAck, type Ack, decodeAck } from './ack';
import { encodeCheckPoint, reviveTime, type CheckPoint, decodeCheckPoint } from './check-point';

/** The group whose consumer offsets record the progress in the revive topic. */
export const REVIVE_GROUP = 'CID_RMQ_SYS_REVIVE_GROUP';
const REVIVE_PREFIX = 'rmq_sys_REVIVE_LOG_';
export const reviveTopic = (clusterName: string): string => REVIVE_PREFIX + clusterName;

export const POINT_TAG = 'ck';
const ACK_TAG = 'ack';
const ACKS_TAG = 'bAck';
/** The tag expression that selects all of them. */
export const REVIVE_TAGS = [POINT_TAG, ACK_TAG, ACKS_TAG].join('||');

/**
 * A checkpoint is delivered to the revive queue this long before its acks.
 * @source PopAckConstants.ackTimeInterval
 */
const AHEAD_MS = 1000;

const NOWHERE = { host: '127.0.0.1', port: 0 };

/** Wraps a checkpoint in a timer message that is due shortly before the revive time. */
export function pointMessage(topic: string, reviveQueueId: number, point: CheckPoint, nowMs: number): MessageInput {
  const { topic: from, queueId, startOffset, group, popTime, brokerName } = point;
  const key = `${from}@${queueId}@${startOffset}@${group}@${popTime}@${brokerName}@${POINT_TAG}`;
  const body = encodeCheckPoint(point);
  return message(topic, reviveQueueId, body, POINT_TAG, key, reviveTime(point) - AHEAD_MS, nowMs);
}

/**
 * Wraps an ack in a timer message that is due after its checkpoint.
 * @param dueMs the checkpoint's revive time
 */
export function ackMessage(topic: string, reviveQueueId: number, ack: Ack, dueMs: number, nowMs: number): MessageInput {
  const { topic: from, queueId, offsets, group, popTime, brokerName } = ack;
  const isOne = offsets.length === 1;
  const key = isOne
    ? `${from}@${queueId}@${offsets[0]}@${group}@${popTime}@${brokerName}@${ACK_TAG}`
    : `${from}@${queueId}@[${offsets.join(', ')}]@${group}@${popTime}@${ACKS_TAG}`;
  return message(topic, reviveQueueId, encodeAck(ack), isOne ? ACK_TAG : ACKS_TAG, key, dueMs, nowMs);
}

/** Decodes a revive record; neither member is set if it is malformed. */
export function decodeReviveRecord({ properties, body }: StoredMessage): {
  point?: CheckPoint | undefined;
  ack?: Ack | undefined;
} {
  const tag = propertyOf(properties, 'TAGS');
  if (tag === POINT_TAG) return { point: decodeCheckPoint(body) };
  return tag === ACK_TAG || tag === ACKS_TAG ? { ack: decodeAck(body) } : {};
}

function message(
  topic: string,
  queueId: number,
  body: Buffer,
  tag: string,
  key: string,
  dueMs: number,
  nowMs: number,
): MessageInput {
  // Hot path: no object spread (decision 21).
  return {
    topic,
    queueId,
    flag: 0,
    sysFlag: 0,
    bornTimestamp: nowMs,
    bornHost: NOWHERE,
    reconsumeTimes: 0,
    preparedTransactionOffset: 0,
    body,
    properties: `TAGS\u0001${tag}\u0002TIMER_DELIVER_MS\u0001${dueMs}\u0002UNIQ_KEY\u0001${key}\u0002`,
  };
}
