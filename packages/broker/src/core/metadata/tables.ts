import { errorFields, type Cancel, type Host } from '@batonmq/host';
import { SharedTask } from '@batonmq/host/internals';
import type { JsonContent } from '@batonmq/remoting/internals';
import { checkpointOffline, isForeign } from './offline-checkpoint';
import type { Fingerprint } from './journal-lines';
import { joined, patched, type Patch } from './patch';
import { SealedFile } from './sealed-file';
import { TableJournal, type Journaled } from './table-journal';

/** A checkpoint starts when the journal exceeds both this size and the total size of the JSON files. */
const MIN_CHECKPOINT_BYTES = 64 * 1024;
/** Operators copy the files with these tables from a running broker, so a change of one starts a checkpoint soon. */
const COPIED_TABLES = ['topicConfigTable', 'subscriptionGroupTable'];
const REFRESH_MS = 2000;
/** Larger files wait longer, which keeps the cost of rewriting them at a few percent of one core. */
const REFRESH_BYTES_PER_MS = 1000;

/** Something that must be durable before the changes that follow it are journaled. */
export interface Prerequisite {
  readonly isSaved: boolean;
  /** Resolves when the present state is durable. @throws HostError */
  flush(): Promise<void>;
}

/** Patches by file name. */
type Changes = Record<string, Record<string, unknown>>;

/** Persistent storage for one table. */
export interface TableFile {
  /** Adds a source of top-level fields for checkpoints. */
  holds(content: () => JsonContent): void;
  /**
   * @returns undefined if nothing is stored
   * @throws BrokerError METADATA_UNREADABLE
   */
  read(): Record<string, unknown> | undefined;
  /**
   * Journals a change. It survives a power loss once {@link Tables.synced} resolves, and a process crash on return,
   * unless it waits for a {@link Prerequisite}.
   * @throws HostError
   */
  change(patch: Patch): void;
}

/**
 * Stores large metadata tables as RocketMQ's JSON files plus a journal of later changes. The files alone are complete
 * after a clean stop or `checkpointOffline`.
 */
export class Tables {
  readonly prerequisites: Prerequisite[] = [];
  private readonly journal: TableJournal;
  private readonly files = new Map<string, { readonly json: SealedFile; readonly content: () => JsonContent }>();
  private readonly fingerprints: Record<string, Fingerprint> = {};
  /** The journal contents from earlier runs, kept until the tables are loaded. */
  private left = new Map<string, Journaled>();
  /** Parsed files, kept until the tables are loaded. */
  private readonly loaded = new Map<string, Record<string, unknown> | undefined>();
  private readonly jsonFiles = new Map<string, SealedFile>();
  /** The patches collected by {@link atomically}. */
  private batch: Changes | undefined;
  /** The changes that wait for the flush of the prerequisites that is in progress, and those that wait for the next. */
  private releasing: Changes | undefined;
  private held: Changes | undefined;
  private readonly release = new SharedTask(() => this.journalHeld());
  private cancelRefresh: Cancel | undefined;
  private isStopping = false;
  private isStarted = false;
  private filesBytes = 0;
  private checkpointing: Promise<void> | undefined;
  /** The number of failed journal flushes, and its value when the last successful checkpoint started. */
  private syncFailures = 0;
  private repairedFailures = 0;

  constructor(
    private readonly host: Pick<Host, 'files' | 'checksums' | 'timers' | 'log'>,
    readonly directory: string,
  ) {
    this.journal = new TableJournal(host, directory);
  }

  file(name: string): TableFile {
    const json = this.jsonFiles.getOrInsertComputed(name, () => new SealedFile(this.host, this.pathOf(name)));
    return {
      holds: (content) => {
        const others = this.files.get(name)?.content;
        this.files.set(name, { json, content: () => ({ ...others?.(), ...content() }) });
      },
      read: () => {
        if (!this.loaded.has(name)) {
          const journaled = this.left.get(name);
          this.loaded.set(name, journaled === undefined ? json.read() : patched(json.read(), journaled.changes));
        }
        return this.loaded.get(name);
      },
      change: (patch) => {
        if (this.batch === undefined) this.append({ [name]: patch });
        else this.batch[name] = joined(this.batch[name], patch);
      },
    };
  }

  /**
   * Journals all changes that `work` makes as one entry.
   * @throws HostError; nothing is journaled then
   */
  atomically(work: () => void): void {
    const batch = {};
    this.batch = batch;
    try {
      work();
    } finally {
      this.batch = undefined;
    }
    if (Object.keys(batch).length > 0) this.append(batch);
  }

  /**
   * Fails as `open` would, but changes nothing.
   * @param isRecoverable whether a file is gone, and its table will be recovered in another way
   * @throws HostError; BrokerError METADATA_UNREADABLE
   */
  check(lastUser: Parameters<SealedFile['check']>[0], isRecoverable: (name: string) => boolean): void {
    this.host.files.checkWritable?.(this.directory);
    for (const [name, { json }] of this.files) if (!isRecoverable(name)) json.check(lastUser);
  }

