// A timer message that is damaged in the commit log cannot be delivered until it is repaired, and would block all later
// ones. It is postponed instead: a placeholder, which is itself a timer message, records its position in the log. When
// the placeholder is due, the original is read again, and is delivered or postponed once more.
import type { MessageInput } from '@batonmq/broker-store';
import { pair, SYSTEM_PREFIX, TIMER_TOPIC, type StoredMessage } from '@batonmq/message';
import { isSystemRecord } from '../../core/records/record-marks';
import { systemRecord } from '../../state/system-record';
import type { TimerEntry } from './slot-entries';

/** A Java master treats a placeholder as an ordinary timer message. It goes to this topic, which has no consumers. */
const PLACEHOLDER_TOPIC = `${SYSTEM_PREFIX}BATON_POSTPONED`;
const POSTPONE_MS = 60_000;

/**
 * The placeholder for a damaged timer message. Its body is the message's `TimerEntry` as JSON.
 * @param nowMs epoch ms; the placeholder is due `POSTPONE_MS` later
 */
export const placeholderFor = (entry: TimerEntry, nowMs: number): MessageInput => ({
  ...systemRecord(TIMER_TOPIC, entry, nowMs),
  properties: pair('TIMER_OUT_MS', String(nowMs + POSTPONE_MS)) + pair('REAL_TOPIC', PLACEHOLDER_TOPIC),
});

/**
 * The entry of the message that a placeholder postpones.
 * @param record a record of the timer topic
 * @returns undefined if the record is an ordinary timer message
 */
export const postponedEntryOf = (record: StoredMessage): TimerEntry | undefined =>
  isSystemRecord(record) ? (JSON.parse(String(record.body)) as TimerEntry) : undefined;
