import { RequestRejected, ResponseCode } from '@batonmq/remoting';
import { retainedBytes } from '@batonmq/remoting/internals';

/** The memory of as much text as a frame can carry. Escapes make its JSON up to six times as long. */
const MAX_BYTES = 32 << 20;

/**
 * A group's subscriptions by topic, for its connection list.
 * @throws RequestRejected SYSTEM_ERROR if they are too large to encode without delaying other clients
 */
export function subscriptionTableOf<T>(byTopic: Iterable<readonly [string, T]>): Record<string, T> {
  const table = Object.fromEntries(byTopic);
  const bytes = retainedBytes(table);
  if (bytes <= MAX_BYTES) return table;
  throw new RequestRejected(
    ResponseCode.SYSTEM_ERROR,
    `the group's subscriptions take ${bytes} B, but at most ${MAX_BYTES} B can be listed; split the group`,
  );
}
