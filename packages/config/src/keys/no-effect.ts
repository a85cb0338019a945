/**
 * Marks a key that is parsed and validated but not used by BatonMQ. Setting it produces a hint with the reason.
 * `test/key-usage.spec.ts` checks these marks against the source code.
 */
function noEffect(reason: string) {
  return { accepted: 'no effect', reason } as const;
}

export const unsupported = noEffect('BatonMQ does not support this feature');
export const notConfigurable = noEffect('this behavior is not configurable in BatonMQ');
export const notNeeded = noEffect('BatonMQ implements this differently and needs no setting');
export const noStatistics = noEffect('controls a RocketMQ-specific log or statistic; use the metrics instead');
export const noRequestQueues = noEffect('requests run on one event loop, without request queues');
export const noThreads = noEffect('requests run on one event loop, not in thread pools');
export const noNetty = noEffect('there is no Netty here; the event loop and the kernel do this');
export const noMmap = noEffect('files are written, not mapped into memory');
export const noLocks = noEffect('one event loop needs no locks');
export const noRocksDb = noEffect('there is no RocksDB here; queues and metadata are kept in files');
export const noDLedger = noEffect('the DLedger commit log is not supported; controller mode replaces it');
export const unusedInRocketMq = noEffect('RocketMQ does not use it either');
export const controllerDecides = noEffect('in controller mode the SyncStateSet takes its place');
export const noFilterBitmaps = noEffect('SQL filters are evaluated when messages are read; there are no bitmaps');
export const noOpBatches = noEffect('the op message is written immediately, with the committed message');
export const noJavaClasses = noEffect(
  "authentication and authorization are built in and follow RocketMQ's default providers",
);
export const noAuthCache = noEffect('every request is checked against the users in memory; nothing is cached');
export const noLiteEvents = noEffect('deliveries follow from offsets; there are no event queues that could overflow');
export const liteLagOnDemand = noEffect('the age of the oldest message is measured together with the lag');
