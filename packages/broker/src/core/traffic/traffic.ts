import { Count, SizedCount } from './count';
import { PairCounts } from './pair-counts';

/** Cardinality limit per table. Further names are aggregated under the empty name. */
const MAX_NAMES = 100_000;

/** Traffic counters since startup, by topic and group. Costs one lookup and a few additions per request. */
export class Traffic {
  /** From producers, by topic. */
  readonly produced = new Map<string, SizedCount>();
  readonly allProduced = new Count();
  /** To consumers, by pulls and pops. */
  readonly given = new PairCounts(MAX_NAMES);
  readonly allConsumed = new Count();
  /** Messages sent back for retry, by original topic. */
  readonly sentBack = new PairCounts(MAX_NAMES);
  /** Messages sent to the dead-letter queue. */
  readonly deadLettered = new PairCounts(MAX_NAMES);

  /** @param bytes the stored size */
  in(topic: string, messages: number, bytes: number): void {
    let count = this.produced.get(topic);
    if (count === undefined) {
      const name = this.produced.size < MAX_NAMES ? topic : '';
      count = this.produced.get(name) ?? new SizedCount();
      this.produced.set(name, count);
    }
    count.add(messages, bytes);
    this.allProduced.add(messages, bytes);
  }

  out(topic: string, group: string, messages: number, bytes: number): void {
    this.given.add(topic, group, messages, bytes);
    this.allConsumed.add(messages, bytes);
  }

  /** Like `out`, and records the queue's next pull offset. */
  pulled(topic: string, group: string, messages: number, bytes: number, queueId: number, next: number): void {
    const count = this.given.add(topic, group, messages, bytes);
    count.next ??= new Map();
    count.next.set(queueId, next);
    this.allConsumed.add(messages, bytes);
  }

  /** Drops a deleted topic's counters, so that a re-created topic starts at 0. */
  forget(topic: string): void {
    this.produced.delete(topic);
    for (const counts of [this.given, this.sentBack, this.deadLettered]) counts.forget(topic);
  }

  /** Drops a deleted group's counters. Its topics may live on, and would otherwise keep them. */
  forgetGroup(group: string): void {
    for (const counts of [this.given, this.sentBack, this.deadLettered]) counts.forgetGroup(group);
  }

  /** Yields every counter. */
  *counts(): Generator<Count, void> {
    yield this.allProduced;
    yield this.allConsumed;
    yield* this.produced.values();
    for (const pairs of [this.given, this.sentBack, this.deadLettered]) for (const { count } of pairs) yield count;
  }
}
