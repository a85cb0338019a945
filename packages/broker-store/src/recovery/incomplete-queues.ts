import { takesQueueOffset } from '@batonmq/message';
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

interface StoreParts {
  readonly log: CommitLog;
  readonly queues: QueueTable;
  readonly damage: LogDamage;
}

/** What the manifest, or a record of the log, proves about a queue. */
interface Evidence extends Omit<ExpectedQueue, 'isBatch'> {
  /** A complete queue starts at or before this queue offset. Undefined if any start is acceptable. */
  readonly latestStart: number | undefined;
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
  parts: StoreParts,
  scanner: LogScanner,
  manifest: Contents,
  dispatched: number,
): Map<string, ExpectedQueue> {
  const { log, queues } = parts;
  const incomplete = new Map<string, ExpectedQueue>();
  for (const { topic, queueId } of queuesWithWrongEnd(parts, scanner)) {
    // Nothing is known yet about the offsets that such a queue must have.
    incomplete.set(nameOf(topic, queueId), { topic, queueId, minOffset: Infinity, maxOffset: 0, isBatch: false });
  }

  const isManifestUsable = manifest.position >= log.min && manifest.position <= dispatched;
  if (!isManifestUsable) return incomplete;

  queues.correctMin(log.min);
  forEachEvidence(parts, scanner, manifest, dispatched, (evidence) => {
    const { topic, queueId, maxOffset } = evidence;
    const known = incomplete.size > 0 ? incomplete.get(nameOf(topic, queueId)) : undefined;
    if (known === undefined && agreesWith(evidence, queues)) return;
    const minOffset = Math.min(evidence.minOffset, known?.minOffset ?? Infinity);
    incomplete.set(nameOf(topic, queueId), { topic, queueId, minOffset, maxOffset, isBatch: false });
  });
  return incomplete;
}

const nameOf = (topic: string, queueId: number): string => `${topic}/${queueId}`;

function agreesWith({ topic, queueId, latestStart, maxOffset }: Evidence, queues: QueueTable): boolean {
  const queue = queues.bounds(topic, queueId);
  if (queue === undefined || queue.maxOffset < maxOffset) return false;
  return latestStart === undefined || queue.minOffset <= latestStart;
}

/** Visits the manifest's rows, and then the records that were dispatched later, oldest first. */
function forEachEvidence(
  { log, queues, damage }: StoreParts,
  scanner: LogScanner,
  manifest: Contents,
  dispatched: number,
  visit: (evidence: Evidence) => void,
): void {
  // If retention has deleted log files since the manifest was saved, the queues rightly start later than it says.
  const areStartsCurrent = manifest.logStart === log.min;
  const listedStarts = new Map<string, number>();
  for (const [topic, queueId, minOffset, maxOffset] of manifest.queues) {
    const isEmptyOrDeleted = maxOffset === 0 || queues.topic(topic).ignoreBelow > manifest.position;
    if (isEmptyOrDeleted) continue;
    listedStarts.set(nameOf(topic, queueId), minOffset);
    visit({ topic, queueId, minOffset, maxOffset, latestStart: areStartsCurrent ? minOffset : undefined });
  }

  const visitRecord = (): void => {
    const topic = queuedTopic(queues, scanner);
    if (topic === undefined) return;
    const { queueId, queueOffset } = scanner.header;
    // A queue that the manifest does not list got its first record after the manifest was saved, so it must start at 0.
    const minOffset = listedStarts.get(nameOf(topic, queueId)) ?? 0;
    visit({ topic, queueId, minOffset, maxOffset: queueOffset + 1, latestStart: queueOffset });
  };

  scanner.cursor.reset();
  let position = manifest.position;
  while (position < dispatched) {
    const stoppedAt = scanner.run(position, dispatched, visitRecord);
    const damagedRange = damage.checkRecord(stoppedAt);
    position = damagedRange?.to ?? dispatched;
  }
}

/**
 * Checks the last unit of each queue. If it points past the end of the log, the queue would ignore new records as
 * already dispatched. In a batch queue, it also determines the next queue offset.
 */
function queuesWithWrongEnd(
  { log, queues, damage }: StoreParts,
  scanner: LogScanner,
): Pick<QueueEnd, 'topic' | 'queueId'>[] {
  const single = scanner.withWindow(SINGLE_RECORD_BYTES);
  // In log order, each page of checksums is loaded only once.
  const batchQueues = [...queues.batch].sort((a, b) => a.lastPhy - b.lastPhy);
  return [...queues, ...batchQueues].filter((queue) => {
    if (queue.maxPhysic > log.end) return true;
    return queue instanceof BatchQueue && (queue.hasGap || !endsWithItsRecord(queue, log, single, damage));
  });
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
