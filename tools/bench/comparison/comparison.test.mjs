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
import { openLoop } from './loads/open-loop.mjs';
import { costPerMessage } from './report/capacity.mjs';
import { documentsOf, readResults } from './report/documents.mjs';
import { latencyPlot } from './report/latency-plot.mjs';
import { failoverPlot, plot } from './report/plot.mjs';
import { chineseReadme, readme } from './report/readme-table.mjs';
import { opening } from './report/sentences.mjs';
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

/** Runs an open loop for a simulated second. `serviceMs(now)` is the time that an operation takes if it starts then. */
function simulated(laneCount, perSecond, serviceMs) {
  let now = 0;
  let pending = [];
  let tick = undefined;
  const lane = (done) => pending.push({ at: now + serviceMs(now), done });
  const everyMs = (task) => {
    tick = task;
    return () => {
      tick = undefined;
    };
  };
  const result = openLoop(Array(laneCount).fill(lane), perSecond, 1000, { now: () => now, everyMs });
  for (; tick; now++) {
    const due = pending.filter(({ at }) => at <= now);
    pending = pending.filter(({ at }) => at > now);
    for (const { done } of due) done(undefined, 1);
    tick?.();
  }
  return result;
}

test('an open loop keeps its schedule, and a stall counts for every operation that it delays', async () => {
  assert.deepEqual(await simulated(8, 100, () => 35), {
    messages: 100,
    seconds: 1.025,
    latencies: Array(100).fill(35),
  });
  const { messages, latencies } = await simulated(1, 100, (now) => (now === 100 ? 500 : 1));
  assert.equal(messages, 100);
  assert.deepEqual(latencies.slice(9, 13), [1, 500, 491, 482]);
});

test('an overloaded open loop ends, and counts the operations that it has dropped in the latency only', async () => {
  const { messages, seconds, latencies } = await simulated(2, 1000, () => 10);
  assert.ok(Math.abs(messages / seconds - 200) < 2);
  assert.equal(latencies.length, 1000);
  assert.ok(latencies.at(-1) > 250 && Math.max(...latencies) > 1000);
});

