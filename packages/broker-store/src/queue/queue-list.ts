import { type Files, type Logger, textOf } from '@batonmq/host';
import type { QueueTable } from './queue-table';

/** `first` is the byte position of the first file or, for a batch queue, its first queue offset. */
type Row = readonly [topic: string, queueId: number, first: number, maxOffset: number];

interface Listed {
  readonly queues: readonly Row[];
  readonly batches: readonly Row[];
}

const NONE: Listed = { queues: [], batches: [] };

/**
 * `<root>/queuelist.json`: the queues and their ranges at the last clean shutdown. It distinguishes a lost queue from a
 * deleted topic, so that startup can rebuild missing or incomplete queues from the log. The Java broker does not update
 * the file, so it is valid only while the recorded log end matches.
 */
export class QueueList {
  private readonly path: string;

  constructor(
    private readonly files: Files,
    private readonly logger: Logger,
    root: string,
  ) {
    this.path = `${root}/queuelist.json`;
  }

  /** Called on clean shutdown, after all units are written. @throws HostError */
  save(queues: QueueTable, logEnd: number): void {
    const rows: Row[] = [];
    for (const queue of queues) {
      const { first } = queue.series;
      if (first !== undefined) rows.push([queue.topic, queue.queueId, first, queue.maxOffset]);
    }
    const batches: Row[] = [];
    for (const queue of queues.batch) {
      if (queue.series.first !== undefined)
        batches.push([queue.topic, queue.queueId, queue.firstStored, queue.maxOffset]);
    }
    this.files.replace(this.path, JSON.stringify({ logEnd, queues: rows, batches }));
  }

  /** Names (`topic/id`) of missing or incomplete queues; empty if the list does not match the log. */
  damaged(queues: QueueTable, logEnd: number): Set<string> {
    const names = new Set<string>();
    const list = this.load(logEnd);
    for (const [topic, queueId, first, maxOffset] of list.batches) {
      const queue = queues.batch.find(topic, queueId);
      if (queue === undefined || queue.firstStored !== first || queue.maxOffset < maxOffset)
        names.add(`${topic}/${queueId}`);
    }
    for (const [topic, queueId, firstFile, maxOffset] of list.queues) {
      const queue = queues.find(topic, queueId);
      if (queue === undefined || queue.series.first !== firstFile || queue.maxOffset < maxOffset)
        names.add(`${topic}/${queueId}`);
    }
    return names;
  }

  private load(logEnd: number): Listed {
    const text = this.files.readAll(this.path)?.toString('utf8');
    if (text === undefined) return NONE;
    try {
      const list = JSON.parse(text) as Listed & { logEnd: number };
      return list.logEnd === logEnd ? list : NONE;
    } catch (error) {
      this.logger.warn({ path: this.path, error: textOf(error) }, 'ignoring unreadable queue list');
      return NONE;
    }
  }
}
