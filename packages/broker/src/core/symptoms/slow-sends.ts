import { JobRuns } from '@batonmq/host/internals';
import type { SlowSendsReport } from '@batonmq/protocol';

/** Far above a replicated and synced write, even across zones. */
const SLOW_MS = 200;
/** Longer than a burst, a failover or the removal of a late slave. */
const LASTING_MS = 30_000;
const MIN_SLOW_SAMPLES = 5;
/** This many fast samples in a row end a streak. */
const RECOVERED_SAMPLES = 5;
/** A longer time without a slow send separates two runs, such as those of a job. */
const RUN_PAUSE_MS = 30_000;
/** A cause that was seen less often may be chance. */
const MIN_SIGHTINGS = 3;

/** What sends were waiting for at one moment. */
export type SendWait = Pick<SlowSendsReport, 'cause'> & Partial<Pick<SlowSendsReport, 'slaveAddress' | 'slaveId'>>;

/** The sends of about one second. */
export interface SendSample {
  readonly count: number;
  /** The sum of their times from being read to being answered. */
  readonly totalMs: number;
  /** How long a send that arrived at one moment of that second would have waited to be read. */
  readonly unreadMs: number;
  readonly wait: SendWait | undefined;
}

interface Streak {
  readonly firstMs: number;
  lastMs: number;
  readonly runs: JobRuns;
  /** The start of the last run. */
  runFirstMs: number;
  slowSamples: number;
  fastSamples: number;
  fastInARow: number;
  /** The sends of the slow samples, and the sum of the mean times of those samples. */
  count: number;
  sumOfMeansMs: number;
  readonly sightings: Map<string, { wait: SendWait; count: number }>;
}

/** Decides whether sends stay slow: they were slow in most samples of the last 30 s or more, or of three runs. */
export class SlowSends {
  private streak: Streak | undefined;
  private nowMs = 0;

  /** Whether the last sends were slow, so that it is worth finding out what the next ones wait for. */
  get isSuspected(): boolean {
    return this.streak !== undefined;
  }

  add(nowMs: number, sample: SendSample): void {
    this.nowMs = nowMs;
    if (this.hasPaused() && this.streak?.runs.hasEnded(nowMs)) this.clear();
    if (sample.count > 0) {
      const meanMs = sample.totalMs / sample.count + sample.unreadMs;
      // The moment falls into the middle of a pause on average, and a producer waits for all of it.
      if (meanMs >= SLOW_MS || 2 * sample.unreadMs >= SLOW_MS) this.addSlow(nowMs, sample.count, meanMs);
      else this.addFast();
    }
    const wait: SendWait | undefined = 2 * sample.unreadMs >= SLOW_MS ? { cause: 'process' } : sample.wait;
    if (wait !== undefined) this.addSighting(wait);
  }

  clear(): void {
    this.streak = undefined;
  }

  report(): SlowSendsReport | undefined {
    if (this.streak === undefined) return undefined;
    const { firstMs, lastMs, runs, runFirstMs, slowSamples, fastSamples, count, sumOfMeansMs, sightings } = this.streak;
    const isLongRun = !this.hasPaused() && lastMs - runFirstMs >= LASTING_MS && slowSamples >= MIN_SLOW_SAMPLES;
    const isLasting = isLongRun || runs.isRegular(this.nowMs);
    if (!isLasting || slowSamples <= fastSamples) return undefined;
    const [likeliest] = [...sightings.values()].sort((a, b) => b.count - a.count);
    const wait = likeliest !== undefined && likeliest.count >= MIN_SIGHTINGS ? likeliest.wait : undefined;
    return {
      spanMs: Math.round(lastMs - firstMs),
      count,
      meanMs: Math.round(sumOfMeansMs / slowSamples),
      cause: wait?.cause ?? 'unknown',
      slaveAddress: wait?.slaveAddress,
      slaveId: wait?.slaveId,
    };
  }

  private hasPaused(): boolean {
    return this.nowMs - (this.streak?.lastMs ?? -Infinity) > RUN_PAUSE_MS;
  }

  private addSlow(nowMs: number, count: number, meanMs: number): void {
    const isNewRun = this.hasPaused();
    this.streak ??= {
      firstMs: nowMs,
      lastMs: nowMs,
      runs: new JobRuns(),
      runFirstMs: nowMs,
      slowSamples: 0,
      fastSamples: 0,
      fastInARow: 0,
      count: 0,
      sumOfMeansMs: 0,
      sightings: new Map(),
    };
    if (isNewRun) {
      this.streak.runFirstMs = nowMs;
      this.streak.runs.beginRun();
    }
    this.streak.runs.add(nowMs, count);
    this.streak.lastMs = nowMs;
    this.streak.slowSamples += 1;
    this.streak.fastInARow = 0;
    this.streak.count += count;
    this.streak.sumOfMeansMs += meanMs;
  }

  private addFast(): void {
    const { streak } = this;
    if (streak === undefined) return;
    streak.fastSamples += 1;
    streak.fastInARow += 1;
    if (streak.fastInARow >= RECOVERED_SAMPLES || streak.fastSamples > 2 * streak.slowSamples) this.clear();
  }

  private addSighting(wait: SendWait): void {
    // A slave that reconnects has another port, which must not add an entry.
    const key = `${wait.cause} ${wait.slaveId ?? wait.slaveAddress?.replace(/:\d+$/, '')}`;
    const count = (this.streak?.sightings.get(key)?.count ?? 0) + 1;
    this.streak?.sightings.set(key, { wait, count });
  }
}
