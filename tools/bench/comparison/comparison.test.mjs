import assert from 'node:assert/strict';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { ROOT, withSection } from '../documents.mjs';
import { Heads } from '../pull-load.mjs';
import { isSteady } from '../warm-up.mjs';
import { closedLoop, laneOf } from './loads/closed-loop.mjs';
import { frameHead } from './loads/connection.mjs';
import { documentsOf, readResults } from './report/documents.mjs';
import { plot } from './report/plot.mjs';
import { chineseReadme, opening, readme } from './report/sentences.mjs';
import { tables } from './report/tables.mjs';
import { COLD_SECONDS, CONFIGURATIONS } from './rows.mjs';
import { Session } from './session.mjs';
import { summaryOf } from './summary.mjs';

const cpuMs = { all: 10, mainThread: 4 };
const round = (messages, latencies) => ({ messages, seconds: 2, latencies, cpuMs, memoryMb: messages });

test('percentiles are over all rounds, and CPU time is divided by all messages', () => {
  const summary = summaryOf([round(98, Array(98).fill(1)), round(2, [50, 70])]);
  assert.deepEqual(summary.rates, [49, 1]);
  assert.deepEqual(summary.latencyMs, { p50: 1, p99: 50, 'p99.9': 70, max: 70 });
  assert.deepEqual(summary.cpuUs, { all: 200, mainThread: 80 });
  assert.equal(summary.memoryMb, 98);
});

test('a rate is steady when it has stopped rising and no JVM is compiling', () => {
  const rounds = (rates, compilerMs = 0) => rates.map((rate) => ({ rate, compilerMs, ms: 1000 }));
  assert.ok(!isSteady(rounds([9, 9, 9])));
  assert.ok(!isSteady(rounds([5, 6, 7, 8, 9, 10])));
  assert.ok(isSteady(rounds([1, 9, 10, 9, 10, 9, 9])));
  assert.ok(!isSteady(rounds([1, 9, 10, 9, 10, 9, 9], 500)));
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

test('a side that fails is restarted once, and the others keep their results', async (context) => {
  const directory = mkdtempSync(join(tmpdir(), 'batonmq-bench-'));
  context.after(() => rmSync(directory, { recursive: true, force: true }));
  const started = [];
  const runnerOf = ({ id }) => ({
    start: () => started.push(id),
    prepare() {},
    round: () => assert.equal(id, 'sound', 'no response'),
    finish() {},
    close() {},
    summary: { rates: [1] },
  });
  const sides = ['broken', 'sound'].map((id) => ({ id, role: 'peer' }));
  const session = new Session(sides, runnerOf, { rounds: 2, directory });
  for (const error of [/no response/, /no response/, /skipped/]) {
    const { broken, sound } = await session.measure({ open: { peer() {} } });
    assert.match(broken.error, error);
    assert.deepEqual(sound, { rates: [1] });
  }
  assert.deepEqual(started, ['broken', 'sound', 'broken']);
});

const summary = (rates, latency = 1, isSteady = true) => ({ ...summaryOf([round(100, [latency])]), rates, isSteady });
const ROLES = { rocketmq: 'reference', kafka: 'peer', batonmq: 'ours', bare: 'ceiling' };
const batonmq = summary([90, 100, 110], 2);
const RESULTS = {
  environment: { cores: 2, cpu: 'a CPU', memoryGb: 8 },
  rounds: 3,
  sides: Object.entries(ROLES).map(([id, role]) => ({ id, name: id, role, version: '1' })),
  rows: {
    'three/send': { sides: { batonmq, rocketmq: summary([50]), kafka: summary([200], 8, false) } },
    'three/single': { sides: { batonmq, rocketmq: summary([50]), kafka: summary([60]) } },
    'three/consume': { sides: { batonmq, rocketmq: summary([50]), kafka: { error: 'timeout' } } },
    'three/proxy': { sides: { batonmq: summary([75]), rocketmq: summary([30]) } },
    'failover/hang': { sides: { batonmq: summary([1], 1500), rocketmq: summary([1], 900), kafka: summary([1], 9000) } },
    'one/grpc-send': { sides: { batonmq, rocketmq: summary([125]), bare: summary([400]) } },
  },
};

function assertIncludes(text, parts) {
  for (const part of parts) assert.ok(text.includes(part), `expected ${part} in ${text}`);
}

test('the tables show losses, spread, an unsteady rate, the main thread, the ceiling and what is missing', () => {
  assertIncludes(tables(RESULTS), [
    '| send | 100 ±10 % | 50 | **200 †** |',
    '| send | 2 / 2 | **1 / 1** | 8 / 8 |',
    '| send | 100 | 100 | 100 | 40 |',
    '| consume a backlog | 100 ±10 % | 50 | failed |',
    '| the master hangs | 1.5 | **0.9** | 9 |',
    '| gRPC: send | 400 | 40 | 25 % |',
    '`three/batch`',
  ]);
});

test('the summary names each loss, and a failed side is no win', () => {
  assertIncludes(opening(RESULTS), [
    'in 1 of the 2 workloads that all systems ran; **kafka is faster** in _send_.',
    "0.75 times its direct rate and 2.5 times rocketmq's, and through gRPC at 0.8 times",
  ]);
});

test('both READMEs have the same figures', () => {
  const figuresOf = (generate) => generate(RESULTS).match(/\d+/g).sort();
  assert.deepEqual(figuresOf(chineseReadme), figuresOf(readme));
});

test('missing results leave the documents intact', () => {
  for (const generate of [plot, tables, opening])
    for (const rows of [RESULTS.rows, {}])
      assert.doesNotMatch(generate({ ...RESULTS, rows }), /NaN|Infinity|undefined/);
});

test('the published documents agree with results.json', async () => {
  for (const [path, text] of Object.entries(await documentsOf(readResults())))
    assert.equal(readFileSync(join(ROOT, path), 'utf8'), text, `${path} differs; run: npm run bench -- --report`);
});

test('only the marked section of a page is replaced', () => {
  assert.equal(withSection('a<!-- x -->old<!-- /x -->b', 'x', '$&'), 'a<!-- x -->\n\n$&\n\n<!-- /x -->b');
  assert.throws(() => withSection('a<!-- x -->', 'x', ''), /expected/);
});
