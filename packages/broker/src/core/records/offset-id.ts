import { offsetMessageId, messageIdPrefix, parseIp, type StoredMessage } from '@batonmq/message';

/** The offset message id of a stored message: the address of the broker that stored it and its commit log offset. */
export function offsetIdOf({ host, port }: StoredMessage['storeHost'], physicalOffset: number): string {
  return offsetMessageId(messageIdPrefix(parseIp(host) ?? Buffer.alloc(4), port), physicalOffset);
}
