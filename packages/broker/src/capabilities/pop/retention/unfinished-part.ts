import { numberOf, propertyOf, type StoredMessage } from '@batonmq/message';
import type { UnackedMessages } from '../lag/unacked-messages';
import { encodeCheckPoint } from '../records/check-point';
import { decodeReviveRecord } from '../records/revive-message';

/** The checkpoint of an ack that is due so soon may have left the timer as it was, and then needs that ack. */
const SOON_MS = 5000;

/**
 * What remains of a pop's timer record when it is moved out of an old log file; see `EarlyReader.partToMove`. Without
 * this, acknowledged pops would fill the disk until their invisible time has passed.
 *
 * A moved checkpoint lists only the messages that are still unacknowledged, so it needs no earlier ack. Records are
 * moved in the order of the log, so all checkpoints that an ack refers to have been moved before it.
 */
export function unfinishedPartOf(
  record: StoredMessage,
  context: {
    readonly reviveTopic: string;
    readonly unacked: Pick<UnackedMessages, 'isComplete' | 'offsetsOf'>;
    readonly wallMs: number;
  },
): StoredMessage | undefined {
  const { reviveTopic, unacked, wallMs } = context;
  const { properties } = record;
  if (propertyOf(properties, 'REAL_TOPIC') !== reviveTopic || !unacked.isComplete) return record;

  const { point, ack } = decodeReviveRecord(record);
  if (point === undefined) {
    const isDueSoon = (numberOf(properties, 'TIMER_OUT_MS') ?? 0) < wallMs + SOON_MS;
    return ack === undefined || isDueSoon ? record : undefined;
  }
  const offsets = unacked.offsetsOf(point);
  if (offsets.length === 0) return undefined;
  return { ...record, body: encodeCheckPoint({ ...point, offsets }) };
}
