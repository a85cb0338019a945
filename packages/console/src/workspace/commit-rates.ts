import type { GroupEntry, PartialList } from '@batonmq/admin/internals';

/** Clients commit every five seconds, so a shorter window would jump. */
const WINDOW_MS = 30_000;

interface Interval {
  readonly fromMs: number;
  readonly toMs: number;
  /** Messages by group. */
  readonly advances: ReadonlyMap<string, number>;
}

/** How fast the consumer offsets advance. A broker's own rate counts fetched messages, handled or not. */
export class CommitRates {
  private last: { readonly atMs: number; readonly list: PartialList<GroupEntry> } | undefined;
  private intervals: Interval[] = [];

  /** @param list undefined if it could not be read */
  add(atMs: number, list: PartialList<GroupEntry> | undefined): void {
    const { last } = this;
    // A cached list tells nothing new.
    if (list !== undefined && list === last?.list) return;
    this.last = list?.unreachable.length === 0 ? { atMs, list } : undefined;
    this.intervals = this.intervals.filter(({ toMs }) => toMs > atMs - WINDOW_MS);
    if (last === undefined || this.last === undefined) return;
    const earlier = new Map(last.list.items.map((group) => [group.name, group]));
    const advances = new Map<string, number>();
    for (const { name, committed, queues, isBuiltIn } of this.last.list.items) {
      const before = earlier.get(name);
      // A new subscription or a reset to an earlier offset is not progress.
      if (!isBuiltIn && before?.queues === queues && committed > before.committed) {
        advances.set(name, committed - before.committed);
      }
    }
    this.intervals.push({ fromMs: last.atMs, toMs: atMs, advances });
  }

  /** Messages per second of one application group, or of all; undefined without two complete readings. */
  rateOf(group?: string): number | undefined {
    let messages = 0;
    let ms = 0;
    for (const { fromMs, toMs, advances } of this.intervals) {
      ms += toMs - fromMs;
      for (const count of group === undefined ? advances.values() : [advances.get(group) ?? 0]) messages += count;
    }
    return ms > 0 && this.last !== undefined ? (messages * 1000) / ms : undefined;
  }
}
