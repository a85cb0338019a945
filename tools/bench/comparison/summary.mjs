import { sum } from '../capacity/usage.mjs';

export const PERCENTILES = [50, 75, 90, 95, 99, 99.9];

/** Combines the rounds of one side. Latency percentiles are over all requests, so one slow round shows. */
export function summaryOf(rounds) {
  const latencies = Float64Array.from(rounds.flatMap((round) => round.latencies)).sort();
  const at = (percent) => latencies[Math.ceil((percent * latencies.length) / 100) - 1];
  const total = (key) => sum(rounds.map((round) => round[key]));
  return {
    rates: rounds.map(({ messages, seconds }) => messages / seconds),
    latencyMs: Object.fromEntries(PERCENTILES.map((percent) => [`p${percent}`, at(percent)])),
    cpuUs: (1000 * total('cpuMs')) / total('messages'),
    memoryMb: Math.max(...rounds.map(({ memoryMb }) => memoryMb)),
  };
}
