// The summary in docs/evaluation/benchmarks.md, and the captions. Every figure, and who wins, comes from the results.
import { liveSummary } from './live.mjs';
import { scoreText, scoresOf } from './outcomes.mjs';
import { METRICS, OURS, TIE_RULE, figure, list, ratioOf, systemsOf, trialCountOf, trialsText } from './results.mjs';

const { rate, p99, outage } = METRICS;

const APPLICATION_ROWS = {
  'recommended/send': 'through a proxy with TLS and access control',
  'one/grpc-consume': 'for sending and consuming through gRPC',
  'three/pop': 'for pop',
  'three/timer': 'for timer messages',
  'three/transaction': 'for transactions',
};

function factsOf(results) {
  const others = systemsOf(results).filter(({ id }) => id !== OURS);
  const reference = others.find(({ role }) => role === 'reference');
  const value = (metric, row, side) => metric.of(results.rows[row]?.sides[side]);
  const ratio = (row, baseRow, side) => ratioOf(value(rate, row, OURS), value(rate, baseRow, side));
  return {
    cores: results.environment.cores,
    ours: (metric, row) => figure(value(metric, row, OURS)),
    theirs: (metric, row, unit = '') =>
      others.map(({ id, name }) => `${name} ${figure(value(metric, row, id))}${unit}`),
    reference: reference?.name ?? 'RocketMQ',
    ofReference: (row) => ratio(row, row, reference?.id),
    ofDirect: ratio('three/proxy', 'three/send', OURS),
  };
}

function scoreLine(score) {
  const link = score.losses > 0 ? ' See [the losses](#where-batonmq-loses).' : '';
  return `  - ${scoreText(score)}${link}`;
}

export function opening(results) {
  const { cores, ours, theirs, reference, ofReference, ofDirect } = factsOf(results);
  const rates = Object.entries(APPLICATION_ROWS)
    .filter(([id]) => id in results.rows)
    .map(([id, what]) => `${ofReference(id)} ${what}`);
  const applications = rates.length > 0 ? [`- The ratio of its rate to ${reference}'s is ${list(rates)}.`] : [];
  return [
    '![Throughput, latency and failover of BatonMQ, RocketMQ, Kafka and NATS JetStream](../images/comparison.svg)\n',
    `- With three replicas and 64 sends of 1 KB in flight, BatonMQ acknowledges ${ours(rate, 'three/send')} messages per second ` +
      `(${theirs(rate, 'three/send').join(', ')}) with a p99 of ${ours(p99, 'three/send')} ms (${theirs(p99, 'three/send').join(', ')}).`,
    `- ${TIE_RULE} These counts leave out the failovers and the large store, and take the worst of the offered rates:`,
    ...scoresOf(results).map(scoreLine),
    ...liveSummary(results),
    `- Through the recommended proxy it sends at ${ofDirect} times its direct rate and ${ofReference('three/proxy')} times ` +
      `${reference}'s, and through gRPC at ${ofReference('one/grpc-send')} times ${reference}'s.`,
    ...applications,
    `- When the master hangs, sends through that proxy resume after ${ours(outage, 'failover/hang')} s ` +
      `(${theirs(outage, 'failover/hang', ' s').join(', ')}; ${trialsText(results, 'median')}, default server timeouts), ` +
      'but a directly connected Java client can need [30 s](../evaluation/failover.md#machine-failure).',
    `- All servers and clients shared ${cores} cores and one disk. **RocketMQ uses more cores per broker:** it has threads, ` +
      'and a BatonMQ broker has one event loop. Expect the ratios to move in its favour on larger machines.',
  ].join('\n');
}

/** The caption of the failover plot. @param docs the path from the page to docs/ */
export const failoverCaption = (docs) => (results) =>
  `The plot shows ${trialsText(results)} with default server timeouts, and with a proxy in front of BatonMQ and RocketMQ ` +
  `([method](${docs}/evaluation/benchmarks.md#method)).`;

export const chineseFailoverCaption = (docs) => (results) => {
  const count = trialCountOf(results);
  const source = count === '1' ? '数据来自一次试验' : `数据为 ${count} 次试验的中位数和范围`;
  return (
    `图中是发送中断的秒数（左：主节点卡死；右：主节点被杀掉）。${source}，服务端使用默认的超时时间，` +
    `BatonMQ 和 RocketMQ 都经 Proxy 接入（[测试方法](${docs}/evaluation/benchmarks.md#method)）。`
  );
};
