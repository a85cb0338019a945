// The cost per message in docs/evaluation/capacity.md.
import { table } from '../../documents.mjs';
import { METRICS, OURS, figure, list, rowsOf } from './results.mjs';

const WORKLOADS = {
  'three/send': 'send 1 KB, 64 in flight',
  'three/single': 'send 1 KB, one at a time',
  'three/batch': 'send 1 KB in batches of 32',
  'three/64kb': 'send 64 KB, 16 in flight',
  'recommended/send': 'send 1 KB from a proxy, with TLS and access control',
  'three/timer': 'send and deliver a timer message of 1 KB',
  'three/transaction': 'send and commit a transaction of 1 KB',
  'three/consume': 'pull 1 KB, 32 at a time',
  'three/pop': 'pop and acknowledge 1 KB, 32 at a time',
};

export function costPerMessage(results) {
  const rows = rowsOf(results);
  const lines = Object.entries(WORKLOADS).flatMap(([id, title]) => {
    const summary = rows.find((row) => row.id === id).sides[OURS];
    const masterUs = summary?.cpuUs?.mainThread;
    return masterUs ? [[title, ...[masterUs, METRICS.slaveCpu.of(summary), 1e6 / masterUs].map(figure)]] : [];
  });
  const versions = new Set(Object.keys(WORKLOADS).flatMap((id) => results.rows[id]?.versions?.[OURS] ?? []));
  return [
    `**Measured** with BatonMQ ${list([...versions])}. The last column is **extrapolated**: the rate at which the master's event loop fills one core.`,
    table(['workload', "master's event loop, µs", 'each slave, µs', 'messages per second'], lines),
  ].join('\n\n');
}
