import { textOf, type Clock } from '@batonmq/host';
import { DLQ_PREFIX } from '@batonmq/message';
import { controllerMembers } from '@batonmq/protocol/internals';
import type { AdminApis } from '../admin-apis';
import { locationsOf, type BrokerLocation } from '../cluster';
import { mapLimited } from '../concurrency';
import { isDenied } from '../errors';
import { findRevokedWrites } from './checks/write-permissions';
import { isBuiltInGroup } from '../groups';
import type {
  BrokerSnapshot,
  ControllerSnapshot,
  GroupSnapshot,
  NameServerSnapshot,
  Snapshot,
  Values,
} from './snapshot';

/** Queries every node once. Errors are recorded in the snapshot. */
export async function takeSnapshot(admin: AdminApis, clock: Clock, expected: readonly string[]): Promise<Snapshot> {
  const unchecked = new Map<string, string>();
  const attempt = <T>(what: string, work: Promise<T>): Promise<T | undefined> =>
    work.catch((error: unknown) => void unchecked.set(what, textOf(error)));

  const nameServers = await mapLimited(admin.nameServers.addresses, (address) => inspectNameServer(admin, address));
  const locations = nameServers.flatMap(({ info }) => (info === undefined ? [] : locationsOf(info)));
  const distinct = new Map(locations.map((location) => [location.address, location]));
  const brokers = await mapLimited(distinct.values(), (location) => inspectBroker(admin, clock, location));
  const known = [...new Set([...expected, ...locations.map(({ brokerName }) => brokerName)])];

  const isClassic =
    brokers.length > 0 && brokers.every(({ config }) => config && config.get('enableControllerMode') !== 'true');
  const addresses = await (isClassic
    ? admin.controllers.all().catch(() => [])
    : attempt('the controllers', admin.controllers.all()));
  const controllers = await inspectControllers(admin, addresses ?? []);
  for (const { address, denial } of [...nameServers, ...brokers, ...controllers]) {
    if (denial !== undefined) unchecked.set(address, `it is running, but access was denied: ${denial}`);
  }
  const hasLeader = controllers.some(({ metadata }) => metadata?.controllerLeaderAddress);
  const masters = brokers.filter(({ brokerId, status }) => brokerId === 0 && status !== undefined);
  const [inventory, groups = [], deadLetters, revokedWrites] = await Promise.all([
    hasLeader ? attempt('the replica groups', admin.controllers.inventory(known)) : undefined,
    masters.length > 0 ? attempt('the consumer groups', inspectGroups(admin, masters)) : undefined,
    attempt('the dead-letter queues', countDeadLetters(admin, masters)),
    attempt('the routes', findRevokedWrites(admin, nameServers, masters)),
  ]);
  return {
    atMs: clock.wallMs(),
    nameServerList: admin.nameServers.addresses.join(';'),
    controllerList: addresses?.join(';') ?? '',
    nameServers,
    controllers,
    replicaGroups: inventory?.groups,
    clusters: inventory?.clusters,
    brokerNames: [...new Set([...known, ...(inventory?.groups.keys() ?? [])])],
    unchecked,
    brokers,
    revokedWrites: new Map(revokedWrites),
    groups,
    deadLetters: new Map(deadLetters),
  };
}

/** A node that denies a request is running, and starting it again would not help. */
const failureOf = (error: unknown) => (isDenied(error) ? { denial: textOf(error) } : { problem: textOf(error) });

async function inspectNameServer(admin: AdminApis, address: string): Promise<NameServerSnapshot> {
  try {
    return { address, info: await admin.nameServers.clusterInfo(address) };
  } catch (error) {
    return { address, ...failureOf(error) };
  }
}

/** Also queries the voters that `addresses` omits. */
async function inspectControllers(admin: AdminApis, addresses: readonly string[]): Promise<ControllerSnapshot[]> {
  const inspect = async (address: string): Promise<ControllerSnapshot> => {
    try {
      const [metadata, config] = await Promise.all([
        admin.controllers.metadata(address),
        admin.controllers.config(address),
      ]);
      return { address, metadata, config };
    } catch (error) {
      return { address, ...failureOf(error) };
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
    const [epochs, ha] = isReplica
      ? await Promise.all([admin.brokers.epochs(address), admin.brokers.haStatus(address)])
      : [undefined, undefined];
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
    return { ...location, ...failureOf(error) };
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

async function inspectGroups({ groups }: AdminApis, masters: readonly BrokerSnapshot[]): Promise<GroupSnapshot[]> {
  const tables = await mapLimited(
    masters,
    async ({ address }) => new Set((await groups.configs(address)).map(({ groupName }) => groupName)),
  );
  const names = [...new Set(tables.flatMap((table) => [...table]))].filter((group) => !isBuiltInGroup(group)).sort();
  return mapLimited(names, async (group) => {
    const [{ queues }, connection] = await Promise.all([groups.progress(group), groups.connection(group)]);
    const missingAt = masters.filter(
      ({ config }, index) => config?.get('autoCreateSubscriptionGroup') === 'false' && !tables[index]?.has(group),
    );
    // Broadcasting members never advance the offsets that a broker has for their group.
    const isBroadcasting = connection?.messageModel === 'BROADCASTING';
    const counted = queues.filter(
      (queue) => !isBroadcasting || missingAt.some(({ brokerName }) => brokerName === queue.brokerName),
    );
    return { group, online: connection?.connectionSet.length ?? 0, queues: counted, missingAt };
  });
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
