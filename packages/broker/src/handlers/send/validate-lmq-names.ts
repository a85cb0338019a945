import type { MessageInput } from '@batonmq/broker-store';
import { isLmqName } from '@batonmq/broker-store/internals';
import { ClientBatchReader, DLQ_PREFIX, PROPERTY, RETRY_PREFIX, listedLmqNames } from '@batonmq/message';
import { ResponseCode, type Response } from '@batonmq/remoting';

const KEY = `${PROPERTY.lmqNames}\u0001`;
const ENCODED_KEY = Buffer.from(KEY);
const SHOWN_CHARACTERS = 80;

const illegal = (remark: string): Response => ({ code: ResponseCode.MESSAGE_ILLEGAL, remark });

/** Rejects a send that would be acknowledged without reaching an LMQ that it names. Only with `enableMultiDispatch`. */
export function lmqRejectionOf({ topic, properties, body }: MessageInput, isBatch: boolean): Response | undefined {
  // Retries and dead letters keep the properties of their originals, and are not dispatched again.
  if (topic.startsWith(RETRY_PREFIX) || topic.startsWith(DLQ_PREFIX)) return undefined;
  if (isBatch && (properties.includes(KEY) || namesLmqs(body))) {
    return illegal(`the messages of a batch cannot have ${PROPERTY.lmqNames}; send them one by one`);
  }
  const invalid = listedLmqNames(properties).find((name) => name !== '' && !isLmqName(name));
  if (invalid === undefined) return undefined;
  const found = `${JSON.stringify(invalid.slice(0, SHOWN_CHARACTERS))} (${Buffer.byteLength(invalid)} B)`;
  return illegal(
    `${PROPERTY.lmqNames} must list names that begin with %LMQ%, have no "/" and have at most 255 B; found ${found}`,
  );
}

function namesLmqs(batch: Buffer): boolean {
  const reader = new ClientBatchReader(batch);
  while (reader.next() === 'message') if (reader.propertiesInclude(ENCODED_KEY)) return true;
  return false;
}
