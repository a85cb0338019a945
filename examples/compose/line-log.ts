import type { ReplicaLog } from '@batonmq/broker-ha';
import type { Host, OpenFile } from '@batonmq/host';

/** A file with one JSON value on each line. */
export class LineLog implements ReplicaLog {
  readonly fileSize = Number.MAX_SAFE_INTEGER;
  private readonly host: Host;
  private readonly directory: string;
  private readonly file: OpenFile;
  private readonly listeners = new Set<(end: number) => void>();
  /** The offset 0, and the end of each whole line. */
  private bounds = [0];
  private confirmed = 0;
  /** This log cannot tell whether the machine lost power, so it assumes that after every start. */
  private mayHaveLostTail = true;
  private error: Error | undefined;

  constructor(host: Host, directory: string) {
    this.host = host;
    this.directory = directory;
    host.files.makeDirs(directory);
    this.file = host.files.open(`${directory}/lines`, 'create');
    this.findLines();
    this.file.truncateSync(this.endBefore(Infinity));
  }

  add = (value: unknown) => this.append(this.maxOffset(), Buffer.from(`${JSON.stringify(value)}\n`));
  confirmedText = () => this.read(0, this.confirmedEnd()).toString();

  minOffset = () => (this.maxOffset() > 0 ? 0 : -1);
  maxOffset = () => this.file.bytes();
  confirmOffset = () => this.confirmed;
  setConfirmOffset = (offset: number) => {
    this.confirmed = offset;
  };
  confirmedEnd = () => this.endBefore(this.confirmed);
  unsyncedTailLost = () => this.mayHaveLostTail;
  clearLostTail = () => {
    this.mayHaveLostTail = false;
  };
  failure = () => this.error;
  truncateIncompleteTail = () => this.truncate(this.endBefore(Infinity)).then(this.maxOffset);

  onAppended(listener: (end: number) => void) {
    this.listeners.add(listener);
    return () => void this.listeners.delete(listener);
  }

  borrow(offset: number, maxBytes: number) {
    return offset < this.maxOffset() ? { bytes: this.read(offset, offset + maxBytes) } : undefined;
  }

  append(offset: number, bytes: Buffer) {
    if (this.error) throw this.error;
    if (offset !== this.maxOffset()) throw new Error(`expected offset ${this.maxOffset()}, found ${offset}`);
    try {
      this.file.writeSync(bytes, 0, bytes.length, offset);
    } catch (error) {
      this.fail(error);
    }
    this.findLines();
    this.host.timers.endOfTick(() => this.listeners.forEach((listener) => listener(this.maxOffset())));
  }

  async truncate(offset: number) {
    this.file.truncateSync(offset);
    this.bounds = this.bounds.filter((end) => end <= offset);
    this.confirmed = Math.min(this.confirmed, offset);
    await this.sync();
  }

  async sync() {
    if (this.error) throw this.error;
    await Promise.all([this.file.datasync(), this.host.files.syncDirs([this.directory])]).catch(this.fail);
  }

  checksumBefore(offset: number) {
    const start = this.endBefore(offset - 1);
    const end = this.bounds[this.bounds.lastIndexOf(start) + 1];
    return offset > 0 && end ? this.host.checksums.crc32(this.read(start, end)) : undefined;
  }

  private endBefore = (offset: number) => this.bounds.findLast((end) => end <= offset) ?? 0;

  /** After a failed write or sync, the content of the file is unknown until the next start. */
  private fail = (error: unknown): never => {
    this.error = error as Error;
    throw this.error;
  };

  private read(start: number, end: number) {
    const bytes = Buffer.alloc(Math.min(end, this.maxOffset()) - start);
    this.file.readSync(bytes, 0, bytes.length, start);
    return bytes;
  }

  /** JSON contains no zero bytes, so they mark the place from which a power loss has taken unsynced data. */
  private findLines() {
    let end = this.endBefore(Infinity);
    const [intact = ''] = this.read(end, Infinity).toString('latin1').split('\0');
    for (const line of intact.split('\n').slice(0, -1)) {
      end += line.length + 1;
      this.bounds.push(end);
    }
  }
}
