import type { Files, Host, OpenFile, Timers } from '@batonmq/host';
import { World } from '@batonmq/simulator';
import { WrappedFile, wrapFiles } from '../src/wrapped-files';

/** The virtual time that each sync takes. */
export const SYNC_MS = 1;
/** Long enough for any operation that is not held, and shorter than the intervals of a store's periodic tasks. */
const SETTLE_MS = 200;

/** A simulated machine on which a test can watch, delay and lose what is written. */
export class ObservedMachine {
  readonly world = new World({ seed: 1 });
  readonly machine = this.world.machine('broker');
  readonly disk = this.machine.disk;
  /** The changes by the current process: `write`, `truncate`, `remove` or `synced`, and a path. */
  events: string[] = [];
  readonly openFiles = new Set<OpenFile>();
  readonly periodicTasks = new Set<() => void>();
  host!: Host;
  private held: { readonly path: string; readonly released: Promise<void> } | undefined;

  constructor() {
    this.disk.speed = { minMs: SYNC_MS, maxMs: SYNC_MS };
    this.disk.writeBackRate = 0;
    this.kill();
  }

  get files(): Files {
    return this.host.files;
  }

  /** Replaces the process by a new one. The page cache survives. */
  kill(): void {
    const host = this.machine.boot();
    this.host = { ...host, files: this.observeFiles(host.files), timers: this.observeTimers(host.timers) };
    this.events = [];
    this.openFiles.clear();
    this.periodicTasks.clear();
    this.held = undefined;
  }

  /** Reboots, and loses everything that is not synced. */
  losePower(): void {
    // The disk's first random choice for each file is that nothing survives.
    const choice = jest.spyOn(this.disk.prng, 'int').mockReturnValue(0);
    this.machine.crash();
    choice.mockRestore();
    this.kill();
  }

  /** Lets virtual time pass. */
  async pass(ms = SETTLE_MS): Promise<void> {
    await this.world.run(ms);
  }

  /** Runs the machine until the promise has settled, and no further. */
  settles(promise: Promise<unknown> | undefined): Promise<boolean> {
    let isSettled = false;
    void Promise.allSettled([promise]).then(() => {
      isSettled = true;
    });
    return this.world.run(SETTLE_MS, () => isSettled);
  }

  /** Like `settles`, for a promise that must settle. */
  async finish<T>(promise: Promise<T>): Promise<T> {
    if (!(await this.settles(promise))) throw new Error('the operation hangs');
    return promise;
  }

  /** Delays the asynchronous syncs of a file or directory. @returns a function that lets them proceed */
  holdSyncs(path: string): () => void {
    let release!: () => void;
    const released = new Promise<void>((resolve) => {
      release = resolve;
    });
    this.held = { path, released };
    return release;
  }

  /** Changes a file durably, as a faulty disk or another program does. */
  overwrite(path: string, position: number, bytes: Buffer): void {
    const file = this.files.open(path, 'write');
    file.writeSync(bytes, 0, bytes.length, position);
    file.datasyncSync();
    file.close();
  }

  /** Sets the disk usage that the current process measures. */
  useDisk(percent: () => number): void {
    this.files.diskUsage = () => ({ totalBytes: 100, usedBytes: percent(), availableBytes: 100 - percent() });
  }

  exists(path: string): boolean {
    return this.files.stat(path) !== undefined;
  }

  private async sync(paths: string[], run: () => Promise<void>): Promise<void> {
    if (this.held !== undefined && paths.includes(this.held.path)) await this.held.released;
    await run();
    this.events.push(...paths.map((path) => `synced ${path}`));
  }

  private observeFiles(files: Files): Files {
    return {
      ...wrapFiles(files, (file) => this.observeFile(file)),
      remove: (path) => {
        files.remove(path);
        this.events.push(`remove ${path}`);
      },
      syncDir: (path) => {
        files.syncDir(path);
        this.events.push(`synced ${path}`);
      },
      syncDirs: ([...paths]) => this.sync(paths, () => files.syncDirs(paths)),
    };
  }

  private observeFile(file: OpenFile): OpenFile {
    const observed = new WrappedFile(file);
    observed.datasync = () => this.sync([file.path], () => file.datasync());
    observed.writeSync = (...args) => {
      file.writeSync(...args);
      this.events.push(`write ${file.path}`);
    };
    observed.truncateSync = (bytes) => {
      file.truncateSync(bytes);
      this.events.push(`truncate ${file.path}`);
    };
    observed.close = () => {
      file.close();
      this.openFiles.delete(file);
    };
    this.openFiles.add(file);
    return observed;
  }

  private observeTimers(timers: Timers): Timers {
    const every: Timers['every'] = (...args) => {
      const cancel = timers.every(...args);
      this.periodicTasks.add(cancel);
      return () => {
        cancel();
        this.periodicTasks.delete(cancel);
      };
    };
    return { ...timers, every };
  }
}
