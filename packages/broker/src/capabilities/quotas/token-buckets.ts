import type { Quota } from '@batonmq/protocol';

export type Rate = keyof Quota;

/** A user who has been idle may use this much of its rate at once. */
const BURST_MS = 1000;

interface Bucket {
  /** The use that the rate has not yet paid off. */
  level: number;
  atMs: number;
}

/**
 * Measures what each user does against its quota. A request is admitted whenever its user has any allowance left, and
 * may leave a debt. So no request is too large for a quota, and a read can be counted after its size is known. Pure.
 */
export class TokenBuckets {
  private readonly buckets = new Map<string, Partial<Record<Rate, Bucket>>>();

  /** @param limitOf per second; 0 is unlimited */
  constructor(readonly limitOf: (user: string, rate: Rate) => number) {}

  /** How long until the user has allowance again; 0 if it has some now. @param nowMs monotonic */
  waitMs(user: string, rate: Rate, nowMs: number): number {
    const limit = this.limitOf(user, rate);
    if (limit === 0) return 0;
    return Math.max(0, (1000 * (this.bucketAt(user, rate, limit, nowMs).level + 1)) / limit - BURST_MS);
  }

  record(user: string, rate: Rate, amount: number, nowMs: number): void {
    const limit = this.limitOf(user, rate);
    if (limit > 0) this.bucketAt(user, rate, limit, nowMs).level += amount;
  }

  /** Forgives all debts. What a high quota has admitted could otherwise block its user for hours under a lower one. */
  clear(): void {
    this.buckets.clear();
  }

  private bucketAt(user: string, rate: Rate, limit: number, nowMs: number): Bucket {
    let ofUser = this.buckets.get(user);
    if (ofUser === undefined) {
      ofUser = {};
      this.buckets.set(user, ofUser);
    }
    ofUser[rate] ??= { level: 0, atMs: nowMs };
    const bucket = ofUser[rate];
    bucket.level = Math.max(0, bucket.level - (limit * (nowMs - bucket.atMs)) / 1000);
    bucket.atMs = nowMs;
    return bucket;
  }
}
