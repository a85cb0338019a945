import { parseIp } from '@batonmq/message';
import { StoreError } from './errors';

/**
 * Store options, with RocketMQ's key names and meanings (store-format.md 17). So are the defaults, unless an option
 * states its own. Sizes are in bytes.
 */
export interface StoreOptions {
  /** The only required option. Created if missing. */
  readonly storePathRootDir: string;
  /** One directory, or several separated by commas. Default `<root>/commitlog`. */
  readonly storePathCommitLog?: string;
  readonly mappedFileSizeCommitLog?: number;
  /** Bytes; rounded up to a multiple of 20. */
  readonly mappedFileSizeConsumeQueue?: number;
  /** Appends a property to each record with the CRC of all preceding bytes of the record. */
  readonly enabledAppendPropCRC?: boolean;
  /** Verifies the property CRC of records that have one. The body CRC is always verified. */
  readonly forceVerifyPropCRC?: boolean;
  /** Bytes in each `consumequeue_ext` file that RocketMQ has written. These files are only read. */
  readonly mappedFileSizeConsumeQueueExt?: number;
  /** Bytes; rounded up to a multiple of 46. */
  readonly mapperFileSizeBatchConsumeQueue?: number;
  /** Whether a topic has the attribute `queue.type=BatchCQ`. Called only for topics without queues. */
  readonly isBatchTopic?: (topic: string) => boolean;
  /** Whether a topic has the attribute `message.type=LITE`. Called only at startup, if there is no LMQ index. */
  readonly isLiteTopic?: (topic: string) => boolean;
  /** Default SYNC_FLUSH. */
  readonly flushDiskType?: 'ASYNC_FLUSH' | 'SYNC_FLUSH';
  /** Milliseconds, like all intervals here. */
  readonly flushIntervalCommitLog?: number;
  readonly flushCommitLogThoroughInterval?: number;
  readonly flushIntervalConsumeQueue?: number;
  readonly flushConsumeQueueThoroughInterval?: number;
  /** Maximum body size in bytes. A record may be 64 KiB larger. */
  readonly maxMessageSize?: number;
  readonly messageIndexEnable?: boolean;
  readonly maxHashSlotNum?: number;
  readonly maxIndexNum?: number;
  /** Hours. Default 72, but a broker's store then keeps owed messages until the disk needs their space. */
  readonly fileReservedTime?: number | undefined;
  /** Hours of the day, separated by `;`. */
  readonly deleteWhen?: string;
  /** Percent. */
  readonly diskMaxUsedSpaceRatio?: number;
  /** Percent. Above it, `cleanFileForciblyEnable` deletes unexpired files too. Default 85. */
  readonly diskSpaceCleanForciblyRatio?: number | undefined;
  /** Percent. Above it, puts are rejected. Default: 90, and only while less than 4 GiB are free. */
  readonly diskSpaceWarningLevelRatio?: number | undefined;
  /** The three ratios do not apply while this many bytes are free. Default 0: there is no such amount. */
  readonly diskSpaceSufficientBytes?: number;
  /**
   * Whether unexpired files are deleted above `diskSpaceCleanForciblyRatio`. Default: only those that a broker knows
   * to be consumed. A store without a broker knows no readers, and keeps them all.
   */
  readonly cleanFileForciblyEnable?: boolean | undefined;
  readonly cleanResourceInterval?: number;
  readonly deleteFileBatchMax?: number;
  readonly maxTransferBytesOnMessageInMemory?: number;
  readonly maxTransferCountOnMessageInMemory?: number;
  readonly maxTransferBytesOnMessageInDisk?: number;
  /** Default 32, as for recent messages. `maxTransferBytesOnMessageInDisk` bounds the read. */
  readonly maxTransferCountOnMessageInDisk?: number;
  /** Percent of total memory. Records within this distance of the log end are assumed to be in the page cache. */
  readonly accessMessageInMemoryMaxRatio?: number;
  readonly maxFilterMessageSize?: number;
  readonly maxMsgsNumBatch?: number;
  readonly messageDelayLevel?: string;
  /** Assigns offsets in the LMQs (`%LMQ%...`) that a message lists in INNER_MULTI_DISPATCH. */
  readonly enableLmq?: boolean;
  /** Dispatches messages to their LMQs. Requires `enableLmq`. */
  readonly enableMultiDispatch?: boolean;
  /** Limits visibility to `log.setConfirmOffset`, instead of the written (ASYNC_FLUSH) or synced offset. */
  readonly enableControllerMode?: boolean;
  /** The IP address and port stored in every record and message id. Default 127.0.0.1:10911. */
  readonly storeHost?: { readonly host: string; readonly port: number };
  /** Size of the in-memory cache of the log tail. Default 32 MiB. */
  readonly tailCacheBytes?: number;
  /** Read rate of the background scrubber, which verifies record CRCs. Default 4 MiB/s; 0 disables it. */
  readonly scrubBytesPerSecond?: number;
  /** Milliseconds between the starts of two scrub passes. Default 24 hours. */
  readonly scrubInterval?: number;
}

