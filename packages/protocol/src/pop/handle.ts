import type { RetryMark } from './retry-topic';

/** reviveQueueId of messages from an ordered pop, which have no checkpoint. */
export const ORDERED = 999;

/**
 * Receipt handle of a popped message, needed to acknowledge it or change its invisible time. RocketMQ calls its string
 * form `extraInfo` and stores it in the POP_CK property.
 */
export interface PopHandle {
  /** First queue offset of the message's checkpoint. */
  readonly startOffset: number;
  /** Epoch ms, by the broker's clock. */
  readonly popTime: number;
  /** In ms after popTime. */
  readonly invisibleTime: number;
  /** Queue of the revive topic that holds the checkpoint, or ORDERED. */
  readonly reviveQueueId: number;
  readonly retry: RetryMark;
  readonly brokerName: string;
  readonly queueId: number;
  /** Offset in the topic selected by `retry`. Some old clients omit it and send it separately. */
  readonly queueOffset?: number | undefined;
}

/**
 * Formats a handle as seven or eight space-separated fields.
 * @source ExtraInfoUtil.buildExtraInfo
 */
export function formatPopHandle(handle: PopHandle): string {
  const { startOffset, popTime, invisibleTime, reviveQueueId, retry, brokerName, queueId, queueOffset } = handle;
  const text = `${startOffset} ${popTime} ${invisibleTime} ${reviveQueueId} ${retry} ${brokerName} ${queueId}`;
  return queueOffset === undefined ? text : `${text} ${queueOffset}`;
}

const HANDLE = /^(\d{1,15}) (\d{1,15}) (\d{1,15}) (\d{1,15}) ([012]) ([^ \p{Cc}]+) (\d{1,15})(?:$| (\d{1,15})(?:$| ))/u;

/** Parses a handle, ignoring fields after the eighth (proxies append their own). Returns undefined if invalid. */
export function parsePopHandle(text: string): PopHandle | undefined {
  const fields = HANDLE.exec(text);
  if (fields === null) return undefined;
  const [, start, popTime, invisible, revive, retry, brokerName = '', queueId, queueOffset] = fields;
  return {
    startOffset: Number(start),
    popTime: Number(popTime),
    invisibleTime: Number(invisible),
    reviveQueueId: Number(revive),
    retry: retry as RetryMark,
    brokerName,
    queueId: Number(queueId),
    queueOffset: queueOffset === undefined ? undefined : Number(queueOffset),
  };
}

/**
 * Index key of the checkpoints written when a message's invisible time changes. The newest has the valid handle in
 * POP_CK, so another proxy can look it up. BatonMQ extension: Java brokers do not write this key.
 */
export const renewalKey = (topic: string, group: string, queueId: number, queueOffset: number): string =>
  `longer@${topic}@${queueId}@${queueOffset}@${group}`;

/**
 * Index key of an ack record.
 * @source PopMessageProcessor.genAckUniqueId
 */
export const ackKey = (topic: string, group: string, queueId: number, offset: number, handle: PopHandle): string =>
  `${topic}@${queueId}@${offset}@${group}@${handle.popTime}@${handle.brokerName}@ack`;

/** Whether encoded properties contain a word of the form of {@link renewalKey} or {@link ackKey}. */
export const hasReceiptKey = (properties: string): boolean =>
  properties.includes('@') &&
  properties
    .replaceAll('\u0001', ' ')
    .replaceAll('\u0002', ' ')
    .split(' ')
    .some((word) => (word.startsWith('longer@') || word.endsWith('@ack')) && word.split('@').length >= 5);
