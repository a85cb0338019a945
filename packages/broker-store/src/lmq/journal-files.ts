import type { Files } from '@batonmq/host';
import { fileName, startOffsetOf } from '../format/file-name';
import { OpenFiles } from '../open-files';

const MAX_OPEN_FILES = 64;

/** The files of the LMQ journal, named by the position of their first byte. Each starts where the previous one ends. */
export class JournalFiles {
  /** Ascending. */
  starts: number[] = [];
  private readonly open: OpenFiles;
  private isDirectorySynced = false;

  /** @param fileSize a file that has reached this size is not appended to */
  constructor(
    private readonly files: Files,
    private readonly directory: string,
    private readonly fileSize: number,
  ) {
    this.open = new OpenFiles(files, MAX_OPEN_FILES);
  }

  load(): void {
    this.starts = this.files.list(this.directory).flatMap((name) => startOffsetOf(name) ?? []);
  }

  /** Whether files cover [from, to) without a gap. */
  cover(from: number, to: number): boolean {
    let end = from;
    for (const start of this.starts) if (start === end) end += this.files.stat(this.path(start))?.bytes ?? 0;
    return end >= to;
  }

  /** Bytes from `position` to the end of its file. */
  bytesAfter(position: number): number {
    const start = this.startOf(position);
    return start === undefined ? 0 : start + this.open.get(this.path(start)).bytes() - position;
  }

  /** @returns whether one file has all `length` bytes. @throws HostError */
  read(target: Buffer, length: number, position: number): boolean {
    const start = this.startOf(position);
    if (start === undefined) return false;
    return this.open.get(this.path(start)).readSync(target, 0, length, position - start) === length;
  }

  /** Writes at the end of the journal, into a new file if the last one is full. @throws HostError */
  append(bytes: Buffer, position: number): void {
    const last = this.starts.at(-1);
    if (last === undefined || position - last >= this.fileSize) {
      this.isDirectorySynced = false;
      this.files.makeDirs(this.directory);
      this.files.open(this.path(position), 'create').close();
      this.starts.push(position);
    }
    this.write(bytes, position);
  }

  /** @throws HostError */
  write(bytes: Buffer, position: number): void {
    const start = this.startOf(position) as number;
    this.open.get(this.path(start)).writeSync(bytes, 0, bytes.length, position - start);
  }

  /** Removes everything from `position` on. Durable after `sync`. @throws HostError */
  truncate(position: number): void {
    for (const start of this.starts.filter((each) => each > position).reverse()) this.remove(start);
    const last = this.starts.at(-1);
    if (last !== undefined) this.open.get(this.path(last)).truncateSync(position - last);
  }

  /** @param first the start of a file. @throws HostError */
  removeBelow(first: number): void {
    for (const start of this.starts.filter((each) => each < first)) this.remove(start);
  }

  /** Syncs the data from `position` on, and the directory entries. @throws HostError */
  async sync(position: number): Promise<void> {
    const from = this.startOf(position) ?? position;
    const directories = this.isDirectorySynced ? [] : [this.directory];
    this.isDirectorySynced = true;
    try {
      for (const start of this.starts.filter((each) => each >= from)) {
        // A deleted file must not fail every later sync and truncation. The next start finds the gap, and rebuilds.
        if (this.files.stat(this.path(start)) === undefined) continue;
        const file = this.files.open(this.path(start), 'write');
        await file.datasync().finally(() => file.close());
      }
      await this.files.syncDirs(directories);
    } catch (error) {
      this.isDirectorySynced = false;
      throw error;
    }
  }

  close(): void {
    this.open.closeAll();
    this.isDirectorySynced = false;
  }

  private remove(start: number): void {
    this.open.forget(this.path(start));
    this.files.remove(this.path(start));
    this.starts.splice(this.starts.indexOf(start), 1);
  }

  private startOf(position: number): number | undefined {
    let low = 0;
    let high = this.starts.length;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if ((this.starts[middle] as number) <= position) low = middle + 1;
      else high = middle;
    }
    return this.starts[low - 1];
  }

  private path(start: number): string {
    return `${this.directory}/${fileName(start)}`;
  }
}
