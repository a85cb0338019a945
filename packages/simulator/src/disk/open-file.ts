import { HostError, type OpenFile, type OpenMode } from '@batonmq/host';
import type { SimProcess } from '../process';
import type { FileNode } from './directory';
import { BAD_PAGE_BYTES, type SimDisk } from './disk';
import { PAGE_BYTES } from './content';
import { UNCACHED_READ_MS } from './page-cache';

// Cached because a global lookup costs about a microsecond inside the Jest sandbox.
const { max } = Math;

/** Schedules the completion of disk operations, in virtual or real time. */
export interface DiskTime {
  now(): number;
  after(delayMs: number, owner: SimProcess | undefined, task: () => void): unknown;
  at(timeMs: number, owner: SimProcess | undefined, task: () => void): unknown;
}

/** The dependencies of a process's file operations. */
export interface DiskUser {
  readonly loop: DiskTime;
  readonly process: SimProcess;
  readonly disk: SimDisk;
  wallMs(): number;
}

/** An open file handle. It stays valid if the file is renamed or deleted. */
export class SimOpenFile implements OpenFile {
  private closed = false;

  constructor(
    readonly path: string,
    private readonly node: FileNode,
    private readonly mode: OpenMode,
    private readonly user: DiskUser,
  ) {}

  bytes(): number {
    this.check('stat');
    return this.node.content.size;
  }

  readSync(target: Buffer, targetStart: number, length: number, position: number): number {
    this.check('read');
    checkRange(target, targetStart, length);
    this.checkReadable(position, length);
    this.blockIfUncached(position, length);
    return this.node.content.read(target, targetStart, length, position);
  }

  async read(targets: readonly Buffer[], position: number): Promise<number> {
    if (!this.user.process.alive) return never();
    this.check('read');
    const { loop, disk } = this.user;
    const length = targets.reduce((sum, target) => sum + target.length, 0);
    const isCached = disk.pageCache?.has(this.node.content, position, length) ?? true;
    await this.wait(loop.now() + (isCached ? disk.delay() : max(disk.delay(), UNCACHED_READ_MS)));
    disk.pageCache?.add(this.node.content, position, length);
    let done = 0;
    for (const target of targets) {
      this.checkReadable(position + done, target.length);
      done += this.node.content.read(target, 0, target.length, position + done);
    }
    return done;
  }

  writeSync(source: Buffer, sourceStart: number, length: number, position: number): void {
    this.checkWritable('write');
    checkRange(source, sourceStart, length);
    const { disk } = this.user;
    const { content, badPage } = this.node;
    if (position <= badPage && position + length >= badPage + BAD_PAGE_BYTES) this.node.badPage = -1;
    if (this.touchesBadPage(position, length)) {
      throw new HostError('FILE_IO', `cannot write ${this.path}: i/o error`, { hint: 'simulated' });
    }
    if (disk.prng.chance(disk.writeBackRate)) content.writeBack(disk.prng);
    const failure = disk.failingWrite(this.path, length);
    const count = failure === undefined ? length : failure.written;
    if (count > 0) this.blockForPartialPages(position, position + count);
    if (count > 0) content.write(source, sourceStart, count, position);
    disk.pageCache?.add(content, position, count);
    this.node.modifiedMs = this.user.wallMs();
    if (failure !== undefined) throw failure.error;
  }

  truncateSync(bytes: number): void {
    this.checkWritable('truncate');
    const failure = this.user.disk.failingWrite(this.path, 1);
    if (failure !== undefined) throw failure.error;
    this.node.content.truncate(bytes);
    if (bytes <= this.node.badPage) this.node.badPage = -1;
    this.node.modifiedMs = this.user.wallMs();
  }

  async datasync(): Promise<void> {
    if (!this.user.process.alive) return never();
    this.check('sync');
    const { loop, disk } = this.user;
    const { node, path } = this;
    const sync = node.content.beginSync();
    node.syncedAtMs = max(node.syncedAtMs, disk.hungUntilMs, loop.now() + disk.delay());
    let done = false;
    // The event has no owner, because the kernel completes the sync even if the process exits.
    loop.at(node.syncedAtMs, undefined, () => {
      done = node.content.completeSync(sync, disk.syncFails(path));
    });
    await this.wait(node.syncedAtMs);
    if (!done) throw syncError(path);
  }

  datasyncSync(): void {
    this.check('sync');
    this.user.process.block(this.user.loop.now(), this.user.disk.slowMs, this.user.disk.hungUntilMs);
    const { content } = this.node;
    const sync = content.beginSync();
    if (!content.completeSync(sync, this.user.disk.syncFails(this.path))) throw syncError(this.path);
  }

  close(): void {
    this.closed = true;
  }

  /** A kernel reads a page before a write changes it, unless the write covers all that the file has of that page. */
  private blockForPartialPages(start: number, end: number): void {
    if (start % PAGE_BYTES !== 0) this.blockIfUncached(start - 1, 1);
    if (end % PAGE_BYTES !== 0 && end < this.node.content.size) this.blockIfUncached(end, 1);
  }

  private blockIfUncached(position: number, length: number): void {
    const { loop, process, disk } = this.user;
    const { pageCache } = disk;
    if (pageCache === undefined) return;
    if (!pageCache.has(this.node.content, position, length)) {
      process.block(loop.now(), UNCACHED_READ_MS);
      pageCache.blockedUntilMs = max(pageCache.blockedUntilMs, loop.now()) + UNCACHED_READ_MS;
      pageCache.unobservedWaitMs += UNCACHED_READ_MS;
      pageCache.onBlockingRead?.(this.path);
    }
    pageCache.add(this.node.content, position, length);
  }

  /** Resolves at a virtual time; never when the process has died by then. */
  private wait(untilMs: number): Promise<void> {
    const { loop, process } = this.user;
    return new Promise((resolve) => loop.at(untilMs, process, resolve));
  }

  private check(what: string): void {
    if (!this.user.process.alive) throw new HostError('FILE_IO', `cannot ${what} ${this.path}: the process is dead`);
    if (this.closed) throw new HostError('FILE_IO', `cannot ${what} ${this.path}: it was closed`);
  }

  private touchesBadPage(position: number, length: number): boolean {
    const { badPage } = this.node;
    return badPage >= 0 && position < badPage + BAD_PAGE_BYTES && position + length > badPage;
  }

  private checkReadable(position: number, length: number): void {
    if (this.touchesBadPage(position, length)) {
      throw new HostError('FILE_UNREADABLE', `cannot read ${this.path}: i/o error`, { hint: 'simulated' });
    }
  }

  private checkWritable(what: string): void {
    this.check(what);
    if (this.mode === 'read') throw new HostError('FILE_IO', `cannot ${what} ${this.path}: it was opened for reading`);
  }
}

/** Asynchronous operations of a terminated process never settle. */
function never<T>(): Promise<T> {
  return new Promise(() => {});
}

export function syncError(path: string): HostError {
  return new HostError('FILE_IO', `cannot sync ${path}: i/o error`, { hint: 'simulated' });
}

function checkRange(buffer: Buffer, start: number, length: number): void {
  if (start < 0 || length < 0 || start + length > buffer.length) {
    throw new RangeError(`bytes ${start}..${start + length} of a buffer of ${buffer.length}`);
  }
}
