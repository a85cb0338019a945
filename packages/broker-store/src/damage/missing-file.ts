import type { CommitLog } from '../log/commit-log';

const SAMPLES = 64;
const ZEROS = Buffer.alloc(16 << 10);

/**
 * Whether the log file at `start` is one of the files of zeros that replace missing ones. Reading all of it would take
 * seconds, so evenly spaced samples tell it from a file whose beginning is damaged. The newest file never counts.
 * @throws HostError
 */
export function isMissingFile(log: CommitLog, start: number): boolean {
  if (start === log.series.last) return false;
  const sample = Buffer.allocUnsafeSlow(ZEROS.length);
  const step = Math.max(sample.length, Math.ceil(log.fileSize / SAMPLES));
  for (let at = start; at < start + log.fileSize; at += step) {
    const got = log.readInto(sample, 0, sample.length, at);
    if (got === 0 || sample.compare(ZEROS, 0, got, 0, got) !== 0) return false;
  }
  return true;
}
