import { NotCached } from '@batonmq/broker-store/internals';
import type { LmqInfo } from '@batonmq/broker-store';
import { LITE_PREFIX, parseLiteQueueName } from '@batonmq/message';
import { awaitInSteps, type WaitingSteps } from '@batonmq/host/internals';
import type { BrokerCore } from '../../../core/core';
import { REDRIVEN } from '../../../core/records/lite-redrive';
import { parseCursorQueueName } from '../cursors/group-records';
import type { MasterState } from '../delivery/master-state';
import { WILDCARD } from '../delivery/wildcard-scan';
import { lagOf } from '../lag';
import type { LiteSettings } from '../settings';
import type { BoundGroup, Catalog } from './catalog';
import type { DeletionLog } from './deletion-log';

/** Per event-loop tick: about a millisecond of work. */
const EXAMINED_PER_STEP = 500;
/** Per record and tick. With names of the maximum length a record has 25 KB. */
const DELETED_PER_STEP = 100;
/** Each deleted name is looked up in the cursors and sessions of its parent's groups. */
const LOOKUPS_PER_STEP = 5000;
/** Of one parent. A metric must not hold up the broker. */
const MAX_COUNTED_GROUPS = 1000;

/**
 * Finds what the master has to delete (news-5.5.md 3.7): expired lite topics, and cursors that are no longer needed.
 */
export class Expiry {
  /** Lite topics deleted since the start, by parent. */
  readonly expired = new Map<string, number>();
  /** Their unacknowledged messages, by group. */
  readonly expiredUnread = new Map<string, number>();

  constructor(
    private readonly core: Pick<BrokerCore, 'store' | 'queues' | 'topics'>,
    private readonly settings: LiteSettings,
    private readonly catalog: Catalog,
    private readonly deletions: DeletionLog,
  ) {}

  /**
   * One pass over all LMQs.
   * @param byAge false to delete only what belonged to deleted parents and groups
   * @throws RequestRejected if the log is not writable; HostError
   */
  *sweep(state: MasterState, byAge: boolean): WaitingSteps<void> {
    const { store } = this.core;
    const { deletions } = this;
    let groups: Map<string, BoundGroup[]> | undefined;
    let doomed: string[] = [];
    let examined = 0;
    let lookups = 0;

    const groupsOf = (queue: string): readonly BoundGroup[] => {
      groups ??= this.groupsByParent();
      return groups.get(parseLiteQueueName(queue)?.parent ?? '') ?? [];
    };

    // Decisions are appended in the tick in which they were made.
    const flush = (): void => {
      if (doomed.length > 0) deletions.append(doomed);
      for (const queue of doomed) this.count(state, queue, groupsOf(queue));
      doomed = [];
      examined = 0;
      lookups = 0;
    };

    // Without this wait, the replicas would apply many deletion records in one tick.
    function* awaitDeletions(): WaitingSteps<void> {
      if (deletions.hasPending) yield* awaitInSteps(store.whenDispatched(store.log.maxOffset()));
    }

    const nowMs = byAge ? store.expiryClock.nowMs() : -Infinity;
    const isDoomed = (name: string): boolean => {
      const lmq = store.lmqs.get(name);
      if (lmq === undefined || deletions.isPending(name) || !this.isObsolete(state, lmq, nowMs)) return false;
      // `count` reads these cursors after the deletion is appended, when no load may interrupt it.
      store.reads.map(groupsOf(name), (group) => lagOf(state, group, parseLiteQueueName(name)?.liteTopic ?? ''));
      return true;
    };

    function* decide(name: string): WaitingSteps<boolean> {
      try {
        return store.reads.attempt(() => isDoomed(name));
      } catch (error) {
        if (!(error instanceof NotCached)) throw error;
        flush();
        yield* awaitDeletions();
        yield* awaitInSteps(store.reads.complete(() => isDoomed(name)));
        return isDoomed(name);
      }
    }

    for (const { name } of store.lmqs.list(LITE_PREFIX)) {
      if (yield* decide(name)) {
        doomed.push(name);
        lookups += groupsOf(name).length;
      }

      if (++examined < EXAMINED_PER_STEP && doomed.length < DELETED_PER_STEP && lookups < LOOKUPS_PER_STEP) continue;
      flush();
      yield* awaitDeletions();
      yield;
    }
    flush();
  }

  private isObsolete(state: MasterState, { name, maxOffset, lastStoreTimestamp }: LmqInfo, nowMs: number): boolean {
    const { store, queues, topics } = this.core;
    const { catalog } = this;
    const ageMs = nowMs - lastStoreTimestamp;
    const isOld = ageMs >= this.settings.minLiteTTl;
    const cursor = parseCursorQueueName(name);
    if (cursor !== undefined) {
      const { parent, group, liteTopic } = cursor;
      if (catalog.group(group)?.parent !== parent) return true;
      if (liteTopic === WILDCARD || liteTopic === REDRIVEN) return false;
      if (!isOld || state.sessionOf(group)?.subscribersOf(liteTopic).size) return false;
      return catalog.bounds(parent, liteTopic).end === 0;
    }
    const parsed = parseLiteQueueName(name);
    if (parsed === undefined) return false;
    const deletedAt = topics.deletedAt(parsed.parent);
    if (deletedAt !== undefined && store.logOffsetOf(name, 0, maxOffset - 1) < deletedAt) return true;
    if (!isOld) return false;
    const minutes = catalog.expirationMinutes(parsed.parent);
    return (minutes > 0 && ageMs > minutes * 60_000) || queues.firstLocal(name, 0) >= maxOffset;
  }

  private groupsByParent(): Map<string, BoundGroup[]> {
    const byParent = new Map<string, BoundGroup[]>();
    for (const group of this.catalog.groups()) {
      const groups = byParent.get(group.parent);
      if (groups === undefined) byParent.set(group.parent, [group]);
      else if (groups.length < MAX_COUNTED_GROUPS) groups.push(group);
    }
    return byParent;
  }

  private count(state: MasterState, queue: string, groups: readonly BoundGroup[]): void {
    const { parent = '', liteTopic = '' } = parseLiteQueueName(queue) ?? {};
    if (!this.catalog.isParent(parent)) return;
    this.expired.set(parent, (this.expired.get(parent) ?? 0) + 1);
    for (const group of groups) {
      const unread = lagOf(state, group, liteTopic)?.count ?? 0;
      if (unread > 0) this.expiredUnread.set(group.name, (this.expiredUnread.get(group.name) ?? 0) + unread);
    }
  }
}
