import type { Clock, Logger } from '@batonmq/host';
import { MIN_FILLER_BYTES } from '../damage/filler';
import type { DamagedRange, LogDamage } from '../damage/log-damage';
import type { Dispatcher } from '../dispatch/dispatcher';
import type { CommitLog } from '../log/commit-log';
import { restoreQueueEnd } from '../queue/queue-ends';
import type { QueueTable } from '../queue/queue-table';
import type { ExpectedQueue } from './incomplete-queues';
import { ProgressLogger } from './progress-logger';
import { queuedTopic } from './queued-topic';
import type { LogScanner } from './scan-log';

/**
 * Visits records in log order. Each is available in the scanner during the call.
 * @param passDamage is called for the damaged ranges in between
 */
export type RecordSource = (visit: () => void, passDamage: (range: DamagedRange) => void) => void;

/** The records of the entire log that end at or below `end`. */
export function allRecords(
  deps: {
    readonly log: CommitLog;
    readonly damage: LogDamage;
    readonly clock: Pick<Clock, 'monotonicMs'>;
    readonly logger: Logger;
  },
  scanner: LogScanner,
  end: number,
): RecordSource {
  const { log, damage, clock, logger } = deps;
  return (visit, passDamage) => {
    const progress = new ProgressLogger(clock, logger, 'rebuilding queues', log.min, end);
    const visitRecord = (size: number): void => {
      const { physicalOffset } = scanner.header;
      progress.at(physicalOffset);
      if (physicalOffset + size <= end) visit();
    };

    scanner.cursor.reset();
    for (let at = log.min; at < end;) {
      const range = damage.checkRecord(scanner.run(at, end, visitRecord));
      if (range === undefined || range.from >= end) break;
      passDamage(range);
      at = range.to;
    }
  };
}

/**
 * Rebuilds queues from the log after their files were lost, truncated or left stale while the store was stopped.
 * @param names by `topic/id`, the offset at which each continues if all its messages have expired
 * @param records is called when the queues are empty, and must include all their records
 */
export function rebuildQueues(
  deps: { readonly log: CommitLog; readonly queues: QueueTable; readonly dispatcher: Dispatcher },
  scanner: LogScanner,
  names: ReadonlyMap<string, ExpectedQueue>,
  records: RecordSource,
): void {
  const { log, queues, dispatcher } = deps;
  for (const queue of queues.all()) if (names.has(`${queue.topic}/${queue.queueId}`)) queue.resetToEmpty();

  const damaged: PassedDamage = { lastFrom: -1, bytes: 0 };
  const visit = (): void => {
    const { header, cursor } = scanner;
    const expected = damaged.bytes > 0 ? names.get(`${queuedTopic(queues, scanner)}/${header.queueId}`) : undefined;
    if (expected !== undefined) pointAtDamage(queues, expected, header.queueOffset, damaged);
    dispatcher.redispatch(cursor.buffer, header, names);
  };
  records(visit, ({ from, to }) => {
    damaged.lastFrom = from;
    damaged.bytes += to - from;
  });

  for (const one of names.values()) {
    if (damaged.bytes > 0) pointAtDamage(queues, one, one.maxOffset, damaged);
    restoreQueueEnd(queues, one, log.min, 0);
  }
}

/** The damaged ranges that a replay has passed. */
interface PassedDamage {
  /** Start of the last one. */
  lastFrom: number;
  bytes: number;
}

/**
 * Gives a queue's offsets up to `until`, whose records the replay has not found, units that point at the damage. A read
 * waits at such a unit, and rebuilds it after the repair. Blank units would not do, because they count as expired: the
 * queue would begin after them. The units point at the last damaged range, since earlier ones may expire instead.
 */
function pointAtDamage(queues: QueueTable, expected: ExpectedQueue, until: number, damaged: PassedDamage): void {
  const topic = queues.topic(expected.topic);
  if (queues.isBatch(topic, false) || damaged.lastFrom < topic.ignoreBelow) return;
  const known = queues.find(expected.topic, expected.queueId);
  const earliest = until - Math.ceil(damaged.bytes / MIN_FILLER_BYTES);
  const from = known?.isEmpty === false ? known.maxOffset : Math.max(expected.minOffset, earliest);
  if (from >= until || from < earliest || (known?.maxPhysic ?? -1) > damaged.lastFrom) return;
  const queue = queues.queue(topic, expected.queueId);
  queue.appendUnknown(from, until, damaged.lastFrom);
  queues.touch(queue);
}
