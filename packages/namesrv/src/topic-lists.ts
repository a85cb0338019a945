import { internalAddressOf, type BrokerData } from '@batonmq/protocol';
import { ResponseCode, type Response } from '@batonmq/remoting';
import { bodyOfFragments } from '@batonmq/remoting/internals';
import type { Timers } from '@batonmq/host';
import type { RouteTable } from './route-table';

/** A lazy list of topic names. A filtered-out topic yields undefined, so that skipping counts as work. */
export type TopicNames = Iterable<string | undefined>;

function* listFragments(names: TopicNames): IterableIterator<string> {
  yield '{"topicList":[';
  let before = '';
  for (const name of names) {
    yield name === undefined ? '' : `${before}${JSON.stringify(name)}`;
    if (name !== undefined) before = ',';
  }
  yield ']}';
}

/** Builds the response incrementally, because 100,000 names take several megabytes. */
export async function listResponse(timers: Pick<Timers, 'after'>, names: TopicNames): Promise<Response> {
  return { code: ResponseCode.SUCCESS, body: await bodyOfFragments(listFragments(names), timers) };
}

/** Bits of topicSysFlag. */
const UNIT = 1;
const UNIT_SUBSCRIPTION = 2;

export type UnitKind = 'unit' | 'has-unit-subscription' | 'has-unit-subscription-without-unit';

/** 224: topics with queues in any group of the cluster. */
export function* topicsOfCluster(table: RouteTable, cluster: string): TopicNames {
  const groups = table.allClusters().get(cluster) ?? new Set<string>();
  for (const topic of table.topics.names()) {
    yield table.queuesOf(topic).some(({ group }) => groups.has(group.name)) ? topic : undefined;
  }
}

/** 304: cluster and broker names are topics by convention. */
export function systemTopics(table: RouteTable): string[] {
  const names = new Set<string>();
  for (const [cluster, brokerNames] of table.allClusters()) {
    names.add(cluster);
    for (const name of brokerNames) names.add(name);
  }
  return [...names];
}

/** 311, 312, 313. */
export function* unitTopics(table: RouteTable, kind: UnitKind): TopicNames {
  const isOne = (flags: number): boolean => {
    if (kind === 'unit') return (flags & UNIT) !== 0;
    return (flags & UNIT_SUBSCRIPTION) !== 0 && (kind === 'has-unit-subscription' || (flags & UNIT) === 0);
  };
  for (const topic of table.topics.names()) {
    const [first] = table.queuesOf(topic);
    yield isOne(first?.topicSysFlag ?? 0) ? topic : undefined;
  }
}

/** 106: all groups and clusters, with true ids. */
export function clusterInfo(table: RouteTable) {
  const brokerAddrTable = new Map<string, BrokerData>();
  for (const group of table.allGroups()) {
    const { name, cluster, enableActingMaster, zoneName } = group;
    const brokerAddrs = Object.fromEntries(group.addresses());
    brokerAddrTable.set(name, { brokerAddrs, brokerName: name, cluster, enableActingMaster, zoneName });
  }
  const clusters = [...table.allClusters()].map(([name, groups]) => [name, [...groups]] as const);
  return { brokerAddrTable: Object.fromEntries(brokerAddrTable), clusterAddrTable: Object.fromEntries(clusters) };
}

/** `brokerIP2:listenPort` by advertised address, for the brokers where the two differ. */
export function internalAddresses(table: RouteTable): Record<string, string> {
  const brokers = [...table.allGroups()].flatMap((group) => [...group.members.values()]);
  const pairs = brokers.map(
    ({ address, haAddress }) => [address, internalAddressOf(address, haAddress) ?? address] as const,
  );
  return Object.fromEntries(pairs.filter(([address, internal]) => address !== internal));
}
