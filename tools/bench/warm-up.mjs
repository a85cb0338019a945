// Repeats a load until its rate has stopped rising and the JVMs have stopped compiling. The rate alone is not enough:
// on few cores, a JVM can stay at half its final rate for a minute.
import { compilerCpuDuring, sum } from './capacity/usage.mjs';
import { median } from './statistics.mjs';

/** Rounds in each of the two windows that are compared. */
const WINDOW = 3;
/** A rate that rose by less than this between the windows is steady. */
const RISE = 0.05;
/** The share of one core that all compiler threads together may still use. */
const COMPILING = 0.1;

/** @param rounds so far, oldest first: { rate, ms, compilerMs } */
export function isSteady(rounds) {
  if (rounds.length < 2 * WINDOW) return false;
  const last = (key) => rounds.slice(-WINDOW).map((round) => round[key]);
  const earlierRates = rounds.slice(-2 * WINDOW, -WINDOW).map(({ rate }) => rate);
  return (
    median(last('rate')) <= (1 + RISE) * median(earlierRates) && sum(last('compilerMs')) <= COMPILING * sum(last('ms'))
  );
}

/**
 * @param round runs the load once and resolves to its rate; servers and clients are descendants of this process
 * @param limits `minMs`; `maxMs`, after which it gives up
 * @returns the milliseconds that it took, and whether the rate became steady
 */
export async function warmUp(round, { minMs, maxMs }) {
  const rounds = [];
  for (let ms = 0; ;) {
    const began = performance.now();
    const { result: rate, compilerMs } = await compilerCpuDuring(round);
    rounds.push({ rate, compilerMs, ms: performance.now() - began });
    ms += rounds.at(-1).ms;
    const steady = isSteady(rounds);
    if ((steady && ms >= minMs) || ms >= maxMs) return { ms, steady };
  }
}
