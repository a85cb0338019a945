import { codeOf, textOf, type Files, type Host, type OpenFile, type FileLock } from '@batonmq/host';
import { StoreError } from '../errors';
import { requireKnownFormat } from './store-format';
import { lockStore } from './lock-store';
import { WrittenMark } from './written-mark';

/** Our content of `lock`. A Java broker overwrites it with `lock` at every start (DefaultMessageStore.start). */
const OURS = Buffer.from('BTMQ');
const JAVAS = Buffer.from('lock');
/** `OURS` is followed by the values of these keys, as an u32 each. */
const SIZE_KEYS = ['mappedFileSizeCommitLog', 'mappedFileSizeConsumeQueue', 'mapperFileSizeBatchConsumeQueue'] as const;
const SIZE_BYTES = 4;
const sizePosition = (index: number): number => OURS.length + index * SIZE_BYTES;
const CONTENT_BYTES = sizePosition(SIZE_KEYS.length);

/** The sizes in bytes of the store's files, by the keys that set them. */
export type FileSizes = Readonly<Record<(typeof SIZE_KEYS)[number], number>>;

/** Like `MessageStore.wasOurs`, for offline tools. Reading `lock` would release a lock that this process has on it. */
export function wasLastUsedByUs(files: Files, root: string): boolean {
  return files.readAll(`${root}/lock`)?.subarray(0, OURS.length).equals(OURS) === true;
}

/** Like `MessageStore.wasJavas`; see `wasLastUsedByUs`. */
export function wasLastUsedByJava(files: Files, root: string): boolean {
  return files.readAll(`${root}/lock`)?.subarray(0, JAVAS.length).equals(JAVAS) === true;
}

/**
 * Manages the `lock` file (exclusive access, last user, file sizes) and the `abort` file (unclean shutdown detection).
 */
export class DirectoryLock {
  /** Whether the last broker that ran on this directory was BatonMQ. Known after `take`. */
  wasOurs = false;
  /** Whether it was a Java broker. Neither is true of a new store, or if `lock` is missing or damaged. */
  wasJavas = false;
  /** Like `wasJavas`, but also true if BatonMQ has never run here: a store may be copied without its `lock`. */
  isInherited = false;
  /** The sizes that the last broker ran with, if it was BatonMQ. */
  formerFileSizes: FileSizes | undefined;
  private readonly abortPath: string;
  private lock: FileLock | undefined;
  /** Stays open, because closing any descriptor of a file drops the process's lock on it. */
  private lockFile: OpenFile | undefined;
  private lostTail = false;
  private readonly mark: WrittenMark;

  /** @param flushDiskType stored in `abort`, so the next start knows whether acknowledged data was synced */
  constructor(
    private readonly host: Pick<Host, 'files' | 'machine' | 'checksums'>,
    private readonly root: string,
    private readonly flushDiskType: string,
  ) {
    this.abortPath = `${root}/abort`;
    this.mark = new WrittenMark(host, this.abortPath);
  }

  /**
   * Acquires the lock; does nothing if this instance already holds it.
   * @throws StoreError STORE_LOCKED, FORMAT_UNKNOWN; HostError
   */
  async take(): Promise<void> {
    if (this.lock !== undefined) return;
    const { files } = this.host;
    const format = requireKnownFormat(files, this.root);
    files.makeDirs(this.root);
    const path = `${this.root}/lock`;
    try {
      this.lock = await lockStore(files, path);
    } catch (cause) {
      if (codeOf(cause) !== 'FILE_LOCKED') throw cause;
      throw new StoreError('STORE_LOCKED', textOf(cause), { cause });
    }
    const content = Buffer.alloc(CONTENT_BYTES);
    this.lockFile = files.open(path, 'create');
    this.lockFile.readSync(content, 0, content.length, 0);
    const head = content.subarray(0, OURS.length);
    this.wasOurs = head.equals(OURS);
    this.wasJavas = head.equals(JAVAS);
    this.isInherited = this.wasJavas || (!this.wasOurs && format === 0);
    const sizes = SIZE_KEYS.map((key, index) => [key, content.readUInt32BE(sizePosition(index))]);
    this.formerFileSizes = this.wasOurs ? (Object.fromEntries(sizes) as FileSizes) : undefined;
  }

