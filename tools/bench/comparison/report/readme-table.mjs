// The speed section of the READMEs: a table of fixed workloads, the score over all workloads, and every loss.
import { table } from '../../documents.mjs';
import { largeStoreLosses } from '../../large-store/report.mjs';
import { outcomeOf, scoreText, scoresOf } from './outcomes.mjs';
import { METRICS, OURS, TIE_RULE, figure, isClearlyBetter, rowsOf, systemsOf } from './results.mjs';

/** What most applications do. The table has the rates of these rows, whatever the results are. */
const SHOWN_ROWS = [
  'three/send',
  'three/single',
  'three/library',
  'three/batch',
  'recommended/send',
  'one/grpc-send',
  'three/live-1x16-rate',
  'three/consume',
];

/** Titles for a reader who has not seen the benchmarks page. Any other row keeps the English title of that page. */
const TITLES = {
  'three/send': { en: 'Send, 64 in flight', zh: '发送，并发 64' },
  'three/single': { en: 'Send one at a time', zh: '逐条同步发送' },
  'three/library': { en: 'Send with a client library', zh: '使用客户端 SDK 发送' },
  'three/batch': { en: 'Send batches of 32', zh: '批量发送，每批 32 条' },
  'three/batch-queue': { en: 'Send batches of 32 to a `BatchCQ` topic', zh: '向 `BatchCQ` 主题批量发送，每批 32 条' },
  'three/64kb': { en: 'Send 64 KB messages', zh: '发送 64 KB 消息' },
  'three/consume': { en: 'Consume a backlog', zh: '消费积压消息' },
  'three/consume-together': { en: 'Consume a backlog on one connection', zh: '通过一个连接消费积压消息' },
  'three/consume-apart': { en: 'Consume 32 queues at different positions', zh: '从不同位点消费 32 个队列' },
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

/** The loads of the large store that both systems run. */
const LARGE_STORE_TITLES = {
  start: { en: 'Start', zh: '启动' },
  idle: { en: 'Send', zh: '发送' },
  'lagging consumer': { en: 'Send and consume a backlog', zh: '发送并消费积压消息' },
  'old timers': { en: 'Send while old timer messages are delivered', zh: '投递早期定时消息期间发送' },
  expiry: { en: 'Send while a log file expires', zh: '日志文件过期期间发送' },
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

const ENGLISH = {
  language: 'en',
  workload: 'Workload',
  against: (name) => `Against ${name}`,
  outcomes: { win: 'win', tie: 'tie', loss: 'loss' },
  failed: 'failed',
  figures: {
    rate: (ours, theirs) => `${ours} against ${theirs}`,
    p99: (ours, theirs) => `a p99 latency of ${ours} against ${theirs} ms`,
    backlog: (ours, theirs) => `${ours} against ${theirs} MB/s of backlog`,
    duration: (ours, theirs) => `${ours} against ${theirs} s`,
  },
  onLargeStore: (title) => `${title}, on a large store`,
  loss: (title, figures, name) => `- ${title}: ${figures.join(', and ')} (${name})`,
  score: scoreText,
  uncounted:
    'That leaves out the failovers and a separate run on [a large store](docs/evaluation/benchmarks.md#a-large-store-that-is-not-cached).',
  lossesHeading: "These are all of BatonMQ's losses to any system, in throughput or in latency at a fixed rate:",
};

const CHINESE = {
  language: 'zh',
  workload: '负载',
  against: (name) => `对比 ${name}`,
  outcomes: { win: '胜', tie: '平', loss: '负' },
  failed: '失败',
  figures: {
    rate: (ours, theirs) => `${ours} 对 ${theirs}`,
    p99: (ours, theirs) => `p99 延迟 ${ours} 对 ${theirs} ms`,
    backlog: (ours, theirs) => `读取积压 ${ours} 对 ${theirs} MB/s`,
    duration: (ours, theirs) => `${ours} 对 ${theirs} 秒`,
  },
  onLargeStore: (title) => `${title}，大容量存储`,
  loss: (title, figures, name) => `- ${title}：${figures.join('，')}（${name}）`,
  score: ({ name, wins, ties, losses, total }) =>
    `在双方都测试过的全部 ${total} 种负载中，BatonMQ 对 ${name} **${wins} 胜 ${ties} 平 ${losses} 负**。`,
  uncounted:
    '其中不含主从切换，也不含单独测试的[大容量存储](docs/evaluation/benchmarks.md#a-large-store-that-is-not-cached)。',
  lossesHeading: '以下是 BatonMQ 在吞吐量或固定速率下的延迟方面落后于任一系统的全部负载：',
};

const titleOf = (row, { language }) => titlesOf(row)?.[language] ?? `${row.title}, ${row.group}`;
const isReference = ({ role }) => role === 'reference';

function speedTable(results, words) {
  const { rate } = METRICS;
  const systems = systemsOf(results);
  const references = systems.filter(isReference);

  function cellOf(row, id) {
    const own = row.sides[id];
    if (own === undefined) return '–';
    if (own.error) return words.failed;

    const others = systems.filter((side) => side.id !== id).map((side) => row.sides[side.id]);
    const rivals = others.filter((other) => rate.of(other) !== undefined);
    const isWinner = rivals.length > 0 && rivals.every((rival) => isClearlyBetter(rate, own, rival));
    const text = figure(rate.of(own));
    return isWinner ? `**${text}**` : text;
  }

  const rows = SHOWN_ROWS.map((id) => rowsOf(results).find((row) => row.id === id));
  const lines = rows.map((row) => [
    titleOf(row, words),
    ...references.map(({ id }) => words.outcomes[outcomeOf(row, id)] ?? '–'),
    ...systems.map(({ id }) => cellOf(row, id)),
  ]);
  const textColumns = [words.workload, ...references.map(({ name }) => words.against(name))];
  return table([...textColumns, ...systems.map(({ name }) => name)], lines, textColumns.length);
}

function lossLine(row, winner, words) {
  const ours = row.sides[OURS];
  const theirs = row.sides[winner.id];
  const figures = row.lostMetrics.map((metric) => {
    const { of } = METRICS[metric];
    return ours.error ? words.failed : words.figures[metric](figure(of(ours)), figure(of(theirs)));
  });
  return words.loss(titleOf(row, words), figures, winner.name);
}

function largeStoreLossLine({ load, metric, ours, theirs }, words) {
  const title = words.onLargeStore(LARGE_STORE_TITLES[load]?.[words.language] ?? load);
  return words.loss(title, [words.figures[metric](figure(ours), figure(theirs))], 'RocketMQ');
}

/** The score against the reference, and the losses to all systems. */
function scoreAndLosses(results, largeStore, words) {
  const scores = scoresOf(results);
  const sentences = scores.filter(isReference).map(words.score);
  const losses = scores.flatMap((side) => side.lost.map((row) => lossLine(row, side, words)));
  losses.push(...largeStoreLosses(largeStore).map((loss) => largeStoreLossLine(loss, words)));
  const listed = losses.length > 0 ? [words.lossesHeading, '', ...losses] : [];
  return [...sentences, words.uncounted, ...listed].join('\n');
}

export const readme = (results, largeStore) =>
  [
    `The figures are messages per second, with 1 KB messages and three replicas unless a row says otherwise. ` +
      `${TIE_RULE.en} A bold figure beats all others in its row, and a dash means that it was not measured.`,
    speedTable(results, ENGLISH),
    scoreAndLosses(results, largeStore, ENGLISH),
    `All servers and clients shared ${results.environment.cores} cores, so expect other ratios on a larger machine, where the other ` +
      `systems use more cores per broker. The machine's speed varied, so compare figures only within a row. ` +
      `In most rows, BatonMQ and RocketMQ get raw frames, which cost less CPU time than the client libraries of Kafka and NATS. ` +
      `The [benchmarks](docs/evaluation/benchmarks.md) have the method and all workloads.`,
  ].join('\n\n');

export const chineseReadme = (results, largeStore) =>
  [
    `除另有注明外，表中数字为每秒消息数，消息大小为 1 KB，三副本。${TIE_RULE.zh}粗体表示胜过同一行的所有其他结果，短横线表示未测试。`,
    speedTable(results, CHINESE),
    scoreAndLosses(results, largeStore, CHINESE),
    `所有服务端和客户端共用 ${results.environment.cores} 个 CPU 核心。在更大的机器上，其他系统的单个 Broker 能利用更多核心，比例会有所不同。` +
      `机器的速度在测试期间有波动，因此只能比较同一行的数字。` +
      `多数负载对 BatonMQ 和 RocketMQ 直接发送协议帧，CPU 开销低于 Kafka 和 NATS 所用的客户端 SDK。` +
      `测试方法和全部负载见[性能测试](docs/evaluation/benchmarks.md)。`,
  ].join('\n\n');
