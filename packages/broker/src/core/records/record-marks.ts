/**
 * Owns the meanings of a record's `preparedTransactionOffset`. No request to a BatonMQ or Java broker can choose its
 * value, and RocketMQ reads it only in commits, so it can say who made a record and from what.
 *
 * | value              | record                                                       |
 * | ------------------ | ------------------------------------------------------------ |
 * | 0                  | an ordinary message, or any copy that a Java broker has made |
 * | a log offset       | a commit; the offset of its half message (RocketMQ's use)    |
 * | a log offset + 1   | a delivered or rolled copy of the record at that offset      |
 * | -1 to -255         | a revived message; the negated length of its group's name    |
 * | -2^40 and below    | a system record; see `systemMarkOf` for its format           |
 */
import { systemMarkOf } from '@batonmq/broker-store/internals';
import { SYS_FLAG, type StoredMessage } from '@batonmq/message';

type Marked = Pick<StoredMessage, 'preparedTransactionOffset' | 'sysFlag'>;

export const SYSTEM_MARK = systemMarkOf(1);

/** Whether a record was made by `systemRecord`, and not by a client. */
export const isSystemRecord = (record: Marked): boolean => record.preparedTransactionOffset === SYSTEM_MARK;

/** The `preparedTransactionOffset` of an output that is made from `input`. */
export const originMarkOf = (input: StoredMessage): number => input.physicalOffset + 1;

/** A value that identifies the record from which a copy or commit was made; undefined for other records. */
export function originOf({ preparedTransactionOffset: mark, sysFlag }: Marked): number | undefined {
  // The half message can be at offset 0.
  const isCommit = (sysFlag & SYS_FLAG.transactionMask) === SYS_FLAG.transactionCommit;
  return mark > 0 || (mark === 0 && isCommit) ? mark : undefined;
}

/** The `preparedTransactionOffset` of a message that is revived for `group`. */
export const retryOwnerMark = (group: string): number => -group.length;

/** Undefined for a record that BatonMQ has not revived. */
export const retryOwnerOf = ({ preparedTransactionOffset: mark }: Marked): number | undefined =>
  mark < 0 ? mark : undefined;
