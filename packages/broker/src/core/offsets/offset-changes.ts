import type { MessageStore } from '@batonmq/broker-store';
import type { Host } from '@batonmq/host';
import { RequestCode } from '@batonmq/remoting';
import type { Metadata } from '../metadata/metadata';
import type { MetadataLog } from '../metadata/metadata-log';
import type { TopicTable } from '../topics/topic-table';
import type { SubscriptionGroups } from '../groups/subscription-groups';
import type { MetadataChange, MetadataTable } from '../metadata/metadata-table';
import { Tombstones } from '../metadata/tombstones';
import { resetKey, type OffsetReset, type StartOffset, type ConsumerOffsets } from './consumer-offsets';

const FILE = 'subscriptionGroup.json';
/** More than a start offset takes with the longest names. */
const START_BYTES = 1024;

interface ResetRow extends OffsetReset {
  /** No pull has returned the new offset yet, so commits still refer to the old one. */
  readonly isPending: boolean;
}

interface OffsetChangesDeps {
  readonly host: Host;
  readonly store: MessageStore;
  readonly metadata: Metadata;
  readonly metadataLog: MetadataLog;
  readonly topics: TopicTable;
  readonly groups: SubscriptionGroups;
  readonly offsets: ConsumerOffsets;
}

/**
 * The changes of consumer offsets that go through the commit log: starts, resets and removals. Routine commits do not.
 */
export class OffsetChanges {
  private readonly removals: Tombstones;
  /** Always empty: each record adds a row and deletes it, and the offset table keeps the result. */
  private readonly starts: MetadataTable<StartOffset>;
  /** The last reset of each queue. */
  private readonly resets: MetadataTable<ResetRow>;
  /** Resets that a consumer has received, until the record that says so is confirmed. */
  private readonly delivered = new WeakSet<ResetRow>();

  constructor(private readonly deps: OffsetChangesDeps) {
    const { host, metadata, topics, groups, offsets } = deps;
    this.removals = new Tombstones(host.log, metadata, FILE, 'batonRemovedOffsets');
    this.removals.hold(() => groups.tombstones.keptFrom());

    this.resets = metadata.journaledTable<ResetRow>(FILE, {
      name: 'batonOffsetResets',
      parse: (value) => value as ResetRow,
      rewind: (row, logEnd) => ({ ...row, logOffset: Math.min(row.logOffset, logEnd) }),
      // A master that writes no records would never complete a pending reset.
      poll: { code: RequestCode.GET_ALL_TOPIC_CONFIG, rows: () => [] },
    });
    offsets.resets = this.resets.confirmed;
    this.resets.onChange(({ value, previous }) => {
      if (value === undefined || value.logOffset === previous?.logOffset) return;
      // The reset that comes with a deletion must not leave offsets of a topic that may never exist again.
      if (value.logOffset !== topics.tombstones.table.confirmed.get(value.topic)) offsets.applyReset(value);
    });

    this.starts = metadata.table({
      name: 'batonStartOffsets',
      parse: (value) => value as StartOffset,
      load: () => [],
      save: () => {},
    });
    this.starts.onChange(({ value }) => value && offsets.applyStart(value));

    this.removals.onDeleted((group) => offsets.removeGroup(group));
    groups.onDeleted((group, logOffset) => this.dropResets((row) => row.group === group, logOffset));
    topics.onDeleted((topic, logOffset) => {
      offsets.removeTopic(topic);
      this.dropResets((row) => row.topic === topic && row.logOffset !== topics.deletedAt(topic), logOffset);
    });
    metadata.onSave(() => offsets.saveConfirmed());
  }

  /** Equal on two replicas if they have applied the same topic deletions, resets and removals. */
  get generation(): string {
    return [this.deps.topics.tombstones.table, this.removals.table, this.resets].map(({ digest }) => digest).join('.');
  }

  /** Whether a deletion or reset at or after the commit log offset `position` has changed an offset. */
  isChangedSince(position: number, topic: string, group: string, queueId: number): boolean {
    const deletedAt = this.deps.topics.tombstones.table.confirmed.get(topic) ?? 0;
    const resetAt = this.resets.confirmed.get(resetKey(topic, group, queueId))?.logOffset ?? 0;
    return Math.max(deletedAt, resetAt, this.removals.table.confirmed.get(group) ?? 0) > position;
  }

