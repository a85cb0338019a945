import type { MessageStore } from '@batonmq/broker-store';
import type { Clock } from '@batonmq/host';
import { decodeMessage } from '@batonmq/message';
import { RequestRejected, ResponseCode } from '@batonmq/remoting';
import { isSystemRecord } from '../../core/records/record-marks';
import { systemRecord } from '../../state/system-record';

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
  const put = store.putDerived({ ...systemRecord(target.topic, value, clock.wallMs()), ...target });
  if (put.status !== 'PUT_OK') throw busy(put.reason);
  return put.endOffset;
}

export interface SystemRecord<T> {
  readonly value: T;
  readonly logEnd: number;
}

/**
 * Reads what {@link appendRecord} wrote to `topic`.
 * @returns undefined if the record has expired, is of another topic, or was written by the client of a Java master
 * @throws HostError
 */
export function readRecord<T>(store: MessageStore, topic: string, logOffset: number): SystemRecord<T> | undefined {
  const bytes = logOffset === Infinity ? undefined : store.recordAtTrustedOffset(logOffset);
  if (bytes === undefined) return undefined;
  const message = decodeMessage(bytes);
  if (message.topic !== topic || !isSystemRecord(message)) return undefined;
  return { value: JSON.parse(String(message.body)) as T, logEnd: logOffset + bytes.length };
}
