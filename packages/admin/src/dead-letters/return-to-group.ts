import type { MessageQueue, Session } from '@batonmq/client/internals';
import { ClientError, succeeded } from '@batonmq/cluster-client';
import { Requests } from '@batonmq/protocol';
import { copyAtBroker } from './copy-at-broker';
import { inKeyOrder } from './in-key-order';
import type { DeadLetter } from './selection';

/**
 * Copies letters of one queue to the retries of their group.
 * @param popTopicOf the topic with which members pop a letter; undefined if push consumers pull it
 * @throws ClientError REQUEST_FAILED
 */
export async function returnToGroup(
  session: Session,
  group: string,
  queue: MessageQueue,
  letters: readonly DeadLetter[],
  popTopicOf: (letter: DeadLetter) => string | undefined,
): Promise<void> {
  if (await copiedAtBroker(session, group, queue, letters, popTopicOf)) return;
  await inKeyOrder(letters, (letter) => sendBack(session, group, queue, letter, popTopicOf(letter)));
}

/**
 * Copies letters of one queue to their lite topics, for their group alone.
 * @throws ClientError REQUEST_FAILED
 */
export async function returnToLiteGroup(
  session: Session,
  group: string,
  parent: string,
  queue: MessageQueue,
  letters: readonly DeadLetter[],
): Promise<void> {
  // With a topic, a broker that cannot do this refuses, instead of using a retry topic that the group does not read.
  if (await copiedAtBroker(session, group, queue, letters, () => parent)) return;
  throw new ClientError(
    'REQUEST_FAILED',
    `${queue.brokerName} cannot return these letters to the lite group ${group}`,
    {
      hint: `name ${parent} as the topic to publish to; all its groups then get them`,
    },
  );
}

async function copiedAtBroker(
  session: Session,
  group: string,
  queue: MessageQueue,
  letters: readonly DeadLetter[],
  popTopicOf: (letter: DeadLetter) => string | undefined,
): Promise<boolean> {
  if (letters.length === 0) return true;
  const request = Requests.RedriveDeadLetters.request(
    { group, topic: queue.topic, queueId: queue.queueId },
    { letters: letters.map((letter) => ({ queueOffset: letter.queueOffset, popTopic: popTopicOf(letter) })) },
  );
  return copyAtBroker(session, queue, request, `redriving dead letters on ${queue.brokerName}`);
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
