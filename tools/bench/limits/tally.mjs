import { setTimeout as sleep } from 'node:timers/promises';

/** Success, an empty pull and an empty pop; and success and an empty poll in gRPC. */
const GOOD_CODES = new Set([0, 19, 20, 210, 20000, 40401]);

/** Counts the outcomes and latencies of requests. */
export class Tally {
  #latencies = [];
  #errors = 0;
  #firstError;

  async of(request) {
    const startMs = performance.now();
    const response = await request;
    this.#latencies.push(performance.now() - startMs);
    if (GOOD_CODES.has(response.code)) return response;
    this.#errors += 1;
    this.#firstError ??= `${response.code} ${response.remark}`.slice(0, 140);
    return response;
  }

  summary() {
    const sorted = this.#latencies.sort((a, b) => a - b);
    const [p50Ms, p99Ms] = [0.5, 0.99].map((share) => Math.round(sorted[Math.floor(share * sorted.length)] ?? 0));
    return { requests: sorted.length, errors: this.#errors, firstError: this.#firstError, p50Ms, p99Ms };
  }
}

export function succeeded(response) {
  if (response.code !== 0) throw new Error(`code ${response.code}: ${response.remark}`);
  return response;
}

/** @returns whether the condition became true in time */
export async function eventually(condition, timeoutMs) {
  const endMs = performance.now() + timeoutMs;
  while (!(await condition())) {
    if (performance.now() > endMs) return false;
    await sleep(100);
  }
  return true;
}

export async function until(what, condition) {
  if (!(await eventually(condition, 90_000))) throw new Error(`timed out waiting for ${what}`);
}

export const times = (count, create) => Array.from({ length: count }, (_, index) => create(index));

/** Runs `step` for 0 to `count` - 1, `width` at a time. */
export async function inParallel(count, width, step) {
  let next = 0;
  await Promise.all(
    times(width, async () => {
      while (next < count) await step(next++);
    }),
  );
}
