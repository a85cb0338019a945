import { type Host, type OpenFile } from '@batonmq/host';
import { SyncQueue, type SyncSteps } from '@batonmq/host/internals';
import { LineChain, type JournalEntry, type Fingerprint } from './journal-lines';
import { joined } from './patch';

const NAME = /^tables-(\d+)\.journal(\.bak)?$/;

/** The journal's contents for one file. */
export interface Journaled {
  /** All patches, merged in order. */
  readonly changes: Record<string, unknown>;
  /** Fingerprints of the file versions that the patches apply to. */
  readonly fingerprints: Set<Fingerprint>;
}

/**
 * Write-ahead journal of metadata changes, in segments named `config/tables-<n>.journal`. An entry survives a process
 * crash once `append` returns, and a power loss once `synced` resolves. Each process starts a new segment. Each
 * segment has an equal copy in `.bak`, because a damaged line cannot be told from a torn one.
 */
export class TableJournal {
  private segment: { readonly files: readonly OpenFile[]; readonly lines: LineChain } | undefined;
  private length = 0;
  /** Checksum of the last line across all segments. */
  private last = 0;
  /** The numbers of appended and of flushed lines. */
  private appended = 0;
  private safe = 0;
  /** Segments with unflushed lines. */
  private unsynced = new Set<OpenFile>();
  /** The directory entries of the newest segment are not durable yet. */
  private isDirectoryUnsynced = false;
  private syncing: Promise<void> | undefined;

  constructor(
    private readonly host: Pick<Host, 'files' | 'checksums'>,
    private readonly directory: string,
  ) {}

  get isOpen(): boolean {
    return this.segment !== undefined;
  }

  /** Size of the active segment. */
  get bytes(): number {
    return this.length;
  }

  get isSynced(): boolean {
    return this.safe === this.appended;
  }

  /** Segment numbers, oldest first. */
  segments(): number[] {
    const numbers = this.host.files.list(this.directory).map((name) => Number(NAME.exec(name)?.[1]));
    return [...new Set(numbers)].filter((number) => !Number.isNaN(number)).sort((one, other) => one - other);
  }

  /**
   * Reads the journal, grouped by file name. Also flushes it, because later entries depend on it.
   * @throws HostError
   */
  read(): Map<string, Journaled> {
    const found = new Map<string, Journaled>();
    const of = (name: string): Journaled =>
      found.getOrInsertComputed(name, () => ({ changes: joined(undefined, {}), fingerprints: new Set() }));
    for (const entry of this.entries()) {
      for (const [name, fingerprint] of Object.entries(entry.files ?? {})) of(name).fingerprints.add(fingerprint);
      for (const [name, patch] of Object.entries(entry.changes ?? {})) joined(of(name).changes, patch);
    }
    if (found.size > 0) this.host.files.syncDir(this.directory);
    return found;
  }

  /** Returns the entries of all valid segments. */
  private entries(): JournalEntry[] {
    let counted: JournalEntry[] = [];
    this.last = 0;
    for (const number of this.segments()) {
      const { entries, last } = this.pathsOf(number)
        .map((path) => this.readCopy(path))
        .reduce((one, other) => (other.entries.length > one.entries.length ? other : one));
      const [head] = entries;
      if (entries.some((entry) => entry.whole)) counted = [];
      else if (head === undefined || (counted.length > 0 && head.after !== this.last)) continue;
      for (const entry of entries) counted.push(entry);
      this.last = last;
    }
    return counted;
  }

  private readCopy(path: string): { readonly entries: JournalEntry[]; readonly last: number } {
    const { files, checksums } = this.host;
    const lines = new LineChain(checksums);
    const bytes = files.readAll(path);
    if (bytes === undefined) return { entries: [], last: 0 };
    const file = files.open(path, 'write');
    file.datasyncSync();
    file.close();
    return { entries: [...lines.decode(bytes)], last: lines.last };
  }

  /** Starts a new segment and returns its number. Earlier segments can be removed after a checkpoint. */
  begin(head: JournalEntry): number {
    const { files, checksums } = this.host;
    const number = (this.segments().at(-1) ?? 0) + 1;
    const copies = this.pathsOf(number).map((path) => files.open(path, 'create'));
    this.isDirectoryUnsynced = true;
    this.closeSegment();
    this.segment = { files: copies, lines: new LineChain(checksums) };
    this.length = 0;
    this.append({ ...head, after: this.last });
    return number;
  }

  /** @throws HostError, in which case the entry is not appended */
  append(entry: JournalEntry): void {
    if (this.segment === undefined) throw new Error('the journal has no open segment');
    const { files, lines } = this.segment;
    const line = lines.encode(entry);
    for (const file of files) file.writeSync(line, 0, line.length, this.length);
    lines.take(line);
    this.last = lines.last;
    this.length += line.length;
    this.appended += 1;
    for (const file of files) this.unsynced.add(file);
  }

  /**
   * Resolves when all entries appended so far are flushed.
   * @throws HostError if the flush fails; entries may be lost even if later calls succeed, so a checkpoint is required
   */
  async synced(): Promise<void> {
    const wanted = this.appended;
    while (this.safe < wanted) {
      this.syncing ??= this.sync().finally(() => {
        this.syncing = undefined;
      });
      await this.syncing;
    }
  }

  /** Deletes the earlier segments. Their changes must be durable in the JSON files. */
  async removeBefore(number: number): Promise<void> {
    this.append({ whole: true });
    await this.synced();
    for (const one of this.segments()) if (one < number) this.remove(one);
  }

  /** Deletes the journal. All changes must be durable in the JSON files. */
  end(): Promise<void> {
    return new SyncQueue(this.host.files).run(this.ending());
  }

  /** Like `end`, for a broker that is not running. */
  endBlocking(): void {
    new SyncQueue(this.host.files).runBlocking(this.ending());
  }

  private *ending(): SyncSteps {
    this.closeSegment();
    this.segment = undefined;
    // Delete durably, oldest first: replaying an old segment alone would undo later changes.
    for (const number of this.segments()) {
      yield { directory: this.directory };
      this.remove(number);
    }
    yield { directory: this.directory };
  }

  private async sync(): Promise<void> {
    const wanted = this.appended;
    const files = [...this.unsynced];
    this.unsynced.clear();
    const syncs = files.map((file) => file.datasync());
    if (this.isDirectoryUnsynced) syncs.push(this.host.files.syncDirs([this.directory]));
    this.isDirectoryUnsynced = false;
    try {
      await Promise.all(syncs);
    } finally {
      this.safe = Math.max(this.safe, wanted);
      for (const file of files) {
        if (this.segment?.files.includes(file) !== true && !this.unsynced.has(file)) file.close();
      }
    }
  }

  /** A segment with a pending flush is closed after that flush. */
  private closeSegment(): void {
    for (const file of this.segment?.files ?? []) {
      if (!this.unsynced.has(file) && this.syncing === undefined) file.close();
    }
  }

  private remove(number: number): void {
    for (const path of this.pathsOf(number)) this.host.files.remove(path);
  }

  private pathsOf(number: number): string[] {
    return ['', '.bak'].map((end) => `${this.directory}/tables-${number}.journal${end}`);
  }
}
