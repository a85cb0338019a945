import type { Clock, Logger } from '@batonmq/host';
import { MIN_FILLER_BYTES } from '../damage/filler';
import type { LogDamage } from '../damage/log-damage';
import type { Dispatcher } from '../dispatch/dispatcher';
import type { CommitLog } from '../log/commit-log';
import { restoreQueueEnd } from '../queue/queue-ends';
import type { QueueTable } from '../queue/queue-table';
import type { ExpectedQueue } from './incomplete-queues';
import { ProgressLogger } from './progress-logger';
import { queuedTopic } from './queued-topic';
import type { LogScanner } from './scan-log';

/**
 * Rebuilds queues from the entire log after their files were lost or truncated while the store was stopped.
 * @param names by `topic/id`, the offset at which each continues if all its messages have expired
 * @param end records that end at or below this offset are dispatched
 */
export function rebuildQueues(
  deps: {
    readonly log: CommitLog;
    readonly queues: QueueTable;
    readonly dispatcher: Dispatcher;
    readonly damage: LogDamage;
    readonly clock: Pick<Clock, 'monotonicMs'>;
    readonly logger: Logger;
  },
  scanner: LogScanner,
  names: ReadonlyMap<string, ExpectedQueue>,
  end: number,
): void {
  const { log, queues, dispatcher, clock, logger } = deps;
  logger.warn(
    { queues: names.size, first: [...names.keys()][0] },
    'queues are missing or incomplete; rebuilding from the log',
  );
  for (const queue of queues.all()) if (names.has(`${queue.topic}/${queue.queueId}`)) queue.resetToEmpty();

  const progress = new ProgressLogger(clock, logger, 'rebuilding queues', log.min, end);
  const damaged: PassedDamage = { lastFrom: -1, bytes: 0 };
  const visit = (size: number): void => {
    const { header, cursor } = scanner;
    progress.at(header.physicalOffset);
    if (header.physicalOffset + size > end) return;
    const expected = damaged.bytes > 0 ? names.get(`${queuedTopic(queues, scanner)}/${header.queueId}`) : undefined;
    if (expected !== undefined) pointAtDamage(queues, expected, header.queueOffset, damaged);
    dispatcher.redispatch(cursor.buffer, header, names);
  };

  scanner.cursor.reset();
  for (let at = log.min; at < end;) {
    const range = deps.damage.checkRecord(scanner.run(at, end, visit));
    if (range === undefined || range.from >= end) break;
    damaged.lastFrom = range.from;
    damaged.bytes += range.to - range.from;
    at = range.to;
  }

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
