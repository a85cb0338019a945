import type { Files, Host, OpenFile, FileLock } from '@batonmq/host';
import { MemoryFiles, Prng, SimDisk } from '@batonmq/simulator';

/** The files of one process. */
export interface Storage {
  readonly files: Files;
  /** Emulates process exit: releases locks and closes handles. Pending I/O never completes. */
  end(): Promise<void>;
}

/** Returns a function that opens a node's storage for each new process; in memory if there is no directory. */
export function storageFor(machine: Host, directory: string | undefined): (host: Host) => Storage {
  if (directory !== undefined) return () => new RealStorage(machine.files);
  const disk = new SimDisk(new Prng(1));
  return (host) => {
    const files = new MemoryFiles(disk, host);
    return { files, end: async () => files.end() };
  };
}

const never = <T>(): Promise<T> => new Promise(() => {});

/** Real files. Tracks handles and locks so they can be released when the process is killed. */
class RealStorage implements Storage {
  readonly files: Files;
  private readonly opened = new Set<OpenFile>();
  private readonly locks = new Set<FileLock>();
  private ended = false;

  constructor(files: Files) {
    this.files = Object.assign(Object.create(files) as Files, {
      open: (path: string, mode: 'read' | 'write' | 'create') => this.track(files.open(path, mode)),
      lock: async (path: string, loadLevelDb?: () => unknown) => {
        const lock = await files.lock(path, loadLevelDb);
        if (this.ended) await lock.release();
        this.locks.add(lock);
        return lock;
      },
    });
  }

  async end(): Promise<void> {
    this.ended = true;
    for (const file of this.opened) file.close();
    await Promise.all([...this.locks].map((lock) => lock.release()));
  }

  private track(file: OpenFile): OpenFile {
    this.opened.add(file);
    const { close, datasync, read } = file;
    return Object.assign(file, {
      close: () => void (this.opened.delete(file) && close.call(file)),
      datasync: () => this.orNever(datasync.call(file)),
      read: (targets: readonly Buffer[], position: number) => this.orNever(read.call(file, targets, position)),
    });
  }

  private orNever<T>(work: Promise<T>): Promise<T> {
    return work.then(
      (value) => (this.ended ? never<T>() : value),
      (error: unknown) => (this.ended ? never<T>() : Promise.reject(error)),
    );
  }
}
