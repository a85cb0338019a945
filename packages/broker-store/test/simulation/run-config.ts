import type { Prng } from '@batonmq/simulator';
import type { StoreOptions } from '../../src/index';
import { ALL_TARGETS, type QueueTargets } from './records';

/** A step of a scripted run; see `Run.perform`. */
export type Step =
  | 'put'
  | 'put to A'
  | 'put to B'
  | 'tick'
  | 'acknowledge'
  | 'confirm'
  | 'write queues'
  | 'wait'
  | 'expire'
  | 'check'
  | 'truncate'
  | 'truncate half'
  | 'change role'
  | 'delete topic'
  | 'delete LMQ'
  | 'fail syncs'
  | 'repair'
  | 'kill'
  | 'power loss'
  | 'kill and lose LMQs'
  | 'export LMQs and crash'
  | 'kill during the next start'
  | 'kill soon';

/** The random configuration of one run, printed with its seed. */
export interface RunConfig {
  readonly options: Partial<StoreOptions>;
  readonly role: 'alone' | 'controlled';
  /** The number of random steps, or of repetitions of `script`. */
  readonly steps: number;
  /** Replaces the random steps. */
  readonly script?: readonly Step[];
  /** Steps that run once, before `script`. */
  readonly setUp?: readonly Step[];
  /** Whether `manifest.json` is missing at every restart. */
  readonly losesManifest?: boolean;
  /** Probability that a write triggers background writeback. */
  readonly writeBackRate: number;
  /** Fraction of unclean restarts that are power losses. */
  readonly powerLosses: number;
  /** Fraction of starts that are set up to crash. Default 0.1. */
  readonly interruptedStarts?: number;
  readonly deletions: boolean;
  readonly targets: QueueTargets;
  /** Whether the disk fails at times. `'sync'` selects failed syncs only. */
  readonly faults: boolean | 'sync';
  readonly damage: boolean;
}

export function randomRunConfig(prng: Prng): RunConfig {
  const role = prng.chance(0.5) ? 'alone' : 'controlled';
  const expiry = prng.chance(0.3);
  const options: Partial<StoreOptions> = {
    flushDiskType: prng.chance(0.6) ? 'SYNC_FLUSH' : 'ASYNC_FLUSH',
    enableControllerMode: role === 'controlled',
    mappedFileSizeCommitLog: 2048 << prng.int(3),
    mappedFileSizeConsumeQueue: 20 * (5 + prng.int(60)),
    maxHashSlotNum: 10 + prng.int(40),
    maxIndexNum: 20 + prng.int(100),
    messageIndexEnable: prng.chance(0.8),
    tailCacheBytes: prng.chance(0.5) ? 4096 : 1 << 20,
    flushIntervalCommitLog: 20 + prng.int(500),
    flushCommitLogThoroughInterval: 100 + prng.int(3000),
    flushIntervalConsumeQueue: 50 + prng.int(1000),
    flushConsumeQueueThoroughInterval: 500 + prng.int(4000),
    cleanResourceInterval: 700,
    deleteWhen: Array.from({ length: 24 }, (_, hour) => hour).join(';'),
    fileReservedTime: expiry ? (20 + prng.int(100)) / 3600 : 72,
  };
  const runConfig = {
    options,
    role,
    steps: 8 + prng.int(25),
    writeBackRate: prng.chance(0.5) ? 1 / 8 : 1 / 64,
    powerLosses: prng.next(),
    deletions: prng.chance(0.3),
    targets: ALL_TARGETS,
    faults: prng.chance(0.3),
    damage: prng.chance(0.15),
  } as const;
  const crc = { enabledAppendPropCRC: prng.chance(0.25), forceVerifyPropCRC: prng.chance(0.25) };
  const hasLmqs = prng.chance(0.5);
  const lmq = { enableLmq: hasLmqs, enableMultiDispatch: hasLmqs };
  return { ...runConfig, options: { ...options, ...crc, ...lmq } };
}
