import { ClientBatchReader, withoutProperty, FORMER_NAMES } from '@batonmq/message';
import { SEND_ID_PROPERTY } from '@batonmq/protocol';

const COPIED_STATE = ['POP_CK', SEND_ID_PROPERTY, FORMER_NAMES.batonsendid];
const ENCODED_NAMES = COPIED_STATE.map((name) => Buffer.from(`${name}\u0001`));
/** Size, magic code, CRC, flag and body length. */
const HEADER_BYTES = 20;

/**
 * Removes what the messages of a client batch have copied from consumed ones: POP_CK, which would replace the handle of
 * the next consumer, and the send id. A malformed batch is returned unchanged, for the store to reject.
 */
export function withoutCopiedState(batch: Buffer): Buffer {
  if (!hasCopiedState(batch)) return batch;
  const messages: Buffer[] = [];
  for (let at = 0; at < batch.length;) {
    if (at + HEADER_BYTES > batch.length) return batch;
    const start = at + HEADER_BYTES + batch.readUInt32BE(at + HEADER_BYTES - 4) + 2;
    if (start > batch.length) return batch;
    const end = start + batch.readUInt16BE(start - 2);
    if (end > batch.length) return batch;
    const kept = COPIED_STATE.reduce(withoutProperty, batch.toString('latin1', start, end));
    const properties = Buffer.from(kept, 'latin1');
    const message = Buffer.concat([batch.subarray(at, start), properties]);
    message.writeInt32BE(message.length, 0);
    message.writeUInt16BE(properties.length, start - at - 2);
    messages.push(message);
    at = end;
  }
  return Buffer.concat(messages);
}

function hasCopiedState(batch: Buffer): boolean {
  const reader = new ClientBatchReader(batch);
  while (reader.next() === 'message') {
    for (const name of ENCODED_NAMES) if (reader.propertiesInclude(name)) return true;
  }
  return false;
}
