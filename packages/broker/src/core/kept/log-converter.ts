import { queueName } from '@batonmq/broker-store/internals';
import { codeOf, type Scope } from '@batonmq/host';
import { BrokerError } from '../../errors';
import type { BrokerCore } from '../core';
import { copyRecords } from './copy-records';
import { byQueue, type QueueStart } from './floors';
import type { KeptFile } from './kept-file';
import { emptyPage, readLogPage, type RecordPage } from './record-pages';

/** Saves the wanted records of the oldest log files. Until those are deleted, their kept files are only copies. */
export class LogConverter {
  /** What the copies have: the records of these queues, below `end`. */
  private saved: { readonly end: number; readonly starts: ReadonlyMap<string, QueueStart> } | undefined;
  private wantedOffset = 0;

  constructor(
    private readonly core: BrokerCore,
    private readonly scope: Scope,
  ) {}

  /** Nothing from this commit log offset on is copied, or being copied. */
  get reach(): number {
    return Math.max(this.wantedOffset, this.core.kept.files.catalog.segments.at(-1)?.end ?? 0);
  }

  /**
   * Converts whole log files below `wantedOffset`, at least one, until it has written as much as one file holds.
   * @returns the offset that it has reached
   * @throws HostError; BrokerError QUEUE_DAMAGED; SCOPE_ENDED
   */
  async convert(wantedOffset: number, starts: readonly QueueStart[]): Promise<number> {
    const { store, kept } = this.core;
    const { log } = store;
    // A hold may have kept the log files since the last time.
    const savedEnd = Math.min(wantedOffset, this.saved?.end ?? 0);
    if (savedEnd > log.minOffset() && (await this.hasSaved(savedEnd, starts))) return savedEnd;
    await this.dropCopies();
    this.wantedOffset = wantedOffset;

    let end = log.minOffset();
    for (let bytes = 0; end < wantedOffset && bytes < log.fileSize; end += log.fileSize) {
      const files = await this.convertFile(end, starts).catch((error: unknown) => {
        // Deleting the files that are converted makes room for the others.
        if (codeOf(error) === 'DISK_FULL' && end > log.minOffset()) return undefined;
        throw error;
      });
      if (files === undefined) break;
      if (files.length > 0) await kept.files.swap([], files);
      for (const file of files) bytes += file.bytes;
    }
    this.saved = { end, starts: byQueue(starts) };
    return end;
  }

  /** Whether the copies have all wanted records of the log below `end`. Readers may have moved back meanwhile. */
  async hasSaved(end: number, starts: readonly QueueStart[]): Promise<boolean> {
    const { store } = this.core;
    const { saved } = this;
    if (saved === undefined || saved.end < end) return false;
    const logStart = store.log.minOffset();
    let lacksAny = false;
    await store.reads.forEach(starts, ({ topic, queueId, offset, logOffset }) => {
      const first = Math.max(offset, store.minOffsetInQueue(topic, queueId));
      const copied = saved.starts.get(queueName(topic, queueId));
      const isCopied =
        copied !== undefined && copied.offset <= first && copied.logOffset <= Math.max(logOffset, logStart);
      lacksAny ||= !isCopied && store.logOffsetOf(topic, queueId, first) < end;
    });
    return !lacksAny;
  }

  /** Deletes the kept files whose log files still exist. @throws HostError */
  async dropCopies(): Promise<void> {
    const { kept, store } = this.core;
    const copies = kept.files.catalog.segments.filter(({ end }) => end > store.log.minOffset());
    this.saved = undefined;
    kept.savedBelow = 0;
    if (copies.length > 0) await kept.files.swap(copies, []);
  }

  private async convertFile(from: number, all: readonly QueueStart[]): Promise<KeptFile[]> {
    const { core } = this;
    const { store } = core;
    const to = from + store.log.fileSize;
    let remaining = all;

    /** The queues know where their records are, so most of a file with few wanted ones is not read. */
    const nextWanted = async (at: number): Promise<number> => {
      const found: QueueStart[] = [];
      let next = to;
      await store.reads.forEach(remaining, (start) => {
        const { topic, queueId } = start;
        if (store.maxOffsetInQueue(topic, queueId) <= store.minOffsetInQueue(topic, queueId)) return;
        const offset = Math.max(start.offset, store.queueOffsetAt(topic, queueId, at));
        const logOffset = store.logOffsetOf(topic, queueId, offset);
        if (logOffset < to) found.push(start);
        next = Math.min(next, logOffset);
      });
      remaining = found;
      return next;
    };

    const read = async (at: number, wasUseful: boolean): Promise<RecordPage> => {
      const page = wasUseful ? await readLogPage(store, at, to) : undefined;
      if (page !== undefined) return page;
      // Damage in records that nobody needs must not keep the file.
      const next = await nextWanted(at);
      const wanted = next < to ? await readLogPage(store, next, to) : emptyPage(to);
      if (wanted !== undefined) return wanted;
      throw new BrokerError('QUEUE_DAMAGED', `the commit log has no valid record at offset ${next}`, {
        hint: 'its file stays until the record has been repaired from another replica, or given up',
      });
    };

    await nextWanted(from);
    const copy = { directory: core.kept.files.directory, from, to, starts: remaining, read };
    return (await copyRecords(core, this.scope, copy)).files;
  }
}
