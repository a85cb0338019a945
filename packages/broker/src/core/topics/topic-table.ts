import { isImplicitLmq, type TopicDirectories } from '@batonmq/broker-store/internals';
import type { Host } from '@batonmq/host';
import { RequestCode, RequestRejected, ResponseCode } from '@batonmq/remoting';
import type { JsonContent } from '@batonmq/remoting/internals';
import { isSystemTopic, isForbiddenToSend, TRACE_TOPIC, type DataVersion } from '@batonmq/message';
import { rowsOf } from '../sync/replicated-table';
import type { Metadata } from '../metadata/metadata';
import type { MetadataWriter } from '../metadata/metadata-log';
import { METADATA_TOPIC } from '../metadata/metadata-record';
import type { MetadataChange, MetadataTable } from '../metadata/metadata-table';
import { tableOf } from '../metadata/patch';
import { TableVersion } from '../metadata/table-version';
import type { Tables } from '../metadata/tables';
import { Tombstones, type DeletionListener } from '../metadata/tombstones';
import { TopicAttributes } from './topic-attributes';
import { TopicChanges } from './topic-changes';
import { PERM_READ, PERM_WRITE, toTopicConfig, topicConfig, type TopicConfig } from './topic-config';

/** A system topic, which clients cannot create, update or delete. */
export interface ReservedTopic {
  readonly topicName: string;
  /** If set, the topic is created at startup with this many queues; otherwise on demand. */
  readonly queues?: number;
  /** Clients may not send to it either. */
  readonly closed?: boolean;
  /** Users who do not trust each other send to it. */
  readonly shared?: boolean;
}

/** Extra topic metadata that a capability adds to responses and registrations. */
export interface TopicExtension {
  /** Fields for the GET_ALL_TOPIC_CONFIG response. */
  all(): Readonly<Record<string, unknown>>;
  /** Fields for the GET_TOPIC_CONFIG response. */
  one(topic: string): Readonly<Record<string, unknown>>;
  /** Fields for the name server registration of these topics; by default, of all. */
  registered(topics?: readonly string[]): Readonly<Record<string, unknown>>;
  /** A hash that changes with those fields and is the same on all replicas. */
  digest(): string;
  /** Whether the topic's queues can continue those of another broker. */
  movesQueues(topic: string): boolean;
}

export interface TableDeps {
  readonly host: Pick<Host, 'clock' | 'random' | 'log'>;
  readonly tables: Tables;
  readonly metadata: Metadata;
  readonly metadataLog: MetadataWriter;
}

const FILE = 'topics.json';
const POLLED = { code: RequestCode.GET_ALL_TOPIC_CONFIG, field: 'topicConfigTable' };

/** The topics this broker serves: config/topics.json. @source TopicConfigManager */
export class TopicTable {
  readonly attributes = new TopicAttributes();
  readonly extensions: TopicExtension[] = [];
  readonly tombstones: Tombstones;
  readonly changes: TopicChanges;
  /** A capability's limit on the queues that a request may give a topic. */
  maxQueues = Infinity;
  readonly table: MetadataTable<TopicConfig>;
  private readonly version: TableVersion;
  private readonly dependents: ((topic: string) => Iterable<string>)[] = [];
  private readonly reserved = new Map<string, ReservedTopic>();
  private readonly changeListeners: ((changed: readonly TopicConfig[]) => void)[] = [];
  /** What the listeners have not been notified of: updated topics, and whether anything else changed. */
  private updated: TopicConfig[] = [];
  private hasOtherChanges = false;

