import type { Clock, Logger } from '@batonmq/host';
import type { LogDamage } from '../damage/log-damage';
import type { Dispatcher } from '../dispatch/dispatcher';
import type { CommitLog } from '../log/commit-log';
import { type QueueEnd, restoreQueueEnd } from '../queue/queue-ends';
import type { QueueTable } from '../queue/queue-table';
import { ProgressLogger } from './progress-logger';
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
  names: ReadonlyMap<string, QueueEnd>,
  end: number,
): void {
  const { log, queues, dispatcher, clock, logger } = deps;
  logger.warn(
    { queues: names.size, first: [...names.keys()][0] },
    'queues are missing or incomplete; rebuilding from the log',
  );
  for (const queue of queues.all()) if (names.has(`${queue.topic}/${queue.queueId}`)) queue.resetToEmpty();
  const progress = new ProgressLogger(clock, logger, 'rebuilding queues', log.min, end);
  scanner.cursor.reset();
  const visit = (size: number): void => {
    const { header, cursor } = scanner;
    progress.at(header.physicalOffset);
    if (header.physicalOffset + size <= end) dispatcher.redispatch(cursor.buffer, header, names);
  };
  // A damaged record leaves a blank unit, which a read rebuilds after the repair.
  for (let at = log.min; at < end;) at = deps.damage.checkRecord(scanner.run(at, end, visit))?.to ?? end;
  for (const one of names.values()) restoreQueueEnd(queues, one, log.min, 0);
}
