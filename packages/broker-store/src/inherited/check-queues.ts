/**
 * Makes the queues that RocketMQ has left agree with the commit log, once, when the store is taken over.
 *
 * `mqadmin deleteTopic` of RocketMQ 4 leaves the queues of slaves in place. If the topic is created again, its offsets
 * begin at 0, and such a slave appends the first new message to the old queue and drops the following ones as
 * duplicates. Nobody notices while it stays a slave. As master, it would serve deleted messages instead of acknowledged
 * ones.
 *
 * A queue is suspect if its last unit is not that of its last offset, or if the log has one of its records that no unit
 * points to. Suspects are rebuilt, for which only their own records are read.
 */
import type { RecordCheck } from '@batonmq/message';
import type { Dispatcher } from '../dispatch/dispatcher';
import { messagesIn } from '../format/message-count';
import { BatchQueue } from '../queue/batch-queue';
import type { ConsumeQueue } from '../queue/consume-queue';
import type { ExpectedQueue } from '../recovery/incomplete-queues';
import { queuedTopic } from '../recovery/queued-topic';
import { rebuildQueues } from '../recovery/rebuild-queues';
import { LogScanner } from '../recovery/scan-log';
import { provenDeletion, type QueueSpan, suspectedDeletion } from './find-deletion';
import type { Inheritance, InheritedDeletion, InheritedQueues } from './inheritance';
import { unqueuedRecords, type UnqueuedRecordsDeps } from './unqueued-records';

/** Read size for records that may be far apart. */
const READ_BYTES = 4096;

type Queue = ConsumeQueue | BatchQueue;

interface CheckDeps extends UnqueuedRecordsDeps {
  readonly dispatcher: Dispatcher;
  readonly check: RecordCheck;
}

export interface CheckResult {
  readonly deletions: readonly InheritedDeletion[];
  /** The files of a light message queue are stale, so the LMQ index must be built from the log. */
  readonly hasStaleLmqs: boolean;
}

const nameOf = (topic: string, queueId: number): string => `${topic}/${queueId}`;

/**
 * Call after the log is recovered. The rebuilt queues are not synced.
 * @returns undefined if no check is due
 * @throws HostError
 */
export function checkInheritedQueues(deps: CheckDeps, inheritance: Inheritance): CheckResult | undefined {
  const { unchecked } = inheritance;
  if (unchecked === undefined || deps.log.min < 0) return undefined;
  return new QueueCheck(deps, unchecked, inheritance.mayBeDeleted).run();
}

class QueueCheck {
  private readonly scanner: LogScanner;
  private readonly suspects = new Map<string, ExpectedQueue>();
  /** `QueueSpan.formerEnd`, by the queue's name. */
  private readonly formerEnds = new Map<string, number>();
  private readonly inheritedNames: ReadonlySet<string>;

  constructor(
    private readonly deps: CheckDeps,
    private readonly inherited: InheritedQueues,
    private readonly mayBeDeleted: Inheritance['mayBeDeleted'],
  ) {
    this.scanner = new LogScanner(deps.log, deps.check, READ_BYTES);
    this.inheritedNames = new Set(inherited.names);
  }

  run(): CheckResult {
    const { log, queues, logger } = this.deps;
    queues.correctMin(log.min);
    const wrong = [...queues.all()].filter((queue) => !this.endsWithItsLastOffset(queue));
    const wrongLmqs = wrong.filter(({ topic, queueId }) => queues.lmq.owns(topic, queueId));
    for (const { topic, queueId } of wrong) if (!queues.lmq.owns(topic, queueId)) this.suspect(topic, queueId);
    this.findDroppedRecords();
    if (this.suspects.size > 0) this.rebuildSuspects();

    const deletions = this.findDeletions();
    const deletedTopics = new Set(deletions.filter(({ isProven }) => !isProven).map(({ topic }) => topic));
    const repaired = [...this.suspects.values(), ...wrongLmqs].filter(({ topic }) => !deletedTopics.has(topic));
    if (repaired.length > 0) {
      const topics = [...new Set(repaired.map(({ topic }) => topic))];
      const fields = { queues: repaired.length, topics: topics.slice(0, 20) };
      logger.warn(fields, "some of RocketMQ's queues disagreed with the commit log, and were rebuilt from it");
    }
    logger.info({ queues: this.inheritedNames.size }, "compared RocketMQ's queues with the commit log");
    return { deletions, hasStaleLmqs: wrongLmqs.length > 0 };
  }

  private suspect(topic: string, queueId: number): void {
    const queue = this.deps.queues.bounds(topic, queueId);
    const isBatch = queue instanceof BatchQueue;
    const expected = { topic, queueId, minOffset: Infinity, maxOffset: queue?.maxOffset ?? 0, isBatch };
    this.suspects.set(nameOf(topic, queueId), expected);
  }

