import type { Host } from '@batonmq/host';
import { CheckedFile } from '@batonmq/host/internals';
import type { Checkpoint } from '../checkpoint';
import type { CommitLog } from '../log/commit-log';
import type { QueueTable } from '../queue/queue-table';

/** The queues as RocketMQ left them. Recovery adds others, so this is saved before it begins. */
export interface InheritedQueues {
  /** As `topic/id`. */
  readonly names: readonly string[];
  /** RocketMQ had dispatched the records that were stored up to this time. */
  readonly dispatchedTimestamp: number;
}

/** A deletion of a topic under RocketMQ, of which the log has no record. */
export interface InheritedDeletion {
  readonly topic: string;
  /** The topic's records below this commit log offset belong to the deleted topic. */
  readonly logEnd: number;
  /** The log shows it, and the store has removed those queues. Otherwise they are kept until the owner has decided. */
  readonly isProven: boolean;
}

type Content = { readonly unchecked: InheritedQueues } | { readonly deletions: readonly InheritedDeletion[] };

interface InheritanceDeps {
  readonly host: Pick<Host, 'files' | 'checksums' | 'log'>;
  readonly root: string;
  readonly commitLog: CommitLog;
  readonly table: QueueTable;
  readonly checkpoint: Checkpoint;
}

/**
 * `<root>/inherited.json`: what is left to do for a store that was taken over from RocketMQ, so that an interrupted
 * start continues with it. First the queues are checked (`checkInheritedQueues`). The deletions that this finds then
 * stay in the file until the store's owner has recorded or dismissed them. Methods throw HostError.
 */
export class Inheritance {
  /** Set until the queues have been checked. */
  unchecked: InheritedQueues | undefined;
  deletions: readonly InheritedDeletion[] = [];
  /**
   * Set before `MessageStore.load` by an owner that decides on the deletions that are not proven, and then calls `end`.
   * It tells whether the owner's table of topics suggests a deletion after the last message, given its storeTimestamp.
   * Without an owner, a topic counts as deleted if RocketMQ has removed its queues.
   */
  mayBeDeleted: ((topic: string, lastStoreTimestamp: number) => boolean) | undefined;
  /** Set before `MessageStore.load` by an owner that knows that RocketMQ ran the store without controller mode. */
  wasClassic = false;
  private readonly file: CheckedFile<Content>;
  private saving = Promise.resolve();

  constructor(private readonly deps: InheritanceDeps) {
    this.file = new CheckedFile(deps.host, `${deps.root}/inherited.json`, 'inheritance');
  }

  /**
   * Whether recovery may dispatch the whole log, also in controller mode. A classic broker has no confirm offset, and
   * shows every record. Its queues do not tell how far that was: the last records may be those of a deleted topic, and
   * the check would miss the deletion if they were dispatched after it.
   */
  get isAllConfirmed(): boolean {
    return this.wasClassic && this.unchecked !== undefined;
  }

  /** Call when the files are listed and the checkpoint is loaded, before any other file is written. */
  load(isInherited: boolean, clean: boolean): void {
    const { host, table, checkpoint, commitLog } = this.deps;
    const found = this.file.read();
    if (!isInherited && found === 'missing') return;
    if (!isInherited && typeof found === 'object') return this.take(found);

    if (commitLog.series.first === undefined) return host.files.remove(this.file.path);
    const names = [...table.all()]
      .filter(({ series }) => series.first !== undefined)
      .map(({ topic, queueId }) => `${topic}/${queueId}`);
    // RocketMQ's operators remove all queue files to have them rebuilt. A missing queue then shows no deletion.
    const dispatched = clean ? checkpoint.queuesTimestamp : checkpoint.safeTimestamp;
    const dispatchedTimestamp = names.length === 0 ? -1 : dispatched;
    const content = { unchecked: { names, dispatchedTimestamp } };
    host.files.replace(this.file.path, this.file.encode(content));
    this.take(content);
  }

  /**
   * Removes the queues of deleted topics, which recovery may have dispatched again.
   * @param found the result of the check, if this start has made it
   */
  async afterRecovery(found: readonly InheritedDeletion[] | undefined, logEnd: number): Promise<void> {
    const { table } = this.deps;
    if (this.unchecked !== undefined) {
      // The check is not repeated, so the queues that it has rebuilt must be durable first.
      table.flushAll();
      await table.sync();
      await this.update(() => found ?? []);
      this.unchecked = undefined;
    }
    await this.truncateTo(logEnd);
    for (const { topic, logEnd: end, isProven } of this.deletions) {
      if (isProven || this.mayBeDeleted === undefined) table.forgetTopic(topic, end);
    }
  }

  /** Call before the log is truncated: the records that follow `offset` then belong to no deleted topic. */
  async truncateTo(offset: number): Promise<void> {
    if (this.deletions.every(({ logEnd }) => logEnd <= offset)) return;
    await this.update(() => this.deletions.map((one) => ({ ...one, logEnd: Math.min(one.logEnd, offset) })));
  }

  /** Call when the owner's decisions are durable. */
  end(): Promise<void> {
    return this.update(() => []);
  }

  private take(content: Content): void {
    if ('unchecked' in content) this.unchecked = content.unchecked;
    else this.deletions = content.deletions;
  }

  /**
   * A slave's truncation can overlap the owner's decision, so each change starts from the result of the previous one.
   */
  private update(next: () => readonly InheritedDeletion[]): Promise<void> {
    this.saving = this.saving.catch(() => {}).then(() => this.save(next()));
    return this.saving;
  }

  private async save(deletions: readonly InheritedDeletion[]): Promise<void> {
    const { host, root } = this.deps;
    if (deletions.length > 0) {
      const { commit } = await this.file.stage({ deletions });
      await commit();
    } else {
      host.files.remove(this.file.path);
      await host.files.syncDirs([root]);
    }
    this.deletions = deletions;
  }
}
