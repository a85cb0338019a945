import { damageOfFrames, keptDirectoryOf, type Extent } from '@batonmq/broker-store/internals';
import { codeOf, errorFields, textOf } from '@batonmq/host';
import { SharedTask } from '@batonmq/host/internals';
import { parseLiteQueueName } from '@batonmq/message';
import type { SegmentSource } from '../archive/segment-source';
import type { WithClients } from '../steps/clients';
import { KeptCatalog, type Cuts, type Part } from './kept-catalog';
import { damagedFile, isFileName, readObject, type KeptFile } from './kept-file';
import { KeptManifest, type Gap } from './kept-manifest';

type Deps = Pick<WithClients, 'host' | 'store' | 'topics'>;

/** A replica's kept files: which there are, which are damaged or missing, and the changes of that set. */
export class KeptFiles implements SegmentSource {
  readonly catalog = new KeptCatalog();
  readonly directory: string;
  readonly manifest: KeptManifest;
  /** Their summaries are intact, so only the readers of the damaged frames wait. */
  readonly damaged = new Set<KeptFile>();
  /** Files with dead messages that must leave the disk at once, such as those of a deleted topic. */
  readonly condemned = new Set<KeptFile>();
  /** Undefined until there is a manifest. */
  private listedGaps: readonly Gap[] | undefined;
  /** By name, until they are deleted. */
  private readonly known = new Map<string, KeptFile>();
  private readonly reads = new Set<Promise<unknown>>();
  private readonly saving = new SharedTask(() => this.writeManifest());
  private isUnsaved = false;

  /** @param isUsed whether the replica group keeps any messages in files */
  constructor(
    private readonly deps: Deps,
    private readonly isUsed: () => boolean,
  ) {
    const { host, store, topics } = deps;
    this.directory = keptDirectoryOf(store.options);
    this.manifest = new KeptManifest(host, store.options.storePathRootDir, this.directory);
    topics.onDeleted((topic) => this.cutDeleted(topic));
  }

  /** A replica without a manifest lacks whatever precedes its log. */
  get gaps(): readonly Gap[] {
    if (!this.isUsed()) return [];
    const logStart = this.deps.store.log.minOffset();
    return this.listedGaps ?? (logStart > 0 ? [{ from: 0, to: logStart }] : []);
  }

  get needsSaving(): boolean {
    return this.isUnsaved || (this.listedGaps === undefined && this.isUsed() && this.deps.store.log.minOffset() >= 0);
  }

  /** Call once the store has started. @throws HostError; StoreError STORE_FAILED */
  async load(): Promise<void> {
    const { store } = this.deps;
    const { files, gaps } = await this.manifest.load(store.log.minOffset());
    for (const { file, cuts } of files) this.add(file, cuts);
    // The log still has what a later file was made from.
    this.listedGaps = gaps?.filter(({ from }) => from < store.log.minOffset());

    // If the consume queues were lost, a queue whose messages are all kept would begin again at 0.
    const lost = [...this.catalog.names()]
      .flatMap((name) => this.catalog.partsIn(name))
      .filter(({ topic, queueId }) => store.recoveredEndOfQueue(topic, queueId) === 0);
    if (lost.length === 0) return;
    await store.restoreQueueEnds(
      lost.map(({ topic, queueId, endOffset: maxOffset, lastMs: lastStoreTimestamp }) => {
        return { topic, queueId, maxOffset, lastStoreTimestamp, isBatch: store.hasBatchQueues(topic) };
      }),
    );
  }

  /** Call when the group begins to use kept files, unless this replica is new: nothing can be missing so far. */
  beginWithoutGaps(): void {
    this.listedGaps = [];
    this.isUnsaved = true;
  }

  /** See `KeptCatalog.cut`. It is durable after `save`. */
  cut(part: Part, offset: number): boolean {
    const hasChanged = this.catalog.cut(part, offset);
    this.isUnsaved ||= hasChanged;
    return hasChanged;
  }

  /** For LMQs that are deleted without a tombstone. */
  forget(names: readonly string[]): void {
    for (const name of names) for (const part of this.catalog.partsIn(name)) this.cut(part, Infinity);
  }

  /** @throws HostError */
  save(): Promise<void> {
    return this.saving.run();
  }

  /** Resolves when no manifest is being written. */
  whenSaved(): Promise<void> {
    return this.saving.whenIdle();
  }

