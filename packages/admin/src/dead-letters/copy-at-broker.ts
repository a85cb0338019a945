import type { MessageQueue, Session } from '@batonmq/client/internals';
import { succeeded } from '@batonmq/cluster-client';
import { ResponseCode, type OutgoingRequest } from '@batonmq/remoting';

/** A Java broker does not know these requests. A letter in tiered storage may have left the broker's log. */
const MUST_BE_SENT: readonly number[] = [ResponseCode.REQUEST_CODE_NOT_SUPPORTED, ResponseCode.QUERY_NOT_FOUND];
/** The broker may have to read the letters from its disk. */
const ATTEMPT_TIMEOUT_MS = 15_000;

/**
 * Has the master of a dead-letter queue copy many letters with one request.
 * @returns false if each letter needs a request of its own
 * @throws ClientError REQUEST_FAILED
 */
export async function copyAtBroker(
  session: Session,
  queue: MessageQueue,
  request: OutgoingRequest,
  what: string,
): Promise<boolean> {
  const response = await session.invokeMaster(queue, request, {
    attemptTimeoutMs: ATTEMPT_TIMEOUT_MS,
    deadlineMs: session.host.clock.monotonicMs() + 2 * ATTEMPT_TIMEOUT_MS,
  });
  if (MUST_BE_SENT.includes(response.code)) return false;
  succeeded(response, what);
  return true;
}
