import { codeOf, textOf } from '@batonmq/host';
import { isCompressed } from '@batonmq/message';
import type { StandardSchemaV1 } from '@standard-schema/spec';
import type { Buffered } from '../message/buffered';
import { parseValue } from '../message/json';
import { unreadableBodyError } from '../message/received';
import { HandlerCall, type CallSettings } from './handler-call';
import { NonRetryableError, type Failure } from './retry-policy';

/** A message that waits for the handler. */
export interface Entry {
  readonly message: Buffered;
  /** Why its body could not be decompressed or parsed. */
  readonly invalid?: Error;
  /** A failure that the broker has not stored. The handler is not called before its retry is due. */
  readonly failure?: Failure;
  /** Never part of a batch. */
  readonly alone?: boolean;
  /** Until this monotonic time, it may wait for a fuller batch. */
  readonly dueMs?: number;
}

export const plainEntry = (message: Buffered): Entry =>
  isCompressed(message) ? { message, invalid: unreadableBodyError(), alone: true } : { message };

/** Never rejects. An invalid payload is not retried, but a schema that throws or times out is. */
export async function parsedEntry(
  message: Buffered,
  schema: StandardSchemaV1 | undefined,
  calls: CallSettings,
): Promise<Entry> {
  if (schema === undefined || isCompressed(message)) return plainEntry(message);
  try {
    // An asynchronous schema is application code, and can hang as a handler can.
    const value = await new HandlerCall(calls, [message]).withTimeout(() => parseValue(message, schema));
    return { message: { ...message, extra: { ...message.extra, value } } };
  } catch (cause) {
    const ErrorType = codeOf(cause) === 'INVALID_PAYLOAD' ? NonRetryableError : Error;
    return { message, invalid: new ErrorType(textOf(cause), { cause }), alone: true };
  }
}
