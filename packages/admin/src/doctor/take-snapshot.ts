import { textOf, type Clock } from '@batonmq/host';
import { DLQ_PREFIX } from '@batonmq/message';
import { controllerMembers } from '@batonmq/protocol';
import type { AdminApis } from '../admin-apis';
import { locationsOf, type BrokerLocation } from '../cluster';
import { compareControllers } from '../compare-controllers';
import { mapLimited } from '../concurrency';
import { isDenied, isNotAdmitted, isRejection, isUnsupported, unlessUnsupported } from '../errors';
import { findDiscardedTransactions } from './checks/losses';
import { inspectReplicaUsers } from './checks/replica-users';
import { tryReplicationPorts } from './checks/replication-ports';
import { inspectDisplacedMasters } from './checks/two-masters';
import { findIneffectivePolicies } from './checks/ineffective-policies';
import { compareUsers } from './checks/users';
import { findRevokedWrites } from './checks/write-permissions';
import type { Inventory } from '../controller-admin';
import { stateAfter, type Reachability } from '../views/reachability';
import { inspectGroups } from './inspect-groups';
import { findIncompleteReplicas } from './checks/missing-files';
import { collectServerReports } from './server-reports';
import type {
  BrokerSnapshot,
  ControllerSnapshot,
  NameServerSnapshot,
  ProxySnapshot,
  Snapshot,
  UnlistedSnapshot,
  Values,
} from './snapshot';

/** What cannot be discovered. */
interface Expected {
  readonly brokerNames: readonly string[];
  readonly proxies: readonly string[];
}

/** Queries every node once. Errors are recorded in the snapshot. */
export async function takeSnapshot(
  admin: AdminApis,
  reach: Reachability,
  expected: Expected,
  previous?: Snapshot,
): Promise<Snapshot> {
  const { clock } = reach.host;
  const unchecked = new Map<string, string>();
  const attempt = <T>(what: string, work: Promise<T>): Promise<T | undefined> =>
    work.catch((error: unknown) => void unchecked.set(what, textOf(error)));

  const nameServers = await mapLimited(admin.nameServers.addresses, (address) => inspectNameServer(admin, address));
  const locations = nameServers.flatMap(({ info }) => (info === undefined ? [] : locationsOf(info)));
  const distinct = new Map(locations.map((location) => [location.address, location]));
  const brokers = await mapLimited(distinct.values(), (location) => inspectBroker(admin, clock, location));
  // A dead group must stay a problem when the name servers unregister it.
  const known = [...new Set([...(previous ?? expected).brokerNames, ...locations.map(({ brokerName }) => brokerName)])];

  const isClassic =
    brokers.length > 0 && brokers.every(({ config }) => config && config.get('enableControllerMode') !== 'true');
  const addresses = await (isClassic
    ? admin.controllers.all().catch(() => [])
    : attempt('the controllers', admin.controllers.all()));
  const controllers = await inspectControllers(admin, addresses ?? []);
  const stateComparison = await compareControllers(admin.controllers, reach.host.timers, controllers);
  for (const { address, denial } of [...nameServers, ...brokers, ...controllers]) {
    if (denial !== undefined) unchecked.set(address, `it is running, but access was denied: ${denial}`);
  }
  for (const { address, rejection } of brokers) {
    if (rejection !== undefined) unchecked.set(address, `it is running, but responded: ${rejection}`);
  }
  const hasLeader = controllers.some(({ metadata }) => metadata?.controllerLeaderAddress);
  const masters = brokers.filter(({ brokerId, status }) => brokerId === 0 && status !== undefined);
  const atMs = clock.wallMs();
  const [inventory, groups = [], deadLetters, revokedWrites, proxies, userDifferences, ineffectivePolicies] =
    await Promise.all([
      hasLeader ? attempt('the replica groups', admin.controllers.inventory(known)) : undefined,
      masters.length > 0
        ? attempt('the consumer groups', inspectGroups(admin, reach, masters, previous, atMs))
        : undefined,
      attempt('the dead-letter queues', countDeadLetters(admin, masters)),
      attempt('the routes', findRevokedWrites(admin, nameServers, masters)),
      mapLimited(expected.proxies, (address) => inspectProxy(admin, reach, address)),
      attempt('the users', compareUsers(admin, masters)),
      attempt('the policies', findIneffectivePolicies(admin, masters)),
    ]);
  for (const { address, rejection } of proxies) {
    if (rejection !== undefined) unchecked.set(`the proxy ${address}`, `it is running, but responded: ${rejection}`);
  }
  const [unlisted = [], cutOff, previews, discardedTransactions, replicationPorts, displacedMasters] =
    await Promise.all([
      inventory && inspectUnlisted(admin, clock, inventory, brokers),
      inventory && findCutOff(admin, reach, inventory),
      inventory?.clusters && attempt('the election candidates', previewElections(admin, inventory)),
      attempt('the discarded transactions', findDiscardedTransactions(admin, masters, clock.wallMs())),
      tryReplicationPorts(reach.host, brokers),
      inspectDisplacedMasters(admin, reach, nameServers, brokers),
    ]);
  const snapshot: Snapshot = {
    atMs,
    nameServerList: admin.nameServers.addresses.join(';'),
    controllerList: addresses?.join(';') ?? '',
    nameServers,
    controllers,
    stateComparison,
    replicaGroups: inventory?.groups,
    clusters: inventory?.clusters,
    brokerNames: [...new Set([...known, ...(inventory?.groups.keys() ?? [])])],
    unchecked,
    brokers,
    unlisted,
    cutOff: new Set(cutOff),
    previews: new Map(previews),
    proxies,
    revokedWrites: new Map(revokedWrites),
    groups,
    userDifferences,
    ineffectivePolicies,
    discardedTransactions,
    displacedMasters,
    replicaUserFindings: await inspectReplicaUsers(admin, brokers),
    replicationPorts,
    incompleteReplicas: await attempt(
      'the oldest files',
      findIncompleteReplicas(admin.brokers, brokers, inventory?.groups),
    ),
    deadLetters: new Map(deadLetters),
  };
  return { ...snapshot, serverReports: await collectServerReports(admin, reach, snapshot, inventory?.foreignStores) };
}