  /**
   * Verifies the files and reads the journal. Call with the store lock held, before loading the tables.
   * @throws HostError; BrokerError METADATA_UNREADABLE
   */
  open(): void {
    const { host, directory } = this;
    host.files.makeDirs(directory);
    host.files.checkWritable?.(directory);
    this.left = this.journal.read();
    const isOwn = ([name, one]: [string, Journaled]): boolean => {
      const json = this.files.get(name)?.json;
      return json !== undefined && !isForeign(json, one);
    };
    if (![...this.left].every(isOwn)) {
      const files = checkpointOffline(host, directory, this.jsonFiles);
      host.log.warn({ directory, files }, 'metadata files were changed externally; merged missing journal entries');
      this.left.clear();
    }
    for (const [name, { json }] of this.files) {
      this.fingerprints[name] = json.verify();
      this.filesBytes += host.files.stat(this.pathOf(name))?.bytes ?? 0;
    }
  }

  /** Call after loading the tables. Checkpoints a leftover journal in the background. */
  start(): void {
    this.isStarted = true;
    const wasLeft = this.left.size > 0;
    this.left.clear();
    this.loaded.clear();
    if (wasLeft) this.checkpointInBackground();
  }

  /**
   * Resolves when all changes so far are flushed.
   * @throws HostError if both the flush and a checkpoint fail
   */
  async synced(): Promise<void> {
    if (this.isHolding) await this.release.run();
    if (this.syncFailures === this.repairedFailures) {
      try {
        return await this.journal.synced();
      } catch (error) {
        this.syncFailures += 1;
        this.host.log.error({ ...errorFields(error) }, 'failed to flush metadata journal; writing a checkpoint');
      }
    }
    await this.checkpoint();
  }

  /**
   * Rewrites all JSON files in chunks. Concurrent changes go to a new journal segment.
   * @throws HostError
   */
  checkpoint(): Promise<void> {
    this.checkpointing ??= this.writeAll().finally(() => {
      this.checkpointing = undefined;
    });
    return this.checkpointing;
  }

  /** Writes a final checkpoint and deletes the journal. */
  async stop(): Promise<void> {
    // After a failed start, the tables in memory are incomplete, and the journal may belong to another process.
    if (!this.isStarted) return;
    this.isStopping = true;
    this.cancelRefresh?.();
    await this.checkpointing?.catch(() => {});
    if (this.journal.segments().length === 0 && !this.isHolding) return;
    try {
      await this.checkpoint();
      await this.journal.end();
    } catch (error) {
      this.host.log.error({ ...errorFields(error) }, 'failed to checkpoint metadata at shutdown; keeping the journal');
    }
  }

  private get isHolding(): boolean {
    return this.held !== undefined || this.releasing !== undefined;
  }

  private append(changes: Changes): void {
    if (!this.isHolding && this.prerequisites.every(({ isSaved }) => isSaved)) this.write(changes);
    else this.held = merged(this.held, changes);
    void this.synced().catch(() => {});
  }

  /** After a failure the changes stay held, and the next `synced` tries again. */
  private async journalHeld(): Promise<void> {
    if (!this.isHolding) return;
    const changes = merged(this.releasing, this.held);
    this.releasing = changes;
    this.held = undefined;
    await Promise.all(this.prerequisites.map((one) => one.flush()));
    this.write(changes);
    this.releasing = undefined;
  }

  private write(changes: Changes): void {
    const { journal } = this;
    if (!journal.isOpen) journal.begin({ files: this.fingerprints });
    journal.append({ changes });
    if (Object.values(changes).some((patch) => COPIED_TABLES.some((table) => table in patch))) this.refreshSoon();
    if (this.checkpointing === undefined && journal.bytes > Math.max(MIN_CHECKPOINT_BYTES, this.filesBytes)) {
      this.checkpointInBackground();
    }
  }

  private refreshSoon(): void {
    if (this.isStopping) return;
    this.cancelRefresh ??= this.host.timers.after(Math.max(REFRESH_MS, this.filesBytes / REFRESH_BYTES_PER_MS), () => {
      this.cancelRefresh = undefined;
      // A checkpoint in progress may have passed the changed rows.
      if (this.checkpointing === undefined) this.checkpointInBackground();
      else this.refreshSoon();
    });
  }

  private checkpointInBackground(): void {
    this.checkpoint().catch((error: unknown) => {
      this.host.log.warn({ ...errorFields(error) }, 'failed to checkpoint metadata; keeping the journal');
    });
  }

  private async writeAll(): Promise<void> {
    const { journal, host, fingerprints, syncFailures } = this;
    const part = journal.begin({ files: fingerprints });
    let bytes = 0;
    for (const [name, { json, content }] of this.files) {
      const whole = await json.stage(host, content());
      fingerprints[name] = whole.fingerprint;
      bytes += whole.bytes;
    }
    // The files were written from memory, so they include the held changes.
    if (this.isHolding) await this.release.run();
    // Journal the fingerprints before the rename, or a crash would make the new files look externally changed.
    journal.append({ files: fingerprints });
    await journal.synced();
    for (const [name, { json }] of this.files) await json.seal(fingerprints[name] as Fingerprint);
    for (const [name, { json }] of this.files) json.install(fingerprints[name] as Fingerprint);
    await host.files.syncDirs([this.directory]);
    for (const { json } of this.files.values()) json.settle();
    await journal.removeBefore(part);
    this.filesBytes = bytes;
    this.repairedFailures = syncFailures;
  }

  private pathOf(name: string): string {
    return `${this.directory}/${name}`;
  }
}

/** Merges `later` into `earlier`, in place. */
function merged(earlier: Changes = {}, later: Changes = {}): Changes {
  for (const [name, patch] of Object.entries(later)) earlier[name] = joined(earlier[name], patch);
  return earlier;
}
