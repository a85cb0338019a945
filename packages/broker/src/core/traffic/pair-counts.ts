import { Count } from './count';

/** No topic or group has a longer name, but a property or an ack can claim one. Such pairs are aggregated. */
const MAX_NAME = 255;

/** Cumulative message, byte and request counters per topic and group pair. */
export class PairCounts {
  private readonly byTopic = new Map<string, Map<string, Count>>();
  private size = 0;

  /** @param maxPairs cardinality limit; further pairs are aggregated under empty names */
  constructor(private readonly maxPairs: number) {}

  /** Counts one request. @returns the pair's counters, or the aggregate ones if the pair exceeds `maxPairs` */
  add(topic: string, group: string, messages: number, bytes: number): Count {
    const count = this.byTopic.get(topic)?.get(group) ?? this.made(topic, group);
    count.add(messages, bytes);
    return count;
  }

  /** The pair's counters; undefined if it has none of its own. */
  get(topic: string, group: string): Count | undefined {
    return this.byTopic.get(topic)?.get(group);
  }

  /** Removes the counters of a topic, for all groups. */
  forget(topic: string): void {
    this.size -= this.byTopic.get(topic)?.size ?? 0;
    this.byTopic.delete(topic);
  }

  /** Removes the counters of a group, for all topics. */
  forgetGroup(group: string): void {
    for (const [topic, groups] of this.byTopic) {
      if (!groups.delete(group)) continue;
      this.size -= 1;
      if (groups.size === 0) this.byTopic.delete(topic);
    }
  }

  /** Iterates over all pairs. The aggregate of those beyond the limit has an empty topic and group. */
  *[Symbol.iterator](): Generator<{ readonly topic: string; readonly group: string; readonly count: Count }, void> {
    for (const [topic, groups] of this.byTopic) for (const [group, count] of groups) yield { topic, group, count };
  }

  private made(asked: string, from: string): Count {
    const fits = this.size < this.maxPairs && Math.max(asked.length, from.length) <= MAX_NAME;
    const [topic, group] = fits ? [asked, from] : ['', ''];
    let groups = this.byTopic.get(topic);
    if (groups === undefined) {
      groups = new Map();
      this.byTopic.set(topic, groups);
    }
    let count = groups.get(group);
    if (count === undefined) {
      count = new Count();
      groups.set(group, count);
      this.size += 1;
    }
    return count;
  }
}
