import { ChurnMap } from '@batonmq/host/internals';
import { MAX_LITE_TOPIC_LENGTH, SYSTEM_PREFIX, liteQueueName, parseLiteQueueName } from '@batonmq/message';
import type { BrokerCore } from '../../../core/core';
import { appendRecord, busy, readRecord, type SystemRecord } from '../system-record';
import { invalid, type BoundGroup } from '../topics/catalog';
import type { DeletionLog } from '../topics/deletion-log';

export const CURSOR_TOPIC = `${SYSTEM_PREFIX}BATON_LITE_CURSORS`;

export const MAX_LMQ_NAME = 255;
const MAX_CACHED = 50_000;

/** No topic name contains `@`, so these LMQs cannot be lite topics. */
const cursorQueueName = ({ parent, name }: BoundGroup, liteTopic: string): string =>
  liteQueueName(`${parent}@${name}`, liteTopic);

export function parseCursorQueueName(name: string): { parent: string; group: string; liteTopic: string } | undefined {
  const parsed = name.includes('@') ? parseLiteQueueName(name) : undefined;
  const [parent = '', group] = parsed?.parent.split('@') ?? [];
  return parsed === undefined || group === undefined ? undefined : { parent, group, liteTopic: parsed.liteTopic };
}

/** @throws RequestRejected INVALID_PARAMETER if the names do not fit into the name of an LMQ */
export function checkNameLengths(group: BoundGroup): void {
  const excess = cursorQueueName(group, '').length + MAX_LITE_TOPIC_LENGTH - MAX_LMQ_NAME;
  if (excess > 0) {
    throw invalid(`the names ${group.name} and ${group.parent} are together ${excess} characters too long`);
  }
}

/**
 * One value per group and lite topic, in the commit log. Each change is a record in an LMQ of its own, whose last
 * record is the value. Every replica therefore has the values, and a new master loads only those that it is asked for.
 */
export class GroupRecords {
  /** A response that depends on a value must wait until the log is replicated up to here. */
  logEnd = 0;
  /** In order of insertion. Includes every value whose record is not dispatched yet. */
  private readonly cache = new ChurnMap<string, SystemRecord<unknown>>();
  private evictAt = MAX_CACHED;

  constructor(
    private readonly core: Pick<BrokerCore, 'host' | 'store' | 'groups' | 'limits'>,
    private readonly deletions: Pick<DeletionLog, 'isPending'>,
  ) {}

  /** @returns undefined if there is no value since the group was last deleted. @throws HostError */
  get<T>(group: BoundGroup, liteTopic: string): SystemRecord<T> | undefined {
    const { store, groups } = this.core;
    const queue = cursorQueueName(group, liteTopic);
    let record = this.cache.get(queue);
    if (record === undefined) {
      const end = store.maxOffsetInQueue(queue, 0);
      record = end === 0 ? undefined : readRecord(store, CURSOR_TOPIC, store.logOffsetOf(queue, 0, end - 1));
    }
    return record && record.logEnd >= (groups.deletedAt(group.name) ?? 0) ? (record as SystemRecord<T>) : undefined;
  }

  /** @throws RequestRejected SYSTEM_BUSY */
  set(group: BoundGroup, liteTopic: string, value: unknown): void {
    const { store, host } = this.core;
    const lmq = cursorQueueName(group, liteTopic);
    if (this.deletions.isPending(lmq)) throw busy(`${liteTopic} may be expiring`);
    this.logEnd = appendRecord(store, host.clock, { topic: CURSOR_TOPIC, lmq }, value);
    this.cache.delete(lmq);
    this.cache.set(lmq, { value, logEnd: this.logEnd });
    if (this.cache.size >= this.evictAt) this.evict();
  }

  /** Call before a `set` that may be the first. @throws RequestRejected SYSTEM_BUSY if it is, and `user` has no room */
  charge(group: BoundGroup, liteTopic: string, user: string | undefined): void {
    const lmq = cursorQueueName(group, liteTopic);
    if (!this.cache.has(lmq) && this.core.store.maxOffsetInQueue(lmq, 0) === 0) {
      this.core.limits.chargeLmq(user, cursorQueueName(group, ''), lmq);
    }
  }

  /** Call when an LMQ was deleted. */
  forget(queue: string): void {
    this.cache.delete(queue);
  }

  private evict(): void {
    const dispatched = this.core.store.dispatchedOffset();
    for (const [queue, { logEnd }] of this.cache) {
      if (logEnd > dispatched || this.cache.size <= 0.9 * MAX_CACHED) break;
      this.cache.delete(queue);
    }
    this.evictAt = this.cache.size + 0.1 * MAX_CACHED;
  }
}
