// Samples the resources of the servers, and shortens retention.
import { readFileSync, readdirSync, statSync, utimesSync } from 'node:fs';
import { join } from 'node:path';
import { anonymousMbOf, processTreeOf, sum } from '../bench/capacity/usage.mjs';

const HOUR_MS = 3_600_000;
const SIZES = {
  mappedFileSizeCommitLog: 4 << 20,
  mappedFileSizeConsumeQueue: 4000,
  mappedFileSizeTimerLog: 52 * 1024,
  tailCacheBytes: 4 << 20,
  maxHashSlotNum: 5000,
  maxIndexNum: 20_000,
  compactionMappedFileSize: 256 << 10,
  compactionCqMappedFileSize: 46 * 1024,
};

/** The tail cache and files of every kind are small enough to be filled, and the files deleted, within minutes. */
export const RETENTION_PROPERTIES = {
  ...Object.fromEntries(Object.entries(SIZES).map(([key, value]) => [key, String(value)])),
  fileReservedTime: '1',
  deleteWhen: Array.from({ length: 24 }, (_, hour) => String(hour).padStart(2, '0')).join(';'),
  compactionScheduleInternal: '30000',
  minLiteTTl: '60000',
  liteTtlCheckInterval: '10000',
};

/** Files and processes can disappear while they are read. */
function unlessGone(read) {
  try {
    return read();
  } catch (error) {
    if (['ENOENT', 'ESRCH'].includes(error.code)) return undefined;
    throw error;
  }
}

/**
 * `fileReservedTime` is in whole hours, so files older than `retentionMs` are backdated; the broker then deletes them.
 */
export function expireFiles(broker, retentionMs) {
  const directory = join(broker.directory, 'store', 'commitlog');
  const expired = new Date(Date.now() - 2 * HOUR_MS);
  for (const path of readdirSync(directory).map((name) => join(directory, name))) {
    unlessGone(() => Date.now() - statSync(path).mtimeMs > retentionMs && utimesSync(path, expired, expired));
  }
}

export function deletedLogFiles(broker) {
  const [first] = readdirSync(join(broker.directory, 'store', 'commitlog')).sort();
  return Number(first) / SIZES.mappedFileSizeCommitLog;
}

/** Allocated blocks, because store files are sparse. */
function bytesBelow(path) {
  return (
    unlessGone(() => {
      const stats = statSync(path);
      if (!stats.isDirectory()) return stats.blocks * 512;
      return sum(readdirSync(path).map((name) => bytesBelow(join(path, name))));
    }) ?? 0
  );
}

/** The processes of a node, such as a supervisor and its broker. Empty while the node is down. */
export const processesOf = (node) => (node.running && unlessGone(() => processTreeOf(node.pid))) || [];

/** Whether the node's supervisor has had to restart its broker, which hides a crash from everything else. */
export const wasRestartedBySupervisor = (node) =>
  readFileSync(node.logFile, 'utf8').includes('child process exited; restarting');

/** Sends a signal to all processes of a node, as if its machine had failed. A supervisor passes only SIGTERM on. */
export function signalNode(node, signal) {
  const children = signal === 'SIGTERM' ? [] : processesOf(node).slice(1);
  const signalled = node.kill(signal);
  for (const pid of children) unlessGone(() => process.kill(pid, signal));
  return signalled;
}

/** @returns null while the node is down. Disk use excludes the node's diagnostic log. */
export function usageOf(node) {
  const read = () => {
    const pids = processTreeOf(node.pid);
    return {
      memoryMb: Math.round(10 * sum(pids.map(anonymousMbOf))) / 10,
      descriptors: sum(pids.map((pid) => readdirSync(`/proc/${pid}/fd`).length)),
      diskMb: sum(['store', 'controller'].map((name) => bytesBelow(join(node.directory, name)))) / 2 ** 20,
    };
  };
  return (node.running && unlessGone(read)) || null;
}
