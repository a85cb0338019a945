import type { Host } from '@batonmq/host';
import { parentDirectory, yieldToEventLoop } from '@batonmq/host/internals';
import type { WheelPage } from './timer-wheel';

const PAGES_PER_TICK = 64;

/**
 * RocketMQ's sparse file of all slots. It is written for Java brokers only: the wheel is loaded from the timer log.
 * Methods throw HostError.
 * @source TimerWheel
 */
export class WheelFile {
  /** The number of removals. One of them abandons a write in progress, whose slots refer to the old timer log. */
  removals = 0;

  constructor(
    private readonly host: Pick<Host, 'files' | 'timers'>,
    private readonly path: string,
    private readonly bytes: number,
  ) {}

  get exists(): boolean {
    return this.host.files.stat(this.path)?.bytes === this.bytes;
  }

  /** Writes and syncs. @param isComplete whether `pages` has all slots; the file is then replaced */
  async write(pages: readonly WheelPage[], isComplete: boolean): Promise<void> {
    const { files, timers } = this.host;
    const { removals } = this;
    // Java trusts a file that exists to be complete.
    const path = isComplete ? `${this.path}.new` : this.path;
    const file = files.open(path, isComplete ? 'create' : 'write');
    try {
      if (isComplete) for (const size of [0, this.bytes]) file.truncateSync(size);
      for (const [index, { at, bytes }] of pages.entries()) {
        if (index > 0 && index % PAGES_PER_TICK === 0) await yieldToEventLoop(timers);
        file.writeSync(bytes, 0, bytes.length, at);
      }
      await file.datasync();
    } finally {
      file.close();
    }
    if (!isComplete || removals !== this.removals) return;
    files.rename(path, this.path);
    await files.syncDirs([parentDirectory(this.path)]);
  }

  remove(): void {
    this.removals++;
    if (this.host.files.stat(this.path) !== undefined) this.host.files.remove(this.path);
  }
}
