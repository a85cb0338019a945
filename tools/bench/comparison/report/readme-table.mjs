// The speed table of the READMEs: a few main workloads, and every workload whose main figure BatonMQ loses.
import { table } from '../../documents.mjs';
import { METRICS, OURS, contestedRowsOf, figure, isBetter, systemsOf } from './results.mjs';

/** These rows are shown even if BatonMQ wins them. */
const MAIN_ROWS = ['three/send', 'three/live-1x16-rate', 'recommended/send', 'three/consume'];

/** Titles for a reader who has not seen the benchmarks page. Any other row keeps the English title of that page. */
const TITLES = {
  'three/send': { en: 'Send, 64 in flight', zh: '发送，并发 64' },
  'three/single': { en: 'Send one at a time', zh: '逐条同步发送' },
  'three/library': { en: 'Send with a client library', zh: '使用客户端 SDK 发送' },
  'three/batch': { en: 'Send batches of 32', zh: '批量发送，每批 32 条' },
  'three/64kb': { en: 'Send 64 KB messages', zh: '发送 64 KB 消息' },
  'three/consume': { en: 'Consume a backlog', zh: '消费积压消息' },
  'three/proxy': { en: 'Send through a proxy', zh: '经 Proxy 发送' },
  'three/sustained': { en: 'Send for a minute', zh: '持续发送一分钟' },
  'three/1mb': { en: 'Send 1 MB messages', zh: '发送 1 MB 消息' },
  'three/cold-read': { en: 'Send beside reads from disk', zh: '冷读期间发送' },
  'three/catch-up': { en: 'Send while a slave catches up', zh: '从节点追赶期间发送' },
  'three/flow-control': { en: 'Send while a slave catches up with flow control', zh: '从节点限速追赶期间发送' },
  'three/end-to-end': { en: 'From producer to consumer at 1,000/s', zh: '每秒 1,000 条时的端到端延迟' },
  'three/timer': { en: 'Send timer messages', zh: '发送定时消息' },
  'three/transaction': { en: 'Send and commit transactions', zh: '发送并提交事务消息' },
  'three/pop': { en: 'Pop and acknowledge', zh: 'Pop 消费并确认' },
  'recommended/send': { en: 'Send through a proxy, with TLS and ACL', zh: '经 Proxy 发送，开启 TLS 和 ACL' },
  'one/send': { en: 'Send, one replica', zh: '发送，单副本' },
  'one/grpc-send': { en: 'Send with gRPC, one replica', zh: 'gRPC 发送，单副本' },
  'one/grpc-consume': { en: 'Send and consume with gRPC, one replica', zh: 'gRPC 发送并消费，单副本' },
  'one/queues': { en: 'Send to 10,000 queues, one replica', zh: '发送到 10,000 个队列，单副本' },
  'sync/send': { en: 'Send with synchronous flush', zh: '发送，同步刷盘' },
  'distant/send': { en: 'Send with 2 ms between replicas', zh: '发送，副本间往返 2 毫秒' },
};

/** The titles of a row in which producers and consumers run at once. */
function liveTitles({ live: { queues, groups, perSecond }, isPaced }) {
  const en = `Send and consume, ${queues} queues, ${groups} ${groups === 1 ? 'group' : 'groups'}`;
  const zh = `同时收发，${queues} 个队列，${groups} 个消费者组`;
  return isPaced ? { en: `${en}, at ${figure(perSecond)}/s`, zh: `${zh}，每秒 ${figure(perSecond)} 条` } : { en, zh };
}

/** The titles of the sweep's worst step. */
const sweepTitles = ({ offered }) => ({
  en: `Send at ${figure(offered)}/s`,
  zh: `每秒发送 ${figure(offered)} 条`,
});

function titlesOf(row) {
  if (row.live) return liveTitles(row);
  return row.isSweep ? sweepTitles(row) : TITLES[row.id];
}

const WORDS = {
  en: { workload: 'Workload', latency: (title) => `${title} (p99 latency)` },
  zh: { workload: '负载', latency: (title) => `${title}（p99）` },
};

/** A row with a fixed rate is compared by its latency. */
const metricOf = ({ isPaced }) => (isPaced ? METRICS.p99 : METRICS.rate);

function speedTable(results, language) {
  const systems = systemsOf(results);
  const words = WORDS[language];
  const isBeaten = (row, id) => systems.some((other) => isBetter(metricOf(row), row.sides[other.id], row.sides[id]));

  function cellOf(row, id) {
    const value = metricOf(row).of(row.sides[id]);
    if (value === undefined) return '–';
    const text = row.isPaced ? `${figure(value)} ms` : figure(value);
    return isBeaten(row, id) ? text : `**${text}**`;
  }

  function titleOf(row) {
    const title = titlesOf(row)?.[language] ?? `${row.title}, ${row.group}`;
    return row.isPaced ? words.latency(title) : title;
  }

  const measured = contestedRowsOf(results).filter(({ sides }) => OURS in sides);
  const isLost = (row) => row.sides[OURS].error !== undefined || isBeaten(row, OURS);
  const won = measured.filter((row) => MAIN_ROWS.includes(row.id) && !isLost(row));
  const lost = measured.filter(isLost);
  return table(
    [words.workload, ...systems.map(({ name }) => name)],
    [...won, ...lost].map((row) => [titleOf(row), ...systems.map(({ id }) => cellOf(row, id))]),
  );
}

export const readme = (results) =>
  `The figures are messages per second, with 1 KB messages and three replicas unless a row says otherwise. ` +
  `The best result is bold, and a dash means that there is no result.\n\n${speedTable(results, 'en')}\n\n` +
  `All servers and clients shared ${results.environment.cores} cores, so expect other ratios on a larger machine, where the other ` +
  `systems use more cores per broker. The machine's speed varied, so compare figures only within a row. ` +
  `A difference of less than a third is within the noise. In most rows, BatonMQ and RocketMQ get raw ` +
  `frames, which cost less CPU time than the client libraries of Kafka and NATS. ` +
  `The [benchmarks](docs/benchmarks.md) have the method, the latencies and further workloads.`;

export const chineseReadme = (results) =>
  `除另有注明外，表中数字为每秒消息数，消息大小为 1 KB，三副本。粗体为最好的结果，短横线表示没有数据。\n\n${speedTable(results, 'zh')}\n\n` +
  `所有服务端和客户端共用 ${results.environment.cores} 个 CPU 核心。在更大的机器上，其他系统的单个 Broker 能利用更多核心，比例会有所不同。` +
  `机器的速度在测试期间有波动，因此只能比较同一行的数字。` +
  `差距不足三分之一时属于测量误差。多数负载对 BatonMQ 和 RocketMQ 直接发送协议帧，CPU 开销低于 Kafka 和 NATS 所用的客户端 SDK。测试方法、延迟数据和更多负载见[性能测试](docs/benchmarks.md)。`;
