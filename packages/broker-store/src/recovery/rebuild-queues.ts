import type { Clock, Logger } from '@batonmq/host';
import type { LogDamage } from '../damage/log-damage';
import type { Dispatcher } from '../dispatch/dispatcher';
import { unitPhy } from '../format/queue-unit';
import type { CommitLog } from '../log/commit-log';
import { restoreQueueEnd } from '../queue/queue-ends';
import type { QueueTable } from '../queue/queue-table';
import type { ExpectedQueue } from './incomplete-queues';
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
  const visit = (size: number): void => {
    const { header, cursor } = scanner;
    progress.at(header.physicalOffset);
    if (header.physicalOffset + size <= end) dispatcher.redispatch(cursor.buffer, header, names);
  };
  const replay = (): number[] => {
    const damaged: number[] = [];
    scanner.cursor.reset();
    for (let at = log.min; at < end;) {
      const range = deps.damage.checkRecord(scanner.run(at, end, visit));
      if (range !== undefined && range.from < end) damaged.push(range.from);
      at = range?.to ?? end;
    }
    return damaged;
  };
  // A damaged record leaves a blank unit, which a read rebuilds after the repair. At either end of a queue it would leave
  // nothing, so a unit that points at the damage keeps its offset.
  const damaged = replay();
  const [first, last] = [damaged[0], damaged.at(-1)];
  if (first !== undefined && last !== undefined) {
    const plain = [...names.values()].filter(({ topic }) => !queues.isBatch(queues.topic(topic), false));
    if (plain.filter((one) => keepStart(queues, one, first)).length > 0) replay();
    for (const one of plain) keepEnd(queues, one, last);
  }
  for (const one of names.values()) restoreQueueEnd(queues, one, log.min, 0);
}

/** @returns whether the queue must be filled again */
function keepStart(
  queues: QueueTable,
  { topic, queueId, minOffset, maxOffset }: ExpectedQueue,
  damagedAt: number,
): boolean {
  if (minOffset >= maxOffset) return false;
  const queue = queues.queue(queues.topic(topic), queueId);
  const { unitView: view } = queues;
  const firstPhy = queue.view(queue.minOffset, 1, view) === 1 ? unitPhy(view.units, view.at) : Infinity;
  if (!queue.isEmpty && (queue.minOffset <= minOffset || firstPhy < damagedAt)) return false;
  queue.resetToEmpty();
  queue.append(minOffset, damagedAt, 1, 0);
  queues.touch(queue);
  return true;
}

function keepEnd(queues: QueueTable, { topic, queueId, maxOffset }: ExpectedQueue, damagedAt: number): void {
  const queue = queues.find(topic, queueId);
  if (queue === undefined || queue.isEmpty || queue.maxOffset >= maxOffset) return;
  queue.append(maxOffset - 1, damagedAt, 1, 0);
  queues.touch(queue);
}
