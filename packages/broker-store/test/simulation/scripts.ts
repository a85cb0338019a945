import type { RunConfig, Step } from './run-config';

/**
 * A run with fixed settings and steps. The seed chooses only the messages, and the sectors that a power loss drops. The
 * steps are repeated, so that they meet many positions in the files.
 */
export function script(steps: readonly Step[], ...settings: Partial<RunConfig>[]): Partial<RunConfig> {
  const merge = (all: Partial<RunConfig>, one: Partial<RunConfig>) => ({
    ...all,
    ...one,
    options: { ...all.options, ...one.options },
  });
  return { ...settings.reduce(merge, STANDALONE), script: steps };
}

const STANDALONE: Partial<RunConfig> = {
  role: 'alone',
  steps: 60,
  writeBackRate: 0,
  powerLosses: 0,
  interruptedStarts: 0,
  deletions: true,
  targets: { topics: 1, queues: 1 },
  faults: 'sync',
  damage: false,
  options: {
    flushDiskType: 'SYNC_FLUSH',
    enableControllerMode: false,
    mappedFileSizeCommitLog: 2048,
    mappedFileSizeConsumeQueue: 400,
    maxHashSlotNum: 20,
    maxIndexNum: 100,
    messageIndexEnable: true,
    tailCacheBytes: 4096,
    flushIntervalCommitLog: 500,
    flushCommitLogThoroughInterval: 1000,
    flushIntervalConsumeQueue: 500,
    flushConsumeQueueThoroughInterval: 2000,
    fileReservedTime: 72,
    enabledAppendPropCRC: false,
    forceVerifyPropCRC: false,
    enableLmq: false,
    enableMultiDispatch: false,
  },
};

export const CONTROLLED: Partial<RunConfig> = { role: 'controlled', options: { enableControllerMode: true } };
export const ASYNC_FLUSH: Partial<RunConfig> = { options: { flushDiskType: 'ASYNC_FLUSH' } };
export const LMQS: Partial<RunConfig> = { options: { enableLmq: true, enableMultiDispatch: true } };
/** Larger than a page, so that later writes do not sync the pages of earlier ones. */
export const LARGE_FILES: Partial<RunConfig> = { options: { mappedFileSizeCommitLog: 65_536 } };
/** The queues are written, but not synced before the next restart. */
export const RARE_QUEUE_SYNCS: Partial<RunConfig> = { options: { flushConsumeQueueThoroughInterval: 600_000 } };
/** Recovery resumes at the last unit of any queue, which hides missing units if there is only one queue. */
export const SIX_QUEUES: Partial<RunConfig> = { targets: { topics: 2, queues: 3 } };
/** Recovery rebuilds the queues that lack what the manifest lists, which hides other ways of losing units. */
export const NO_MANIFEST: Partial<RunConfig> = { losesManifest: true };
