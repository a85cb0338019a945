import type { Host } from '@batonmq/host';
import { sleep } from '@batonmq/host/internals';

const CHECK_INTERVAL_MS = 5;

/** Resolves when `condition` holds, or after `limitMs`. */
export async function waitUntil(
  { clock, timers }: Pick<Host, 'clock' | 'timers'>,
  condition: () => boolean,
  limitMs: number,
): Promise<void> {
  const endMs = clock.monotonicMs() + limitMs;
  while (!condition() && clock.monotonicMs() < endMs) {
    await sleep(timers, CHECK_INTERVAL_MS);
  }
}
