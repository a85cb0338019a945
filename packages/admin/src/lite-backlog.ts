import { responseCodeOf } from '@batonmq/cluster-client';
import { ResponseCode } from '@batonmq/remoting';
import type { AdminApis } from './admin-apis';
import type { BrokerLocation } from './cluster';
import { sumOfKnown } from './views/group-lags';

const MAX_LISTED = 20;

/** A lite group's backlog in one lite topic. */
export interface LiteTopicLag {
  readonly liteTopic: string;
  readonly brokerName: string;
  /** In messages. */
  readonly lag: number;
  /** The first unacknowledged offset. RocketMQ's brokers do not report it. */
  readonly offset: number | undefined;
  /** Age of that message when it was measured. Undefined at RocketMQ's brokers. */
  readonly lagMs: number | undefined;
}

/** The backlog of a lite group, which has no offsets by queue and sends no heartbeats. */
export interface LiteBacklog {
  readonly parent: string;
  /** In messages. Undefined until every master has measured it. */
  readonly lag: number | undefined;
  /** The ids of its connected consumers. */
  readonly clients: readonly string[];
  /** Up to 20 lite topics with the largest lag, largest first. */
  readonly largest: readonly LiteTopicLag[];
  /** The lite topic whose first message has waited longest. */
  readonly oldest: LiteTopicLag | undefined;
}

type Master = Pick<BrokerLocation, 'address' | 'brokerName'>;

/** @returns undefined if the master does not have the group. @throws ClientError REQUEST_FAILED */
export async function liteBacklogAt(
  { liteTopics }: AdminApis,
  { address, brokerName }: Master,
  group: string,
): Promise<LiteBacklog | undefined> {
  const info = await liteTopics.group(address, group, { topK: MAX_LISTED }).catch((error: unknown) => {
    if (responseCodeOf(error) !== ResponseCode.SUBSCRIPTION_GROUP_NOT_EXIST) throw error;
  });
  if (info === undefined) return undefined;

  const { parentTopic: parent, batonMeasuredAt: measuredAt, batonClients: clients } = info;
  if (measuredAt === 0) return { parent, lag: undefined, clients, largest: [], oldest: undefined };
  const rowOf = (one: (typeof info.lagCountTopK)[number]): LiteTopicLag => ({
    liteTopic: one.liteTopic,
    brokerName,
    lag: one.lagCount,
    offset: one.batonOffset,
    lagMs: measuredAt === undefined ? undefined : Math.max(0, measuredAt - one.earliestUnconsumedTimestamp),
  });
  const [oldest] = info.lagTimestampTopK.map(rowOf);
  return { parent, lag: info.totalLagCount, clients, largest: info.lagCountTopK.map(rowOf), oldest };
}

/** Like `liteBacklogAt`, for an overview: the lag is unknown if the master does not tell it. */
export function knownLiteBacklogAt(
  admin: AdminApis,
  master: Master,
  group: string,
  parent: string,
): Promise<LiteBacklog | undefined> {
  return liteBacklogAt(admin, master, group).catch((error: unknown) => {
    if (responseCodeOf(error) === undefined) throw error;
    return { parent, lag: undefined, clients: [], largest: [], oldest: undefined };
  });
}

/** Adds up what the masters report; undefined if none has the group. */
export function mergeLiteBacklogs(reported: readonly (LiteBacklog | undefined)[]): LiteBacklog | undefined {
  const parts = reported.filter((part) => part !== undefined);
  const [first] = parts;
  if (first === undefined) return undefined;
  const largest = parts.flatMap((part) => part.largest).sort((a, b) => b.lag - a.lag);
  const [oldest] = parts.flatMap((part) => part.oldest ?? []).sort((a, b) => (b.lagMs ?? 0) - (a.lagMs ?? 0));
  return {
    parent: first.parent,
    lag: sumOfKnown(parts.map(({ lag }) => lag)),
    clients: [...new Set(parts.flatMap(({ clients }) => clients))],
    largest: largest.slice(0, MAX_LISTED),
    oldest,
  };
}
