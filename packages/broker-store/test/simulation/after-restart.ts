import { checkConsumed, checkIndex, checkLog, checkQueues, checkTags, checkVisible, readQueue } from './checks';
import { InvariantViolation } from './invariant-violation';
import { ALL_QUEUES } from './records';
import type { Harness } from './harness';
import { checkLmqs } from './lmqs';
import type { Writer } from './writer';

/**
 * Checks the durability guarantees after a restart, and removes permitted losses from the model.
 * @param power whether there was a power loss since the store last ran
 */
export function adopt(harness: Harness, writer: Writer, power: boolean): void {
  const { history, store } = harness;
  const end = store.log.maxOffset();
  writer.completeUpTo(end);
  // Records of a deleted topic that one restart restored may be absent after the next.
  for (const each of history.entries) each.generation = each.born;
  history.forgetBelow(store.log.minOffset());
  checkPromises(harness, end, power);
  const inside = end % harness.fileSize !== 0;
  if (end > history.end && inside && end !== store.log.minOffset()) {
    throw new InvariantViolation(
      'the log ends with a message',
      `it ends at ${end}, the last message at ${history.end}`,
    );
  }
  history.dropBehind(end);
  const last = history.entries.at(-1);
  if (last !== undefined && end > last.end && inside) {
    throw new InvariantViolation('the log ends with a message', `it ends at ${end}, the last message at ${last.end}`);
  }
  history.cuttingAt = undefined;
  harness.syncedEnd = end;
  harness.writtenEnd = end;
  writer.forgetStream();
  const confirm = store.log.confirmOffset();
  if (harness.runConfig.role === 'controlled' && confirm > Math.max(history.confirmed, 0)) {
    throw new InvariantViolation(
      'reads stay below the confirm offset',
      `after a restart it is ${confirm}, was ${history.confirmed}`,
    );
  }
}

function checkPromises(harness: Harness, end: number, power: boolean): void {
  const { history, runConfig } = harness;
  const sync = runConfig.options.flushDiskType === 'SYNC_FLUSH';
  const must = power
    ? Math.max(history.promisedEndIf(sync), harness.syncedEnd)
    : Math.max(history.promisedEnd, harness.writtenEnd);
  const bound = history.cuttingAt === undefined ? must : Math.min(must, history.cuttingAt);
  const lost = history.entries.find((each) => each.end > end && each.end <= bound);
  if (lost !== undefined) {
    throw new InvariantViolation(
      'acknowledged messages survive',
      `the log ends at ${end}, ${lost.offset}..${lost.end} was acknowledged`,
    );
  }
  if (power && sync && runConfig.role === 'alone' && history.seenEnd > end) {
    throw new InvariantViolation(
      'consumed messages survive',
      `the log ends at ${end}, a consumer read up to ${history.seenEnd}`,
    );
  }
}

/** Checks a running store, occasionally reading as a consumer. */
export function checkNow(harness: Harness): void {
  const { store, history, consumer, hadFault } = harness;
  history.forgetBelow(store.log.minOffset());
  checkVisible(store, history);
  if (hadFault || !consumer.chance(0.5)) return;
  const [topic, queueId] = ALL_QUEUES[consumer.int(ALL_QUEUES.length)] as (typeof ALL_QUEUES)[number];
  checkConsumed(store, history, topic, queueId);
  if (harness.hasLmqs) checkLmqs(harness);
}

/** Checks the log, queues and index after a restart, once dispatch has finished. */
export function checkAll(harness: Harness): void {
  const { store, history, runConfig } = harness;
  history.forgetBelow(store.log.minOffset());
  checkLog(store, history);
  adoptDeletedTopics(harness);
  const { log } = store;
  const limit = runConfig.role === 'controlled' ? log.confirmOffset() : Infinity;
  harness.note(
    `up: log ${log.minOffset()}..${log.maxOffset()} confirm ${log.confirmOffset()} dispatched ${store.dispatchedOffset()}`,
  );
  checkQueues(store, history, limit);
  if (harness.hasLmqs) checkLmqs(harness);
  checkTags(store, history);
  if (runConfig.options.messageIndexEnable === true) checkIndex(store, history, limit, harness.indexComplete);
}

/**
 * Updates the model for records of deleted topics that the restart restored, both queued and not yet dispatched. New
 * queue offsets continue after them.
 */
function adoptDeletedTopics({ history, store }: Harness): void {
  const dispatched = store.dispatchedOffset();
  for (const [topic, queueId] of ALL_QUEUES) {
    if (history.lifeOf(topic) === 0) continue;
    const found = readQueue(store, history, topic, queueId);
    const targets = new Set(found.map((each) => each.physicalOffset));
    for (const each of history.entries) {
      if ((targets.has(each.offset) || each.offset >= dispatched) && each.topic === topic && each.queueId === queueId) {
        each.generation = history.lifeOf(topic);
      }
    }
  }
}
