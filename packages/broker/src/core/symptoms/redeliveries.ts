import type { Clock } from '@batonmq/host';
import { Recurrence, copyString } from '@batonmq/host/internals';
import { validNames, type RedeliveryReport } from '@batonmq/protocol';
import { LRUCache } from '@batonmq/host/lru-cache';
import type { Traffic } from '../traffic/traffic';

/** A message that fails once or twice is an ordinary retry. */
const REPEATED_FAILURES = 3;
/** A message that keeps failing after this many failures is reported even if it is the only one. */
const ENDLESS_FAILURES = 5;
/** Otherwise there must be this many repeats, and they must be this share of the group's deliveries. */
const MIN_COUNT = 10;
const MIN_SHARE = 0.1;
const MIN_SPAN_MS = 20_000;
/** Covers the default backoff up to the eighth retry. */
const MAX_PAUSE_MS = 400_000;
/** A pause of this length separates two runs, and the longest one covers the last step of the default backoff. */
const RUN_PAUSE_MS = 60_000;
const MAX_SILENCE_MS = 125 * 60_000;
/** The pair that has had no repeat for the longest time makes room. */
const MAX_PAIRS = 1000;
const MAX_REPORTED = 32;

interface Pair {
  readonly topic: string;
  readonly group: string;
  /** The messages that the group had been given when the series began. */
  deliveredBefore: number;
  readonly repeated: Recurrence;
  readonly endless: Recurrence;
  /** The runs of endless failures in which `maxFailures` rose. Separate outages, with new messages, do not add up. */
  readonly runs: Recurrence;
  isNewRun: boolean;
  lastEndlessMs: number;
  maxFailures: number;
  /** All repeats since the pair began, and the times of the first and the last. */
  count: number;
  readonly firstMs: number;
  lastMs: number;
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
    const hasEnded = known === undefined || (known.repeated.hasEnded(nowMs) && known.runs.hasEnded(nowMs));
    const pair = hasEnded ? this.begin(topic, group, nowMs) : known;
    if (pair === undefined) return;

    if (pair.repeated.hasEnded(nowMs)) pair.deliveredBefore = this.deliveredTo(topic, group);
    pair.repeated.add(nowMs);
    if (failures >= ENDLESS_FAILURES) this.addEndless(pair, failures, nowMs);
    pair.maxFailures = Math.max(pair.maxFailures, failures);
    pair.count += 1;
    pair.lastMs = nowMs;
  }

  /** The pairs whose repeats have lasted and have not ended, the most frequent first. */
  report(): RedeliveryReport[] {
    const nowMs = this.clock.monotonicMs();
    return [...this.pairs.values()]
      .filter((pair) => this.isWasteful(pair, nowMs))
      .sort((a, b) => b.count - a.count)
      .slice(0, MAX_REPORTED)
      .map(({ topic, group, count, firstMs, lastMs, maxFailures }) => ({
        topic,
        group,
        count,
        spanMs: Math.round(lastMs - firstMs),
        maxFailures,
      }));
  }

  private addEndless(pair: Pair, failures: number, nowMs: number): void {
    pair.endless.add(nowMs);
    if (nowMs - pair.lastEndlessMs >= RUN_PAUSE_MS) pair.isNewRun = true;
    pair.lastEndlessMs = nowMs;
    if (pair.isNewRun && failures > pair.maxFailures) {
      pair.isNewRun = false;
      pair.runs.add(nowMs);
    }
  }

  private isWasteful({ topic, group, deliveredBefore, repeated, endless, runs }: Pair, nowMs: number): boolean {
    if (runs.isRegular(nowMs)) return true;
    if (repeated.spanMs < MIN_SPAN_MS) return false;
    if (endless.isRegular(nowMs)) return true;
    const delivered = this.deliveredTo(topic, group) - deliveredBefore;
    return repeated.isOngoing(nowMs) && repeated.count >= Math.max(MIN_COUNT, MIN_SHARE * delivered);
  }

  /** @returns undefined for an invalid name, which a property of the message can claim */
  private begin(topic: string, group: string, nowMs: number): Pair | undefined {
    if (Object.values(validNames(topic, group)).includes(undefined)) return undefined;
    const pair = {
      topic: copyString(topic),
      group: copyString(group),
      deliveredBefore: 0,
      repeated: new Recurrence(MAX_PAUSE_MS),
      endless: new Recurrence(MAX_PAUSE_MS),
      runs: new Recurrence(MAX_SILENCE_MS),
      isNewRun: true,
      lastEndlessMs: nowMs,
      maxFailures: 0,
      count: 0,
      firstMs: nowMs,
      lastMs: nowMs,
    };
    this.pairs.set(`${pair.topic}@${pair.group}`, pair);
    return pair;
  }

  private deliveredTo(topic: string, group: string): number {
    return this.traffic.given.get(topic, group)?.messages ?? 0;
  }
}
