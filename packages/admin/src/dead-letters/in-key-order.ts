import type { Delivery } from '@batonmq/client/internals';
import { PROPERTY } from '@batonmq/message';
import { mapLimited } from '../concurrency';

const CONCURRENT_SENDS = 512;

/**
 * Sends many messages at once, but those of one order key or lite topic one after the other. After a failure it starts
 * no more, and rejects when the others have ended.
 */
export async function inKeyOrder<M extends Delivery>(
  messages: readonly M[],
  send: (message: M) => Promise<unknown>,
): Promise<void> {
  const sequences = Map.groupBy(
    messages,
    (message) => message.properties.get(PROPERTY.liteTopic) ?? message.properties.get('__SHARDINGKEY') ?? message,
  );

  const errors: unknown[] = [];
  const sendAll = async (sequence: readonly M[]): Promise<void> => {
    for (const message of sequence) {
      if (errors.length === 0) await send(message).catch((error: unknown) => errors.push(error));
    }
  };
  await mapLimited(sequences.values(), sendAll, CONCURRENT_SENDS);
  if (errors.length > 0) throw errors[0];
}
