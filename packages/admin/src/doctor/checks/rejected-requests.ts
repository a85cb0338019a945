import { parseAddress, type RejectionSummary } from '@batonmq/host';
import { OF_REPLICA_GROUP, OUTAGES } from '../causes';
import { finding, type Finding } from '../finding';
import type { REJECTION_KINDS } from '../kinds/signal-kinds';
import { shortList } from '../short-list';
import type { Snapshot } from '../snapshot';

type Kind = keyof typeof REJECTION_KINDS;

interface Rejected extends RejectionSummary {
  readonly kind: Kind;
  readonly server: string;
}

/** Response codes and gRPC statuses by their usual causes. The first match counts; the rest is `requests-failing`. */
const KINDS: readonly (readonly [Kind, RegExp])[] = [
  ['requests-denied', /^(NO_PERMISSION|UNAUTHORIZED|FORBIDDEN)$/],
  ['topics-not-found', /^TOPIC_NOT_(EXIST|FOUND)$/],
  ['groups-not-found', /GROUP_NOT_(EXIST|FOUND)$/],
  ['filters-rejected', /^(SUBSCRIPTION_PARSE_FAILED|ILLEGAL_FILTER_EXPRESSION)$/],
  ['requests-throttled', /^(SYSTEM_BUSY|TOO_MANY_REQUESTS|POLLING_FULL|FLOW_CONTROL)$|QUOTA_EXCEEDED$/],
  ['requests-invalid', /ILLEGAL|INVALID|BAD_REQUEST|TOO_LARGE|^MESSAGE_/],
];

/** The findings that already name the cause of such rejections, if they concern the same server, topic and group. */
const CAUSES: Readonly<Partial<Record<Kind, readonly Finding['kind'][]>>> = {
  'requests-denied': ['read-only', 'write-revoked', 'not-readable', 'topics-unwritable', 'group-disabled'],
  'topics-not-found': ['no-brokers', 'group-down', 'no-route', 'master-unregistered', 'routes-differ'],
  'groups-not-found': ['group-missing'],
  'requests-throttled': ['limit-reached', 'proxy-limit-reached'],
  'requests-failing': ['no-brokers', 'proxy-probe-failed', ...OUTAGES],
};
const ROUTE_LOOKUPS = ['GET_ROUTEINFO_BY_TOPIC', 'QueryRoute', 'QueryAssignment'];

/**
 * Reports the requests that servers keep rejecting, with one warning for each kind of cause.
 * @param others all other problems and warnings
 */
export function rejectedRequests(cluster: Snapshot, others: readonly Finding[]): Finding[] {
  const causes = others.flatMap((one) => [one, ...one.symptoms]);
  const all = collect(cluster).filter((one) => !isOver(one, cluster));
  const explained = all.filter((one) => causes.some((cause) => explains(cause, one, cluster)));
  const rejected = all.filter((one) => !explained.includes(one) && !isRelayed(one, explained, cluster));
  return [...new Set(rejected.map(({ kind }) => kind))].map((kind) => {
    const own = rejected.filter((one) => one.kind === kind);
    const requests = shortList(mostFrequent(own).map((one) => describe(one, cluster)));
    const addresses = shortList([...new Set(own.map(({ server }) => server))]);
    const found = finding(kind, kind, { requests, addresses });
    // The console shows a finding on the pages of the topics and groups in its values.
    const topics = [...new Set(own.flatMap(({ topic }) => topic ?? []))].join(', ');
    const groups = [...new Set(own.flatMap((one) => groupsOf(one, cluster)))].join(', ');
    return { ...found, values: { ...found.values, ...(topics && { topics }), ...(groups && { groups }) } };
  });
}

function collect({ serverReports = [], controllers }: Snapshot): Rejected[] {
  // Applications send nothing to a controller, but one that is embedded in a name server repeats that server's report.
  const reports = serverReports.filter(({ address }) => !controllers.some((one) => one.address === address));
  return reports.flatMap(({ address, rejections }) =>
    rejections.map((one) => ({ ...one, kind: kindOf(one), server: one.proxy ?? address })),
  );
}