/** A node that denies a request is running, and starting it again would not help. */
const failureOf = (error: unknown, isDenial = isDenied) =>
  isDenial(error) ? { denial: textOf(error) } : { problem: textOf(error) };

async function inspectNameServer(admin: AdminApis, address: string): Promise<NameServerSnapshot> {
  try {
    return { address, info: await admin.nameServers.clusterInfo(address, { withDiagnostics: true }) };
  } catch (error) {
    return { address, ...failureOf(error, isNotAdmitted) };
  }
}

/** A proxy at its connection limit still reports its diagnostics, so only the first request shows what clients meet. */
async function inspectProxy(admin: AdminApis, reach: Reachability, address: string): Promise<ProxySnapshot> {
  const proxy = await askProxy(admin, address);
  if (proxy.info === undefined && proxy.problem === undefined) return proxy;
  const request = admin.nameServers.clusterInfo(address, { withDiagnostics: true });
  try {
    return { ...proxy, info: await (proxy.problem === undefined ? request : reach.promptly(request)) };
  } catch (error) {
    return { problem: textOf(error), ...proxy };
  }
}

/** RocketMQ's proxy does not support this request, and that response shows that it is up. */
async function askProxy(admin: AdminApis, address: string): Promise<ProxySnapshot> {
  try {
    return { address, info: await admin.nameServers.clusterInfo(address) };
  } catch (error) {
    if (stateAfter(error) !== 'up') return { address, problem: textOf(error) };
    return isUnsupported(error) ? { address } : { address, rejection: textOf(error) };
  }
}

/** Also queries the voters that `addresses` omits. */
async function inspectControllers(admin: AdminApis, addresses: readonly string[]): Promise<ControllerSnapshot[]> {
  const inspect = async (address: string): Promise<ControllerSnapshot> => {
    try {
      const [metadata, config] = await Promise.all([
        admin.controllers.metadata(address, { withDiagnostics: true }),
        admin.controllers.config(address),
      ]);
      return { address, metadata, config };
    } catch (error) {
      return { address, ...failureOf(error, isNotAdmitted) };
    }
  };
  const given = await mapLimited(addresses, inspect);
  const source = given.find(({ metadata }) => metadata?.isLeader) ?? given.find(({ metadata }) => metadata);
  const inspected = given.map(({ metadata, config }) => metadata?.selfId ?? config?.get('controllerDLegerSelfId'));
  const others = controllerMembers(source?.metadata ?? {})
    .filter(({ id, address, isLearner }) => !isLearner && !addresses.includes(address) && !inspected.includes(id))
    .map(({ address }) => address);
  return [...given, ...(await mapLimited(others, inspect))];
}

