import type { BrokerCore } from '@batonmq/broker/internals';
import { PROPERTY, decodeMessages } from '@batonmq/message';
import { MAX_LMQ_NAME, type GroupRecords } from '../cursors/group-records';
import type { BoundGroup } from '../topics/catalog';

/** The name under which the scan's position is stored. No lite topic can have it. */
export const WILDCARD = '*';

/** Lite topics with unacknowledged messages per group. Further ones wait. */
const MAX_OPEN = 100_000;
const READ_COUNT = 256;
const READ_BYTES = 1 << 20;
const SAVE_MS = 1000;

/** The next offset in each queue of the parent. */
type Offsets = readonly number[];

/**
 * Finds the lite topics that have work for a wildcard group by reading the parent's own queues, which list every message.
 * A new master continues at the oldest unfinished one, however many lite topics there are.
 */
export class WildcardScan {
  private offsets: Offsets;
  private saved: Offsets;
  private savedMs = -Infinity;
  private nextQueue = 0;
  /** The lite topics that are not finished, oldest first, with the offsets from which a scan finds them again. */
  private readonly open = new Map<string, Offsets>();

  /** @throws HostError */
  constructor(
    private readonly core: Pick<BrokerCore, 'host' | 'store' | 'topics'>,
    private readonly records: GroupRecords,
    private readonly group: BoundGroup,
  ) {
    const record = records.get<Offsets>(group, WILDCARD);
    const isCurrent = record !== undefined && record.logEnd >= (core.topics.deletedAt(group.parent) ?? 0);
    this.saved = this.offsets = isCurrent && Array.isArray(record.value) ? record.value : [];
  }

  /** Reads some messages of the next queue that has any. @returns their lite topics; undefined if there were none */
  advance(): string[] | undefined {
    // Lite topics expire with the local log, so the scan does not read the archive.
    const { store, topics } = this.core;
    const { parent } = this.group;
    const { readQueueNums = 0, writeQueueNums = 0 } = topics.get(parent) ?? {};
    const length = Math.max(readQueueNums, writeQueueNums, this.offsets.length);
    const before = this.offsets;
    for (let tried = 0; tried < length && this.open.size < MAX_OPEN; tried++) {
      const queueId = this.nextQueue++ % length;
      const from = before[queueId] ?? 0;
      if (from >= store.maxOffsetInQueue(parent, queueId)) continue;
      const { status, messages, nextBeginOffset, release } = store.scan(parent, queueId, from, READ_COUNT, READ_BYTES);
      if (status === 'DAMAGED') continue;
      const names = messages
        .flatMap(decodeMessages)
        .flatMap(({ properties }) => properties.get(PROPERTY.liteTopic) ?? [])
        // A send is validated by the first occurrence of the property, and this is the last.
        .filter((name) => name.length <= MAX_LMQ_NAME);
      release?.();
      for (const name of names) if (!this.open.has(name)) this.open.set(name, before);
      const next = Math.max(from + 1, nextBeginOffset);
      this.offsets = Array.from({ length }, (_, id) => (id === queueId ? next : (before[id] ?? 0)));
      return names;
    }
    return undefined;
  }

  isOpen(liteTopic: string): boolean {
    return this.open.has(liteTopic);
  }

  /** Call when all messages of a lite topic are acknowledged. */
  finish(liteTopic: string): void {
    this.open.delete(liteTopic);
  }

  /** Stores the position, at most once a second. */
  save(): void {
    const nowMs = this.core.host.clock.monotonicMs();
    if (nowMs - this.savedMs < SAVE_MS) return;
    const [oldest = this.offsets] = this.open.values();
    if (oldest === this.saved) return;
    this.savedMs = nowMs;
    try {
      this.records.set(this.group, WILDCARD, oldest);
      this.saved = oldest;
    } catch {
      // The log is not writable. An older position only makes the next scan longer.
    }
  }
}
