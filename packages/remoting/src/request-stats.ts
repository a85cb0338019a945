/** Upper bounds of the latency histogram buckets, in ms (metrics.md 2: rocketmq_rpc_latency). */
export const LATENCY_BOUNDS_MS: readonly number[] = [1, 3, 5, 7, 10, 100, 1000, 2000, 3000];

/** Exclusive upper bounds of the ranges in `putMessageDistributeTime`, in ms. @source StoreStatsService */
const DISTRIBUTION_BOUNDS_MS = [1, 10, 50, 100, 200, 500, 1000, 2000, 3000, 4000, 5000, 10_000, Infinity];

/** Percentiles come from buckets that grow by 9 %: eight for each doubling, from 1/8 ms to about a minute. */
const STEPS_PER_DOUBLING = 8;
const FIRST_STEP_MS = 1 / 8;
const STEP_COUNT = 19 * STEPS_PER_DOUBLING;

/**
 * The latency that `share` of the requests did not exceed, in ms; up to 9 % too high.
 * @param steps `ResponseStats.steps`, or a sum or difference of them
 * @returns 0 if nothing was counted, Infinity beyond the last bucket
 */
export function percentileOf(steps: readonly number[], share: number): number {
  const wanted = Math.ceil(steps.reduce((all, count) => all + count, 0) * share);
  if (wanted === 0) return 0;
  let seen = 0;
  const at = steps.findIndex((count) => {
    seen += count;
    return seen >= wanted;
  });
  return at === STEP_COUNT ? Infinity : FIRST_STEP_MS * 2 ** (at / STEPS_PER_DOUBLING);
}

/** Peers can send arbitrary request codes. Distinct codes beyond this limit are counted under -1. */
const MAX_CODES = 512;
/** The same for the responses to one request code: some are passed on from clients. */
const MAX_RESPONSE_KINDS = 64;

/** `cancelled`: the connection closed before the response. */
export type ResponseResult = 'success' | 'oneway' | 'cancelled';
const RESULTS: readonly ResponseResult[] = ['success', 'oneway', 'cancelled'];

/** Statistics for one combination of request code, response code and result. */
export interface ResponseStats {
  readonly result: ResponseResult;
  /** The request was suspended, so its latency does not reflect server load. */
  readonly isLongPolling: boolean;
  count: number;
  /** Sum of the times from reading a request to writing its response. */
  totalMs: number;
  /** The longest of those times. */
  maxMs: number;
  /** Non-cumulative counts, one per `LATENCY_BOUNDS_MS` entry plus an overflow bucket. */
  readonly buckets: number[];
  /** The same latencies in the 13 ranges of a broker's runtime info. */
  readonly distribution: number[];
  /** The same latencies in fine buckets, for {@link percentileOf}. */
  readonly steps: number[];
}

/** Low bits of a table key that hold the result and the long-polling flag. */
const KIND_BITS = 3;

/** Request counts and latencies by request and response code. Recording costs two map lookups. */
export class RequestStats {
  private readonly table = new Map<number, Map<number, ResponseStats>>();

  /** Counts one handled request and its latency, by request code, response code, result and long polling. */
  record(
    requestCode: number,
    responseCode: number,
    tookMs: number,
    result: ResponseResult = 'success',
    isLongPolling = false,
  ): void {
    const one = this.find(requestCode, responseCode, result, isLongPolling);
    one.count += 1;
    one.totalMs += tookMs;
    if (tookMs > one.maxMs) one.maxMs = tookMs;
    let bucket = 0;
    while (bucket < LATENCY_BOUNDS_MS.length && tookMs > (LATENCY_BOUNDS_MS[bucket] as number)) bucket++;
    one.buckets[bucket] = (one.buckets[bucket] as number) + 1;
    let range = 0;
    while (tookMs >= (DISTRIBUTION_BOUNDS_MS[range] as number)) range++;
    one.distribution[range] = (one.distribution[range] as number) + 1;
    const doublings = tookMs > FIRST_STEP_MS ? Math.log2(tookMs / FIRST_STEP_MS) : 0;
    const step = Math.min(STEP_COUNT, Math.ceil(doublings * STEPS_PER_DOUBLING));
    one.steps[step] = (one.steps[step] as number) + 1;
  }

  /** Iterates over the cumulative statistics, one entry per combination that `record` has seen. Times are in ms. */
  *entries(): IterableIterator<{ requestCode: number; responseCode: number; responses: Readonly<ResponseStats> }> {
    for (const [requestCode, byKind] of this.table) {
      for (const [kind, responses] of byKind) yield { requestCode, responseCode: kind >> KIND_BITS, responses };
    }
  }

  private find(
    requestCode: number,
    responseCode: number,
    result: ResponseResult,
    isLongPolling: boolean,
  ): ResponseStats {
    let responses = this.table.get(requestCode);
    if (responses === undefined) {
      if (this.table.size >= MAX_CODES && requestCode !== -1) return this.find(-1, responseCode, result, isLongPolling);
      responses = new Map();
      this.table.set(requestCode, responses);
    }
    const kind = (responseCode << KIND_BITS) | (RESULTS.indexOf(result) << 1) | Number(isLongPolling);
    let one = responses.get(kind);
    if (one === undefined) {
      if (responses.size >= MAX_RESPONSE_KINDS && responseCode !== -1) {
        return this.find(requestCode, -1, result, isLongPolling);
      }
      const buckets = new Array<number>(LATENCY_BOUNDS_MS.length + 1).fill(0);
      const distribution = DISTRIBUTION_BOUNDS_MS.map(() => 0);
      const steps = new Array<number>(STEP_COUNT + 1).fill(0);
      one = { result, isLongPolling, count: 0, totalMs: 0, maxMs: 0, buckets, distribution, steps };
      responses.set(kind, one);
    }
    return one;
  }
}
