import { copyString } from '@batonmq/host/internals';
import { parsePopHandle, formatPopHandle, markedTopic, type PopHandle } from '@batonmq/protocol';
import { StatusError } from '../errors';

/**
 * Identifies one delivery: the broker's pop handle followed by the commit log offset and any lite topic. Opaque to
 * clients.
 * @source ReceiptHandle
 */
export interface ReceiptHandle extends PopHandle {
  readonly queueOffset: number;
  /** Needed for dead-lettering; -1 if the handle did not come from a proxy. */
  readonly commitLogOffset: number;
  /** `queueOffset` is an offset in this lite topic. */
  readonly liteTopic?: string | undefined;
}

/** Seven numbers and two names of at most 255 characters. A parsed handle keeps its whole text alive. */
const MAX_LENGTH = 1024;
/** The fields of the broker's handle, which those of the proxy follow. */
const BROKER_FIELDS = 8;

export const writeHandle = (handle: ReceiptHandle): string =>
  `${formatPopHandle(handle)} ${handle.commitLogOffset}${handle.liteTopic === undefined ? '' : ` ${handle.liteTopic}`}`;

/**
 * @param commitLogOffset pass it for a broker's handle, which does not include one
 * @throws StatusError INVALID_RECEIPT_HANDLE, which clients do not retry
 */
export function readHandle(text: string, commitLogOffset?: number): ReceiptHandle {
  const handle = text.length > MAX_LENGTH ? undefined : parsePopHandle(text);
  const { queueOffset } = handle ?? {};
  if (handle === undefined || queueOffset === undefined) {
    throw new StatusError('INVALID_RECEIPT_HANDLE', 'invalid receipt handle', {
      hint: 'pass it on as it was received',
    });
  }
  const { startOffset, popTime, invisibleTime, reviveQueueId, retry, brokerName, queueId } = handle;
  const [offsetText = '', liteTopic] = text.split(' ', BROKER_FIELDS + 2).slice(BROKER_FIELDS);
  return {
    startOffset,
    popTime,
    invisibleTime,
    reviveQueueId,
    retry,
    brokerName,
    queueId,
    queueOffset,
    commitLogOffset: commitLogOffset ?? (/^\d{1,15}$/.test(offsetText) ? Number(offsetText) : -1),
    // A broker in this process keeps the name.
    liteTopic: liteTopic && copyString(liteTopic),
  };
}

/** End of the invisible time, in epoch ms. */
export const endOf = ({ popTime, invisibleTime }: ReceiptHandle): number => popTime + invisibleTime;

/** The topic that stores the message: the group's retry topic for a redelivery. */
export const storedTopic = ({ retry }: ReceiptHandle, topic: string, group: string): string =>
  markedTopic(topic, group, retry);
