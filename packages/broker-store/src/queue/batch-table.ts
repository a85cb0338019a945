import type { Files, Logger } from '@batonmq/host';
import { BATCH_UNIT_BYTES } from '../format/batch-unit';
import { OpenFiles } from '../open-files';
import { BatchQueue } from './batch-queue';
import { syncQueueFiles } from './sync-queues';
import type { Trash } from '../store/trash';

const MAX_OPEN_FILES = 64;

/** All batch queues of the store: `batchconsumequeue/`. @source ConsumeQueueStore */
export class BatchTable {
  private readonly topics = new Map<string, Map<number, BatchQueue>>();
  private readonly open: OpenFiles;
  readonly fileSize: number;
  /** A topic deletion has not been synced yet. */
  private removalsUnsynced = false;

  /** @param fileSize rounded up to whole units */
  constructor(
    private readonly files: Files,
    private readonly log: Logger,
    private readonly trash: Trash,
    readonly directory: string,
    fileSize: number,
  ) {
    this.open = new OpenFiles(files, MAX_OPEN_FILES);
    this.fileSize = Math.ceil(fileSize / BATCH_UNIT_BYTES) * BATCH_UNIT_BYTES;
  }

  *[Symbol.iterator](): IterableIterator<BatchQueue> {
    for (const queues of this.topics.values()) yield* queues.values();
  }

  has(topic: string): boolean {
    return this.topics.has(topic);
  }

  find(topic: string, queueId: number): BatchQueue | undefined {
    return this.topics.get(topic)?.get(queueId);
  }

  allOf(topic: string): BatchQueue[] {
    return [...(this.topics.get(topic)?.values() ?? [])];
  }

  queue(topic: string, queueId: number): BatchQueue {
    let queues = this.topics.get(topic);
    if (queues === undefined) {
      queues = new Map();
      this.topics.set(topic, queues);
    }
    let queue = queues.get(queueId);
    if (queue === undefined) {
      const directory = `${this.directory}/${topic}/${queueId}`;
      queue = new BatchQueue(this.files, this.open, topic, queueId, directory, this.fileSize);
      queue.series.repairLog = this.log;
      queues.set(queueId, queue);
    }
    return queue;
  }

  /** Finds the queues and their files, and changes none. */
  list(): void {
    for (const name of this.files.list(this.directory)) {
      if (this.files.stat(`${this.directory}/${name}`)?.kind !== 'directory') continue;
      for (const id of this.files.list(`${this.directory}/${name}`)) {
        if (/^\d{1,9}$/.test(id) && this.files.stat(`${this.directory}/${name}/${id}`)?.kind === 'directory') {
          this.queue(name, Number(id)).series.list(this.log, true);
        }
      }
    }
  }

  recover(clean: boolean): void {
    for (const queue of this) queue.recover(clean, this.log);
  }

  /** Marks units that the previous process wrote for records after `phy` as unsynced. */
  markUnsynced(phy: number): void {
    for (const queue of this) queue.markUnsynced(phy);
    this.removalsUnsynced = true;
  }

  /** Syncs all written units and their directories. @throws HostError */
  async sync(): Promise<void> {
    const directories = await syncQueueFiles([...this].filter((queue) => queue.unsyncedFrom !== Infinity));
    if (this.removalsUnsynced) directories.add(this.directory);
    this.removalsUnsynced = false;
    await this.files.syncDirs(directories);
  }

  correctMin(minPhy: number): void {
    for (const queue of this) queue.correctMin(minPhy);
  }

  truncateAbove(phy: number): void {
    for (const queue of this) queue.truncateAbove(phy);
  }

  deleteTopic(topic: string): void {
    const queues = this.topics.get(topic);
    if (queues === undefined) return;
    for (const queue of queues.values()) queue.series.abandon();
    this.removalsUnsynced = true;
    this.trash.discard(this.directory, topic);
    this.topics.delete(topic);
  }

  /** Deletes one of several queues of a topic. */
  deleteQueue({ topic, queueId, series }: BatchQueue): void {
    series.removeAll();
    this.topics.get(topic)?.delete(queueId);
  }

  deleteAll(): void {
    for (const topic of [...this.topics.keys()]) this.deleteTopic(topic);
  }

  close(): void {
    this.open.closeAll();
  }
}
