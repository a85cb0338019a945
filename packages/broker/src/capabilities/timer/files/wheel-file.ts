import { parentDirectory, type Files, type OpenFile } from '@batonmq/host';
import { StoreError } from '@batonmq/broker-store';
import type { TimerWheel } from './timer-wheel';
import { SLOT_BYTES } from './timer-wheel';

/** Bytes read at a time when the file is loaded. */
const CHUNK_BYTES = 32 << 10;

/** The sparse file that stores all slots. Created with the first message. @source TimerWheel */
export class WheelFile {
  private file: OpenFile | undefined;
  /** A new file has a temporary name until its first sync, because recovery trusts an existing file to be complete. */
  private isNew = false;

  constructor(
    private readonly files: Files,
    private readonly path: string,
    private readonly wheel: TimerWheel,
  ) {}

  get exists(): boolean {
    return (this.files.stat(this.path)?.bytes ?? 0) > 0;
  }

  /** Loads the slots at or after `timeMs`. @throws StoreError STORE_CORRUPT if the file has the wrong size */
  load(timeMs: number): void {
    const { wheel } = this;
    const bytes = this.files.stat(this.path)?.bytes ?? 0;
    if (bytes === 0) return;
    if (bytes !== wheel.fileBytes) {
      throw new StoreError('STORE_CORRUPT', `${this.path} has ${bytes} bytes, expected ${wheel.fileBytes}`, {
        hint: 'move the file away; the wheel will be rebuilt from the timer log',
      });
    }
    const file = this.open();
    const chunk = Buffer.alloc(CHUNK_BYTES);
    for (let at = 0; at < bytes; at += CHUNK_BYTES) {
      const length = file.readSync(chunk, 0, Math.min(CHUNK_BYTES, bytes - at), at);
      if (!isZero(chunk, length)) wheel.readSlots(chunk.subarray(0, length), at / SLOT_BYTES, timeMs);
    }
  }

  /** Writes runs of slots; not synced. @throws HostError */
  write(runs: readonly { readonly at: number; readonly bytes: Buffer }[]): void {
    if (runs.length === 0) return;
    const file = this.open();
    for (const { at, bytes } of runs) file.writeSync(bytes, 0, bytes.length, at);
  }

  /** @throws HostError */
  async sync(): Promise<void> {
    await this.file?.datasync();
    if (!this.isNew) return;
    this.close();
    this.files.rename(this.temporaryPath, this.path);
    this.files.syncDir(parentDirectory(this.path));
  }

  remove(): void {
    this.close();
    this.files.remove(this.path);
  }

  close(): void {
    this.file?.close();
    this.file = undefined;
    this.isNew = false;
  }

  private get temporaryPath(): string {
    return `${this.path}.new`;
  }

  private open(): OpenFile {
    if (this.file !== undefined) return this.file;
    if (this.exists) return (this.file = this.files.open(this.path, 'create'));
    const file = this.files.open(this.temporaryPath, 'create');
    try {
      file.truncateSync(0);
      file.truncateSync(this.wheel.fileBytes);
    } catch (error) {
      file.close();
      throw error;
    }
    this.isNew = true;
    return (this.file = file);
  }
}

const ZEROS = Buffer.alloc(CHUNK_BYTES);

function isZero(bytes: Buffer, length: number): boolean {
  return bytes.compare(ZEROS, 0, length, 0, length) === 0;
}