function kindOf({ request, code }: RejectionSummary): Kind {
  // As in RocketMQ, a broker without enablePropertyFilter responds with the code of a failure.
  if (request === 'CHECK_CLIENT_CONFIG' && code === 'SYSTEM_ERROR') return 'filters-rejected';
  return KINDS.find(([, codes]) => codes.test(code))?.[0] ?? 'requests-failing';
}

/** A topic that exists now was created by its first message, or had no route during an outage. */
function isOver({ kind, request, topic }: Rejected, { brokers }: Snapshot): boolean {
  if (kind !== 'topics-not-found' || !ROUTE_LOOKUPS.includes(request)) return false;
  return topic === undefined || brokers.some(({ topics }) => topics?.some(({ topicName }) => topicName === topic));
}

function explains(cause: Finding, rejected: Rejected, cluster: Snapshot): boolean {
  if (CAUSES[rejected.kind]?.includes(cause.kind) !== true) return false;
  const { group, topics } = cause.values;
  const isOtherGroup = group !== undefined && group !== rejected.group;
  const isOtherTopic =
    topics !== undefined &&
    !String(topics)
      .split(', ')
      .includes(rejected.topic ?? '');
  return !isOtherGroup && !isOtherTopic && concernsServer(cause, rejected, cluster);
}

/** Whether a finding concerns the server that has rejected the requests. */
function concernsServer(cause: Finding, { kind, server, topic }: Rejected, { brokers }: Snapshot): boolean {
  const { proxy, address } = cause.values;
  if (proxy !== undefined) return server === proxy || server === parseAddress(String(proxy))?.host;
  if (address === server) return true;
  // A finding about a master concerns its whole replica group, and one about a slave only that slave.
  const subject = brokers.find((one) => one.address === address);
  if (subject !== undefined && subject.brokerId !== 0 && !OF_REPLICA_GROUP.includes(cause.kind)) return false;
  const name = cause.values['name'] ?? subject?.brokerName;
  if (name === undefined) return address === undefined;

  const replicas = brokers.filter(({ brokerName }) => brokerName === name);
  if (brokers.some((one) => one.address === server)) return replicas.some((one) => one.address === server);
  // Proxies and name servers fail for the topics of a stopped replica group, which may be unknown while it is down.
  if (kind !== 'requests-failing' && kind !== 'topics-not-found') return false;
  const served = replicas.flatMap(({ topics = [] }) => topics);
  return topic === undefined || served.length === 0 || served.some(({ topicName }) => topicName === topic);
}

/** Whether a proxy only passes on what a broker rejects for a known cause. */
function isRelayed(
  { kind, topic, group, server }: Rejected,
  explained: readonly Rejected[],
  { brokers }: Snapshot,
): boolean {
  const isBroker = (address: string): boolean => brokers.some((one) => one.address === address);
  const same = explained.filter((one) => one.kind === kind && one.topic === topic && one.group === group);
  return !isBroker(server) && same.some((one) => isBroker(one.server));
}

/** A proxy counts what a broker has rejected too, and each broker repeats its report, so counts are not added up. */
function mostFrequent(rejected: readonly Rejected[]): Rejected[] {
  const bySubject = new Map<string, Rejected>();
  for (const one of rejected.toSorted((a, b) => b.count - a.count)) {
    const subject = `${one.request} ${one.code} ${one.topic} ${one.group}`;
    if (!bySubject.has(subject)) bySubject.set(subject, one);
  }
  return [...bySubject.values()];
}

/** A route lookup names no group, but the brokers know which ones subscribe to its topic. */
function groupsOf({ request, topic = '', group }: Rejected, { groups }: Snapshot): string[] {
  if (group !== undefined || !ROUTE_LOOKUPS.includes(request)) return group === undefined ? [] : [group];
  const subscribed = groups.filter(({ connection }) => Object.hasOwn(connection?.subscriptionTable ?? {}, topic));
  return subscribed.map((one) => one.group);
}

/** It has no words, because the console does not translate values. */
function describe(rejected: Rejected, cluster: Snapshot): string {
  const { request, code, topic, count, spanMs } = rejected;
  const groups = shortList(groupsOf(rejected, cluster));
  const subject = [request, topic && `topic=${topic}`, groups && `group=${groups}`].filter(Boolean).join(' ');
  return `${subject} → ${code} (${count}× / ${Math.round(spanMs / 1000)} s)`;
}
