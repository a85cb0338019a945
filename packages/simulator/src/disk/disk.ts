import { HostError, type FileLock } from '@batonmq/host';
import type { Prng } from '../prng';
import type { ProcessResource, SimProcess } from '../process';
import { DirectoryNode, FileNode, Tree } from './directory';
import type { PageCache } from './page-cache';

/** The latency of a simulated disk. */
export interface DiskSpeed {
  /** Latency of a datasync or asynchronous read, uniformly distributed between `minMs` and `maxMs`. */
  minMs: number;
  maxMs: number;
}

type PathFilter = (path: string) => boolean;
/** Granularity of a partial write. */
const WORD_BYTES = 8;
export const BAD_PAGE_BYTES = 4096;
const ALL_PATHS: PathFilter = () => true;

/** A simulated disk that persists across process restarts. Injected faults last until `heal`. */
export class SimDisk {
  readonly tree = new Tree();
  readonly locks = new Map<FileNode, SimProcess>();
  speed: DiskSpeed = { minMs: 0.05, maxMs: 0.5 };
  /** Small enough that a broker's limits apply by their percentages, and large enough for log files of 1 GiB. */
  capacityBytes = 2 ** 35;
  /** The space that other programs use. It changes the reported usage, but makes no write fail. */
  foreignBytes = 0;
  /** If false, no file can be created, while the existing ones can still be written. */
  hasFreeInodes = true;
  /** Set it to limit the page cache. By default every file is cached, and synchronous reads take no time. */
  pageCache: PageCache | undefined;
  /** Probability that a write triggers background writeback of dirty pages. */
  writeBackRate = 1 / 64;
  private writeFault: { code: 'DISK_FULL' | 'FILE_IO'; matchesPath: PathFilter } | undefined;
  private syncFault: PathFilter | undefined;
  /** The latency that `slow` has added. @internal */
  slowMs = 0;
  /** See `hangSyncs`. @internal */
  hungUntilMs = 0;

  constructor(readonly prng: Prng) {}

  /** Makes writes fail after a random prefix of their bytes. The optional filter selects files by path. */
  failWrites(code: 'DISK_FULL' | 'FILE_IO', matchesPath: PathFilter = ALL_PATHS): void {
    this.writeFault = { code, matchesPath };
  }

  /** Makes syncs fail. The affected data is not persisted even if a later sync succeeds. */
  failSyncs(matchesPath: PathFilter = ALL_PATHS): void {
    this.syncFault = matchesPath;
  }

  /**
   * Makes the 4 KiB page at a position of a file unreadable until all of it is overwritten. `heal` does not undo it.
   */
  breakSector(path: string, position: number): void {
    const node = this.tree.find(path);
    if (node instanceof FileNode) node.badPage = position - (position % BAD_PAGE_BYTES);
  }

  /** Adds latency to syncs and asynchronous reads. A blocking sync stalls its process for that long. */
  slow(ms: number): void {
    this.slowMs = ms;
  }

  /**
   * Lets no sync finish before the virtual time `untilMs`, as on a stalled network volume. Reads and writes still reach
   * the page cache. `heal` does not end it.
   */
  hangSyncs(untilMs: number): void {
    this.hungUntilMs = untilMs;
  }

  /** Removes the injected write faults, sync faults and latency. */
  heal(): void {
    this.writeFault = undefined;
    this.syncFault = undefined;
    this.slowMs = 0;
  }

  /** Bytes allocated to files. */
  usedBytes(): number {
    return sizeOf(this.tree.root);
  }

  /** Samples the latency of one operation, in milliseconds. */
  delay(): number {
    return this.slowMs + this.prng.between(this.speed.minMs, this.speed.maxMs);
  }

  /** @returns the error and the number of bytes written before it; undefined if the write succeeds */
  failingWrite(path: string, length: number): { error: HostError; written: number } | undefined {
    const fault = this.writeFault;
    if (fault === undefined || !fault.matchesPath(path)) return undefined;
    const text = fault.code === 'DISK_FULL' ? 'no space left' : 'i/o error';
    const error = new HostError(fault.code, `cannot write ${path}: ${text}`, { hint: 'simulated' });
    const written = this.prng.int(length);
    return { error, written: written - (written % WORD_BYTES) };
  }

  /** Whether an injected fault makes a sync of this path fail. */
  syncFails(path: string): boolean {
    return this.syncFault?.(path) === true;
  }

  /** Locks a file until it is released or the process exits. @returns undefined if it is already locked */
  lock(node: FileNode, process: SimProcess): FileLock | undefined {
    if (this.locks.has(node)) return undefined;
    this.locks.set(node, process);
    const release = (): void => {
      if (this.locks.get(node) === process) this.locks.delete(node);
      process.resources.delete(resource);
    };
    const resource: ProcessResource = { processDied: release };
    process.resources.add(resource);
    return { release: async () => release() };
  }

  /** Simulates a power loss: releases all locks, and randomly keeps or loses unsynced changes. */
  crash(): void {
    this.locks.clear();
    this.pageCache?.evictAll();
    this.tree.crash(this.prng);
  }
}

function sizeOf(directory: DirectoryNode): number {
  let bytes = 0;
  for (const node of directory.entries.values()) {
    bytes += node instanceof DirectoryNode ? sizeOf(node) : node.content.storedBytes;
  }
  return bytes;
}