  /** @param builtIn topics that always exist; their entries in the file take precedence */
  constructor(
    private readonly deps: TableDeps,
    private readonly builtIn: readonly TopicConfig[],
    /** LMQ topics (`%LMQ%...`) exist implicitly and are not stored. */
    private readonly enableLmq = false,
    private readonly directories?: Pick<TopicDirectories, 'problemOf'>,
  ) {
    const { host, tables, metadata } = deps;
    this.reserve({ topicName: METADATA_TOPIC, closed: true });

    this.version = new TableVersion(host.clock, metadata, tables.file(FILE));
    this.tombstones = new Tombstones(host.log, metadata, FILE, 'batonDeletedTopics', POLLED);
    this.table = metadata.journaledTable(
      FILE,
      {
        name: POLLED.field,
        parse: (value, name) => toTopicConfig(name, value),
        poll: { code: POLLED.code, rows: (body) => rowsOf(body, POLLED.field) },
      },
      () => this.defaults().map((topic) => [topic.topicName, topic]),
    );

    this.changes = new TopicChanges(host.random, () =>
      [this.table.digest, ...this.extensions.map((one) => one.digest())].join('.'),
    );
    this.table.onChange(({ key, value }) => {
      if (value === undefined) {
        this.changes.log.remove(key);
        this.hasOtherChanges = true;
      } else {
        this.changes.log.touch(key);
        this.updated.push(value);
      }
    });

    this.tombstones.cover(this.table, (name) => this.isSystem(name));
    metadata.onApplied(() => this.notifyChanged());
  }

  /** Declares system topics. Call before `load`. */
  reserve(...topics: readonly ReservedTopic[]): void {
    for (const topic of topics) this.reserved.set(topic.topicName, topic);
  }

  isSystem(name: string): boolean {
    return isSystemTopic(name) || this.reserved.has(name);
  }

  /** See {@link ReservedTopic.shared}. ACL 1.0 opens the default trace topic to all accounts. */
  isShared(name: string): boolean {
    return name === TRACE_TOPIC || this.reserved.get(name)?.shared === true;
  }

  /** Whether clients may not send to it. */
  isClosed(name: string): boolean {
    return isForbiddenToSend(name) || this.reserved.get(name)?.closed === true;
  }

  /** Adds a listener that is called with created and updated topics, and with an empty list for other changes. */
  onChanged(listener: (changed: readonly TopicConfig[]) => void): void {
    this.changeListeners.push(listener);
  }

  /**
   * Adds a listener for confirmed deletions, on every replica. The topic's records below `logOffset` are obsolete;
   * later ones belong to a re-created topic. The listener must be idempotent and must not write to the log.
   */
  onDeleted(listener: DeletionListener): void {
    this.tombstones.onDeleted(listener);
  }

  /** The commit log offset of the topic's last deletion. Records stored below it belong to the deleted topic. */
  deletedAt(name: string): number | undefined {
    return this.tombstones.table.get(name);
  }

  /** `deletedAt` of the topics whose last deletion is after a commit log offset. */
  deletionsAfter(offset: number): Map<string, number> {
    const { table } = this.tombstones;
    const deletions = table.keys().map((name) => [name, table.get(name) ?? 0] as const);
    return new Map(deletions.filter(([, deletedAt]) => deletedAt > offset));
  }

  /** Whether the topic's deletion is in the log but not yet confirmed. */
  isBeingDeleted(name: string): boolean {
    return this.deletedAt(name) !== this.tombstones.table.confirmed.get(name);
  }

  /** Registers topics that are deleted together with a topic, such as its retry topics. */
  addDependents(find: (topic: string) => Iterable<string>): void {
    this.dependents.push(find);
  }

  /** Call after the metadata is loaded. */
  load(): void {
    this.version.load();
    for (const name of this.keys()) this.changes.log.touch(name);
    this.changes.mark();
  }

  /** The topic as of the end of the log, which is what the next message must agree with. */
  get(name: string): TopicConfig | undefined {
    if (this.isImplicit(name)) return topicConfig(name, 1, PERM_READ | PERM_WRITE);
    // A client of a Java master may have auto-created a topic of that name.
    return name === METADATA_TOPIC ? undefined : this.table.get(name);
  }

  /** Only these topics are listed and registered. */
  get confirmed(): ReadonlyMap<string, TopicConfig> {
    return this.table.confirmed;
  }

  all(): IterableIterator<TopicConfig> {
    return this.confirmed.values();
  }

