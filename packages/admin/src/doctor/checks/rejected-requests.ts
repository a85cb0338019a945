import type { RejectionSummary } from '@batonmq/host';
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

/** The findings that already name the cause of such rejections. A critical one explains all failures and timeouts. */
const CAUSES: Readonly<Partial<Record<Kind, readonly Finding['kind'][]>>> = {
  'requests-denied': ['read-only', 'write-revoked', 'not-readable', 'topics-unwritable', 'group-disabled'],
  'topics-not-found': ['no-brokers', 'group-down', 'no-route', 'master-unregistered', 'routes-differ'],
  'groups-not-found': ['group-missing'],
  'requests-throttled': ['limit-reached', 'proxy-limit-reached'],
};
const ROUTE_LOOKUPS = ['GET_ROUTEINFO_BY_TOPIC', 'QueryRoute', 'QueryAssignment'];

/**
 * Reports the requests that servers keep rejecting, with one warning for each kind of cause.
 * @param others all other problems and warnings
 */
export function rejectedRequests(cluster: Snapshot, others: readonly Finding[]): Finding[] {
  const rejected = collect(cluster).filter((one) => !isOver(one, cluster) && !isExplained(one, others));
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

function isExplained({ kind, topic, group }: Rejected, others: readonly Finding[]): boolean {
  if (kind === 'requests-failing') return others.some(({ severity }) => severity === 'critical');
  const causes = others.filter((one) => CAUSES[kind]?.includes(one.kind));
  return causes.some(({ values }) => {
    const isOtherGroup = values['group'] !== undefined && values['group'] !== group;
    const isOtherTopic =
      values['topics']
        ?.toString()
        .split(', ')
        .includes(topic ?? '') === false;
    return !isOtherGroup && !isOtherTopic;
  });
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