  /** Whether a deletion or reset that would change an offset is in the log, but not confirmed yet. */
  isChanging(topic: string, group: string, queueId: number): boolean {
    const differs = <V>(table: MetadataTable<V>, key: string): boolean => table.get(key) !== table.confirmed.get(key);
    return (
      differs(this.deps.topics.tombstones.table, topic) ||
      differs(this.removals.table, group) ||
      differs(this.resets, resetKey(topic, group, queueId))
    );
  }

  get hasResets(): boolean {
    return this.resets.confirmed.size > 0;
  }

  /**
   * Moves offsets on all replicas.
   * @param isPending whether commits are ignored until the consumer's next pull
   * @throws RequestRejected if the change is not confirmed
   */
  reset(targets: readonly StartOffset[], isPending: boolean): Promise<void> {
    return this.deps.metadataLog.commit(this.resetChanges(targets, isPending));
  }

  /**
   * The changes for the record that deletes topics, which make their running consumers start over. They also remove
   * such resets of the deletions that are forgotten.
   */
  restarts(targets: readonly StartOffset[]): MetadataChange[] {
    const { topics } = this.deps;
    const isForgotten = (topic: string): boolean =>
      topics.get(topic) === undefined && topics.deletedAt(topic) === undefined;
    const removals = [...this.resets.confirmed].flatMap(([key, { topic }]) =>
      isForgotten(topic) ? [this.resets.change(key, undefined)] : [],
    );
    return [...removals, ...this.resetChanges(targets, true)];
  }

  private resetChanges(targets: readonly StartOffset[], isPending: boolean): MetadataChange[] {
    const logOffset = this.deps.metadataLog.nextOffset;
    return targets.map((one) =>
      this.resets.change(resetKey(one.topic, one.group, one.queueId), {
        ...one,
        ...this.earlierSkip(one),
        logOffset,
        isPending,
      }),
    );
  }

  /** The master records the direction, because the offsets of a slave or of a replayed log may be others. */
  private earlierSkip({ topic, group, queueId, offset }: StartOffset): Pick<OffsetReset, 'skippedEarlier'> {
    const isBackwards = offset > 0 && offset <= (this.deps.offsets.query(topic, group, queueId) ?? 0);
    if (!isBackwards) return {};
    const previous = this.resets.get(resetKey(topic, group, queueId));
    return { skippedEarlier: Math.min(offset, previous?.skippedEarlier ?? previous?.offset ?? 0) };
  }

  /**
   * Records where a group that consumes from the end of a queue has started. Unlike a routine commit this must not be
   * lost: the next master would start the group at the new end, skipping the messages in between.
   * @returns whether all were written
   */
  start(starts: readonly StartOffset[]): boolean {
    const perRecord = Math.ceil(this.deps.metadataLog.maxRecordBytes / START_BYTES);
    for (let at = 0; at < starts.length; at += perRecord) {
      const changes = starts.slice(at, at + perRecord).map((start) => this.starts.change('', start));
      if (!this.deps.metadataLog.append([...changes, this.starts.change('', undefined)])) return false;
    }
    return true;
  }

  /** The changes that remove all offsets of groups. */
  removal(...groups: readonly string[]): MetadataChange[] {
    return this.removals.changes(groups, this.deps.metadataLog.nextOffset);
  }

  /**
   * Whether a committed offset can only refer to a deleted topic of this name. It would skip messages of the new one.
   */
  isOfDeletedTopic(topic: string, queueId: number, offset: number): boolean {
    const { topics, store } = this.deps;
    return topics.deletedAt(topic) !== undefined && offset > store.maxOffsetInQueue(topic, queueId);
  }

  /** Whether the queue has a confirmed reset that its consumer has not received. */
  isPending(topic: string, group: string, queueId: number): boolean {
    const row = this.resets.confirmed.get(resetKey(topic, group, queueId));
    return row?.isPending === true && !this.delivered.has(row);
  }

  markDelivered(topic: string, group: string, queueId: number): void {
    const key = resetKey(topic, group, queueId);
    const row = this.resets.confirmed.get(key);
    if (row === undefined) return;
    this.delivered.add(row);
    // The record must not overwrite a later reset or deletion that is still unconfirmed.
    const { topics, groups, metadataLog } = this.deps;
    const isDeleted = Math.max(topics.deletedAt(topic) ?? 0, groups.deletedAt(group) ?? 0) > row.logOffset;
    if (!isDeleted && this.resets.get(key) === row) {
      metadataLog.append([this.resets.change(key, { ...row, isPending: false })]);
    }
  }

  private dropResets(matches: (row: ResetRow) => boolean, logOffset: number): void {
    for (const [key, row] of this.resets.confirmed) if (matches(row)) this.resets.apply(key, null, logOffset);
  }
}
