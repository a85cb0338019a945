import { writeJson } from '@batonmq/remoting';
import { permOf } from './topic-table';
import { MASTER_ID, PERM_WRITE } from './registration';
import type { BrokerGroup, RegisteredBroker } from './broker-group';
import type { RouteTable } from './route-table';

/** Routes of these topics keep the real broker ids. Brokers use them where request 901 is unavailable. */
const MEMBER_GROUP_TOPIC_PREFIX = 'rmq_sys_SYNC_BROKER_MEMBER_';

export interface RouteView {
  /** Show the smallest id of a masterless group as its master (supportActingMaster). */
  readonly actingMaster: boolean;
  /** Value for the topic in ORDER_TOPIC_CONFIG, when order configuration is on. */
  readonly orderTopicConf: string | undefined;
  /** Only groups of this zone, and those without a master. */
  readonly zone?: string | undefined;
}

interface BrokerDataJson {
  readonly brokerAddrs: Map<string, string>;
  readonly brokerName: string;
  readonly cluster: string;
  readonly enableActingMaster: boolean;
  readonly zoneName: string | undefined;
}

interface QueueDataJson {
  readonly brokerName: string;
  readonly perm: number;
  readonly readQueueNums: number;
  readonly topicSysFlag: number;
  readonly writeQueueNums: number;
}

/**
 * Encodes a route response (TopicRouteData) as strict ASCII JSON with quoted integer keys and sorted members, which
 * every client since 3.x can parse. Sorted by broker name, so that equal routes have equal bytes.
 * @returns undefined for a topic without queues
 * @source RouteInfoManager.pickupTopicRouteData, ZoneRouteRPCHook; namesrv.md 5
 */
export function routeBody(table: RouteTable, topic: string, view: RouteView): Buffer | undefined {
  const entries = table.queuesOf(topic).filter(({ group }) => !group.isGone);
  if (entries.length === 0) return undefined;

  const brokerDatas: BrokerDataJson[] = [];
  const queueDatas: QueueDataJson[] = [];
  const filterServers = new Map<string, readonly string[]>();
  const mappings = new Map<string, unknown>();
  for (const entry of entries.sort((one, other) => (one.group.name < other.group.name ? -1 : 1))) {
    const { group, readQueueNums, writeQueueNums, topicSysFlag, mapping } = entry;
    const { name } = group;
    if (mapping !== undefined) mappings.set(mapping.brokerName, mapping.info);
    if (view.zone !== undefined && group.members.has(MASTER_ID) && !isSameZone(group.zoneName, view.zone)) continue;

    const perm = permOf(entry);
    queueDatas.push({ brokerName: name, perm, readQueueNums, topicSysFlag, writeQueueNums });

    const brokerAddrs = group.addresses();
    const actingMasterId = isMemberGroupTopic(topic) ? undefined : actingMasterOf(group, perm, view);
    if (actingMasterId !== undefined) promote(brokerAddrs, String(actingMasterId));
    const { cluster, enableActingMaster, zoneName } = group;
    brokerDatas.push({ brokerAddrs, brokerName: name, cluster, enableActingMaster, zoneName });
    for (const member of group.members.values()) addFilterServers(filterServers, member);
  }

  return writeAsciiJson({
    brokerDatas,
    filterServerTable: filterServers,
    orderTopicConf: view.orderTopicConf,
    queueDatas,
    topicQueueMappingByBroker: mappings.size === 0 ? undefined : mappings,
  });
}

/** Equal for zones that get the same route, so that invented names cannot bypass the cache. */
export const zoneKey = (table: RouteTable, topic: string, zone: string): string => {
  const wanted = zone.toLowerCase();
  return (
    table
      .queuesOf(topic)
      .map(({ group }) => group.zoneName?.toLowerCase())
      .find((name) => name === wanted) ?? ''
  );
};

/** Id of the member that a client is to take for the master, should there be none. */
function actingMasterOf(group: BrokerGroup, perm: number, view: RouteView): number | undefined {
  if ((perm & PERM_WRITE) !== 0) return undefined;
  return view.actingMaster && group.isReadOnly ? group.smallestId() : undefined;
}

const isMemberGroupTopic = (topic: string): boolean => topic.startsWith(MEMBER_GROUP_TOPIC_PREFIX);

const isSameZone = (one: string | undefined, other: string): boolean => one?.toLowerCase() === other.toLowerCase();

/** Lists a member first, under the master's id. */
function promote(addresses: Map<string, string>, id: string): void {
  const address = addresses.get(id);
  if (address === undefined || id === String(MASTER_ID)) return;
  const rest = [...addresses].filter(([other]) => other !== id);
  addresses.clear();
  addresses.set(String(MASTER_ID), address);
  for (const [other, its] of rest) addresses.set(other, its);
}

function addFilterServers(table: Map<string, readonly string[]>, member: RegisteredBroker): void {
  if (member.filterServers.length > 0) table.set(member.address, member.filterServers);
}

function writeAsciiJson(value: unknown): Buffer {
  const utf8 = writeJson(value);
  const text = utf8.toString('utf8');
  if (text.length === utf8.length) return utf8;
  const escape = (unit: string): string => `\\u${unit.charCodeAt(0).toString(16).toUpperCase().padStart(4, '0')}`;
  return Buffer.from(text.replace(/[\u0080-\uffff]/g, escape), 'latin1');
}
