// Translates the result of a read into the codes and remarks that consumers expect.
import type { GetResult } from '@batonmq/broker-store/internals';
import { ResponseCode, type Response } from '@batonmq/remoting';
import type { Pull } from './validate-pull';

/** Maps read statuses to response codes (broker.md 6.4). */
const CODES: Readonly<Record<GetResult['status'], number>> = {
  FOUND: ResponseCode.SUCCESS,
  NO_MATCHED_LOGIC_QUEUE: ResponseCode.PULL_OFFSET_MOVED,
  NO_MESSAGE_IN_QUEUE: ResponseCode.PULL_OFFSET_MOVED,
  OFFSET_TOO_SMALL: ResponseCode.PULL_OFFSET_MOVED,
  OFFSET_OVERFLOW_BADLY: ResponseCode.PULL_OFFSET_MOVED,
  OFFSET_OVERFLOW_ONE: ResponseCode.PULL_NOT_FOUND,
  OFFSET_FOUND_NULL: ResponseCode.PULL_NOT_FOUND,
  NO_MATCHED_MESSAGE: ResponseCode.PULL_RETRY_IMMEDIATELY,
  MESSAGE_WAS_REMOVING: ResponseCode.PULL_RETRY_IMMEDIATELY,
  DAMAGED: ResponseCode.SYSTEM_ERROR,
};

/** The response code for a read. Offset 0 of a queue that has no message yet is valid, so that pull may wait. */
export function codeOf({ status }: GetResult, pull: Pull): number {
  const isEmpty = status === 'NO_MATCHED_LOGIC_QUEUE' || status === 'NO_MESSAGE_IN_QUEUE';
  return isEmpty && pull.queueOffset === 0 ? ResponseCode.PULL_NOT_FOUND : CODES[status];
}

/**
 * Whether the store proposes another offset because it lacks requested messages. Only a master may tell a consumer so:
 * a slave's log can be shorter or start later, and clients continue at `nextBeginOffset` whatever the response code.
 */
export function isOutsideLog(result: GetResult, pull: Pull): boolean {
  const { status, nextBeginOffset, hasGap } = result;
  if (hasGap || codeOf(result, pull) === ResponseCode.PULL_OFFSET_MOVED) return true;
  return status !== 'FOUND' && status !== 'NO_MATCHED_MESSAGE' && nextBeginOffset !== pull.queueOffset;
}

export function damagedRemark({ topic, queueId, queueOffset }: Pull): string {
  return `the message at offset ${queueOffset} of ${topic}:${queueId} is damaged on this broker and not repaired yet; see mqadmin doctor`;
}

/** Tells the client to retry from the same offset. */
export function againFrom(offset: number, remark: string): Response {
  const nextBeginOffset = String(offset);
  const header = { suggestWhichBrokerId: '0', nextBeginOffset, minOffset: '0', maxOffset: nextBeginOffset };
  return { code: ResponseCode.PULL_RETRY_IMMEDIATELY, remark, header };
}

/** Tells the client that its offset belongs to a deleted topic of the same name. */
export function fromStart(maxOffset: number): Response {
  const header = { suggestWhichBrokerId: '0', nextBeginOffset: '0', minOffset: '0', maxOffset: String(maxOffset) };
  return { code: ResponseCode.PULL_OFFSET_MOVED, remark: 'the topic was deleted and created again', header };
}
