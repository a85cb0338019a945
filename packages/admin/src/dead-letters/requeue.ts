import { FAILURE_REASON, copyOf, sendRequest, type MessageQueue, type Session } from '@batonmq/client/internals';
import { succeeded } from '@batonmq/cluster-client';
import { DEAD_SINCE, RETRY_PREFIX } from '@batonmq/message';
import { Requests } from '@batonmq/protocol';
import { copyAtBroker } from './copy-at-broker';
import { inKeyOrder } from './in-key-order';
import type { DeadLetter } from './selection';

/** Appends letters to their queue again, with id, time, reason and attempts. @throws ClientError REQUEST_FAILED */
export async function requeue(
  session: Session,
  group: string,
  queue: MessageQueue,
  letters: readonly DeadLetter[],
): Promise<void> {
  if (letters.length === 0) return;
  const what = `keeping the dead letters that are not selected on ${queue.brokerName}`;
  const queueOffsets = letters.map(({ queueOffset }) => queueOffset);
  const request = Requests.RequeueDeadLetters.request({ group, queueId: queue.queueId }, { queueOffsets });
  if (await copyAtBroker(session, queue, request, what)) return;

  await inKeyOrder(letters, async (letter) =>
    succeeded(await session.invokeMaster(queue, copyRequest(session, group, letter)), what),
  );
}

/**
 * Brokers move a send to the retry topic on to the dead-letter queue if it exceeds `maxReconsumeTimes` (broker.md 5.3).
 * That needs no right beyond the group's own. A send-back could not carry the time.
 */
function copyRequest(session: Session, group: string, letter: DeadLetter) {
  const { topic, deadSinceMs, failureReason, reconsumeTimes, brokerName } = letter;
  const kept = {
    RETRY_TOPIC: topic,
    [DEAD_SINCE]: String(deadSinceMs),
    ...(failureReason === undefined ? {} : { [FAILURE_REASON]: failureReason }),
  };
  const copy = copyOf(letter, RETRY_PREFIX + group, kept, session.host.compression);
  return sendRequest(group, { ...copy, reconsumeTimes, maxReconsumeTimes: -1 }, { brokerName, queueId: 0 });
}
