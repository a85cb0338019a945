import type { Session } from '@batonmq/client/internals';
import type { AdminApis } from '../admin-apis';
import { Reachability } from '../views/reachability';
import { joinCauses } from './causes';
import { reachable, readable, clocks, corruption, disk, unreadableQueues } from './checks/brokers';
import { classicSlaves } from './checks/classic-slaves';
import { deadLetters, groupProblems, groupWarnings, waitingQueues } from './checks/consumers';
import { deniedControllers, possiblyDeniedControllers } from './checks/controller-credentials';
import { appliedCommands, equalStates } from './checks/controller-states';
import { etcd, oneHistory, oneLeader, quorum, votes } from './checks/controllers';
import { lossySettings, mixedFlushing } from './checks/durability';
import { closedMasters, formerlyUnreachable, unfitReplicas } from './checks/fitness';
import { gaps } from './checks/gaps';
import { groupSettings } from './checks/group-settings';
import { completeness, registeredGroups } from './checks/inventory';
import { groupsThatCouldKeepFiles, ignoredReserveTimes, incompleteKeptFiles } from './checks/kept-files';
import { lagWarnings } from './checks/lag';
import { reachedLimits, reachedProxyLimits } from './checks/limits';
import { olderDiscards, pastLossesIn, recentLosses } from './checks/losses';
import { missingFiles } from './checks/missing-files';
import { mixedModes } from './checks/mixed-modes';
import { nameServersAgree } from './checks/name-servers';
import { controllerPlacement, replicaPlacement } from './checks/placement';
import { twoMasters } from './checks/two-masters';
import { redeliveries } from './checks/redeliveries';
import { rejectedRequests } from './checks/rejected-requests';
import { mixedReleases, releasesOf, unknownFormats, type ReleaseUse } from './checks/releases';
import {
  enoughInSync,
  epochs,
  inSync,
  masters,
  registeredReplicas,
  replicationLag,
  successors,
  learnersOf,
  type LearnerStatus,
} from './checks/replicas';
import { replicaUsers } from './checks/replica-users';
import { closedReplicationPorts, unknownReplicationPorts } from './checks/replication-ports';
import { configWarnings, recurringErrors, unknownReports } from './checks/reports';
import { configurations, otherSettings } from './checks/settings';
import { isAboutHungDisk, slowSends } from './checks/slow-sends';
import { deletedForSpace, spaceHolders } from './checks/space-holders';
import { staleReplicas } from './checks/stale-replicas';
import { frozenStoreTimes } from './checks/store-times';
import { failingSends, overdueWork, proxiesUp, rejections, replays } from './checks/symptoms';
import { tieredStorage } from './checks/tiered-storage';
import { duplicateClientIds, expiringCertificates, unwritableTopics } from './checks/traps';
import { unlistedBrokers } from './checks/unlisted';
import { ineffectivePolicies } from './checks/ineffective-policies';
import { differingUsers } from './checks/users';
import { writable, writableRoutes } from './checks/write-permissions';
import { withEvidence, withoutEvidence } from './evidence';
import { bySeverity, type Check, type Finding } from './finding';
import { hasKindAmong } from './kind-filter';
import { probeCluster } from './probe';
import type { Snapshot } from './snapshot';
import { takeSnapshot } from './take-snapshot';
import { withNameServers } from './with-name-servers';

/** Within one severity, findings are in this order. */
const CHECKS: readonly Check[] = [
  nameServersAgree,
  etcd,
  quorum,
  oneHistory,
  oneLeader,
  equalStates,
  appliedCommands,
  votes,
  deniedControllers,
  staleReplicas,
  mixedModes,
  twoMasters,
  unlistedBrokers,
  registeredGroups,
  masters,
  closedMasters,
  reachable,
  disk,
  spaceHolders,
  deletedForSpace,
  corruption,
  incompleteKeptFiles,
  tieredStorage,
  enoughInSync,
  rejections,
  overdueWork,
  replays,
  failingSends,
  proxiesUp,
  unknownFormats,
  inSync,
  successors,
  classicSlaves,
  replicaUsers,
  registeredReplicas,
  epochs,
  replicationLag,
  closedReplicationPorts,
  unfitReplicas,
  clocks,
  configurations,
  differingUsers,
  ineffectivePolicies,
  writable,
  writableRoutes,
  readable,
  unreadableQueues,
  groupProblems,
  groupSettings,
  recentLosses,
  completeness,
];

/** What applications suffer or do, and then states that may be intended, or that need no action now. */
const WARNINGS: readonly Check[] = [
  slowSends,
  redeliveries,
  groupWarnings,
  lagWarnings,
  deadLetters,
  recurringErrors,
  configWarnings,
  possiblyDeniedControllers,
  reachedLimits,
  reachedProxyLimits,
  mixedReleases,
  frozenStoreTimes,
  formerlyUnreachable,
  missingFiles,
  mixedFlushing,
  otherSettings,
  ignoredReserveTimes,
  unwritableTopics,
  duplicateClientIds,
  expiringCertificates,
  olderDiscards,
  // These come last, because a cluster may have them for its whole life.
  groupsThatCouldKeepFiles,
  lossySettings,
  replicaPlacement,
  controllerPlacement,
];

const PAUSE_MS = 1000;

