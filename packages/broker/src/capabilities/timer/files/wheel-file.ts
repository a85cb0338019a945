import type { Files } from '@batonmq/host';
import { parentDirectory } from '@batonmq/host/internals';
import type { SlotRun } from './timer-wheel';

/**
 * RocketMQ's sparse file of all slots. It is written for Java brokers only: the wheel is loaded from the timer log.
 * Methods throw HostError.
 * @source TimerWheel
 */
export class WheelFile {
  constructor(
    private readonly files: Files,
    private readonly path: string,
    private readonly bytes: number,
  ) {}

  get exists(): boolean {
    return this.files.stat(this.path)?.bytes === this.bytes;
  }

  /** Writes and syncs. @param isComplete whether `runs` has all slots; the file is then replaced */
  async write(runs: readonly SlotRun[], isComplete: boolean): Promise<void> {
    const { files } = this;
    // Java trusts a file that exists to be complete.
    const path = isComplete ? `${this.path}.new` : this.path;
    const file = files.open(path, isComplete ? 'create' : 'write');
    try {
      if (isComplete) for (const size of [0, this.bytes]) file.truncateSync(size);
      for (const { at, bytes } of runs) file.writeSync(bytes, 0, bytes.length, at);
      await file.datasync();
    } finally {
      file.close();
    }
    if (!isComplete) return;
    files.rename(path, this.path);
    await files.syncDirs([parentDirectory(this.path)]);
  }

  remove(): void {
    if (this.files.stat(this.path) !== undefined) this.files.remove(this.path);
  }
}
