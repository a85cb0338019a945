import type { BrokerLocation } from './cluster';
import { brokerReleaseOf, type Release } from './release';

/** Incoming or outgoing traffic of a broker. */
export interface BrokerTraffic {
  /** Messages per second in the last 10 s. */
  readonly tps: number;
  /** Waiting requests, and the age of the oldest one. */
  readonly queued: number;
  readonly queueWaitMs: number;
  /** Messages, by the broker's calendar day. */
  readonly yesterday: number;
  readonly today: number;
}

/** The main values of a broker's runtime info. Counters that it does not report are 0. @source ClusterListSubCommand */
export interface BrokerSummary {
  /** RocketMQ's version name, such as `V5_5_0`. */
  readonly version: string | undefined;
  /** Undefined for RocketMQ's brokers. */
  readonly release: Release | undefined;
  /** The highest format that has been written to its store; undefined for RocketMQ's brokers. */
  readonly storeFormat: number | undefined;
  readonly isActive: boolean;
  readonly incoming: BrokerTraffic;
  readonly outgoing: BrokerTraffic;
  readonly timerLagSeconds: number;
  readonly pendingTimers: number;
  readonly pageCacheWaitMs: number | undefined;
  /** Store time of the oldest message in epoch ms; undefined if there is none. */
  readonly oldestMessageMs: number | undefined;
  /** Used share of the commit log's disk, from 0 to 1. */
  readonly diskRatio: number | undefined;
  /** End of the commit log, in bytes. */
  readonly logEnd: number | undefined;
  /** 99th percentile of the send time in the last minute; undefined if there were no sends. */
  readonly sendP99Ms: number | undefined;
  /** In epoch ms. */
  readonly startedMs: number | undefined;
}

/** A registered broker and its state. */
export interface BrokerOverview extends BrokerLocation {
  /** Raw runtime info; undefined if the broker did not respond. */
  readonly status: ReadonlyMap<string, string> | undefined;
  /** Whether `status` is missing because the broker has denied the request. */
  readonly isDenied: boolean;
  /** Why `status` is missing. */
  readonly reason?: string;
  readonly summary: BrokerSummary;
}

export function summarize(status: ReadonlyMap<string, string> = new Map()): BrokerSummary {
  // A rate is a list of three periods, of which this reads the first.
  const read = (key: string): number => Number.parseFloat(status.get(key) ?? '0');
  const optional = (key: string): number | undefined => (status.has(key) && read(key) >= 0 ? read(key) : undefined);
  const traffic = (rate: string, pool: string, total: string): BrokerTraffic => ({
    tps: read(rate) || 0,
    queued: read(`${pool}ThreadPoolQueueSize`),
    queueWaitMs: read(`${pool}ThreadPoolQueueHeadWaitTimeMills`),
    yesterday: read(`${total}TodayMorning`) - read(`${total}YesterdayMorning`),
    today: read(`${total}TodayNow`) - read(`${total}TodayMorning`),
  });
  return {
    version: status.get('brokerVersionDesc'),
    release: brokerReleaseOf(status),
    storeFormat: optional('batonmqStoreFormat'),
    isActive: status.get('brokerActive') === 'true',
    incoming: traffic('putTps', 'send', 'msgPutTotal'),
    outgoing: traffic('getTransferredTps', 'pull', 'msgGetTotal'),
    timerLagSeconds: read('timerReadBehind'),
    pendingTimers: read('timerCongestNum'),
    pageCacheWaitMs: optional('pageCacheLockTimeMills'),
    oldestMessageMs: optional('earliestMessageTimeStamp') || undefined,
    diskRatio: optional('commitLogDiskRatio'),
    logEnd: optional('commitLogMaxOffset'),
    sendP99Ms: optional('putLatency99') || undefined,
    startedMs: optional('bootTimestamp'),
  };
}