  /** Call when nothing remains that a Java broker could have made stale. @throws HostError */
  markOurs(sizes: FileSizes): void {
    if (SIZE_KEYS.every((key) => this.formerFileSizes?.[key] === sizes[key])) return;
    const content = Buffer.concat([OURS], CONTENT_BYTES);
    for (const [index, key] of SIZE_KEYS.entries()) content.writeUInt32BE(sizes[key], sizePosition(index));
    this.lockFile?.writeSync(content, 0, content.length, 0);
    this.lockFile?.datasyncSync();
    this.host.files.syncDir(this.root);
  }

  get wasCleanShutdown(): boolean {
    return this.host.files.stat(this.abortPath) === undefined;
  }

  /** Whether `markRunning` will find a valid `writtenTo`. Changes nothing. @throws HostError */
  get hasWrittenMark(): boolean {
    const mark = new WrittenMark(this.host, this.abortPath);
    mark.take(this.host.files.readAll(this.abortPath)?.toString('latin1'));
    return mark.offset >= 0;
  }

  /**
   * Whether acknowledged data may be lost: after an unclean shutdown without SYNC_FLUSH the boot id changed or is
   * unknown, or recovery found corruption. Persists across restarts until `clearLostTail`.
   */
  get unsyncedTailLost(): boolean {
    return this.lostTail;
  }

  /** Writes the `abort` file, so that the next start can detect an unclean shutdown. */
  markRunning(): void {
    const { files, machine } = this.host;
    const text = files.readAll(this.abortPath)?.toString('latin1');
    const former = text?.split('\n');
    const [, bootId = '', flushDiskType = ''] = former ?? [];
    this.mark.take(text);
    const sameBoot = bootId !== '' && bootId === machine.bootId;
    this.lostTail = former !== undefined && !sameBoot && flushDiskType !== 'SYNC_FLUSH';
    if (this.lostTail) this.writeAbort(bootId, flushDiskType);
    else this.writeAbort(machine.bootId ?? '', this.flushDiskType);
  }

  /** Called before recovery truncates data that was once valid. */
  markLostTail(): void {
    if (this.lostTail) return;
    this.lostTail = true;
    this.writeAbort('', '');
  }

  /**
   * Clears the lost-tail flag once the log is known to be complete again. The broker may be serving, so the file is
   * overwritten in place and synced in the background. If that is lost or torn, the flag is merely set again.
   */
  clearLostTail(): void {
    if (!this.lostTail) return;
    this.lostTail = false;
    const file = this.host.files.open(this.abortPath, 'create');
    try {
      const bytes = Buffer.from(this.abortText(this.host.machine.bootId ?? '', this.flushDiskType));
      file.writeSync(bytes, 0, bytes.length, 0);
      file.truncateSync(bytes.length);
      file.datasync().catch(() => {});
    } finally {
      file.close();
    }
  }

  private writeAbort(bootId: string, flushDiskType: string): void {
    this.host.files.replace(this.abortPath, this.abortText(bootId, flushDiskType));
  }

  /** The Java broker writes its pid and only checks that the file exists, so extra lines are compatible. */
  private abortText(bootId: string, flushDiskType: string): string {
    const head = `${this.host.machine.pid}\n${bootId}\n${flushDiskType}\n`;
    return head + this.mark.follow(head);
  }

  /** Log offset up to which queues and index are written, synced or not; -1 if unknown. */
  get writtenTo(): number {
    return this.mark.offset;
  }

  /** Sets `writtenTo`. The value survives a process crash but not a reboot. @throws HostError */
  setWrittenMark(offset: number): void {
    this.mark.write(offset);
  }

  /**
   * Removes `abort` after everything is synced.
   * @param keepLostTailFlag keep the file if a lost tail has not been reported yet
   */
  markClean(keepLostTailFlag: boolean): void {
    this.mark.close();
    if (this.lostTail && keepLostTailFlag) return;
    this.host.files.remove(this.abortPath);
  }

  async release(): Promise<void> {
    this.mark.close();
    this.lockFile?.close();
    this.lockFile = undefined;
    await this.lock?.release();
    this.lock = undefined;
  }
}
