import { StatusError } from '../errors';

/** Location of a half message. It is encoded in the transaction id, so any proxy can end any transaction. */
export interface HalfMessage {
  readonly brokerName: string;
  /** Offset in the half message queue. */
  readonly queueOffset: number;
  readonly commitLogOffset: number;
  /** The broker's own id of the transaction. */
  readonly id: string;
}

/** `queueOffset@commitLogOffset@brokerName@id`; opaque to clients. */
export const writeTransactionId = ({ brokerName, queueOffset, commitLogOffset, id }: HalfMessage): string =>
  `${queueOffset}@${commitLogOffset}@${brokerName}@${id}`;

const ID_PATTERN = /^(\d{1,15})@(\d{1,15})@([^@]+)@(.+)$/;

/** @throws StatusError INVALID_TRANSACTION_ID */
export function readTransactionId(text: string): HalfMessage {
  const [, queueOffset, commitLogOffset, brokerName, id] = ID_PATTERN.exec(text) ?? [];
  if (brokerName !== undefined && id !== undefined) {
    return { brokerName, id, queueOffset: Number(queueOffset), commitLogOffset: Number(commitLogOffset) };
  }
  throw new StatusError('INVALID_TRANSACTION_ID', `invalid transaction id ${JSON.stringify(text.slice(0, 200))}`, {
    hint: 'the broker will resolve it with a transaction check',
  });
}

/**
 * The commit log offset in a broker's message id: its last 16 hexadecimal digits.
 * @source MessageDecoder.decodeMessageId
 */
export const offsetInMessageId = (messageId: string): number => Number.parseInt(messageId.slice(-16), 16);
