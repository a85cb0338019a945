// Repeats a load until its rate has stopped rising, so that neither JIT compiler is measured at work.
import { median } from './statistics.mjs';

/** Rounds in each of the two windows that are compared. */
const WINDOW = 3;
/** A rate that rose by less than this between the windows is steady. */
const RISE = 0.05;

/** @param rates of the rounds so far, oldest first */
export function isSteady(rates) {
  if (rates.length < 2 * WINDOW) return false;
  return median(rates.slice(-WINDOW)) <= (1 + RISE) * median(rates.slice(-2 * WINDOW, -WINDOW));
}

/**
 * @param round runs the load once and resolves to its rate
 * @param limits `minMs`, because a JVM's rate has plateaus between compilations; `maxMs`, after which it gives up
 * @returns the milliseconds that it took, and whether the rate became steady
 */
export async function warmUp(round, { minMs, maxMs }) {
  const began = performance.now();
  const rates = [];
  for (;;) {
    rates.push(await round());
    const ms = performance.now() - began;
    const steady = isSteady(rates);
    if ((steady && ms >= minMs) || ms >= maxMs) return { ms, steady };
  }
}
