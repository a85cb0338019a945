import type { GroupConfig } from '@batonmq/protocol';
import type { AdminApis } from '../admin-apis';
import { mapLimited } from '../concurrency';
import { isBuiltInGroup } from '../groups';
import { knownLiteBacklogAt, mergeLiteBacklogs } from '../lite-backlog';
import { withObservedWaits } from '../queue-waits';
import { mergeConnections, readMembers, type OnlineAt } from '../views/group-detail';
import { liteParentOf } from '../views/group-lags';
import type { Reachability } from '../views/reachability';
import { stalledQueues } from './checks/consumers';
import { laggingQueues } from './checks/lag';
import type { BrokerSnapshot, GroupSnapshot, Snapshot } from './snapshot';

/** A master, and the settings of its consumer groups by name. */
interface GroupTable {
  readonly master: BrokerSnapshot;
  readonly configs: ReadonlyMap<string, GroupConfig>;
}

/** Reads the consumer groups from the masters that respond. */
export async function inspectGroups(
  admin: AdminApis,
  reach: Reachability,
  masters: readonly BrokerSnapshot[],
  previous: Snapshot | undefined,
  atMs: number,
): Promise<GroupSnapshot[]> {
  const tables = await mapLimited(masters, (master) => readGroupTable(admin, master));
  const earlierQueues = queuesOfOnlineGroups(previous);
  const elapsedMs = atMs - (previous?.atMs ?? atMs);

  return mapLimited(groupNamesIn(tables), async (group) => {
    const [progress, online, lite] = await Promise.all([
      admin.groups.progressAmong(masters, { consumerGroup: group, withWaits: true }),
      readConnections(admin, masters, group),
      readLiteBacklog(admin, tables, group),
    ]);
    const connection = mergeConnections(online);
    const snapshot: GroupSnapshot = {
      group,
      connection,
      lite,
      clients: connection?.connectionSet,
      queues: withObservedWaits(progress.queues, earlierQueues.get(group) ?? [], elapsedMs),
      ...settingsOf(group, tables),
    };
    if (!needsMemberReports(snapshot)) return snapshot;
    return { ...snapshot, members: await readMembers(admin, reach, group, online) };
  });
}

async function readGroupTable(admin: AdminApis, master: BrokerSnapshot): Promise<GroupTable> {
  const configs = await admin.groups.configs(master.address);
  return { master, configs: new Map(configs.map((config) => [config.groupName, config])) };
}

/** The sorted names of the groups that any master has, except the built-in ones. */
function groupNamesIn(tables: readonly GroupTable[]): string[] {
  const names = new Set(tables.flatMap(({ configs }) => [...configs.keys()]));
  return [...names].filter((group) => !isBuiltInGroup(group)).sort();
}

/** The queues by group. A group without members is left out, because it could not be expected to make progress. */
function queuesOfOnlineGroups(snapshot: Snapshot | undefined): Map<string, GroupSnapshot['queues']> {
  const online = snapshot?.groups.filter(({ connection }) => connection !== undefined) ?? [];
  return new Map(online.map(({ group, queues }) => [group, queues]));
}

/** Asks each master which members of the group are connected to it. */
function readConnections(admin: AdminApis, masters: readonly BrokerSnapshot[], group: string): Promise<OnlineAt[]> {
  return Promise.all(
    masters.map(async ({ address }) => ({
      address,
      connection: await admin.groups.connectionAt(address, group, true),
    })),
  );
}

async function readLiteBacklog(
  admin: AdminApis,
  tables: readonly GroupTable[],
  group: string,
): Promise<GroupSnapshot['lite']> {
  const parts = tables.flatMap(({ master, configs }) => {
    const parent = liteParentOf(configs.get(group));
    return parent === undefined ? [] : knownLiteBacklogAt(admin, master, group, parent);
  });
  return mergeLiteBacklogs(await Promise.all(parts));
}

/** Where the group is configured, and how. */
function settingsOf(
  group: string,
  tables: readonly GroupTable[],
): Pick<GroupSnapshot, 'cluster' | 'isDisabled' | 'copies' | 'missingAt'> {
  const copies = tables.flatMap(({ master: { cluster, brokerName }, configs }) => {
    const config = configs.get(group);
    return config === undefined ? [] : { cluster, brokerName, config };
  });
  const mastersWithout = tables.filter(({ configs }) => !configs.has(group)).map(({ master }) => master);
  return {
    cluster: copies[0]?.cluster ?? '',
    isDisabled: copies.some(({ config }) => config.consumeEnable === false),
    copies,
    missingAt: mastersWithout.filter(({ config }) => config?.get('autoCreateSubscriptionGroup') === 'false'),
  };
}

/**
 * Asking every member is costly, so it is done only for what the brokers cannot tell: why the group is behind, and
 * whether its members' subscriptions differ, if no broker has compared them.
 */
function needsMemberReports(snapshot: GroupSnapshot): boolean {
  const { connection, clients = [] } = snapshot;
  const mustCompare = connection?.differingTopics === undefined && clients.length > 1;
  const isBehind = stalledQueues(snapshot).length > 0 || laggingQueues(snapshot).length > 0;
  return mustCompare || isBehind;
}
