import type { MessageInput } from '@batonmq/broker-store';
import { ClientBatchReader, SYS_FLAG, countBatch } from '@batonmq/message';

/** Marks an inner batch, which the consumer unpacks. */
export const INNER_BATCH_FLAGS = SYS_FLAG.innerBatch | SYS_FLAG.needsUnwrap;

type Content = Pick<MessageInput, 'body' | 'properties' | 'flag' | 'sysFlag'>;

/**
 * The messages that consumers will get from a send. The bodies are slices of the given one.
 * @param isBatch the request is a batch. A single message is one too if its flags say so.
 * @returns undefined for a batch that is malformed or compressed as a whole
 */
export function messagesIn(sent: Content, isBatch: boolean): Content[] | undefined {
  const { body, sysFlag } = sent;
  if (!isBatch && (sysFlag & SYS_FLAG.innerBatch) === 0) return [sent];
  if (countBatch(body) === undefined) {
    return isBatch || (sysFlag & INNER_BATCH_FLAGS) === INNER_BATCH_FLAGS ? undefined : [sent];
  }
  const messages: Content[] = [];
  for (const reader = new ClientBatchReader(body); reader.next() === 'message';) {
    messages.push({
      body: body.subarray(reader.bodyStart, reader.bodyEnd),
      properties: body.toString('utf8', reader.propertiesStart, reader.propertiesEnd),
      flag: reader.flag,
      sysFlag: sysFlag & ~INNER_BATCH_FLAGS,
    });
  }
  return messages;
}
