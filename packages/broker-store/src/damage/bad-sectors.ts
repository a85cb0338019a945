import { codeOf, errorFields, type Files, type Logger, type OpenFile } from '@batonmq/host';
import { WrappedFile, wrapFiles } from '../wrapped-files';

const PAGE_BYTES = 4096;
/** More unreadable pages in a row, or any in a second file, mean that the whole disk has failed. */
const MAX_BAD_PAGES = 256;
const ZEROS = Buffer.alloc(PAGE_BYTES);

/**
 * Makes the unreadable pages of a disk read as zeros. The checks of each file then find those pages as ordinary damage,
 * and repair them. Without this, one bad sector would fail every read of that page, and could prevent a start.
 *
 * Use it only for a store that has replicas to repair from. If the whole disk has failed, reads still throw, so that
 * the store does not mistake all its data for damage.
 */
export function maskBadSectors(files: Files, log: Logger): Files {
  const sectors = new BadSectors(log);
  const masked = wrapFiles(files, (file) => new MaskedFile(file, sectors));
  const readAll: Files['readAll'] = (path) => {
    try {
      const bytes = files.readAll(path);
      if (bytes !== undefined) sectors.inARow = 0;
      return bytes;
    } catch (error) {
      if (codeOf(error) !== 'FILE_UNREADABLE') throw error;
      const file = masked.open(path, 'read');
      try {
        const bytes = Buffer.alloc(file.bytes());
        return bytes.subarray(0, file.readSync(bytes, 0, bytes.length, 0));
      } finally {
        file.close();
      }
    }
  };
  return { ...masked, readAll };
}

class BadSectors {
  /** Unreadable pages since the last successful read. */
  inARow = 0;
  private path = '';

  constructor(private readonly log: Logger) {}

  /** @throws `error`, unless it can be taken for a bad sector */
  admit(path: string, error: unknown): void {
    const isElsewhere = path !== this.path;
    if (codeOf(error) !== 'FILE_UNREADABLE' || this.inARow >= (isElsewhere ? 1 : MAX_BAD_PAGES)) throw error;
    if (isElsewhere) this.log.error({ path, ...errorFields(error) }, 'the disk has an unreadable sector; replace it');
    this.path = path;
    this.inARow++;
  }
}

class MaskedFile extends WrappedFile {
  constructor(
    file: OpenFile,
    private readonly sectors: BadSectors,
  ) {
    super(file);
  }

  override readSync(target: Buffer, targetStart: number, length: number, position: number): number {
    try {
      const count = this.file.readSync(target, targetStart, length, position);
      this.sectors.inARow = 0;
      return count;
    } catch (error) {
      if (codeOf(error) !== 'FILE_UNREADABLE') throw error;
      return this.readByPage(target.subarray(targetStart, targetStart + length), position);
    }
  }

  override async read(targets: readonly Buffer[], position: number): Promise<number> {
    try {
      return await this.file.read(targets, position);
    } catch (error) {
      if (codeOf(error) !== 'FILE_UNREADABLE') throw error;
      return targets.reduce((done, target) => done + this.readByPage(target, position + done), 0);
    }
  }

  /**
   * A write to a part of an unreadable page fails, because the kernel must read the rest of the page first. That would
   * prevent the repair. So the whole page is overwritten with zeros, which makes the disk replace the sector, and the
   * write is repeated.
   */
  override writeSync(source: Buffer, sourceStart: number, length: number, position: number): void {
    try {
      this.file.writeSync(source, sourceStart, length, position);
    } catch (error) {
      const cleared = [position, position + length - 1].filter((at) => this.clearIfBad(at - (at % PAGE_BYTES)));
      if (cleared.length === 0) throw error;
      this.file.writeSync(source, sourceStart, length, position);
    }
  }

  private readByPage(target: Buffer, position: number): number {
    const length = Math.max(0, Math.min(target.length, this.file.bytes() - position));
    for (let done = 0, count; done < length; done += count) {
      count = Math.min(length - done, PAGE_BYTES - ((position + done) % PAGE_BYTES));
      try {
        this.file.readSync(target, done, count, position + done);
        this.sectors.inARow = 0;
      } catch (error) {
        this.sectors.admit(this.path, error);
        target.fill(0, done, done + count);
      }
    }
    return length;
  }

  private clearIfBad(page: number): boolean {
    const { file } = this;
    try {
      file.readSync(Buffer.alloc(1), 0, 1, page);
      return false;
    } catch (error) {
      if (codeOf(error) !== 'FILE_UNREADABLE') return false;
      this.sectors.admit(this.path, error);
    }
    const bytes = file.bytes();
    file.writeSync(ZEROS, 0, PAGE_BYTES, page);
    if (bytes < page + PAGE_BYTES) file.truncateSync(bytes);
    return true;
  }
}
