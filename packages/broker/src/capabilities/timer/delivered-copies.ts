import type { MessageStore } from '@batonmq/broker-store';
import { numberOf, propertyOf, TIMER_TOPIC, renamedNumberOf, type StoredMessage } from '@batonmq/message';
import { messagesWithKey } from '../../core/records/messages-with-key';
import { DELETE_BODY_CRC, deleteKeyOf, recalledKeyOf } from '../../core/records/timed-properties';
import { originMarkOf, originOf } from '../../core/records/record-marks';

/**
 * Later messages of `topic` with the unique key of `original`. Producers may reuse a key, so these are only candidates.
 */
function copiesInTheLog(store: MessageStore, original: StoredMessage, topic: string): StoredMessage[] {
  const key = propertyOf(original.properties, 'UNIQ_KEY');
  return key === undefined ? [] : messagesWithKey(store, topic, key, original.storeTimestamp);
}

/**
 * Whether the log has a copy of a timed message that progress does not cover: a Java master's, or one ahead of its
 * slot. False when in doubt, for example without the key index: the message is then delivered again.
 */
export const isDelivered = (store: MessageStore, original: StoredMessage, topic: string, roll: boolean): boolean =>
  isAnyDelivered(store, [original], topic, roll);

/** Like `isDelivered`, with two queries at most. @param originals with the same unique key, oldest first */
export function isAnyDelivered(store: MessageStore, originals: StoredMessage[], topic: string, roll: boolean): boolean {
  const [oldest] = originals;
  if (oldest === undefined) return false;
  const copies = copiesInTheLog(store, oldest, topic);
  let timed: StoredMessage[] | undefined;
  return originals.some((original) => {
    if (copies.some((copy) => originOf(copy) === originMarkOf(original))) return true;

    // Java's copies have no origin mark. Content identifies one only if no other timed message has the same.
    const hasUnmarkedCopy = copies.some(
      (copy) =>
        !originOf(copy) &&
        copy.physicalOffset > original.physicalOffset &&
        hasSameContent(copy, original, roll ? 1 : 0),
    );
    if (!hasUnmarkedCopy) return false;
    timed ??= copiesInTheLog(store, oldest, oldest.topic);
    const candidates = timed.filter((one) => hasSameContent(one, original, 0));
    return candidates.length === 1 && candidates[0]?.physicalOffset === original.physicalOffset;
  });
}

/** Whether a delete marker cancels `message`. */
export const deletes = ({ properties }: Pick<StoredMessage, 'properties'>, message: StoredMessage): boolean =>
  deleteKeyOf({ properties }) === deleteKeyOf(message) &&
  ['REAL_TOPIC', 'TIMER_OUT_MS'].every(
    (name) => propertyOf(properties, name) === propertyOf(message.properties, name),
  ) &&
  (renamedNumberOf(properties, DELETE_BODY_CRC) ?? message.bodyCrc) === message.bodyCrc;

/**
 * The records of the timer topic that a delete marker refers to, as far as the key index knows them.
 * @param sinceMs those that were stored before this time may be omitted
 */
export function targetsOf(
  store: MessageStore,
  marker: Pick<StoredMessage, 'properties'>,
  sinceMs = 0,
): StoredMessage[] {
  return messagesWithKey(store, TIMER_TOPIC, recalledKeyOf(marker.properties) ?? '', sinceMs).filter(
    (message) => propertyOf(message.properties, 'TIMER_DEL_UNIQKEY') === undefined && deletes(marker, message),
  );
}

/** Messages are compared in pairs, and a client can make its properties slow to search. */
const timings = new WeakMap<StoredMessage, { readonly dueMs: number | undefined; readonly rolls: number }>();

function timingOf(message: StoredMessage) {
  const timing = timings.get(message) ?? {
    dueMs: numberOf(message.properties, 'TIMER_OUT_MS'),
    rolls: numberOf(message.properties, 'TIMER_ROLL_TIMES') ?? 0,
  };
  timings.set(message, timing);
  return timing;
}

const hasSameContent = (message: StoredMessage, original: StoredMessage, extraRolls: number): boolean =>
  message.bornTimestamp === original.bornTimestamp &&
  message.bodyCrc === original.bodyCrc &&
  timingOf(message).dueMs === timingOf(original).dueMs &&
  timingOf(message).rolls === timingOf(original).rolls + extraRolls;
