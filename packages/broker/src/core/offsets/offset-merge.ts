import type { MessageStore } from '@batonmq/broker-store';
import type { Host } from '@batonmq/host';
import type { OffsetChanges } from './offset-changes';
import { resetKey, type StartOffset, type ConsumerOffsets } from './consumer-offsets';

/** The broker derives the offsets of these groups from the log, so they have skipped nothing. */
const INTERNAL_GROUP_PREFIX = 'CID_RMQ_SYS_';
const MAX_LOGGED_QUEUES = 20;

/** A replica's offset. It reflects the resets and deletions below the commit log offset `position`. */
type ReplicaOffset = StartOffset & { readonly position: number };

export interface OffsetMergeDeps {
  readonly host: Host;
  readonly store: MessageStore;
  readonly offsets: ConsumerOffsets;
  readonly offsetChanges: OffsetChanges;
}

/**
 * Merges the replicas' consumer offsets into those of a master that has lost its own. A group has consumed everything
 * below any replica's offset, so the highest one wins. An offset that a consumer committed after the loss proves
 * nothing, because the consumer may have started at the end of the queue. If that offset is higher, the group goes
 * back.
 */
export class OffsetMerge {
  /** The queues in which nothing was skipped, with the offset from a replica or a reset that shows it. */
  private readonly settled = new Map<string, number>();
  /**
   * The highest offset of a replica, for each queue in which a consumer may be further still. With `isUncommitted`, the
   * master told a consumer that there was no offset, so that consumer may have started at its end without having
   * committed that yet.
   */
  private readonly passed = new Map<string, ReplicaOffset & { readonly isUncommitted?: boolean }>();
  /** The queues for which a consumer has asked in vain. */
  private readonly unanswered = new Set<string>();

  constructor(private readonly deps: OffsetMergeDeps) {}

  get needsRewind(): boolean {
    return this.passed.size > 0;
  }

  /** Records that a consumer was told of no offset, and so starts where its `consumeFromWhere` says. */
  notFound(topic: string, group: string, queueId: number): void {
    this.unanswered.add(resetKey(topic, group, queueId));
  }

  /** Records that a group rightly continues from this offset, so that no replica moves it back. */
  settle({ topic, group, queueId, offset }: StartOffset): void {
    const key = resetKey(topic, group, queueId);
    this.settled.set(key, offset);
    this.passed.delete(key);
  }

  /**
   * Takes an offset at once, unless that needs {@link rewind}.
   * @param isAfterLoss the replica has copied its offsets since the loss, so they do not show whether a group has
   * skipped
   */
  add(theirs: ReplicaOffset, isAfterLoss: boolean): void {
    const { offsets, offsetChanges, store } = this.deps;
    const { topic, group, queueId, position } = theirs;
    const reset = offsets.lastReset(topic, group, queueId);
    const known = offsetChanges.isChangedSince(position, topic, group, queueId)
      ? reset && { ...reset, position: reset.logOffset }
      : theirs;
    if (known === undefined) return;

    const offset = Math.min(known.offset, store.maxOffsetInQueue(topic, queueId));
    const key = resetKey(topic, group, queueId);
    const own = offsets.query(topic, group, queueId);
    if (isAfterLoss) return own === undefined ? offsets.commit(topic, group, queueId, offset) : undefined;

    const mayHaveJumped = own === undefined && this.unanswered.has(key);
    const pending = this.passed.get(key);
    if (mayHaveJumped || pending?.isUncommitted === true) {
      if (offset < (pending?.offset ?? 0)) return;
      this.passed.set(key, { ...known, offset, isUncommitted: true });
      return offsets.commit(topic, group, queueId, offset);
    }

    if (own === undefined || own < offset) {
      // A consumer that has committed meanwhile keeps its position, because it may be repeating messages on purpose.
      if (own === undefined || own === this.settled.get(key)) offsets.commit(topic, group, queueId, offset);
      return this.settle({ ...known, offset });
    }

    // An equal offset settles nothing: the replica may have it from this master.
    if (own === offset || this.settled.has(key) || group.startsWith(INTERNAL_GROUP_PREFIX)) return;
    if (offset >= (this.passed.get(key)?.offset ?? 0)) this.passed.set(key, { ...known, offset });
  }

  /**
   * Moves groups back to the offsets that they have passed. It takes a reset to move a running consumer.
   * @returns false if it must be repeated, because it would overwrite an operator's change that is not confirmed yet
   * @throws RequestRejected if the reset is not confirmed
   */
  async rewind(): Promise<boolean> {
    const { host, offsets, offsetChanges } = this.deps;
    const targets: StartOffset[] = [];
    for (const { topic, group, queueId, offset, position, isUncommitted } of this.passed.values()) {
      if (offsetChanges.isChanging(topic, group, queueId)) return false;
      if (offsetChanges.isChangedSince(position, topic, group, queueId)) continue;
      if (isUncommitted === true || offset < (offsets.query(topic, group, queueId) ?? 0)) {
        targets.push({ topic, group, queueId, offset });
      }
    }
    if (targets.length > 0) {
      host.log.warn(
        { queues: targets.length, first: targets.slice(0, MAX_LOGGED_QUEUES) },
        "groups may have skipped messages while their offsets were lost; resetting them to a replica's offsets",
      );
      await offsetChanges.reset(targets, true);
    }
    this.passed.clear();
    return true;
  }

  clear(): void {
    this.settled.clear();
    this.unanswered.clear();
    this.passed.clear();
  }
}
