import type { FileLock, Files, Host, OpenFile, OpenMode, Timers } from '@batonmq/host';
import { WrappedFile } from '../src/wrapped-files';

/**
 * A host on the real disk, for a store that a test kills within its own process.
 *
 * After `kill`, no timer fires and no background operation returns, so none of the store's code runs any more. Stopping
 * the timers is not enough. A sync can outlast the kill, and the store would then go on to rename files or to save a
 * checkpoint, in a directory that the test has damaged or that the next store has opened.
 */
export class KillableHost {
  readonly host: Host;
  private isKilled = false;
  private readonly locks: FileLock[] = [];

  constructor(real: Host) {
    this.host = { ...real, files: this.filesOf(real.files), timers: this.timersOf(real.timers) };
  }

  /** Also releases the locks, as the operating system does for a killed process. */
  async kill(): Promise<void> {
    this.isKilled = true;
    for (const lock of this.locks) await lock.release();
  }

  /** Settles like `operation`, or never if that ends after the kill. */
  async unlessKilled<T>(operation: Promise<T>): Promise<T> {
    try {
      return await operation;
    } finally {
      if (this.isKilled) await new Promise(() => {});
    }
  }

  private filesOf(real: Files): Files {
    return Object.assign(Object.create(real) as Files, {
      open: (path: string, mode: OpenMode) => new KillableFile(real.open(path, mode), this),
      syncDirs: (paths: Iterable<string>) => this.unlessKilled(real.syncDirs(paths)),
      lock: async (path: string) => {
        const lock = await real.lock(path);
        this.locks.push(lock);
        return lock;
      },
    });
  }

  private timersOf(real: Timers): Timers {
    return {
      after: (ms, task) => real.after(ms, () => !this.isKilled && task()),
      every: (ms, task, first) => real.every(ms, () => !this.isKilled && task(), first),
      endOfTick: (task) => real.endOfTick(() => !this.isKilled && task()),
    };
  }
}

class KillableFile extends WrappedFile {
  constructor(
    file: OpenFile,
    private readonly owner: KillableHost,
  ) {
    super(file);
  }

  override read(targets: readonly Buffer[], position: number): Promise<number> {
    return this.owner.unlessKilled(super.read(targets, position));
  }

  override datasync(): Promise<void> {
    return this.owner.unlessKilled(super.datasync());
  }
}