  /** An expired or damaged record says nothing against its unit. */
  private endsWithItsLastOffset(queue: Queue): boolean {
    const { log, queues, damage, dispatcher } = this.deps;
    const { header, cursor } = this.scanner;
    const start = this.lastRecordStart(queue);
    if (start < log.min) return true;
    if (this.scanner.at(start, log.end) <= 0) return damage.checkAround(start) !== undefined;

    if (queues.lmq.owns(queue.topic, queue.queueId)) {
      let isLast = true;
      dispatcher.lmqUnitsOf(cursor.buffer, header, (name, offset) => {
        if (name === queue.topic) isLast = offset + 1 === queue.maxOffset;
      });
      return isLast;
    }
    const count = queue instanceof BatchQueue ? messagesIn(cursor.buffer, header) : 1;
    const topic = queues.topicOfBytes(cursor.buffer, header.topicStart, header.topicEnd).name;
    return topic === queue.topic && header.queueId === queue.queueId && header.queueOffset + count === queue.maxOffset;
  }

  /** A record rightly has no unit if its queue has begun again at offset 0 after it. */
  private findDroppedRecords(): void {
    const { queues, dispatcher } = this.deps;
    const starts = new Map<string, number>();
    const visit = (): void => {
      const topic = queuedTopic(queues, this.scanner);
      const { queueId, physicalOffset, size } = this.scanner.header;
      if (topic === undefined || this.suspects.has(nameOf(topic, queueId))) return;
      const name = nameOf(topic, queueId);
      const queue = queues.find(topic, queueId) ?? queues.batch.find(topic, queueId);
      const start = starts.get(name) ?? (queue === undefined ? -Infinity : this.startOf(queue));
      starts.set(name, start);
      if (physicalOffset < start) this.formerEnds.set(name, physicalOffset + size);
      else this.suspect(topic, queueId);
    };
    unqueuedRecords(this.deps, this.scanner, dispatcher.position)(visit, () => {});
  }

  private rebuildSuspects(): void {
    const { log, queues, dispatcher } = this.deps;
    const records = unqueuedRecords(this.deps, this.scanner, dispatcher.position);
    const noteRestart = (): void => {
      const { queueId, queueOffset } = this.scanner.header;
      const topic = queueOffset === 0 ? queuedTopic(queues, this.scanner) : undefined;
      if (topic === undefined || !this.suspects.has(nameOf(topic, queueId))) return;
      const queue = queues.find(topic, queueId) ?? queues.batch.find(topic, queueId);
      this.formerEnds.set(nameOf(topic, queueId), Math.max(0, queue?.maxPhysic ?? 0));
    };
    rebuildQueues(this.deps, this.scanner, this.suspects, (visit, passDamage) =>
      records(() => {
        noteRestart();
        visit();
      }, passDamage),
    );
    queues.correctMin(log.min);
  }

  private findDeletions(): InheritedDeletion[] {
    const { log, queues } = this.deps;
    const byTopic = new Map<string, Queue[]>();
    for (const queue of queues.all()) {
      if (queue.maxOffset === 0 || queues.lmq.owns(queue.topic, queue.queueId)) continue;
      byTopic.getOrInsert(queue.topic, []).push(queue);
    }

    const deletions: InheritedDeletion[] = [];
    for (const [topic, all] of byTopic) {
      const spans = all.map((queue) => this.spanOf(queue));
      const proven = provenDeletion(spans, log.fileSize);
      if (proven > 0) deletions.push({ topic, logEnd: proven, isProven: true });

      const newest = all.reduce((one, other) => (other.maxPhysic > one.maxPhysic ? other : one));
      const isGone = this.mayBeDeleted?.(topic, this.lastStoreTimestamp(newest)) === true;
      const suspected = isGone ? Math.max(1, newest.maxPhysic) : suspectedDeletion(spans);
      if (suspected > proven) deletions.push({ topic, logEnd: suspected, isProven: false });
    }
    return deletions;
  }

  private spanOf(queue: Queue): QueueSpan {
    const name = nameOf(queue.topic, queue.queueId);
    const wasRemoved =
      !this.inheritedNames.has(name) && this.lastStoreTimestamp(queue) <= this.inherited.dispatchedTimestamp;
    const formerEnd = this.formerEnds.get(name) ?? 0;
    // After a jump of its offsets, a queue no longer has its record with offset 0. That record came after `formerEnd`.
    const from = formerEnd > 0 ? Math.max(formerEnd, this.startOf(queue)) : this.startOf(queue);
    return { from, to: queue.maxPhysic, formerEnd, wasRemoved };
  }

  /** See `QueueSpan.from`. */
  private startOf(queue: Queue): number {
    if (queue.minOffset > 0 || queue.maxOffset === 0) return -Infinity;
    const start =
      queue instanceof BatchQueue
        ? queue.unitAt(queue.firstIndex)?.phy
        : queue.firstRecordStart(this.deps.queues.unitView);
    return start ?? -Infinity;
  }

  private lastRecordStart(queue: Queue): number {
    return queue instanceof BatchQueue ? queue.lastPhy : queue.lastRecordStart(this.deps.queues.unitView);
  }

  /** 0 if the last record has expired; Infinity if it is damaged. */
  private lastStoreTimestamp(queue: Queue): number {
    const { log } = this.deps;
    const start = this.lastRecordStart(queue);
    if (start < log.min) return 0;
    return this.scanner.at(start, log.end) > 0 ? this.scanner.header.storeTimestamp : Infinity;
  }
}
