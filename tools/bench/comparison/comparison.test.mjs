import assert from 'node:assert/strict';
import { test } from 'node:test';
import { withSection } from '../documents.mjs';
import { Heads } from '../pull-load.mjs';
import { isSteady } from '../warm-up.mjs';
import { frameHead } from './connection.mjs';
import { closedLoop, laneOf } from './loads.mjs';
import { latencyPlot, ratioPlot } from './plots.mjs';
import { COLD_SECONDS, CONFIGURATIONS } from './rows.mjs';
import { summaryOf } from './summary.mjs';
import { markdown } from './tables.mjs';

const round = (messages, latencies, cpuMs = 10) => ({ messages, seconds: 2, latencies, cpuMs, memoryMb: messages });

test('percentiles are over all rounds, and CPU time is divided by all messages', () => {
  const summary = summaryOf([round(98, Array(98).fill(1)), round(2, [50, 70])]);
  assert.deepEqual(summary.rates, [49, 1]);
  assert.deepEqual(summary.latencyMs, { p50: 1, p75: 1, p90: 1, p95: 1, p99: 50, 'p99.9': 70 });
  assert.equal(summary.cpuUs, 200);
  assert.equal(summary.memoryMb, 98);
});

test('a rate is steady when it has stopped rising', () => {
  assert.ok(!isSteady([9, 9, 9]));
  assert.ok(!isSteady([5, 6, 7, 8, 9, 10]));
  assert.ok(isSteady([1, 9, 10, 9, 10, 9, 9]));
});

test('a closed loop stops at its limit, and fails with its first error', async () => {
  const lane = laneOf(async () => 32);
  const { messages, latencies } = await closedLoop([lane, lane, lane], Infinity, 10);
  assert.deepEqual([messages, latencies.length], [320, 10]);
  await assert.rejects(closedLoop([lane, laneOf(() => Promise.reject(new Error('busy')))], Infinity, 10), /busy/);
});

test('a frame is complete only with the last byte of its body', () => {
  const frame = Buffer.from(`${frameHead('{"opaque":7}', 300)}${'x'.repeat(300)}`, 'latin1');
  const seen = [];
  const heads = new Heads((head, bodyBytes) => seen.push([String(head), bodyBytes]));
  heads.take(frame.subarray(0, -1));
  assert.ok(heads.isInBody);
  heads.take(frame.subarray(-1));
  assert.ok(!heads.isInBody);
  assert.deepEqual(seen, [['{"opaque":7}', 300]]);
});

test('rows have distinct ids, and a warm-up for each code path', () => {
  const rows = CONFIGURATIONS.flatMap((configuration) => configuration.rows);
  assert.equal(new Set(rows.map(({ id }) => id)).size, rows.length);
  assert.ok(rows.every(({ paths }) => paths.every((path) => COLD_SECONDS[path] > 0)));
});

const summary = (rates, latency, isSteady = true) => ({ ...summaryOf([round(100, [latency])]), rates, isSteady });
const sides = { ours: summary([90, 100, 110], 2), java: summary([200], 8, false), bare: summary([400], 1) };
const RESULTS = {
  environment: { cores: 2, cpu: 'a CPU', memoryGb: 8 },
  rounds: 3,
  sides: Object.entries({ java: 'reference', ours: 'ours', bare: 'ceiling' }).map(([name, role]) => ({ name, role })),
  rows: { 'one/send-1mb-4x1': { sides }, 'one/grpc-latency': { sides }, 'three/pop': { error: 'timeout' } },
};

test('the tables show losses, wins, spread, an unsteady rate, the ceiling and failed rows', () => {
  const lines = markdown(RESULTS, CONFIGURATIONS).split('\n');
  for (const line of [
    '| send 1 MB, 4 × 1 | 100 ±10 % | 200 ±0 % † | **0.50** |',
    '| send 1 MB, 4 × 1 | 2 / 2 / 2 | 8 / 8 / 8 | 0.25 |',
    '| send 1 MB, 4 × 1 | 400 ±0 % | 25 % |',
    '**The row `three/pop` failed, and is missing.**',
  ])
    assert.ok(lines.includes(line), line);
});

test('the plots have only finite coordinates', () => {
  for (const plot of [ratioPlot, latencyPlot])
    assert.doesNotMatch(plot(RESULTS, CONFIGURATIONS), /NaN|Infinity|undefined/);
});

test('only the marked section of a page is replaced', () => {
  assert.equal(withSection('a<!-- x -->old<!-- /x -->b', 'x', '$&'), 'a<!-- x -->\n\n$&\n\n<!-- /x -->b');
  assert.throws(() => withSection('a<!-- x -->', 'x', ''), /expected/);
});
