import type { MessageQueue, Session } from '@batonmq/client/internals';
import { succeeded } from '@batonmq/cluster-client';
import { Requests } from '@batonmq/protocol';
import { copyAtBroker } from './copy-at-broker';
import { inKeyOrder } from './in-key-order';
import type { DeadLetter } from './selection';

/**
 * Copies letters of one queue to the retries of their group.
 * @param popTopicOf the topic with which gRPC members pop a letter; undefined if push consumers pull it
 * @throws ClientError REQUEST_FAILED
 */
export async function returnToGroup(
  session: Session,
  group: string,
  queue: MessageQueue,
  letters: readonly DeadLetter[],
  popTopicOf: (letter: DeadLetter) => string | undefined,
): Promise<void> {
  if (letters.length === 0) return;
  const request = Requests.RedriveDeadLetters.request(
    { group, topic: queue.topic, queueId: queue.queueId },
    { letters: letters.map((letter) => ({ queueOffset: letter.queueOffset, popTopic: popTopicOf(letter) })) },
  );
  if (await copyAtBroker(session, queue, request, `redriving dead letters on ${queue.brokerName}`)) return;

  await inKeyOrder(letters, (letter) => sendBack(session, group, queue, letter, popTopicOf(letter)));
}

/** A send to the retry topic would not do: brokers dead-letter it again while an ordered consumer holds a lock. */
async function sendBack(
  session: Session,
  group: string,
  queue: MessageQueue,
  { physicalOffset: offset, messageId }: DeadLetter,
  popTopic: string | undefined,
): Promise<void> {
  const request = Requests.ConsumerSendMsgBack.request({
    offset,
    group,
    delayLevel: 1,
    originMsgId: messageId,
    originTopic: queue.topic,
    unitMode: false,
    maxReconsumeTimes: 2 ** 31 - 1,
    bname: queue.brokerName,
    popTopic,
  });
  succeeded(await session.invokeMaster(queue, request), `redriving message ${messageId}`);
}
