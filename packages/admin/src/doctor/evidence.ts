import type { ConfigWarning, LogSummary } from '@batonmq/host';
import type { Finding, Quotation } from './finding';
import type { ServerReport, Snapshot } from './snapshot';

const RECENT_MS = 15 * 60_000;
const MAX_LINES = 5;
/** Every failover and every faulty client causes warnings, so one counts only while it goes on. */
const RECENT_WARNING_MS = 60_000;
/** What a server retries is logged again for as long as it fails. */
const RETRY_MS = 10_000;
const REPLICATION = /replica|slave|master|controller|epoch|sync|elect|raft|etcd|leader|store|disk|cluster/i;
/** The warnings that can explain a finding, by its section. An error can explain any. */
const RELATED_WARNINGS: Readonly<Record<string, RegExp>> = {
  'a-replica-does-not-rejoin': REPLICATION,
  'controllers-differ': REPLICATION,
  'no-failover': REPLICATION,
  'no-master': REPLICATION,
  'two-masters': REPLICATION,
  'work-that-waits': REPLICATION,
  'failing-sends': new RegExp(`${REPLICATION.source}|send|regist|name server|route`, 'i'),
  'full-disk': /disk|space|delet|expir|archiv/i,
  'other-findings': /name server|regist|connect|limit|clock|damage|corrupt|archiv|tier|user|credential/i,
};
/** The values of a finding that name the servers which it is about. */
const SUBJECTS = ['address', 'addresses', 'slave', 'classic', 'controller', 'controllers', 'nameServer', 'proxy'];
const ABOUT_ALL_CONTROLLERS: readonly Finding['kind'][] = ['no-leader', 'no-quorum'];
/** The likeliest causes come first. */
const ORDER = ['error', 'doubtful', 'warn', 'misspelt', 'unknown'];

const MEANINGS: Readonly<Record<string, string>> = {
  ENOSPC: 'the disk is full',
  EDQUOT: 'the disk quota is used up',
  EMFILE: 'too many open files',
  EROFS: 'the file system is read-only',
  EIO: 'the disk has failed',
  EACCES: 'permission denied',
  ENOTFOUND: 'unknown host name',
};

export function describeLogLine({ text, code }: LogSummary): string {
  if (code === undefined) return `"${text}"`;
  return code in MEANINGS ? `"${text}" [${code}: ${MEANINGS[code]}]` : `"${text}" [${code}]`;
}

export function describeSetting({ text, key, line }: ConfigWarning): string {
  const place = [key, line && `line ${line}`].filter(Boolean).join(', ');
  return place === '' ? text : `${text} (${place})`;
}

/** Adds to each problem what the servers that it is about have reported. */
export function withEvidence(cluster: Snapshot, findings: readonly Finding[]): Finding[] {
  const linesByServer = new Map(cluster.serverReports?.map((report) => [report.address, linesOf(report)]));
  return findings.map((finding) => {
    const servers = new Set([finding, ...finding.symptoms].flatMap((one) => subjectsOf(one, cluster)));
    const lines = [...servers]
      .flatMap((address) => linesByServer.get(address) ?? [])
      .filter(({ quotation }) => mayExplain(quotation, finding));
    lines.sort((a, b) => ORDER.indexOf(a.kind) - ORDER.indexOf(b.kind) || a.agoMs - b.agoMs);
    const shown = lines.slice(0, MAX_LINES);
    return { ...finding, evidence: shown.map(({ text }) => text), quotations: shown.map(({ quotation }) => quotation) };
  });
}

function mayExplain(quotation: Quotation, { section }: Finding): boolean {
  if ('setting' in quotation || quotation.logged.level === 'error') return true;
  const { text, agoMs, isRecurring } = quotation.logged;
  const isCurrent = isRecurring || agoMs < (text.includes('retrying') ? RETRY_MS : RECENT_WARNING_MS);
  return isCurrent && RELATED_WARNINGS[section]?.test(text) === true;
}

/** Leaves out of the servers' reports what these findings show as evidence, so that no warning repeats it. */
export function withoutEvidence(cluster: Snapshot, findings: readonly Finding[]): Snapshot {
  const shown = new Set(findings.flatMap(({ evidence }) => evidence));
  const serverReports = (cluster.serverReports ?? []).map((report) => ({
    ...report,
    config: report.config.filter((one) => !shown.has(settingLine(report.address, one))),
    log: report.log.filter((one) => !shown.has(logLine(report.address, one))),
  }));
  return { ...cluster, serverReports };
}

function subjectsOf({ kind, severity, values }: Finding, { controllers, brokers }: Snapshot): string[] {
  if (ABOUT_ALL_CONTROLLERS.includes(kind)) return controllers.map(({ address }) => address);
  const named = SUBJECTS.flatMap((key) => values[key]?.toString().split(', ') ?? []);
  if (named.length > 0 || severity !== 'critical') return named;
  // The outage of a replica group concerns all its brokers.
  return brokers.filter(({ brokerName }) => brokerName === values['name']).map(({ address }) => address);
}

function linesOf({ address, config, log }: ServerReport) {
  const settings = config
    .filter(({ kind }) => kind !== 'harmless')
    .map((one) => ({
      kind: one.kind,
      agoMs: 0,
      text: settingLine(address, one),
      quotation: { address, setting: one },
    }));
  const logged = log
    .filter(({ agoMs }) => agoMs < RECENT_MS)
    .map((one) => ({
      kind: one.level,
      agoMs: one.agoMs,
      text: logLine(address, one),
      quotation: { address, logged: one },
    }));
  return [...settings, ...logged];
}

function settingLine(address: string, warning: ConfigWarning): string {
  return `${address} at its start: ${describeSetting(warning)}`;
}

function logLine(address: string, entry: LogSummary): string {
  const times = entry.count === 1 ? 'once,' : `${entry.count} times, last`;
  return `${address} logged ${describeLogLine(entry)} ${times} ${Math.round(entry.agoMs / 1000)} s ago`;
}
