import { errorFields, type Host } from '@batonmq/host';
import { CheckedFile, parentDirectory } from '@batonmq/host/internals';
import type { RoleAssignment } from '../core/role-machine';
import { OncePerMinute } from '../replication/once-per-minute';

/**
 * The last role assignment that this replica received. With it, a restarted slave finds its master while no controller
 * is reachable.
 *
 * An election relies on a replica's report that it has stopped acknowledging earlier masters. That must still hold
 * after a restart, so the replica reports an epoch only once this file durably names no earlier master. A missing or
 * torn file names none, which is always safe.
 */
export class AssignmentFile {
  private durable = 0;
  private writing: Promise<void> = Promise.resolve();
  private saved = '';
  private readonly file: CheckedFile<RoleAssignment>;
  private readonly logLimiter: OncePerMinute;

  constructor(
    private readonly host: Pick<Host, 'files' | 'checksums' | 'clock' | 'log'>,
    private readonly path: string,
  ) {
    this.file = new CheckedFile(host, path, 'assignment');
    this.logLimiter = new OncePerMinute(host.clock);
  }

  /** The highest epoch that this process has saved. */
  get durableEpoch(): number {
    return this.durable;
  }

  /** The saved assignment; undefined if there is none, it names no master, or the file is damaged or unreadable. */
  read(): RoleAssignment | undefined {
    try {
      const saved = this.file.read();
      return typeof saved === 'string' || saved.masterId === undefined || !saved.masterAddress ? undefined : saved;
    } catch (error) {
      this.host.log.warn({ path: this.path, ...errorFields(error) }, 'cannot read the last role assignment');
      return undefined;
    }
  }

  /**
   * Saves assignments in the order of the calls. Never rejects; after a failure, call it again.
   * @returns whether `durableEpoch` has grown
   */
  save({ epoch, masterId, masterAddress }: RoleAssignment): Promise<boolean> {
    const line = `${epoch} ${masterId} ${masterAddress}`;
    const done = this.writing.then(async () => {
      if (line === this.saved || epoch < this.durable) return false;
      // On a full disk, removing the file is the only write that may succeed.
      await this.write({ epoch, masterId, masterAddress }).catch(() => this.remove());
      const hasGrown = epoch > this.durable;
      this.saved = line;
      this.durable = epoch;
      return hasGrown;
    });
    const settled = done.catch((error: unknown) => {
      if (this.logLimiter.due('save')) {
        this.host.log.warn(
          { path: this.path, ...errorFields(error) },
          'cannot save the role assignment; elections cannot count this replica',
        );
      }
      return false;
    });
    this.writing = settled.then(() => {});
    return settled;
  }

  /** Resolves when no write is in progress. */
  whenIdle(): Promise<void> {
    return this.writing;
  }

  private async write(assignment: RoleAssignment): Promise<void> {
    const { files } = this.host;
    const isNew = files.stat(this.path) === undefined;
    // `overwrite` creates the file before it returns, so the two syncs can overlap.
    await Promise.all([
      this.file.overwrite(assignment),
      isNew ? files.syncDirs([parentDirectory(this.path)]) : undefined,
    ]);
  }

  private async remove(): Promise<void> {
    this.host.files.remove(this.path);
    await this.host.files.syncDirs([parentDirectory(this.path)]);
  }
}
