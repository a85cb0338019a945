import type { Checksums, Files, OpenFile } from '@batonmq/host';
import { CheckedFile } from '@batonmq/host/internals';
import { isDamage } from './level-files';

/**
 * The number of the last batch that is known to be synced, kept outside LevelDB, which takes a damaged batch for a torn
 * write and drops it. It is written after that sync, and not synced itself: an older or unreadable mark only proves
 * less.
 */
export class DurableMark {
  private file: OpenFile | undefined;
  private readonly checked: CheckedFile<number>;

  constructor(
    private readonly files: Files,
    checksums: Checksums,
    private readonly path: string,
  ) {
    this.checked = new CheckedFile({ files, checksums }, path, 'durable batch');
  }

  /** @returns 0 if there is no valid mark @throws HostError */
  read(): number {
    try {
      const batch = this.checked.read();
      return typeof batch === 'number' ? batch : 0;
    } catch (error) {
      if (!isDamage(error)) throw error;
      this.files.removeTree(this.path);
      return 0;
    }
  }

  /** @throws HostError */
  write(batch: number): void {
    const bytes = this.checked.encodeSector(batch);
    this.file ??= this.files.open(this.path, 'create');
    this.file.writeSync(bytes, 0, bytes.length, 0);
  }

  close(): void {
    this.file?.close();
    this.file = undefined;
  }
}
