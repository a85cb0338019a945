import type { Clock } from '@batonmq/host';
import { Recurrence, copyString } from '@batonmq/host/internals';
import { validNames, type RedeliveryReport } from '@batonmq/protocol';
import { LRUCache } from 'lru-cache';
import type { Traffic } from '../traffic/traffic';

/** A message that fails once or twice is an ordinary retry. */
const REPEATED_FAILURES = 3;
/** A message that keeps failing after this many failures is reported even if it is the only one. */
const ENDLESS_FAILURES = 5;
const ENDLESS_OCCASIONS = 3;
/** Otherwise there must be this many repeats, and they must be this share of the group's deliveries. */
const MIN_COUNT = 10;
const MIN_SHARE = 0.1;
const MIN_SPAN_MS = 20_000;
/** Covers the default backoff up to the eighth retry. */
const MAX_PAUSE_MS = 400_000;
/** The pair that has had no repeat for the longest time makes room. */
const MAX_PAIRS = 1000;
const MAX_REPORTED = 32;

interface Pair {
  readonly topic: string;
  readonly group: string;
  /** The messages that the group had been given when the series began. */
  readonly deliveredBefore: number;
  readonly repeated: Recurrence;
  readonly endless: Recurrence;
  maxFailures: number;
}

/** Finds the groups that get the same messages again and again, by pull or by pop. */
export class Redeliveries {
  /** By `topic@group`. */
  private readonly pairs = new LRUCache<string, Pair>({ maxSize: MAX_PAIRS, sizeCalculation: () => 1 });

  constructor(
    private readonly clock: Pick<Clock, 'monotonicMs'>,
    private readonly traffic: Pick<Traffic, 'given'>,
  ) {}

  /**
   * Call when a message is scheduled for another delivery.
   * @param topic the one that the group subscribes to, not its retry topic
   * @param failures the deliveries of this message that were not acknowledged
   */
  add(topic: string, group: string, failures: number): void {
    if (failures < REPEATED_FAILURES) return;
    const nowMs = this.clock.monotonicMs();
    const known = this.pairs.get(`${topic}@${group}`);
    const pair = known === undefined || known.repeated.hasEnded(nowMs) ? this.begin(topic, group) : known;
    if (pair === undefined) return;
    pair.repeated.add(nowMs);
    if (failures >= ENDLESS_FAILURES) pair.endless.add(nowMs);
    pair.maxFailures = Math.max(pair.maxFailures, failures);
  }

  /** The pairs whose repeats have lasted and have not ended, the most frequent first. */
  report(): RedeliveryReport[] {
    const nowMs = this.clock.monotonicMs();
    return [...this.pairs.values()]
      .filter((pair) => this.isWasteful(pair, nowMs))
      .sort((a, b) => b.repeated.count - a.repeated.count)
      .slice(0, MAX_REPORTED)
      .map(({ topic, group, repeated: { count, spanMs }, maxFailures }) => ({
        topic,
        group,
        count,
        spanMs: Math.round(spanMs),
        maxFailures,
      }));
  }

  private isWasteful({ topic, group, deliveredBefore, repeated, endless }: Pair, nowMs: number): boolean {
    if (repeated.spanMs < MIN_SPAN_MS) return false;
    if (endless.occasions >= ENDLESS_OCCASIONS && endless.isOngoing(nowMs)) return true;
    const delivered = this.deliveredTo(topic, group) - deliveredBefore;
    return repeated.isOngoing(nowMs) && repeated.count >= Math.max(MIN_COUNT, MIN_SHARE * delivered);
  }

  /** @returns undefined for an invalid name, which a property of the message can claim */
  private begin(topic: string, group: string): Pair | undefined {
    if (Object.values(validNames(topic, group)).includes(undefined)) return undefined;
    const pair = {
      topic: copyString(topic),
      group: copyString(group),
      deliveredBefore: this.deliveredTo(topic, group),
      repeated: new Recurrence(MAX_PAUSE_MS),
      endless: new Recurrence(MAX_PAUSE_MS),
      maxFailures: 0,
    };
    this.pairs.set(`${pair.topic}@${pair.group}`, pair);
    return pair;
  }

  private deliveredTo(topic: string, group: string): number {
    return this.traffic.given.get(topic, group)?.messages ?? 0;
  }
}
