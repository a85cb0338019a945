import { takesQueueOffset } from '@batonmq/message/internals';
import type { LogDamage } from '../damage/log-damage';
import { messagesIn } from '../format/message-count';
import type { CommitLog } from '../log/commit-log';
import { BatchQueue } from '../queue/batch-queue';
import type { QueueEnd } from '../queue/queue-ends';
import type { QueueTable } from '../queue/queue-table';
import type { Contents } from './manifest';
import { queuedTopic } from './queued-topic';
import type { LogScanner } from './scan-log';

/** Read size for records that may be far apart. */
const SINGLE_RECORD_BYTES = 4096;

export interface ExpectedQueue extends QueueEnd {
  /** The lowest offset that a record of the queue can have in this log; Infinity if unknown. */
  readonly minOffset: number;
}

/**
 * Finds the queues that have lost units at their start or end. A read notices a bad unit in the middle of a queue, but
 * a queue that is too short looks normal: consumers would miss its messages, and new messages would reuse their
 * offsets. So each queue is compared with the manifest, and with the records that were dispatched after the manifest
 * was saved.
 * @param dispatched the commit log offset up to which the queues should be complete
 * @returns the offsets that each incomplete queue must have after its rebuild, by `topic/id`
 */
export function incompleteQueues(
  { log, queues, damage }: { readonly log: CommitLog; readonly queues: QueueTable; readonly damage: LogDamage },
  scanner: LogScanner,
  { logStart, position, queues: rows }: Contents,
  dispatched: number,
): Map<string, ExpectedQueue> {
  const names = new Map<string, ExpectedQueue>();
  const add = (topic: string, queueId: number, min: number, maxOffset: number): void => {
    const name = `${topic}/${queueId}`;
    const minOffset = Math.min(min, names.get(name)?.minOffset ?? Infinity);
    names.set(name, { topic, queueId, minOffset, maxOffset, isBatch: false });
  };
  const single = scanner.withWindow(SINGLE_RECORD_BYTES);
  // Check the last unit of each queue. If it points past the end of the log, the queue would ignore new records as
  // already dispatched. In a batch queue, it also determines the next queue offset. Batch queues are checked in log
  // order, so that each page of checksums is loaded once.
  for (const queue of [...queues, ...[...queues.batch].sort((a, b) => a.lastPhy - b.lastPhy)]) {
    if (
      queue.maxPhysic > log.end ||
      (queue instanceof BatchQueue && (queue.hasGap || !endsWithItsRecord(queue, log, single, damage)))
    ) {
      add(queue.topic, queue.queueId, Infinity, 0);
    }
  }
  if (position > dispatched || position < log.min) return names;
  const expect = (topic: string, queueId: number, min: number, max: number, lowest: number): void => {
    const queue = queues.bounds(topic, queueId);
    const isComplete = queue !== undefined && queue.minOffset <= min && queue.maxOffset >= max;
    if (!isComplete || (names.size > 0 && names.has(`${topic}/${queueId}`))) add(topic, queueId, lowest, max);
  };
  queues.correctMin(log.min);
  const listedMins = new Map<string, number>();
  for (const [topic, queueId, min, max] of rows) {
    if (max === 0 || queues.topic(topic).ignoreBelow > position) continue;
    listedMins.set(`${topic}/${queueId}`, min);
    expect(topic, queueId, logStart === log.min ? min : Infinity, max, min);
  }
  const visit = (): void => {
    const { queueId, queueOffset } = scanner.header;
    const topic = queuedTopic(queues, scanner);
    // A queue that the manifest does not list got its first record after the manifest was saved, so it must start at 0.
    if (topic !== undefined) {
      expect(topic, queueId, queueOffset, queueOffset + 1, listedMins.get(`${topic}/${queueId}`) ?? 0);
    }
  };
  scanner.cursor.reset();
  for (let at = position; at < dispatched;) {
    at = damage.checkRecord(scanner.run(at, dispatched, visit))?.to ?? dispatched;
  }
  return names;
}

/**
 * Whether the last unit of a batch queue agrees with the record that it points to. If that record is damaged or was
 * given up, the unit is accepted. A rebuild could not derive the unit from the log again, and would lose its offsets.
 */
function endsWithItsRecord(
  { lastPhy, maxOffset }: BatchQueue,
  log: CommitLog,
  scanner: LogScanner,
  damage: LogDamage,
): boolean {
  if (lastPhy < log.min) return true;
  const { header, cursor } = scanner;
  if (scanner.at(lastPhy, log.end) <= 0) return damage.checkAround(lastPhy) !== undefined;
  return !takesQueueOffset(header.sysFlag) || header.queueOffset + messagesIn(cursor.buffer, header) === maxOffset;
}