const DEFAULTS = {
  mappedFileSizeCommitLog: 1 << 30,
  mappedFileSizeConsumeQueue: 6_000_000,
  enabledAppendPropCRC: false,
  forceVerifyPropCRC: false,
  mappedFileSizeConsumeQueueExt: 48 << 20,
  mapperFileSizeBatchConsumeQueue: 13_800_000,
  isBatchTopic: () => false,
  isLiteTopic: () => false,
  flushDiskType: 'SYNC_FLUSH' as const,
  flushIntervalCommitLog: 500,
  flushCommitLogThoroughInterval: 10_000,
  flushIntervalConsumeQueue: 1000,
  flushConsumeQueueThoroughInterval: 60_000,
  maxMessageSize: 4 << 20,
  messageIndexEnable: true,
  maxHashSlotNum: 5_000_000,
  maxIndexNum: 20_000_000,
  fileReservedTime: undefined,
  deleteWhen: '04',
  diskMaxUsedSpaceRatio: 75,
  diskSpaceCleanForciblyRatio: undefined,
  diskSpaceWarningLevelRatio: undefined,
  diskSpaceSufficientBytes: 0,
  cleanFileForciblyEnable: undefined,
  cleanResourceInterval: 10_000,
  deleteFileBatchMax: 10,
  maxTransferBytesOnMessageInMemory: 262_144,
  maxTransferCountOnMessageInMemory: 32,
  maxTransferBytesOnMessageInDisk: 65_536,
  maxTransferCountOnMessageInDisk: 32,
  accessMessageInMemoryMaxRatio: 40,
  maxFilterMessageSize: 16_000,
  maxMsgsNumBatch: 64,
  messageDelayLevel: '1s 5s 10s 30s 1m 2m 3m 4m 5m 6m 7m 8m 9m 10m 20m 30m 1h 2h',
  enableLmq: false,
  enableMultiDispatch: false,
  enableControllerMode: false,
  storeHost: { host: '127.0.0.1', port: 10911 },
  tailCacheBytes: 32 << 20,
  scrubBytesPerSecond: 4 << 20,
  scrubInterval: 24 * 3_600_000,
};

/** The options whose absence means something else than any value. */
export const UNSET_OPTIONS = [
  'cleanFileForciblyEnable',
  'diskSpaceCleanForciblyRatio',
  'diskSpaceWarningLevelRatio',
  'fileReservedTime',
] as const;

type UnsetOption = (typeof UNSET_OPTIONS)[number];

/** Store options with all defaults applied. An option whose absence has a meaning stays undefined. */
export type ResolvedOptions = Required<Omit<StoreOptions, UnsetOption>> & Pick<StoreOptions, UnsetOption>;