async function inspectBroker(admin: AdminApis, clock: Clock, location: BrokerLocation): Promise<BrokerSnapshot> {
  const { address } = location;
  try {
    const requestedMs = clock.wallMs();
    const status = await admin.brokers.status(address);
    const clockAheadMs = clockOf(status, requestedMs, clock.wallMs());
    const [config, topics] = await Promise.all([admin.brokers.config(address), admin.topics.configs(address)]);
    const isReplica = config.get('enableControllerMode') === 'true';
    // RocketMQ's DLedger mode has no HA service, and RocketMQ 4 does not report its state.
    const hasHa = config.get('enableDLegerCommitLog') !== 'true';
    const [epochs, ha] = await Promise.all([
      isReplica ? admin.brokers.epochs(address) : undefined,
      hasHa ? unlessUnsupported(admin.brokers.haStatus(address)) : undefined,
    ]);
    return {
      ...location,
      status,
      config,
      topics,
      ...(epochs && { epochs }),
      ...(ha && { ha }),
      ...(clockAheadMs === undefined ? {} : { clockAheadMs }),
    };
  } catch (error) {
    return { ...location, ...(isRejection(error) ? { rejection: textOf(error) } : failureOf(error)) };
  }
}

/** Estimates a broker's clock skew in ms from its boot time and its uptime, which has a resolution of 1 s. */
export function clockOf(status: Values, requestedMs: number, respondedMs: number): number | undefined {
  const [, days, hours, minutes, seconds] =
    /\b(\d+) days, (\d+) hours, (\d+) minutes, (\d+) seconds/.exec(status.get('runtime') ?? '') ?? [];
  const bootMs = Number(status.get('bootTimestamp'));
  if (seconds === undefined || !Number.isFinite(bootMs) || bootMs <= 0) return undefined;
  const runMs = (((Number(days) * 24 + Number(hours)) * 60 + Number(minutes)) * 60 + Number(seconds)) * 1000;
  const earliest = bootMs + runMs;
  const latest = bootMs + runMs + 1000;
  if (earliest > respondedMs) return earliest - respondedMs;
  return latest < requestedMs ? latest - requestedMs : 0;
}

async function inspectUnlisted(
  admin: AdminApis,
  clock: Clock,
  { groups, unlisted }: Inventory,
  registered: readonly BrokerSnapshot[],
): Promise<UnlistedSnapshot[]> {
  const reported = await mapLimited(
    unlisted ?? [],
    async ({ clusterName: cluster, brokerId = -1, reason, ...rest }) => ({
      ...(await inspectBroker(admin, clock, { ...rest, cluster, brokerId })),
      reason,
    }),
  );
  // RocketMQ's controllers report none, and no controller hears from a broker that is configured to use others.
  const others = registered.filter(({ brokerName, address, status }) => {
    const group = groups.get(brokerName);
    if (group === undefined || status === undefined || reported.some((one) => one.address === address)) return false;
    return ![...group.inSync, ...group.notInSync].some(({ brokerAddress }) => brokerAddress === address);
  });
  return [...reported, ...others.map((broker) => ({ ...broker, reason: 'only the name servers know it' }))];
}

async function findCutOff(admin: AdminApis, reach: Reachability, { groups }: Inventory): Promise<string[]> {
  const replicas = [...groups.values()].flatMap(({ inSync, notInSync }) => [...inSync, ...notInSync]);
  const living = new Set(replicas.filter(({ alive }) => alive).map(({ brokerAddress }) => brokerAddress));
  const dead = replicas.map(({ brokerAddress }) => brokerAddress).filter((address) => !living.has(address));
  const states = await Promise.all(
    dead.map((address) => reach.promptly(admin.brokers.haStatus(address)).then(() => 'up', stateAfter)),
  );
  return dead.filter((_, index) => states[index] === 'up');
}

function previewElections({ controllers }: AdminApis, { groups }: Inventory) {
  const withoutMaster = [...groups].filter(
    ([, { inSync, masterBrokerId }]) => !inSync.some(({ brokerId, alive }) => alive && brokerId === masterBrokerId),
  );
  return mapLimited(withoutMaster, async ([name]) => [name, await controllers.previewElection(name)] as const);
}

async function countDeadLetters(admin: AdminApis, masters: readonly BrokerSnapshot[]): Promise<[string, number][]> {
  const groups = masters
    .flatMap(({ topics = [] }) => topics)
    .filter(({ topicName }) => topicName.startsWith(DLQ_PREFIX))
    .map(({ topicName }) => topicName.slice(DLQ_PREFIX.length));
  const counts = await mapLimited(new Set(groups), async (group): Promise<[string, number]> => [
    group,
    await admin.deadLetters.count(group),
  ]);
  return counts.filter(([, count]) => count > 0);
}
