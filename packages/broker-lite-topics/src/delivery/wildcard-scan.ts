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

/** The next offset by queue id of the parent; absent if 0. */
type Offsets = Record<number, number>;

/**
 * Finds the lite topics that have work for a wildcard group by reading the parent's own queues, which list every message.
 * A new master continues at the oldest unfinished one, however many lite topics there are.
 */
export class WildcardScan {
  private readonly offsets: Offsets;
  /** One more than the highest queue id that the parent has had. */
  private width = 0;
  private saved: string;
  private savedMs = -Infinity;
  private nextQueue = 0;
  /** The lite topics that are not finished, with the position from which a scan finds them again. */
  private readonly open = new Map<string, { readonly queueId: number; readonly from: number }>();

  /** @throws HostError */
  constructor(
    private readonly core: Pick<BrokerCore, 'host' | 'store' | 'topics'>,
    private readonly records: GroupRecords,
    private readonly group: BoundGroup,
  ) {
    const record = records.get<Offsets>(group, WILDCARD);
    const isCurrent = record !== undefined && record.logEnd >= (core.topics.deletedAt(group.parent) ?? 0);
    this.offsets = isCurrent ? { ...record.value } : {};
    this.width = Number(Object.keys(this.offsets).at(-1) ?? -1) + 1 || 0;
    this.saved = JSON.stringify(this.offsets);
  }

  /** Reads some messages of the next queue that has any. @returns their lite topics; undefined if there were none */
  advance(): string[] | undefined {
    // Lite topics expire with the local log, so the scan does not read the archive.
    const { store, topics } = this.core;
    const { parent } = this.group;
    const { readQueueNums = 0, writeQueueNums = 0 } = topics.get(parent) ?? {};
    const length = (this.width = Math.max(readQueueNums, writeQueueNums, this.width));
    for (let tried = 0; tried < length && this.open.size < MAX_OPEN; tried++) {
      const queueId = this.nextQueue++ % length;
      const from = this.offsets[queueId] ?? 0;
      if (from >= store.maxOffsetInQueue(parent, queueId)) continue;
      const { status, messages, nextBeginOffset, release } = store.scan(parent, queueId, from, READ_COUNT, READ_BYTES);
      if (status === 'DAMAGED') continue;
      const names = messages
        .flatMap(decodeMessages)
        .flatMap(({ properties }) => properties.get(PROPERTY.liteTopic) ?? [])
        // A send is validated by the first occurrence of the property, and this is the last.
        .filter((name) => name.length <= MAX_LMQ_NAME);
      release?.();
      const position = { queueId, from };
      for (const name of names) if (!this.open.has(name)) this.open.set(name, position);
      this.offsets[queueId] = Math.max(from + 1, nextBeginOffset);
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
    this.savedMs = nowMs;
    // With its last queue, so that the next master reads all of them even if the parent has fewer by then.
    const oldest: Offsets = { [Math.max(0, this.width - 1)]: 0, ...this.offsets };
    for (const { queueId, from } of this.open.values()) oldest[queueId] = Math.min(from, oldest[queueId] ?? 0);
    const json = JSON.stringify(oldest);
    if (json === this.saved) return;
    try {
      this.records.set(this.group, WILDCARD, oldest);
      this.saved = json;
    } catch {
      // The log is not writable. An older position only makes the next scan longer.
    }
  }
}