/** The options that `MessageStore.reconfigure` changes while the store runs. */
export const DYNAMIC_STORE_OPTIONS = [
  'accessMessageInMemoryMaxRatio',
  'cleanFileForciblyEnable',
  'deleteFileBatchMax',
  'deleteWhen',
  'diskMaxUsedSpaceRatio',
  'diskSpaceCleanForciblyRatio',
  'diskSpaceSufficientBytes',
  'diskSpaceWarningLevelRatio',
  'fileReservedTime',
  'flushCommitLogThoroughInterval',
  'flushConsumeQueueThoroughInterval',
  'maxFilterMessageSize',
  'maxMessageSize',
  'maxMsgsNumBatch',
  'maxTransferBytesOnMessageInDisk',
  'maxTransferBytesOnMessageInMemory',
  'maxTransferCountOnMessageInDisk',
  'maxTransferCountOnMessageInMemory',
] as const satisfies readonly (keyof StoreOptions)[];

/** Smallest commit log file: a blank record and a small message fit. */
const MIN_LOG_FILE_BYTES = 1024;
/** One unit plus the end marker. */

/** Splits a directory list such as `/disk1/log,/disk2/log`. @throws StoreError BAD_OPTION */
export function logDirectories(storePathCommitLog: string): readonly [string, ...string[]] {
  const [first, ...others] = storePathCommitLog
    .split(',')
    .map((path) => path.trim().replace(/(?<=^\/|[^/])\/+$/, ''))
    .filter((path) => path !== '');
  if (first === undefined) throw new StoreError('BAD_OPTION', 'storePathCommitLog names no directory');
  return [first, ...others];
}

/** Without types, a misspelt `flushDiskType` or the text 'false' would otherwise select another behaviour. */
function checkValues(options: ResolvedOptions): void {
  const bad = (key: keyof StoreOptions, expected: string): StoreError =>
    new StoreError('BAD_OPTION', `${key}: expected ${expected}, found ${typeof options[key]} ${String(options[key])}`);
  if (typeof options.storePathRootDir !== 'string' || options.storePathRootDir === '') {
    throw bad('storePathRootDir', 'a directory');
  }
  for (const key of Object.keys(DEFAULTS) as (keyof typeof DEFAULTS)[]) {
    const type = key === 'cleanFileForciblyEnable' ? 'boolean' : typeof (DEFAULTS[key] ?? 0);
    if (options[key] !== DEFAULTS[key] && typeof options[key] !== type) throw bad(key, `a value of type ${type}`);
  }
  if (!['ASYNC_FLUSH', 'SYNC_FLUSH'].includes(options.flushDiskType)) {
    throw bad('flushDiskType', 'ASYNC_FLUSH or SYNC_FLUSH');
  }
}

/** Applies defaults and validates the options. @throws StoreError BAD_OPTION */
export function resolveOptions(options: StoreOptions): ResolvedOptions {
  // A broker passes all its keys, and copying hundreds of them into a literal is slow.
  const keys = ['storePathRootDir', ...Object.keys(DEFAULTS)] as (keyof StoreOptions)[];
  const given = Object.fromEntries(
    keys.filter((key) => options[key] !== undefined).map((key) => [key, options[key]]),
  ) as unknown as StoreOptions;
  const storePathCommitLog = options.storePathCommitLog ?? `${options.storePathRootDir}/commitlog`;
  const resolved: ResolvedOptions = { ...DEFAULTS, ...given, storePathCommitLog };

  checkValues(resolved);
  const directories = logDirectories(storePathCommitLog);
  if (new Set(directories).size < directories.length) {
    throw new StoreError('BAD_OPTION', `storePathCommitLog=${storePathCommitLog} names a directory twice`);
  }

  if (resolved.mappedFileSizeCommitLog < MIN_LOG_FILE_BYTES) {
    throw new StoreError(
      'BAD_OPTION',
      `mappedFileSizeCommitLog=${resolved.mappedFileSizeCommitLog}: at least ${MIN_LOG_FILE_BYTES}`,
    );
  }
  if (parseIp(resolved.storeHost.host) === undefined) {
    throw new StoreError('BAD_OPTION', `storeHost ${JSON.stringify(resolved.storeHost.host)} is not an IP address`, {
      hint: 'resolve the host name first',
    });
  }

  return resolved;
}
