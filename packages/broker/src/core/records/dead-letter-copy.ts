import { DEAD_SINCE, numberOf, withProperty, type StoredMessage } from '@batonmq/message';
import { ResponseCode, type Response } from '@batonmq/remoting';
import type { InternalProducer } from '../write/internal-producer';
import { contentOf } from './content-of';
import { originMarkOf } from './record-marks';

/** When the original of a dead letter was stored, in epoch ms. */
export function deadSinceMsOf({ preparedTransactionOffset, properties, storeTimestamp }: StoredMessage): number {
  // The client that failed to process the message can have set the property too.
  const isCopy = preparedTransactionOffset > 0;
  return (isCopy ? numberOf(properties, DEAD_SINCE) : undefined) ?? storeTimestamp;
}

/** Appends a dead letter to its queue again, and waits as a send does. */
export async function appendAgain(producer: InternalProducer, letter: StoredMessage): Promise<Response> {
  const { topic, queueId, sysFlag, properties } = letter;
  const copy = { ...contentOf(letter), topic, queueId, sysFlag, preparedTransactionOffset: originMarkOf(letter) };
  const dated = withProperty(properties, DEAD_SINCE, deadSinceMsOf(letter));
  const response = await producer.put({ ...copy, properties: dated });
  // The properties may have no room for the time.
  return response.code === ResponseCode.MESSAGE_ILLEGAL ? producer.put(copy) : response;
}
