import assert from 'node:assert/strict';
import { test } from 'node:test';
import { lossSection } from './losses.mjs';
import { chineseReadme, readme } from './readme-table.mjs';
import { opening } from './sentences.mjs';

const SIDES = [
  { id: 'batonmq', name: 'BatonMQ', role: 'ours' },
  { id: 'rocketmq', name: 'RocketMQ', role: 'reference' },
  { id: 'kafka', name: 'Kafka', role: 'peer' },
];
const result = (rate, p99 = 1) => ({ rates: [rate], latencyMs: { p99 } });
const FAILED = { error: 'timeout' };
const row = (batonmq, rocketmq, kafka) => ({ sides: { batonmq, rocketmq, ...(kafka && { kafka }) } });
const resultsOf = (rows) => ({ environment: { cores: 2 }, sides: SIDES, rows });
const tableOf = (rows) => readme(resultsOf(rows)).match(/^\|.*/gm).slice(2);
const lossesOf = (rows, largeStore) => readme(resultsOf(rows), largeStore).match(/^It loses .*/m)?.[0];
/** The third column of the full list on the benchmarks page. */
const lostResultsOf = (rows) =>
  [
    ...lossSection(resultsOf(rows))
      .at(-1)
      .matchAll(/^\| _.*?\|.*?\| (.*?) \|/gm),
  ].map(([, cell]) => cell);

const MIXED = {
  'three/send': row(result(3), result(2)),
  'three/single': row(result(3), FAILED),
  'three/batch': row(result(10), result(11), result(20)),
  'three/cold-read': row({ ...result(9), backlogMbPerSecond: 10 }, { ...result(3), backlogMbPerSecond: 20 }),
  'three/end-to-end': row(result(1001, 12), result(1000, 6)),
  'three/timer': row(result(10), result(13)),
  'three/pop': row(FAILED, result(2)),
};

test('the table has the same nine workloads whatever the results are', () => {
  const titlesOf = (rows) => tableOf(rows).map((line) => line.split('|')[1]);
  assert.equal(titlesOf({}).length, 9);
  assert.deepEqual(titlesOf(MIXED), titlesOf({}));
});

test('a winner is marked only from a difference of a third on, in either direction', () => {
  const cases = {
    'tie | 399 | 300 | –': row(result(399), result(300)),
    'tie | 300 | 399 | –': row(result(300), result(399)),
    'win | **400** | 300 | –': row(result(400), result(300)),
    'loss | 300 | **400** | –': row(result(300), result(400)),
    'win | 400 | 300 | 390': row(result(400), result(300), result(390)),
    '– | 400 | failed | –': row(result(400), FAILED),
    'loss | failed | 400 | –': row(FAILED, result(400)),
  };
  for (const [cells, sends] of Object.entries(cases)) {
    assert.equal(tableOf({ 'three/send': sends })[1], `| Send, 64 in flight | ${cells} |`);
  }
});

test('a p99, or a rate beside a backlog, wins only by a factor of two, but that rate loses by a third', () => {
  const besideReads = (rate) => ({ ...result(rate), backlogMbPerSecond: 10 });
  const rows = {
    'three/cold-read': row(besideReads(19), besideReads(10)),
    'three/catch-up': row(besideReads(10), besideReads(14)),
    'three/end-to-end': row(result(1000, 10), result(1000, 19)),
  };
  assert.match(readme(resultsOf(rows)), /wins 0, ties 2 and loses 1/);
});

test('every loss is named, also outside the table, and no tie is', () => {
  assert.equal(
    lossesOf(MIXED),
    'It loses to RocketMQ in _Send beside reads from disk_, _From producer to consumer at 1,000/s_ and ' +
      '_Pop and acknowledge_; to Kafka in _Send batches of 32_.',
  );
  assert.deepEqual(lostResultsOf(MIXED), ["the backlog's rate × 0.5", 'p99 × 2', 'failed', 'rate × 0.5']);
  assert.equal(lossesOf({}), undefined);
});

test('both READMEs and the benchmarks page have the same score and losses', () => {
  const results = resultsOf(MIXED);
  const score = /RocketMQ, BatonMQ \*\*wins 1, ties 2 and loses 3\*\* of all 6 /;
  assert.match(readme(results), score);
  assert.match(opening(results), score);
  assert.match(chineseReadme(results), /全部 6 种.*1 胜 2 平 3 负/);
  assert.equal(chineseReadme(results).match(/“/g).length, 4);
  assert.equal(lossSection(results).at(-1).match(/^\| _/gm).length, 4);
});

test('the offered rates are judged by the worst one that RocketMQ sustains', () => {
  const step = (offered, rate, p99) => ({ offered, rate, latencyMs: { p99 } });
  const batonmq = { steps: [step(100, 100, 3), step(200, 200, 8), step(300, 250, 900)] };
  const rocketmq = { steps: [step(100, 100, 2), step(200, 200, 2), step(300, 250, 2)] };
  assert.equal(lossesOf({ 'three/offered': row(batonmq, rocketmq) }), 'It loses to RocketMQ in _Send at 200/s_.');
  assert.deepEqual(lostResultsOf({ 'three/offered': row(batonmq, rocketmq) }), ['p99 × 4']);
  assert.equal(lossesOf({ 'three/offered': row(FAILED, rocketmq) }), 'It loses to RocketMQ in _Send at 100/s_.');
});

test('the losses on the large store are named by the same rule', () => {
  const sides = {
    BatonMQ: { start: { seconds: 8 }, idle: { sendP99Ms: 5.9 }, expiry: { sendP99Ms: 6 }, failover: { seconds: 9 } },
    RocketMQ: { start: { seconds: 2 }, idle: { sendP99Ms: 3 }, expiry: { sendP99Ms: 3 } },
  };
  assert.equal(
    lossesOf({}, { sides }),
    'It loses to RocketMQ in _Start, in a separate run on a large store_ and ' +
      '_Send while a log file expires, in a separate run on a large store_.',
  );
});
