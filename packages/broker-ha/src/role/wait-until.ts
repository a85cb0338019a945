import type { Host } from '@batonmq/host';

const CHECK_INTERVAL_MS = 5;

/** Resolves when `condition` holds, or after `limitMs`. */
export async function waitUntil(
  { clock, timers }: Pick<Host, 'clock' | 'timers'>,
  condition: () => boolean,
  limitMs: number,
): Promise<void> {
  const endMs = clock.monotonicMs() + limitMs;
  while (!condition() && clock.monotonicMs() < endMs) {
    await new Promise<void>((resolve) => void timers.after(CHECK_INTERVAL_MS, resolve));
  }
}
