import { sum } from '../capacity/usage.mjs';

const PERCENTILES = { p50: 50, p99: 99, 'p99.9': 99.9, max: 100 };

const mapValues = (object, map) =>
  Object.fromEntries(Object.entries(object).map(([key, value]) => [key, map(value, key)]));

/** Combines the rounds of one side. Latency percentiles are over all requests, so one slow round shows. */
export function summaryOf(rounds) {
  const latencies = Float64Array.from(rounds.flatMap((round) => round.latencies)).sort();
  const total = (key) => sum(rounds.map((round) => round[key]));
  const perMessage = (_, part) => (1000 * sum(rounds.map(({ cpuMs }) => cpuMs[part]))) / total('messages');
  const [{ cpuMs, backlogMb }] = rounds;
  return {
    rates: rounds.map(({ messages, seconds }) => messages / seconds),
    latencyMs: mapValues(PERCENTILES, (percent) => latencies[Math.ceil((percent * latencies.length) / 100) - 1]),
    ...(cpuMs && {
      cpuUs: mapValues(cpuMs, perMessage),
      memoryMb: Math.max(...rounds.map(({ memoryMb }) => memoryMb)),
    }),
    ...(backlogMb && { backlogMbPerSecond: total('backlogMb') / total('seconds') }),
  };
}