export function findingsOf(cluster: Snapshot, probed: readonly Finding[] = []): Finding[] {
  const isPastLoss = pastLossesIn(cluster);
  const found = CHECKS.flatMap((check) => check(cluster));
  return joinCauses([...found.filter((one) => !isPastLoss(one)), ...probed]);
}

/** @param reported what the report has already, with its evidence, so that one cause is not reported twice */
export function warningsOf(cluster: Snapshot, reported: readonly Finding[] = []): Finding[] {
  const rest = withoutEvidence(cluster, reported);
  const pastLosses = groupProblems(cluster).filter(pastLossesIn(cluster));
  const found = WARNINGS.flatMap((check) => check(rest)).filter((one) => !isAboutHungDisk(one, reported));
  const warnings = [...found, ...pastLosses];
  return [...rejectedRequests(cluster, [...reported, ...warnings]), ...warnings];
}

/** Whether some backlog of an online group has not moved since `sinceMs`. It may yet turn out to be stalled. */
const hasWaitedSince = (sinceMs: number, { groups, atMs }: Snapshot): boolean =>
  groups.flatMap(waitingQueues).some(({ waitedMs = 0 }) => waitedMs >= Math.floor(atMs - sinceMs));

/** Options of `admin.doctor`. */
export interface DoctorOptions {
  /** How long to wait for problems to clear, and for consumers to advance. Default 10,000. */
  readonly gracePeriodMs?: number;
  /** Replica groups that must exist. Needed to detect a dead group without BatonMQ controllers. */
  readonly brokerNames?: readonly string[];
  /** `host:port` of the remoting port of each proxy to check. Proxies register nowhere. */
  readonly proxies?: readonly string[];
  /**
   * Also sends one message to a system topic of each replica group, directly and through each of `proxies`, and reads
   * it. Otherwise nothing is written. The address that a proxy advertises and its gRPC port are tried too.
   */
  readonly probe?: boolean;
  /** Kinds of warning that count as problems: they get the grace period, and are reported in `findings`. */
  readonly failOn?: readonly string[];
}

/** The result of a health check. */
export interface DoctorReport {
  /** Most severe first; empty if no check has found a problem. */
  readonly findings: readonly Finding[];
  /** What the checks cannot tell in this cluster, or with these options. A request that failed is in `findings`. */
  readonly notChecked: readonly Finding[];
  /**
   * Not problems: what applications suffer or do, such as rejected requests or a stalled group; states that may be
   * intended, such as one zone or a read-only topic; and losses of over a day ago.
   */
  readonly warnings: readonly Finding[];
  /** Not problems: learners are never in sync. */
  readonly learners: readonly LearnerStatus[];
  /** What the responding servers run. More than one entry is also among the `warnings`. */
  readonly releases: readonly ReleaseUse[];
  /** How many of each were queried, reachable or not. */
  readonly checked: Readonly<
    Record<
      'nameServers' | 'controllers' | 'replicaGroups' | 'brokers' | 'consumerGroups' | 'proxies' | 'probes',
      number
    >
  >;
  /** Whether the controllers listed all replica groups. Name servers know only those with a running broker. */
  readonly hasInventory: boolean;
}

/**
 * Takes snapshots until one is healthy or the grace period ends, and reports the last.
 * @throws ClientError BAD_OPTION for an unknown kind in `failOn`
 */
export async function diagnose(
  admin: AdminApis,
  session: Session,
  { gracePeriodMs = 10_000, brokerNames = [], proxies = [], probe = false, failOn = [] }: DoctorOptions,
): Promise<DoctorReport> {
  const isFailing = hasKindAmong(failOn);
  const hasProblems = (cluster: Snapshot): boolean =>
    findingsOf(cluster).length > 0 || (failOn.length > 0 && warningsOf(cluster).some(isFailing));
  const { clock } = session.host;
  const reach = new Reachability(admin, session.host);
  const expected = { brokerNames, proxies };
  const first = await takeSnapshot(admin, reach, expected);

  const deadlineMs = clock.monotonicMs() + gracePeriodMs;
  let last = first;
  while (clock.monotonicMs() < deadlineMs && (hasProblems(last) || hasWaitedSince(first.atMs, last))) {
    await session.pause(Math.min(gracePeriodMs, PAUSE_MS));
    session.checkRunning();
    last = await takeSnapshot(admin, reach, expected, last);
  }

  const probed = probe ? await probeCluster(session, last) : undefined;
  const findings = withEvidence(last, findingsOf(last, probed?.findings));
  const probeWarnings = withEvidence(last, probed?.warnings ?? []);
  const warnings = [...probeWarnings, ...warningsOf(last, [...findings, ...probeWarnings])];
  const located = (one: Finding): Finding => withNameServers(one, last.nameServerList);
  const checked = {
    nameServers: last.nameServers.length,
    controllers: last.controllers.length,
    replicaGroups: last.brokerNames.length,
    brokers: last.brokers.length,
    consumerGroups: last.groups.length,
    proxies: proxies.length,
    probes: probed?.count ?? 0,
  };

  return {
    findings: [...findings, ...warnings.filter(isFailing)].sort(bySeverity).map(located),
    notChecked: [
      ...gaps(last),
      ...unknownReplicationPorts(last),
      ...unknownReports(last),
      ...(probed?.notChecked ?? []),
    ].map(located),
    warnings: warnings.filter((one) => !isFailing(one)).map(located),
    learners: learnersOf(last),
    releases: releasesOf(last),
    checked,
    hasInventory: last.clusters !== undefined,
  };
}