  /**
   * Replaces files durably, and deletes all that are not listed. No other file may be in the making.
   * @param gaps those that remain
   * @throws HostError
   */
  async swap(removed: readonly KeptFile[], added: readonly KeptFile[], gaps = this.gaps): Promise<void> {
    for (const file of removed) {
      this.catalog.remove(file);
      this.damaged.delete(file);
      this.condemned.delete(file);
    }
    for (const file of added) this.add(file);
    this.listedGaps = gaps;
    // A search that has begun still refers to the removed files.
    const reads = Promise.allSettled(this.reads);
    this.isUnsaved = true;

    try {
      await this.save();
    } catch (error) {
      // Only the deletion can make room for the manifest.
      if (codeOf(error) !== 'DISK_FULL' || added.length > 0) throw error;
      for (const { name } of removed) this.deps.host.files.remove(`${this.directory}/${name}`);
      await this.save();
    }
    await reads;
    await this.deleteUnlisted();
  }

  /** Keeps the files that exist now until `read` has ended. */
  protect(read: Promise<unknown>): void {
    const end = (): void => void this.reads.delete(read);
    this.reads.add(read);
    read.then(end, end);
  }

  /** @throws BrokerError QUEUE_DAMAGED */
  async getFrames(path: string, extent?: Extent): Promise<Buffer> {
    const [name = '', object = ''] = path.split('/');
    const file = this.known.get(name);
    if (file === undefined) throw damagedFile(name, 'has been replaced');
    const bytes = await readObject(this.deps.host, this.directory, file, object, extent).catch((error: unknown) => {
      throw this.noteDamage(file, `cannot be read: ${textOf(error)}`);
    });
    const damage = damageOfFrames(this.deps.host.checksums, path, extent?.[0] ?? 0, bytes);
    if (damage !== undefined) throw this.noteDamage(file, `has an object ${object} that ${damage}`);
    return bytes;
  }

  inconsistent(problem: string): Error {
    return damagedFile('index', `is inconsistent: ${problem}`);
  }

  private add(file: KeptFile, cuts?: Cuts): void {
    this.known.set(file.name, file);
    this.catalog.add(file, cuts);
    for (const part of this.catalog.partsOf(file)) this.cutIfDeleted(part);
  }

  private cutDeleted(topic: string): void {
    const { catalog } = this;
    // Its dead parts are still on the disk, and must go too.
    const parts = catalog.segments.values().flatMap((file) => catalog.partsOf(file));
    for (const part of parts) if (ownerOf(part) === topic) this.cutIfDeleted(part);
  }

  private cutIfDeleted(part: Part): void {
    if (part.lastRun >= (this.deps.topics.deletedAt(ownerOf(part)) ?? 0)) return;
    this.cut(part, Infinity);
    this.condemned.add(part.file);
  }

  /** @returns the error for its readers */
  noteDamage(file: KeptFile, problem: string): Error {
    const error = damagedFile(file.name, problem);
    if (this.catalog.has(file) && !this.damaged.has(file)) {
      this.damaged.add(file);
      this.deps.host.log.error(errorFields(error), 'a kept file is damaged; it may be repairable from a replica');
    }
    return error;
  }

  private async writeManifest(): Promise<void> {
    const { catalog } = this;
    this.listedGaps = this.isUsed() ? this.gaps : (this.listedGaps ?? []);
    this.isUnsaved = false;
    try {
      const files = catalog.segments.map((file) => ({ file, cuts: catalog.cutsOf(file) }));
      await this.manifest.save(files, this.listedGaps);
    } catch (error) {
      this.isUnsaved = true;
      throw error;
    }
  }

  private async deleteUnlisted(): Promise<void> {
    const { files } = this.deps.host;
    const unreadable = this.gaps.flatMap((gap) => gap.unreadable ?? []);
    const listed = new Set([...this.catalog.segments, ...unreadable].map(({ name }) => name));
    const unlisted = new Set([...this.known.keys(), ...files.list(this.directory).filter(isFileName)]).difference(
      listed,
    );
    for (const name of unlisted) {
      this.known.delete(name);
      files.remove(`${this.directory}/${name}`);
    }
    if (unlisted.size > 0) await files.syncDirs([this.directory]);
  }
}

const ownerOf = ({ topic }: Part): string => parseLiteQueueName(topic)?.parent ?? topic;
