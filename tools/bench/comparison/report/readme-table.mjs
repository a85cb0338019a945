// The speed section of the READMEs: a table of fixed workloads, the score over all workloads, and the names of the lost
// ones.
import { table } from '../../documents.mjs';
import { largeStoreLosses } from '../../large-store/report.mjs';
import { outcomeOf, scoreText, scoresOf } from './outcomes.mjs';
import { METRICS, figure, isClearlyBetter, list, rowsOf, systemsOf } from './results.mjs';

/** What most applications do. The table has the rates of these rows, whatever the results are. */
const SHOWN_ROWS = [
  'sync/send',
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
  'sync/send': { en: 'Send with `SYNC_FLUSH`, the default', zh: '发送，`SYNC_FLUSH`（默认配置）' },
  'sync/single': { en: 'Send one at a time with `SYNC_FLUSH`', zh: '逐条同步发送，`SYNC_FLUSH`' },
  'sync/timer': { en: 'Send timer messages with `SYNC_FLUSH`', zh: '发送定时消息，`SYNC_FLUSH`' },
  'sync/transaction': { en: 'Send and commit transactions with `SYNC_FLUSH`', zh: '发送并提交事务消息，`SYNC_FLUSH`' },
  'sync/pop': { en: 'Pop and acknowledge with `SYNC_FLUSH`', zh: 'Pop 消费并确认，`SYNC_FLUSH`' },
  'sync-alone/send': { en: 'Send with `SYNC_FLUSH`, one replica', zh: '发送，`SYNC_FLUSH`，单副本' },
  'sync-alone/single': {
    en: 'Send one at a time with `SYNC_FLUSH`, one replica',
    zh: '逐条同步发送，`SYNC_FLUSH`，单副本',
  },
  'lite/grpc': { en: 'Send and consume 2,000 lite topics with gRPC', zh: 'gRPC 发送并消费 2,000 个轻量主题' },
  'sql/consume': { en: 'Consume a backlog with an SQL filter', zh: '使用 SQL 过滤消费积压消息' },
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
  caption: (cores) =>
    `Messages per second on ${cores} shared cores, with 1 KB messages and three replicas unless a row says otherwise. ` +
    "The first row has BatonMQ's default durability, and the others `ASYNC_FLUSH`, on both sides. " +
    'The [benchmarks](docs/evaluation/benchmarks.md) have the method, the rule for ties, and all workloads.',
  onLargeStore: (title) => `${title}, in a separate run on a large store`,
  score: scoreText,
  lossesTo: (name, titles) => `to ${name} in ${list(titles.map((title) => `_${title}_`))}`,
  losses: (parts) => `It loses ${parts.join('; ')}.`,
};

const CHINESE = {
  language: 'zh',
  workload: '负载',
  against: (name) => `对比 ${name}`,
  outcomes: { win: '胜', tie: '平', loss: '负' },
  failed: '失败',
  caption: (cores) =>
    `表中为每秒消息数，所有进程共用 ${cores} 个 CPU 核心；除另有注明外，消息大小为 1 KB，三副本。` +
    '第一行采用 BatonMQ 默认的可靠性配置，其余各行双方都使用 `ASYNC_FLUSH`。' +
    '测试方法、持平的判定规则和全部负载见[性能测试](docs/evaluation/benchmarks.md)。',
  onLargeStore: (title) => `${title}，单独测试的大容量存储`,
  score: ({ name, wins, ties, losses, total }) =>
    `在双方都测试过的全部 ${total} 种负载中，BatonMQ 对 ${name} **${wins} 胜 ${ties} 平 ${losses} 负**。`,
  lossesTo: (name, titles) => `落后于 ${name} 的是${titles.map((title) => `“${title}”`).join('')}`,
  losses: (parts) => `${parts.join('；')}。`,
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

/** The score against the reference, and one sentence that names the losses to all systems. */
function scoreAndLosses(results, largeStore, words) {
  const loads = new Set(largeStoreLosses(largeStore).map(({ load }) => load));
  const onLargeStore = [...loads].map((load) => words.onLargeStore(LARGE_STORE_TITLES[load]?.[words.language] ?? load));

  const scores = scoresOf(results);
  const losses = scores.flatMap((side) => {
    const titles = [...side.lost.map((row) => titleOf(row, words)), ...(isReference(side) ? onLargeStore : [])];
    return titles.length > 0 ? [words.lossesTo(side.name, titles)] : [];
  });
  const sentences = scores.filter(isReference).map(words.score);
  return [...sentences, ...(losses.length > 0 ? [words.losses(losses)] : [])].join('\n');
}

const sectionIn = (words) => (results, largeStore) =>
  [
    words.caption(results.environment.cores),
    speedTable(results, words),
    scoreAndLosses(results, largeStore, words),
  ].join('\n\n');

export const readme = sectionIn(ENGLISH);
export const chineseReadme = sectionIn(CHINESE);
