import type { Scope } from '@batonmq/host';
import { yieldToEventLoop } from '@batonmq/host/internals';
import type { QueueStart } from './floors';
import type { KeptFile } from './kept-file';
import { KeptFileWriter, type WriterDeps } from './kept-file-writer';
import type { LogRange } from './kept-manifest';
import { RecordFilter } from './record-filter';
import type { RecordPage } from './record-pages';

export interface Copy extends LogRange {
  readonly directory: string;
  readonly starts: readonly QueueStart[];
  /** @param wasUseful whether the page before had a wanted record */
  readonly read: (from: number, wasUseful: boolean) => Promise<RecordPage>;
  /** The copy ends with the first file that reaches this offset. By default, that is `to`. */
  readonly atLeastTo?: number;
}

/**
 * Writes the wanted records of a range to durable files, which are not listed yet. If it fails, it leaves none.
 * @returns the files, and the offset that the copy has reached
 * @throws HostError; what `read` throws; SCOPE_ENDED
 */
export async function copyRecords(
  deps: WriterDeps,
  scope: Scope,
  { directory, from, to, atLeastTo = to, starts, read }: Copy,
): Promise<{ files: KeptFile[]; end: number }> {
  const filter = new RecordFilter(starts);
  const files: KeptFile[] = [];
  let writer: KeptFileWriter | undefined;
  let at = starts.length === 0 ? to : from;
  try {
    while (at < to && (at === from || at < atLeastTo)) {
      writer = new KeptFileWriter(deps, directory, at, filter);
      for (let wasUseful = false; at < to && !writer.isFull;) {
        const page = await read(at, wasUseful);
        scope.throwIfEnded();
        wasUseful = await writer.add(page);
        at = page.next;
        await yieldToEventLoop(deps.host.timers);
      }
      const file = await writer.finish(at);
      writer = undefined;
      if (file !== undefined) files.push(file);
    }
    return { files, end: at };
  } catch (error) {
    writer?.discard();
    for (const { name } of files) deps.host.files.remove(`${directory}/${name}`);
    throw error;
  }
}
