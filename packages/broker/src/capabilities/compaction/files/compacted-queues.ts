import type { Host } from '@batonmq/host';
import { BATCH_UNIT_BYTES, OpenFiles, type Trash } from '@batonmq/broker-store/internals';
import { CompactedQueue, type QueueObserver } from './compacted-queue';

const MAX_OPEN_FILES = 64;

/** Requested sizes of record files and unit files, in bytes. Both are rounded as RocketMQ does. */
export interface CompactedSizes {
  readonly compactionMappedFileSize: number;
  readonly compactionCqMappedFileSize: number;
}

/** @param name `topic_queueId` */
export const topicOf = (name: string): string => name.slice(0, name.lastIndexOf('_'));

/** All compacted queues in the `compaction` directory of a store. @source CompactionStore */
export class CompactedQueues {
  private readonly queues = new Map<string, CompactedQueue>();
  private readonly open: OpenFiles;
  private readonly unitsBytes: number;
  private readonly logBytes: number;

  constructor(
    private readonly host: Pick<Host, 'files' | 'checksums' | 'log' | 'clock'>,
    private readonly directory: string,
    sizes: CompactedSizes,
  ) {
    this.open = new OpenFiles(host.files, MAX_OPEN_FILES);
    const { compactionCqMappedFileSize: units, compactionMappedFileSize: log } = sizes;
    this.unitsBytes = Math.max(2, Math.floor(units / BATCH_UNIT_BYTES)) * BATCH_UNIT_BYTES;
    this.logBytes = logFileSize(this.unitsBytes, log);
  }

  /** The loaded queues, keyed by `topic_queueId`. */
  all(): Iterable<readonly [name: string, queue: CompactedQueue]> {
    return this.queues;
  }

  /** The compacted queue; undefined if it does not exist. */
  get(topic: string, queueId: number): CompactedQueue | undefined {
    return this.queues.get(`${topic}_${queueId}`);
  }

  /**
   * Loads a queue, which is empty if it has no files.
   * @param synced queue offset up to which the data is durable; Infinity if unknown
   * @param known what the checkpoint says: at least `count` messages lie below `synced`, or the queue is damaged
   * @throws HostError
   */
  load(
    topic: string,
    queueId: number,
    synced: number,
    known?: { count: number; isDamaged: boolean; observer: QueueObserver },
  ): CompactedQueue {
    const { directory, logBytes, unitsBytes, host } = this;
    const log = `${directory}/compactionLog/${topic}/${queueId}`;
    const units = `${directory}/compactionCq/${topic}/${queueId}`;
    const queue = new CompactedQueue(host, this.open, { log, units, logBytes, unitsBytes }, known?.observer);
    queue.isDamaged = known?.isDamaged ?? false;
    queue.load(synced, known?.count);
    this.queues.set(`${topic}_${queueId}`, queue);
    return queue;
  }

  /** Closes and forgets the queues of these topics. */
  abandonTopics(topics: ReadonlySet<string>): void {
    for (const [name, queue] of this.queues) {
      if (!topics.has(topicOf(name))) continue;
      queue.abandon();
      this.open.closeAll();
      this.queues.delete(name);
    }
  }

  /** Removes the files of an abandoned topic. @throws HostError */
  removeTopic(topic: string, trash: Trash): void {
    for (const kind of ['compactionLog', 'compactionCq']) trash.discard(`${this.directory}/${kind}`, topic);
  }

  /** Closes the open files. */
  close(): void {
    this.open.closeAll();
  }
}

/**
 * Rounds the requested size to a multiple (at least 5) of the unit file size.
 * @source CompactionLog.getCompactionLogSize
 */
function logFileSize(unitsBytes: number, requested: number): number {
  const times = Math.floor(requested / unitsBytes);
  if (times < 5) return unitsBytes * 5;
  const rest = requested % unitsBytes;
  return rest > 0 && rest < Math.floor(unitsBytes / 2) ? times * unitsBytes : (times + 1) * unitsBytes;
}
