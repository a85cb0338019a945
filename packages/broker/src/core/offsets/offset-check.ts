import { splitTopicGroup } from '@batonmq/message';
import type { ChangeLog } from '../metadata/change-log';
import type { OffsetTable } from './offset-table';

/** Returns a queue's max offset, or undefined to skip the check. */
export type MaxOffset = (topic: string, queueId: number) => number | undefined;

/** Keys per batch: about a millisecond of work. */
const AT_ONCE = 250;

/**
 * Finds consumer offsets past the end of their queue. Queues only grow until the log is truncated, so a checked offset
 * stays valid until it changes, and a new master checks only recent changes.
 */
export class OffsetCheck {
  /** Changes up to this position are checked and valid, except for the keys in `doubtful`. */
  private position = 0;
  private readonly doubtful = new Set<string>();

  constructor(
    private readonly order: ChangeLog,
    private readonly table: Pick<OffsetTable, 'queues' | 'width'>,
  ) {}

  restart(): void {
    this.position = 0;
  }

  /** Checks one batch and returns whether more remain. */
  some(maxOffsetOf: MaxOffset): boolean {
    const { keys, position, more } = this.order.after(this.position, AT_ONCE);
    for (const key of [...keys, ...this.someDoubtful()]) {
      // Adding it again moves it behind the others.
      this.doubtful.delete(key);
      if (this.aboveIn(key, maxOffsetOf).length > 0) this.doubtful.add(key);
    }
    this.position = position;
    return more;
  }

  /** Returns all out-of-range entries with their queue's max offset. */
  above(maxOffsetOf: MaxOffset): [key: string, queueId: number, max: number][] {
    while (this.some(maxOffsetOf));
    return [...this.doubtful].flatMap((key) => this.aboveIn(key, maxOffsetOf));
  }

  /** A client can keep any number of its offsets out of range, so only the next few are checked again. */
  private someDoubtful(): string[] {
    const keys: string[] = [];
    let queues = 0;
    for (const key of this.doubtful) {
      keys.push(key);
      queues += this.table.width(key);
      if (keys.length >= AT_ONCE || queues >= 16 * AT_ONCE) break;
    }
    return keys;
  }

  private aboveIn(key: string, maxOffsetOf: MaxOffset): [string, number, number][] {
    const found: [string, number, number][] = [];
    const { topic } = splitTopicGroup(key);
    for (const [queueId, offset] of this.table.queues(key)) {
      const max = maxOffsetOf(topic, queueId);
      if (max !== undefined && offset > max) found.push([key, queueId, max]);
    }
    return found;
  }
}
