import type { Files, OpenFile } from '@batonmq/host';

/** The same files, with `wrap` applied to each handle that is opened. */
export function wrapFiles(files: Files, wrap: (file: OpenFile) => OpenFile): Files {
  return {
    hasWindowsNames: files.hasWindowsNames,
    open: (path, mode) => wrap(files.open(path, mode)),
    readAll: (path) => files.readAll(path),
    stat: (path) => files.stat(path),
    list: (path) => files.list(path),
    makeDirs: (path) => files.makeDirs(path),
    checkWritable: (path) => files.checkWritable?.(path),
    remove: (path) => files.remove(path),
    removeTree: (path) => files.removeTree(path),
    rename: (from, to) => files.rename(from, to),
    setModified: (path, modifiedMs) => files.setModified(path, modifiedMs),
    syncDir: (path) => files.syncDir(path),
    syncDirs: (paths) => files.syncDirs(paths),
    replace: (path, content, options) => files.replace(path, content, options),
    stage: (path, content, options) => files.stage(path, content, options),
    lock: (path, loadLevelDb) => files.lock(path, loadLevelDb),
    diskUsage: (path) => files.diskUsage(path),
  };
}

/** Passes every call on to another handle. Subclasses override the calls that they change. */
export class WrappedFile implements OpenFile {
  readonly path: string;

  constructor(protected readonly file: OpenFile) {
    this.path = file.path;
  }

  readSync(target: Buffer, targetStart: number, length: number, position: number): number {
    return this.file.readSync(target, targetStart, length, position);
  }

  read(targets: readonly Buffer[], position: number): Promise<number> {
    return this.file.read(targets, position);
  }

  writeSync(source: Buffer, sourceStart: number, length: number, position: number): void {
    this.file.writeSync(source, sourceStart, length, position);
  }

  bytes(): number {
    return this.file.bytes();
  }

  truncateSync(bytes: number): void {
    this.file.truncateSync(bytes);
  }

  datasync(): Promise<void> {
    return this.file.datasync();
  }

  datasyncSync(): void {
    this.file.datasyncSync();
  }

  close(): void {
    this.file.close();
  }
}
