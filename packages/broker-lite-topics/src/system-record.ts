import type { MessageStore } from '@batonmq/broker-store';
import type { Clock } from '@batonmq/host';
import { decodeMessage } from '@batonmq/message';
import { RequestRejected, ResponseCode } from '@batonmq/remoting';

const NOWHERE = { host: '127.0.0.1', port: 0 };

/** A rejection that clients and proxies retry. */
export const busy = (reason: string): RequestRejected =>
  new RequestRejected(ResponseCode.SYSTEM_BUSY, `[REJECTREQUEST]system busy: ${reason}`);

/**
 * Appends `value` as JSON to a system topic.
 * @returns the log end offset of the record
 * @throws RequestRejected SYSTEM_BUSY
 */
export function appendRecord(
  store: MessageStore,
  clock: Clock,
  target: { readonly topic: string; readonly lmq?: string },
  value: unknown,
): number {
  const { status, endOffset, reason } = store.put({
    ...target,
    queueId: 0,
    flag: 0,
    sysFlag: 0,
    bornTimestamp: clock.wallMs(),
    bornHost: NOWHERE,
    reconsumeTimes: 0,
    preparedTransactionOffset: 0,
    body: Buffer.from(JSON.stringify(value)),
    properties: '',
  });
  if (status !== 'PUT_OK') throw busy(reason ?? status);
  return endOffset;
}

export interface SystemRecord<T> {
  readonly value: T;
  readonly logEnd: number;
}

/**
 * Reads what {@link appendRecord} wrote to `topic`.
 * @returns undefined if the record has expired, or is of another topic
 * @throws HostError
 */
export function readRecord<T>(store: MessageStore, topic: string, logOffset: number): SystemRecord<T> | undefined {
  const bytes = logOffset === Infinity ? undefined : store.recordAtTrustedOffset(logOffset);
  if (bytes === undefined) return undefined;
  const message = decodeMessage(bytes);
  if (message.topic !== topic) return undefined;
  try {
    return { value: JSON.parse(String(message.body)) as T, logEnd: logOffset + bytes.length };
  } catch {
    // Clients of a Java master can write to any system topic.
    return undefined;
  }
}
