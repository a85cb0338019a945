import type { Host } from '@batonmq/host';
import type { Steps } from '@batonmq/host/internals';
import { BrokerError } from '../../errors';
import { KeyFile, type MetadataKey } from './metadata-key';
import { MetadataTable, type MetadataChange, type TableDefinition } from './metadata-table';
import { tableOf } from './patch';
import { type Prerequisite, type TableFile, type Tables } from './tables';

/**
 * The {@link SnapshotMark}, in topics.json. Java brokers drop the field when they write the file,
 * which invalidates the snapshot, as it should.
 */
const MARK_FIELD = 'batonSnapshot';
/** About two milliseconds of work. */
const ROWS_PER_STEP = 250;

interface SnapshotMark {
  readonly position: number;
  readonly revision: string;
  readonly historyId?: string | undefined;
  /** A hash of all tables, to detect edits. */
  readonly digest: string;
}

/** Journals derived state, and returns a function that marks it as saved. */
type Saver = () => () => void;

/** The complete content of tables, by table name. */
export type TableContents = ReadonlyMap<string, ReadonlyMap<string, unknown>>;

/** All replicated tables, and their snapshot on disk (docs/decisions/0006, 0020). */
export class Metadata {
  /** The tables reflect all records below this commit log offset. */
  position = 0;
  /** Changes when edited files are imported, so that other replicas notice although the log has no record of it. */
  revision = '';
  /** See `RoleListener.historyId`. Unlike the key, it survives a truncation. Slaves get it with each snapshot. */
  historyId: string | undefined;
  /** Authenticates the records that the tables follow. Only `setKey` and `dropKey` change it. */
  key: MetadataKey | undefined;
  /** In registration order, which is also the order in which snapshots are installed. */
  readonly tables = new Map<string, MetadataTable<unknown>>();
  /** The lowest log offset that a restart would need to replay; Infinity if the snapshot on disk is current. */
  replayFrom = Infinity;
  /** Whether the store was new, or last used by a Java broker, when this process loaded it. */
  isForeign = false;
  readonly keyFile: KeyFile;
  private savedMark: SnapshotMark | undefined;
  private readonly markFile: TableFile;
  private readonly preparations: (() => void)[] = [];
  private readonly savers: Saver[] = [];
  private readonly listeners: (() => void)[] = [];

  constructor(
    private readonly host: Pick<Host, 'checksums' | 'files' | 'log'>,
    private readonly files: Tables,
  ) {
    this.keyFile = new KeyFile(host, files.directory);
    this.markFile = files.file('topics.json');
    this.markFile.holds(() => (this.savedMark === undefined ? {} : { [MARK_FIELD]: this.savedMark }));
  }

  /** Whether the tables derive from the log. If not, a slave needs a snapshot, and a master a new key. */
  get followsLog(): boolean {
    return this.key !== undefined;
  }

  /**
   * Registers a table. Call before the broker starts.
   * @throws BrokerError BAD_CONFIG if the name is taken
   */
  table<V>(definition: TableDefinition<V>): MetadataTable<V> {
    if (this.tables.has(definition.name)) {
      throw new BrokerError('BAD_CONFIG', `two capabilities define the metadata table ${definition.name}`);
    }
    const table = new MetadataTable(this.host, definition);
    this.tables.set(definition.name, table as MetadataTable<unknown>);
    return table;
  }

  /**
   * Registers a table of plain JSON rows that is stored in the field `name` of a file in `config/`. Changes go to the
   * journal, so their cost does not depend on the size of the table.
   * @param defaults rows that exist unless the file overrides them
   */
  journaledTable<V>(
    fileName: string,
    definition: Omit<TableDefinition<V>, 'load' | 'save' | 'toJson'>,
    defaults: TableDefinition<V>['load'] = () => [],
  ): MetadataTable<V> {
    const { name } = definition;
    const file = this.files.file(fileName);
    const table = this.table({
      ...definition,
      load: () => [...defaults(), ...Object.entries(file.read()?.[name] ?? {})],
      save: (changed) => file.change({ [name]: tableOf(changed) }),
    });
    file.holds(() => ({ [name]: () => table.confirmed }));
    return table;
  }

  /** Adds a function that finishes deferred effects of applied records, which are not replayed once they are saved. */
  beforeSave(prepare: () => void): void {
    this.preparations.push(prepare);
  }

  /** Adds an effect of applied records that must be durable before the snapshot is, such as a table's own file. */
  saveAfter(prerequisite: Prerequisite): void {
    this.files.prerequisites.push(prerequisite);
  }

