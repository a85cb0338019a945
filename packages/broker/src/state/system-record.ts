import type { MessageInput } from '@batonmq/broker-store';
import type { StoredMessage } from '@batonmq/message';

/**
 * The `preparedTransactionOffset` of a record that a BatonMQ master wrote for its replicas. No request to a BatonMQ or
 * Java broker can set that field to a negative value, and `retryOwnerMark` stays above -256.
 */
const SYSTEM_MARK = -(2 ** 40);
const NOWHERE = { host: '127.0.0.1', port: 0 };

/** A message for queue 0 of a system topic, with `value` as its JSON body. */
export const systemRecord = (topic: string, value: unknown, nowMs: number): MessageInput => ({
  topic,
  queueId: 0,
  flag: 0,
  sysFlag: 0,
  bornTimestamp: nowMs,
  bornHost: NOWHERE,
  reconsumeTimes: 0,
  preparedTransactionOffset: SYSTEM_MARK,
  body: Buffer.from(JSON.stringify(value)),
  properties: '',
});

/** Whether a record was made by `systemRecord`, and not by a client. */
export const isSystemRecord = (record: StoredMessage): boolean => record.preparedTransactionOffset === SYSTEM_MARK;

/**
 * The `preparedTransactionOffset` of an output that is made from `input`. It points one byte into that record, so it is
 * neither 0 (no mark) nor the offset of a half message, which a commit has there.
 */
export const originMarkOf = (input: StoredMessage): number => input.physicalOffset + 1;