  keys(): IterableIterator<string> {
    return this.confirmed.keys();
  }

  get size(): number {
    return this.confirmed.size;
  }

  get dataVersion(): DataVersion {
    return this.version.current;
  }

  /** See `TableVersion.loadedTimestamp`. */
  get loadedTimestamp(): number {
    return this.version.loadedTimestamp;
  }

  /** @throws RequestRejected if the file system cannot store a topic that is new, or cannot tell it from another */
  requireStorable(names: readonly string[]): void {
    const added = names.filter((name) => this.get(name) === undefined);
    const problem = this.directories?.problemOf(added, () => [...this.reserved.keys(), ...this.table.keys()]);
    if (problem !== undefined) {
      throw new RequestRejected(ResponseCode.INVALID_PARAMETER, `${problem}; choose another name`);
    }
  }

  /** The changes that create or update topics. */
  updates(topics: readonly TopicConfig[]): MetadataChange[] {
    return topics.filter((one) => !this.isImplicit(one.topicName)).map((one) => this.table.change(one.topicName, one));
  }

  /** Auto-creates or updates a topic without waiting for replication. Has no effect on a slave. */
  put(topic: TopicConfig): void {
    this.deps.metadataLog.append(this.updates([topic]));
  }

  /**
   * Deletes topics and their dependents on all replicas.
   * @param related changes of other tables, which follow the deletions
   * @throws RequestRejected if the change is not confirmed
   */
  delete(names: readonly string[], related: readonly MetadataChange[] = []): Promise<void> {
    const { metadataLog } = this.deps;
    const deletions = this.tombstones.changes(this.withDependents(names), metadataLog.nextOffset);
    return metadataLog.commit([...deletions, ...related]);
  }

  /** All topics that `delete` would delete, the dependents first. */
  withDependents(names: readonly string[]): string[] {
    const dependents = names.flatMap((name) => this.dependents.flatMap((find) => [...find(name)]));
    return [...new Set([...dependents.filter((one) => this.table.get(one) !== undefined), ...names])];
  }

  /** Call from a metadata listener, so that name servers and Java slaves pick up an extension's change. */
  extensionChanged(topic: string): void {
    this.changes.log.repeat(topic);
    this.hasOtherChanges = true;
  }

  /** The fields that extensions add to the GET_ALL_TOPIC_CONFIG response. */
  extensionsContent(): Record<string, unknown> {
    return Object.assign({}, ...this.extensions.map((one) => one.all())) as Record<string, unknown>;
  }

  /** Starts a master epoch. The previous master may have been configured without some of the default topics. */
  enterEpoch(epoch: number): void {
    this.version.enterEpoch(epoch);
    for (const topic of this.defaults()) if (this.get(topic.topicName) === undefined) this.put(topic);
  }

  /** The full table, for a response. */
  content(): JsonContent {
    return { dataVersion: this.dataVersion, topicConfigTable: () => this.confirmed };
  }

  page(keys: readonly string[]): Record<string, unknown> {
    const rows = keys.map((name) => [name, this.confirmed.get(name)] as const);
    return { ...this.extensionsContent(), dataVersion: this.dataVersion, topicConfigTable: tableOf(rows) };
  }

  private isImplicit(name: string): boolean {
    return this.enableLmq && isImplicitLmq(name);
  }

  private defaults(): TopicConfig[] {
    const reserved = [...this.reserved.values()].flatMap(({ topicName, queues }) =>
      queues === undefined ? [] : topicConfig(topicName, queues, PERM_READ | PERM_WRITE),
    );
    return [...this.builtIn, ...reserved];
  }

  private notifyChanged(): void {
    const batches = [...(this.hasOtherChanges ? [[]] : []), ...(this.updated.length > 0 ? [this.updated] : [])];
    if (batches.length === 0) return;
    this.updated = [];
    this.hasOtherChanges = false;
    this.version.increment();
    this.changes.mark();
    for (const changed of batches) for (const listener of this.changeListeners) listener(changed);
  }
}
