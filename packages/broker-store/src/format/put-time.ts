/**
 * Property of delayed and timer messages: the wall clock (epoch ms) at the put, set only if the clock was behind the
 * log. storeTimestamp never decreases, so after the clock steps back it cannot be used to compute a delay. BatonMQ
 * extension; RocketMQ brokers ignore it.
 */
export const CLOCK_AT_PUT = 'batonclockatput';

/** How far the wall clock may lag the latest storeTimestamp before CLOCK_AT_PUT is set. */
export const CLOCK_TOLERANCE_MS = 1000;

/**
 * Wall-clock time of a put, in epoch milliseconds, given the message's CLOCK_AT_PUT property. Falls back to
 * `storeTimestamp` if the property is absent, invalid or later.
 */
export function putTime(storeTimestamp: number, clockAtPut: string | undefined): number {
  if (clockAtPut === undefined) return storeTimestamp;
  const clock = Number(clockAtPut);
  return Number.isSafeInteger(clock) && clock > 0 ? Math.min(clock, storeTimestamp) : storeTimestamp;
}