  /** Adds a function that journals derived state in the same entry as the tables. */
  onSave(save: Saver): void {
    this.savers.push(save);
  }

  /** Adds a listener that is called after each record, and after each step of installing a snapshot. */
  onApplied(listener: () => void): void {
    this.listeners.push(listener);
  }

  /** @throws BrokerError METADATA_UNREADABLE; HostError */
  load(): void {
    for (const table of this.tables.values()) table.load();
    const mark = this.markFile.read()?.[MARK_FIELD] as SnapshotMark | undefined;
    this.isForeign = mark === undefined;
    if (typeof mark?.position !== 'number') return this.dropKey();
    this.savedMark = mark;
    this.position = mark.position;
    this.revision = mark.revision;
    this.historyId = mark.historyId;
    this.key = this.keyFile.read();
    if (mark.digest === this.digest) return;
    this.revision = this.digest;
    this.host.log.info({}, "importing changed metadata files; on a slave, the master's tables will replace them");
  }

  /** Applies a confirmed record in memory. Rows of unknown tables belong to capabilities that this broker lacks. */
  apply(changes: readonly MetadataChange[], logEnd: number, logStart = logEnd): void {
    this.replayFrom = Math.min(this.replayFrom, logStart);
    this.dropPending(logEnd);
    for (const [table, key, value] of changes) this.tables.get(table)?.apply(key, value, logEnd);
    this.position = logEnd;
    this.notify();
  }

  dropPending(upTo: number): void {
    for (const table of this.tables.values()) table.dropPending(upTo);
  }

  /** Replaces the content of the given tables in small steps. Listeners see only the differences. */
  *replace(contents: TableContents, logOffset: number): Steps<void> {
    let count = 0;
    const endsStep = (): boolean => {
      count += 1;
      if (count % ROWS_PER_STEP !== 0) return false;
      this.notify();
      this.save();
      return true;
    };
    for (const [name, table] of this.tables) {
      const rows = contents.get(name);
      if (rows === undefined) continue;
      for (const [key, value] of rows) {
        table.apply(key, value, logOffset);
        if (endsStep()) yield;
      }
      for (const key of table.confirmed.keys()) {
        if (!rows.has(key)) table.apply(key, null, logOffset);
        if (endsStep()) yield;
      }
    }
    this.notify();
    this.save();
  }

  /** Journals all unsaved changes atomically. @throws HostError; the changes then remain unsaved */
  save(): void {
    for (const prepare of this.preparations) prepare();
    const { position, revision, historyId, digest } = this;
    const mark: SnapshotMark = { position, revision, ...(historyId !== undefined && { historyId }), digest };
    let afterSave: (() => void)[] = [];
    this.files.atomically(() => {
      for (const table of this.tables.values()) table.save();
      afterSave = this.savers.map((save) => save());
      if (JSON.stringify(mark) !== JSON.stringify(this.savedMark)) this.markFile.change({ [MARK_FIELD]: mark });
    });
    this.savedMark = mark;
    for (const table of this.tables.values()) table.markSaved();
    for (const markSaved of afterSave) markSaved();
  }

  /** Saves, and resolves when the snapshot is on disk. @throws HostError */
  async flush(): Promise<void> {
    const { position } = this;
    this.save();
    await this.files.synced();
    this.replayFrom = position === this.position ? Infinity : Math.max(this.replayFrom, position);
  }

  /** Makes the flushed snapshot the base for records under `key`. @throws HostError */
  setKey(key: MetadataKey): void {
    if (key.secret !== this.key?.secret) this.keyFile.write(key);
    this.key = key;
  }

  /** Marks the tables as no longer derived from the log. @throws HostError */
  dropKey(): void {
    this.key = undefined;
    this.keyFile.remove();
  }

  /** Invalidates a snapshot that is ahead of the log: it may contain records that no longer exist. */
  limitTo(logEnd: number): void {
    if (this.followsLog && this.position <= logEnd) return;
    this.position = Math.min(this.position, logEnd);
    for (const table of this.tables.values()) table.rewind(logEnd);
    this.dropKey();
  }

  /** A hash of all tables, in hex. */
  get digest(): string {
    const digests = [...this.tables.values()]
      .flatMap(({ definition, digest }) => (definition.isOutsideDigest ? [] : digest))
      .join();
    return this.host.checksums.crc32(Buffer.from(digests)).toString(16);
  }

  private notify(): void {
    for (const listener of this.listeners) listener();
  }
}
