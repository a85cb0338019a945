import type { MessageStore } from '@batonmq/broker-store';
import { usedRatio } from '@batonmq/broker-store/internals';
import type { StorePaths } from '@batonmq/config';
import type { Host } from '@batonmq/host';
import { FORMAT_VERSION, RELEASE } from '@batonmq/host/internals';
import { Requests } from '@batonmq/protocol';
import { PROTOCOL_VERSION } from '@batonmq/remoting/internals';
import type { BrokerCore } from '../../core/core';
import { requestTimes } from '../../core/traffic/request-times';
import { StoreRates } from './store-rates';

const RATIO_UNKNOWN = '-1';
const MAX_TOPICS_SHOWN = 10;

/**
 * GET_BROKER_RUNTIME_INFO (28), used by mqadmin's clusterList and brokerStatus (broker.md 11.1).
 * @returns the rate sampler, which the caller starts and stops
 */
export function routeRuntimeInfo(
  { requests, loadWaits, runtimeInfo, host, store, traffic, role, replication, config }: BrokerCore,
  paths: StorePaths,
): { start(): void; stop(): void } {
  const bootMs = host.clock.wallMs();
  const rates = new StoreRates(host, store, traffic, requests.counts);
  requests.handle(Requests.GetBrokerRuntimeInfo, (incoming) =>
    loadWaits.readThrough(incoming, () =>
      incoming.reply({}, { table: store.reads.attempt(() => runtimeInfo.table()) }),
    ),
  );
  runtimeInfo.add(() => ({
    ...noQueues(),
    ...rateInfo(rates),
    ...requestTimes(requests.counts, rates.sendLatencies()),
    ...storeInfo(store, host.clock.wallMs()),
    ...diskInfo(host, paths, store.log.maxOffset() === 0),
    ...limitInfo(host),
    brokerVersionDesc: 'V5_3_3',
    brokerVersion: String(PROTOCOL_VERSION),
    batonmqRelease: RELEASE,
    batonmqFormatVersion: String(FORMAT_VERSION),
    batonmqStoreFormat: String(store.format.written),
    batonmqReplicaId: String(replication?.state().brokerControllerId ?? -1),
    brokerPermission: String(config.brokerPermission),
    brokerActive: String(role.current === 'master'),
    startAcceptSendRequestTimeStamp: '0',
    bootTimestamp: String(bootMs),
    runtime: uptimeText(host.clock.wallMs() - bootMs),
  }));
  return rates;
}

/** Tools expect Java's thread pool statistics. They are 0 because requests are handled as they are read. */
function noQueues(): Record<string, string> {
  const queues = QUEUES.flatMap((queue) => [
    [`${queue}ThreadPoolQueueSize`, '0'],
    [`${queue}ThreadPoolQueueCapacity`, '0'],
    [`${queue}ThreadPoolQueueHeadWaitTimeMills`, '0'],
  ]);
  return { ...Object.fromEntries(queues), EndTransactionQueueSize: '0', EndTransactionThreadPoolQueueCapacity: '0' };
}

/** Users are not named, because everyone who may read the cluster's status gets these values. */
function limitInfo({ limits }: Host): Record<string, string> {
  return Object.fromEntries(
    limits.lastReached().map(({ limit, agoMs }) => [`limitReachedAgoMs_${limit}`, String(agoMs)]),
  );
}

function rateInfo(rates: StoreRates): Record<string, string> {
  const { now, todayMorning, yesterdayMorning } = rates;
  return {
    putTps: rates.text('putCount'),
    getFoundTps: rates.text('getFoundCount'),
    getMissTps: rates.text('getMissCount'),
    getTotalTps: rates.text('getCount'),
    getTransferredTps: rates.text('getMessageCount'),
    // RocketMQ 4's spelling, without which its `mqadmin clusterList` fails.
    getTransferedTps: rates.text('getMessageCount'),
    msgPutTotalYesterdayMorning: String(yesterdayMorning.putCount),
    msgPutTotalTodayMorning: String(todayMorning.putCount),
    msgPutTotalTodayNow: String(now.putCount),
    msgGetTotalYesterdayMorning: String(yesterdayMorning.getMessageCount),
    msgGetTotalTodayMorning: String(todayMorning.getMessageCount),
    msgGetTotalTodayNow: String(now.getMessageCount),
    putMessageTimesTotal: String(now.putCount),
    putMessageSizeTotal: String(now.putBytes),
    putMessageAverageSize: String(now.putCount === 0 ? 0 : now.putBytes / now.putCount),
  };
}

