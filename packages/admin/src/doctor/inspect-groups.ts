import type { AdminApis } from '../admin-apis';
import { mapLimited } from '../concurrency';
import { isBuiltInGroup } from '../groups';
import { withObservedWaits } from '../queue-waits';
import { mergeConnections, readMembers } from '../views/group-detail';
import type { Reachability } from '../views/reachability';
import { stalledQueues } from './checks/consumers';
import { laggingQueues } from './checks/lag';
import type { BrokerSnapshot, GroupSnapshot, Snapshot } from './snapshot';

/** Reads the consumer groups from the masters that respond. */
export async function inspectGroups(
  admin: AdminApis,
  reach: Reachability,
  masters: readonly BrokerSnapshot[],
  previous: Snapshot | undefined,
  atMs: number,
): Promise<GroupSnapshot[]> {
  const tables = await mapLimited(masters, async ({ address }) => {
    const configs = await admin.groups.configs(address);
    return new Map(configs.map((config) => [config.groupName, config]));
  });
  const names = [...new Set(tables.flatMap((table) => [...table.keys()]))].filter((group) => !isBuiltInGroup(group));
  const earlier = new Map(
    previous?.groups.filter(({ connection }) => connection).map((one) => [one.group, one.queues]),
  );
  const elapsedMs = atMs - (previous?.atMs ?? atMs);
  return mapLimited(names.sort(), async (group) => {
    const [{ queues }, online] = await Promise.all([
      admin.groups.progressAmong(masters, { consumerGroup: group, withWaits: true }),
      Promise.all(
        masters.map(async ({ address }) => ({
          address,
          connection: await admin.groups.connectionAt(address, group, true),
        })),
      ),
    ]);
    const connection = mergeConnections(online);
    const snapshot: GroupSnapshot = {
      group,
      cluster: masters.find((_, index) => tables[index]?.has(group))?.cluster ?? '',
      connection,
      clients: connection?.connectionSet,
      queues: withObservedWaits(queues, earlier.get(group) ?? [], elapsedMs),
      isDisabled: tables.some((table) => table.get(group)?.consumeEnable === false),
      copies: masters.flatMap(({ cluster, brokerName }, index) => {
        const config = tables[index]?.get(group);
        return config === undefined ? [] : { cluster, brokerName, config };
      }),
      missingAt: masters.filter(
        ({ config }, index) => config?.get('autoCreateSubscriptionGroup') === 'false' && !tables[index]?.has(group),
      ),
    };
    // Asking every member is costly, so it is done only for what the brokers cannot tell.
    const mustCompare = connection?.differingTopics === undefined && (connection?.connectionSet.length ?? 0) > 1;
    const isBehind = stalledQueues(snapshot).length > 0 || laggingQueues(snapshot).length > 0;
    if (!mustCompare && !isBehind) return snapshot;
    return { ...snapshot, members: await readMembers(admin, reach, group, online) };
  });
}
