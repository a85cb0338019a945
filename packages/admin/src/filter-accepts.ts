import { tagMatcher, type Delivery, type MessageQueue } from '@batonmq/client/internals';
import type { SubscriptionData } from '@batonmq/protocol';
import type { MessageAdmin } from './messages';

/**
 * Whether a subscription's filter accepts a stored message. The broker evaluates SQL, in a pull of only this message.
 * @param storedIn the topic that holds the message
 */
export async function filterAccepts(
  messages: Pick<MessageAdmin, 'read'>,
  subscription: SubscriptionData,
  message: Delivery,
  storedIn: string,
): Promise<boolean> {
  const { expressionType, subString } = subscription;
  if (expressionType === 'TAG') return tagMatcher(subscription)?.(message) ?? true;
  const { brokerName, queueId, queueOffset } = message;
  const queue: MessageQueue = { topic: storedIn, brokerName, queueId };
  const read = messages.read(queue, queueOffset, queueOffset + 1, subString, expressionType);
  return (await read.next()).done !== true;
}
