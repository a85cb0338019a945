import { PROPERTY, decodeMessages, parseLiteQueueName, splitLmqNames } from '@batonmq/message';
import type { RemotingCommand } from '@batonmq/remoting';
import { PopLiteMessage } from '../requests/lite';
import { ORDERED, formatPopHandle } from './handle';
import type { PoppedMessage } from './offset-info';

/** A popped message of a lite topic. Its `queueOffset` is the offset in the lite topic. */
export interface PoppedLiteMessage extends PoppedMessage {
  readonly liteTopic: string;
}

/** Decodes a successful response to POP_LITE_MESSAGE (news-5.5.md 3.5). */
export function poppedLiteMessages(response: RemotingCommand, brokerName: string): PoppedLiteMessage[] {
  const { popTime, invisibleTime, orderCountInfo = '' } = PopLiteMessage.response.header.of(response);
  const messages = decodeMessages(PopLiteMessage.response.body.of(response));
  const parts = orderCountInfo.split(';');
  const counts = parts.length === messages.length ? parts.map((part) => Number(part.split(' ').at(-1)) || 0) : [];
  return messages.flatMap((message, index) => {
    const queues = splitLmqNames(message.properties.get(PROPERTY.lmqNames)).map(parseLiteQueueName);
    const at = queues.findIndex((queue) => queue !== undefined);
    const queueOffset = Number(message.properties.get(PROPERTY.lmqOffsets)?.split(',')[at]);
    const liteTopic = queues[at]?.liteTopic;
    if (liteTopic === undefined || !Number.isSafeInteger(queueOffset)) return [];
    const handle = formatPopHandle({
      startOffset: queueOffset,
      popTime,
      invisibleTime,
      reviveQueueId: ORDERED,
      retry: '0',
      brokerName,
      queueId: 0,
      queueOffset,
    });
    return [{ message: { ...message, queueOffset }, handle, reconsumeTimes: counts[index] ?? 0, liteTopic }];
  });
}