test('an open loop fails with its first error', async () => {
  await assert.rejects(openLoop([laneOf(() => Promise.reject(new Error('busy')))], 1000, 10), /busy/);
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

test('a kept body is reported once, when it is complete', () => {
  const frame = Buffer.from(`${frameHead('{}', 3)}abc`, 'latin1');
  const seen = [];
  const heads = new Heads((head, _bodyBytes, body) => seen.push(`${head} ${body}`), true);
  heads.take(frame.subarray(0, -1));
  assert.deepEqual(seen, []);
  heads.take(Buffer.concat([frame.subarray(-1), frame]));
  assert.deepEqual(seen, ['{} abc', '{} abc']);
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

test('each trial has new clusters, and one failed trial fails its side', async (context) => {
  const directory = mkdtempSync(join(tmpdir(), 'batonmq-bench-'));
  context.after(() => rmSync(directory, { recursive: true, force: true }));
  const clusters = { broken: 0, sound: 0 };
  const runnerOf = ({ id }) => {
    clusters[id] += 1;
    const cluster = clusters[id];
    return {
      start() {},
      prepare() {},
      round: () => assert.ok(id === 'sound' || cluster !== 2, 'no new master'),
      finish() {},
      close() {},
      summary: { cluster },
    };
  };
  const sides = Object.keys(clusters).map((id) => ({ id, role: 'peer' }));
  const session = new Session(sides, runnerOf, { rounds: 1, directory });
  const results = await session.measureTrials({ open: { peer() {} } }, 5, () => {});
  assert.deepEqual(results['sound'], { trials: [1, 2, 3, 4, 5].map((cluster) => ({ cluster })) });
  assert.match(results['broken'].error, /no new master/);
  assert.equal(clusters.broken, 2);
});

const summary = (rates, latency = 1, isSteady = true) => ({ ...summaryOf([round(100, [latency])]), rates, isSteady });
const outages = (...times) => ({ trials: times.map((ms) => summary([1], ms)) });
const ROLES = { rocketmq: 'reference', kafka: 'peer', batonmq: 'ours', bare: 'ceiling' };
const batonmq = summary([90, 100, 110], 2);
const RESULTS = {
  environment: { cores: 2, cpu: 'a CPU', memoryGb: 8 },
  rounds: 3,
  sides: Object.entries(ROLES).map(([id, role]) => ({ id, name: id, role })),
  rows: {
    'three/send': { commit: 'def', sides: { batonmq, rocketmq: summary([50]), kafka: summary([200], 8, false) } },
    'three/single': { sides: { batonmq, rocketmq: summary([50]), kafka: summary([60]) } },
    'three/consume': { commit: 'def', sides: { batonmq, rocketmq: summary([50]), kafka: { error: 'timeout' } } },
    'three/proxy': { sides: { batonmq: summary([75]), rocketmq: summary([30]) } },
    'failover/hang': { sides: { batonmq: outages(1500), rocketmq: outages(900), kafka: outages(9000) } },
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

const withRows = (rows) => ({ ...RESULTS, rows: { ...RESULTS.rows, ...rows } });

test('a row from another run has the commit and the versions of that run', () => {
  const measured = (commit, version) => ({
    commit,
    versions: { batonmq: version, rocketmq: '5', kafka: '4' },
    sides: { batonmq },
  });
  const rows = { 'three/send': measured('new', '26'), 'one/send': measured('old', '24') };
  assertIncludes(tables({ ...RESULTS, rows: { ...rows, 'sync/send': measured('old', '24') } }), [
    '- Commit old; batonmq 24, rocketmq 5, kafka 4: all rows that are not named here.\n' +
      '- Commit new; batonmq 26, rocketmq 5, kafka 4: `three/send`.',
  ]);
});

const FIVE_TRIALS = { sides: { batonmq: outages(3000, 1000, 8500, 2000, 1500), kafka: { error: 'timeout' } } };

test('a failover is reported as the median and range of its trials', async () => {
  const results = withRows({ 'failover/hang': FIVE_TRIALS });
  assertIncludes(tables(results), ['the median and range of 5 trials', '| the master hangs | 2 (1–8.5) | failed |']);
  assertIncludes(opening(results), ['resume after 2 s', 'the median of 5 trials']);
  // The bars start at 120, and a second is 10 wide.
  assertIncludes(failoverPlot(results), ['width="20"', 'd="M130 54.5v8m0 -4H205', '>2 (1–8.5)<']);
  const documents = await documentsOf(results);
  assertIncludes(documents['README.md'], ['the median and range of 5 trials']);
  assertIncludes(documents['README.zh-CN.md'], ['5 次试验的中位数和范围']);
  assert.doesNotMatch(Object.values(documents).join(), /one trial|一次试验/i);
});

test('the documents claim no more trials than were measured', () => {
  assertIncludes(tables(RESULTS), ['one trial']);
  assert.doesNotMatch(failoverPlot(RESULTS), /<path/);
  assertIncludes(tables(withRows({ 'failover/kill': FIVE_TRIALS })), ['of 1–5 trials']);
});

test('the headline rows that varied too much are named', () => {
  assertIncludes(tables(RESULTS), [
    'or more:** `three/send` (batonmq), `three/consume` (batonmq) and `one/grpc-send` (batonmq).',
  ]);
  const calm = { 'three/send': { sides: { batonmq: summary([91, 100, 109]) } } };
  assertIncludes(tables({ ...RESULTS, rows: calm }), ['All of them varied by less than ±10 %.']);
});

test('a rate that a side does not sustain is shown as such, and so is a failed side', () => {
  const steps = [1000, 20_000].map((offered) => ({
    offered,
    ...round(Math.min(2 * offered, 30_000), [offered / 500]),
  }));
  const swept = summaryOf([{ ...round(1, []), steps }]);
  const results = withRows({ 'three/offered': { sides: { batonmq: swept, rocketmq: { error: 'timeout' } } } });
  assertIncludes(tables(results), ['| 1,000 | 2 / 2 | failed |', '| 20,000 | reached only 15,000 | failed |']);
  assert.doesNotMatch(tables(results), /NaN|undefined|fixed rates/);
  assertIncludes(latencyPlot(results), ['rocketmq (failed)']);
  assert.deepEqual(latencyPlot(results).match(/(?<=<circle .*fill=")#\w+/g), ['#0072b2', '#fff']);
});

test('an offered rate at which the other side has the shorter tail is bold', () => {
  const swept = (ms) => summaryOf([{ ...round(1, []), steps: [{ offered: 1000, ...round(2000, [ms]) }] }]);
  const against = (ms) => tables(withRows({ 'three/offered': { sides: { batonmq: swept(2), rocketmq: swept(ms) } } }));
  assertIncludes(against(1), ['| 1,000 | 2 / 2 | **1 / 1** |']);
  assertIncludes(against(3), ['| 1,000 | 2 / 2 | 3 / 3 |']);
});

test('a lost row has the ratio of CPU time, and the cores that each side used', () => {
  const costing = (rate, all, latency) => ({ ...summary([rate], latency), cpuUs: { all } });
  const text = tables(
    withRows({
      'three/consume': { sides: { batonmq: costing(10_000, 100), rocketmq: costing(20_000, 80) } },
      'three/end-to-end': { sides: { batonmq: costing(1000, 300, 10), rocketmq: costing(999, 600, 4) } },
    }),
  );
  assertIncludes(text, [
    'consume a backlog | rocketmq | rate × 0.5 | × 1.25 | 1 / 1.6 |',
    'end to end at 1,000/s | rocketmq | p99 × 2.5 | × 0.5 | 0.3 / 0.6 |',
  ]);
  assert.doesNotMatch(text, /send through a proxy \| rocketmq/);
});

test('producers and consumers at once have a latency only at a rate that was sustained', () => {
  const results = withRows({
    'three/live-1x16-rate': { sides: { batonmq, rocketmq: summary([200]) } },
    'three/live-1x16-latency': { sides: { batonmq: summary([1000], 3), rocketmq: summary([800]) } },
    'three/live-10x16-rate': { sides: { batonmq, rocketmq: { error: 'timeout' } } },
  });
  assertIncludes(tables(results), [
    '| 16 queues, 1 group | 100 ±10 % | **200** | 0.5 | 1 |',
    '| 16 queues, 1 group | 1,000 | 3 / 3 | reached only 800 |',
    '| 16 queues, 10 groups | 100 ±10 % | failed | n/a | n/a |',
  ]);
  assert.doesNotMatch(opening(results), /at once/);
  assertIncludes(tables(RESULTS), ['at once\n\nNot measured yet.']);
});

test('the summary counts the losses, and a failed side is no win', () => {
  assertIncludes(opening(RESULTS), [
    'Against kafka, BatonMQ **wins 1, ties 0 and loses 1** of all 2 workloads that both ran. See [the losses]',
    "0.75 times its direct rate and 2.5 times rocketmq's, and through gRPC at 0.8 times",
  ]);
});

test("the capacity page extrapolates from the master's event loop", () => {
  assertIncludes(costPerMessage(RESULTS), ['| send 1 KB, 64 in flight | 40 | n/a | 25,000 |']);
});

test('both READMEs have the same figures', () => {
  const figuresOf = (generate) => generate(RESULTS).match(/\d+/g).sort();
  assert.deepEqual(figuresOf(chineseReadme), figuresOf(readme));
});

test('missing results leave the documents intact', () => {
  const failures = CONFIGURATIONS.flatMap(({ rows }) => rows).map(({ id }) => [
    id,
    { sides: { batonmq: { error: 'timeout' }, rocketmq: { error: 'timeout' } } },
  ]);
  for (const generate of [plot, latencyPlot, tables, opening, readme, costPerMessage]) {
    for (const rows of [RESULTS.rows, {}, Object.fromEntries(failures)]) {
      assert.doesNotMatch(generate({ ...RESULTS, rows }), /NaN|Infinity|undefined/);
    }
  }
});

test('the published documents agree with results.json', async () => {
  for (const [path, text] of Object.entries(await documentsOf(readResults()))) {
    assert.equal(readFileSync(join(ROOT, path), 'utf8'), text, `${path} differs; run: npm run bench -- --report`);
  }
});

test('only the marked section of a page is replaced', () => {
  assert.equal(withSection('a<!-- x -->old<!-- /x -->b', 'x', '$&'), 'a<!-- x -->\n\n$&\n\n<!-- /x -->b');
  assert.throws(() => withSection('a<!-- x -->', 'x', ''), /expected/);
});