function storeInfo(store: MessageStore, nowMs: number): Record<string, string> {
  const status = store.status();
  const behind = store.log.confirmOffset() - store.dispatchedOffset();
  return {
    pageCacheLockTimeMills: '0',
    // Always 0 in RocketMQ too; rocketmq-exporter drops all runtime metrics without it.
    dispatchMaxBuffer: '0',
    earliestMessageTimeStamp: String(store.timeOfRecord(store.log.minOffset())),
    // By the master's clock. Store times never decrease along the log, so a replica lacks no earlier message.
    lastMessageTime: status.lastTimestamp > 0 ? new Date(status.lastTimestamp).toISOString() : 'none',
    storeTimeAheadMs: String(Math.max(0, Math.round(status.lastTimestamp - nowMs))),
    dispatchBehindBytes: String(Math.max(0, behind)),
    commitLogMinOffset: String(Math.max(0, store.log.minOffset())),
    commitLogMaxOffset: String(store.log.maxOffset()),
    remainTransientStoreBufferNumbs: '2147483647',
    remainHowManyDataToCommit: '0',
    remainHowManyDataToFlush: '0',
    putMessageFailedTimes: String(status.putRejected),
    tailCacheBytes: String(status.tailCacheBytes),
    misnamedTopics: store.topicDirectories.substituted.slice(0, MAX_TOPICS_SHOWN).join(', '),
    damagedCommitLogRanges: String(status.damagedRanges),
    repairedCommitLogRanges: String(status.repairedRanges),
    rebuiltQueueUnits: String(status.rebuiltUnits),
  };
}

const QUEUES = ['send', 'pull', 'litePull', 'query', 'ack'];

/** With several commit log directories, the totals are those of the emptiest, because the log can still grow there. */
function diskInfo(host: Host, { root, commitLogs }: StorePaths, isLogEmpty: boolean): Record<string, string> {
  const usageOf = (path: string) => {
    try {
      const usage = host.files.diskUsage(path);
      return [{ path, ratio: usedRatio(usage), ...usage }];
    } catch {
      return [];
    }
  };
  const directories = commitLogs.flatMap(usageOf).sort((a, b) => a.ratio - b.ratio);
  const [queues] = usageOf(root);
  // The first record creates the directory.
  const log = directories[0] ?? (isLogEmpty ? queues : undefined);
  const gib = (bytes = 0): string => `${(bytes / 1024 ** 3).toFixed(1)} GiB`;
  return {
    ...Object.fromEntries(directories.map(({ path, ratio }) => [`commitLogDiskRatio_${path}`, ratio.toFixed(2)])),
    commitLogDiskRatio: log?.ratio.toFixed(2) ?? RATIO_UNKNOWN,
    consumeQueueDiskRatio: queues?.ratio.toFixed(2) ?? RATIO_UNKNOWN,
    diskAvailableBytes: String(Math.min(log?.availableBytes ?? 0, queues?.availableBytes ?? 0)),
    commitLogDirCapacity: `Total : ${gib(log?.totalBytes)}, Free : ${gib(log?.availableBytes)}.`,
  };
}

function uptimeText(ms: number): string {
  const seconds = Math.floor(ms / 1000);
  const part = (unit: number, size: number): number => Math.floor(seconds / unit) % size;
  return `[ ${Math.floor(seconds / 86400)} days, ${part(3600, 24)} hours, ${part(60, 60)} minutes, ${seconds % 60} seconds ]`;
}
