import type { Clock, Logger } from '@batonmq/host';
import { FOUND } from '@batonmq/message';
import type { LogDamage } from '../damage/log-damage';
import type { CommitLog } from '../log/commit-log';
import type { QueueTable } from '../queue/queue-table';
import { ProgressLogger } from '../recovery/progress-logger';
import type { RecordSource } from '../recovery/rebuild-queues';
import type { LogScanner } from '../recovery/scan-log';
import { unitCursor } from './unit-cursors';

/** The part of the log whose units are in memory at a time, where they take 16 MiB. */
const WINDOW_BYTES = 256 << 20;
/** Smaller than any record, so at most one record starts in each slot. */
const SLOT_BYTES = 64;

export interface UnqueuedRecordsDeps {
  readonly log: CommitLog;
  readonly queues: QueueTable;
  readonly damage: LogDamage;
  readonly clock: Pick<Clock, 'monotonicMs'>;
  readonly logger: Logger;
}

/**
 * The records below `end` that no unit points to.
 *
 * Records follow each other without gaps, and a unit has the position and the size of its record. The units of all
 * queues together therefore lead from one record to the next, and the log is read only where they do not. For a store
 * whose queues are complete, that is 20 bytes for each message, and the end of each log file.
 */
export function unqueuedRecords(deps: UnqueuedRecordsDeps, scanner: LogScanner, end: number): RecordSource {
  const { log, queues, damage, clock, logger } = deps;
  return (visit, passDamage) => {
    /** @returns where the next record starts */
    const read = (at: number): number => {
      const size = scanner.at(at, end);
      if (size > 0) {
        visit();
        return at + size;
      }
      if (size === FOUND.blank) return log.series.startOf(at) + log.fileSize;
      const range = damage.checkAround(at);
      // In an intact log, a unit with a wrong size has led into the middle of a record.
      if (range === undefined) return damage.finder.next(at, end);
      passDamage(range);
      return range.to;
    };

    const progress = new ProgressLogger(clock, logger, 'comparing the queues with the commit log', log.min, end);
    // The record of an LMQ's unit also has a unit in the queue of its topic.
    const compared = [...queues.all()].filter(({ topic, queueId }) => !queues.lmq.owns(topic, queueId));
    const cursors = compared.map((queue) => unitCursor(queue, queues.unitView));
    const sizes = new Int32Array(Math.ceil(Math.min(WINDOW_BYTES, end - log.min) / SLOT_BYTES));

    scanner.cursor.reset();
    for (let at = log.min; at < end;) {
      const from = at;
      const to = Math.min(end, from + WINDOW_BYTES);
      const slotOf = (phy: number): number => Math.floor((phy - from) / SLOT_BYTES);
      const note = (phy: number, size: number): void => {
        if (phy >= from) sizes[slotOf(phy)] = size;
      };
      sizes.fill(0);
      for (const cursor of cursors) cursor(to, note);

      while (at < to) {
        const size = sizes[slotOf(at)] as number;
        at = size > 0 ? Math.min(at + size, log.series.startOf(at) + log.fileSize) : read(at);
      }
      progress.at(at);
    }
  };
}
