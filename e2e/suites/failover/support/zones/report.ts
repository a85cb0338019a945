import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { MarkedTable } from '../../../../harness/marked-table';
import { E2E_ROOT } from '../../../../harness/paths';
import type { Stream } from './stream';

/**
 * Times are wall-clock ms. It ends when the cluster has recovered and everything from before the repair is delivered.
 */
export interface Incident {
  readonly name: string;
  readonly cutMs: number;
  readonly healedMs: number;
  readonly endMs: number;
}

const DOCS = join(E2E_ROOT, '../docs');
const seconds = (ms: number): string => `${(ms / 1000).toFixed(1)} s`;

export function tableOf(incidents: readonly Incident[], streams: readonly Stream[]): string[][] {
  const counts = ['acknowledged', 'lost', 'failed sends', 'duplicates'];
  const rows = incidents.flatMap(({ name, cutMs, endMs }) =>
    streams.map((stream, index) => {
      const { acknowledged, lost, failed, duplicates, ...times } = stream.impact(cutMs, endMs);
      return [
        index === 0 ? name : '',
        `${stream.client}, ${stream.kind}`,
        ...[acknowledged, lost, failed, duplicates].map(String),
        ...[times.senderPauseMs, times.consumerPauseMs, times.delayMs].map(seconds),
      ];
    }),
  );
  return [['cut off', 'traffic', ...counts, 'sender pause', 'consumer pause', 'longest delay'], ...rows];
}

const CHINESE: Readonly<Record<string, string>> = {
  'cut off': '断网范围',
  traffic: '流量',
  acknowledged: '已确认',
  lost: '丢失',
  'failed sends': '发送失败',
  duplicates: '重复',
  'sender pause': '发送停顿',
  'consumer pause': '消费停顿',
  'longest delay': '最长延迟',
  "a master's machine": '主节点所在的机器',
  'a zone with a master and the controller leader': '含主节点和 Controller Leader 的可用区',
  'a zone with a master': '含主节点的可用区',
  'a zone with slaves and the controller leader': '含从节点和 Controller Leader 的可用区',
  'a zone with slaves only': '只含从节点的可用区',
  remoting: 'Remoting',
  ordinary: '普通消息',
  ordered: '顺序消息',
  transactional: '事务消息',
};

function inChinese(cell: string): string {
  const phrases = cell.split(', ').map((phrase) => CHINESE[phrase] ?? phrase);
  return phrases.join('，').replace(/ s$/, ' 秒');
}

/** Rewrites the table and the plot of docs/evaluation/failover.md and of its translation. */
export function writeReport(incidents: readonly Incident[], streams: readonly Stream[]): void {
  const table = tableOf(incidents, streams);
  new MarkedTable(join(DOCS, 'evaluation/failover.md'), 'zones').write(table);
  new MarkedTable(join(DOCS, 'zh/evaluation/failover.md'), 'zones').write(table.map((row) => row.map(inChinese)));
  writeFileSync(join(DOCS, 'images/zones.svg'), plotOf(incidents, streams));
}

const LEFT = 150;
const WIDTH = 720;
const TOP = 62;
const ROW = 20;
const FROM_MS = -3000;
const TO_MS = 22_000;
const BIN_MS = 500;
/** From Okabe and Ito's palette, like the other plots. */
const COLORS = { sent: '#0072b2', received: '#009e73', failed: '#d55e00' };

const xOf = (ms: number): number => LEFT + (WIDTH * (ms - FROM_MS)) / (TO_MS - FROM_MS);
const text = (x: number, y: number, words: string, attributes = ''): string =>
  `<text x="${x}" y="${y}" ${attributes}>${words}</text>`;

/** One panel per incident, with a row per stream. */
function plotOf(incidents: readonly Incident[], streams: readonly Stream[]): string {
  const panelHeight = ROW * streams.length + 52;
  const height = TOP + panelHeight * incidents.length - 8;
  const entries = [
    `<tspan fill="${COLORS.sent}">■</tspan> acknowledged sends`,
    `<tspan dx="18" fill="${COLORS.received}">■</tspan> deliveries`,
    `<tspan dx="18" fill="${COLORS.failed}">×</tspan> failed send`,
    '<tspan dx="18" fill="#ddd">■</tspan> cut off',
  ];
  return [
    `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 ${LEFT + WIDTH + 20} ${height}" font-family="sans-serif" font-size="12">`,
    '<rect width="100%" height="100%" fill="#fff"/>',
    text(LEFT, 18, entries.join('')),
    text(LEFT, 34, 'Full colour: the usual rate. Pale: some of the clients or queues are waiting.', 'fill="#555"'),
    ...incidents.flatMap((incident, index) => panelOf(incident, streams, TOP + index * panelHeight)),
    '</svg>\n',
  ].join('\n');
}

function panelOf({ name, cutMs, healedMs }: Incident, streams: readonly Stream[], top: number): string[] {
  const first = top + 8;
  const height = ROW * streams.length;
  const cutWidth = xOf(Math.min(TO_MS, healedMs - cutMs)) - xOf(0);
  const ticks = [0, 5, 10, 15, 20].flatMap((second) => [
    `<path d="M${xOf(second * 1000)} ${first}v${height + 4}" stroke="#555" stroke-width="0.5"/>`,
    text(xOf(second * 1000), first + height + 16, `${second} s`, 'text-anchor="middle"'),
  ]);
  const rows = streams.flatMap((stream, index) => {
    const y = first + index * ROW + 2;
    const times = (event: keyof typeof COLORS): number[] =>
      stream
        .timesOf(event)
        .map((ms) => ms - cutMs)
        .filter((ms) => ms >= FROM_MS && ms < TO_MS);
    return [
      text(LEFT - 8, y + 12, `${stream.client}, ${stream.kind}`, 'text-anchor="end"'),
      bandOf(times('sent'), y, COLORS.sent),
      bandOf(times('received'), y + 8, COLORS.received),
      ...times('failed').map((ms) =>
        text(Math.round(xOf(ms)), y + 9, '×', `fill="${COLORS.failed}" font-size="16" text-anchor="middle"`),
      ),
    ];
  });
  const shade = `<rect x="${xOf(0)}" y="${first}" width="${cutWidth.toFixed(1)}" height="${height}" fill="#eee"/>`;
  return [text(LEFT, top, name, 'font-weight="bold"'), shade, ...rows, ...ticks];
}

/** Each bin is full with at least 70 % of the count that is usual before the cut, pale with less. */
function bandOf(times: readonly number[], y: number, color: string): string {
  const usual = (times.filter((ms) => ms < 0).length * BIN_MS) / -FROM_MS;
  const paths = { full: '', pale: '' };
  for (let ms = FROM_MS; ms < TO_MS; ms += BIN_MS) {
    const count = times.filter((one) => one >= ms && one < ms + BIN_MS).length;
    if (count > 0) paths[count >= 0.7 * usual ? 'full' : 'pale'] += `M${xOf(ms)} ${y + 4}H${xOf(ms + BIN_MS)}`;
  }
  return `<g stroke="${color}" stroke-width="7"><path d="${paths.full}"/><path d="${paths.pale}" opacity="0.4"/></g>`;
}
