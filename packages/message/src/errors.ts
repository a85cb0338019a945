import { BatonError } from '@batonmq/host';

/** The codes of {@link MessageError}. */
export type MessageErrorCode =
  /** The bytes do not contain a complete message record. */
  | 'NOT_A_RECORD'
  /** The string is not a valid offset message id. */
  | 'BAD_MESSAGE_ID'
  /** A compressed body is corrupt, or expands beyond the limit. */
  | 'UNREADABLE_BODY'
  /** Too many messages of the topic are waiting to be decompressed. */
  | 'TOO_MANY_REQUESTS';

/** A record or message id could not be decoded. */
export class MessageError extends BatonError<MessageErrorCode> {}
