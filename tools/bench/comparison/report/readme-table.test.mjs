import assert from 'node:assert/strict';
import { test } from 'node:test';
import { readme } from './readme-table.mjs';

const SIDES = [
  { id: 'batonmq', name: 'BatonMQ', role: 'ours' },
  { id: 'rocketmq', name: 'RocketMQ', role: 'reference' },
  { id: 'kafka', name: 'Kafka', role: 'peer' },
];
const result = (rate, p99 = 1) => ({ rates: [rate], latencyMs: { p99 } });

test('the table has the main rows and every lost row, whichever system wins it', () => {
  const rows = {
    'three/send': { sides: { batonmq: result(3), rocketmq: result(2), kafka: { error: 'timeout' } } },
    'three/batch': { sides: { batonmq: result(3), rocketmq: result(2), kafka: result(4) } },
    'three/end-to-end': { sides: { batonmq: result(1001, 9), rocketmq: result(1000, 7) } },
    'three/pop': { sides: { batonmq: result(3), rocketmq: result(2) } },
  };
  const lines = readme({ environment: { cores: 2 }, sides: SIDES, rows }).split('\n');
  assert.deepEqual(lines.filter((line) => line.startsWith('|')).slice(2), [
    '| Send, 64 in flight | **3** | 2 | – |',
    '| Send batches of 32 | 3 | 2 | **4** |',
    '| From producer to consumer at 1,000/s (p99 latency) | 9 ms | **7 ms** | – |',
  ]);
});

test('the table has the worst fixed rate that RocketMQ sustains, and a row in which BatonMQ has failed', () => {
  const step = (offered, rate, p99) => ({ offered, rate, latencyMs: { p99 } });
  const batonmq = { steps: [step(100, 100, 3), step(200, 200, 8), step(300, 250, 900)] };
  const rocketmq = { steps: [step(100, 100, 2), step(200, 200, 2), step(300, 250, 2)] };
  const rows = {
    'three/offered': { sides: { batonmq, rocketmq } },
    'three/pop': { sides: { batonmq: { error: 'timeout' }, rocketmq: result(2) } },
  };
  const lines = readme({ environment: { cores: 2 }, sides: SIDES, rows }).split('\n');
  assert.deepEqual(lines.filter((line) => line.startsWith('|')).slice(2), [
    '| Send at 200/s (p99 latency) | 8 ms | **2 ms** | – |',
    '| Pop and acknowledge | – | **2** | – |',
  ]);
});
