import { type Checksums, type Files, silentLog, textOf } from '@batonmq/host';
import { RecordCheck, readInt64 } from '@batonmq/message';
import { Checkpoint } from '../checkpoint';
import { RecordChecksums } from '../damage/record-checksums';
import { StoreError } from '../errors';
import { startOffsetOf } from '../format/file-name';
import { rejectUnsupportedStores } from '../unsupported-stores';
import { HEADER_BYTES } from '../index-file/index-file';
import { TopicDirectories, queueDirectories } from '../queue/topic-directories';
import { readManifest } from '../recovery/manifest';
import { requireKnownFormat } from '../store/store-format';
import { readBatchQueueFiles, readQueueFiles } from './queue-reader';
import type { IndexReport, QueueReport, SegmentReport, StoreProblem, StoreReport } from './report';
import { SegmentReader } from './segment-reader';

export interface InspectOptions {
  /** Default `<directory>/commitlog`. */
  readonly logDirectories?: readonly string[];
  /**
   * Also uses BatonMQ's checksums and durable end mark, which a Java broker makes stale. See `wasLastUsedByUs`.
   * @internal
   */
  readonly wasOurs?: boolean;
  /** Called after each commit log file, with the numbers of checked and of all files. */
  readonly onProgress?: (done: number, total: number) => void;
}

/** The parts of a `Host` that `inspectStore` uses. */
export type InspectHost = { readonly files: Files; readonly checksums: Checksums };

/**
 * Checks every record and queue unit in a BatonMQ or RocketMQ store directory. Synchronous and read-only. It takes no
 * lock, so the broker may be running, but its latest writes may then appear torn.
 * @throws StoreError STORE_CORRUPT if `directory` has no commit log; FORMAT_UNKNOWN if a later release wrote it
 * @throws HostError if a file cannot be read
 * @example
 * console.log(reportText(inspectStore(nodeHost(), '/home/rocketmq/store')));
 */
export function inspectStore(host: InspectHost, directory: string, options: InspectOptions = {}): StoreReport {
  const { files } = host;
  requireKnownFormat(files, directory);
  const { logDirectories = [`${directory}/commitlog`] } = options;
  if (!logDirectories.some((one) => files.stat(one)?.kind === 'directory')) {
    throw new StoreError('STORE_CORRUPT', `${directory} has no commitlog directory`, {
      hint: 'pass the directory configured as storePathRootDir',
    });
  }
  const problems: StoreProblem[] = [];
  const foreign = findUnsupportedData(files, directory);
  const segments = inspectSegments(host, directory, { ...options, logDirectories }, problems);
  const minOffset = segments[0]?.start ?? -1;
  const maxOffset = (segments.findLast((each) => each.records > 0) ?? segments.at(-1))?.endOffset ?? 0;
  const marks = new Checkpoint(host, `${directory}/checkpoint`);
  if (options.wasOurs === true) marks.load();
  checkLogEnds(marks, segments, maxOffset, problems);
  // Recovery keeps the log up to the mark, so what points behind a damaged record is not wrong.
  const keptEnd = Math.max(maxOffset, marks.durableEnd);
  if (foreign !== undefined) problems.push(foreign);
  const byTopic = new TopicDirectories({ files, log: silentLog }, directory, queueDirectories(directory)).files;
  const queues = foreign === undefined ? inspectQueues(byTopic, directory, minOffset, keptEnd, problems) : [];
  if (options.wasOurs === true && foreign === undefined) checkQueueEnds(host, directory, queues, minOffset, problems);
  const epochs = inspectEpochs(host, directory, keptEnd, problems);
  const indexFiles = inspectIndex(files, directory, keptEnd, problems);
  return {
    directory,
    cleanStop: files.stat(`${directory}/abort`) === undefined,
    minOffset,
    maxOffset,
    records: segments.reduce((sum, each) => sum + each.records, 0),
    segments,
    queues,
    epochs,
    checkpoint: readCheckpoint(files, directory),
    indexFiles,
    problems,
    problem: problems[0],
  };
}

/** Reports data in a format that would prevent the store from loading. */
function findUnsupportedData(files: Files, root: string): StoreProblem | undefined {
  try {
    rejectUnsupportedStores(files, root, silentLog);
    return undefined;
  } catch (error) {
    return { file: '.', what: textOf(error), advice: 'open it with the broker that wrote it' };
  }
}

function checkQueueEnds(
  host: InspectHost,
  root: string,
  queues: readonly QueueReport[],
  logMin: number,
  problems: StoreProblem[],
): void {
  // After a crash, recovery adds the last units anyway.
  if (host.files.stat(`${root}/abort`) !== undefined) return;
  const listed = readManifest({ ...host, log: silentLog }, root);
  const found = new Map(queues.map((queue) => [`${queue.topic}/${queue.queueId}`, queue]));
  for (const [topic, queueId, min, max] of listed?.queues ?? []) {
    const name = `${topic}/${queueId}`;
    const { minOffset = 0, maxOffset = 0 } = found.get(name) ?? {};
    if (maxOffset >= max && (minOffset <= min || listed?.logStart !== logMin)) continue;
    if (problems.some(({ file }) => file.includes(`consumequeue/${name}/`))) continue;
    problems.push({
      file: `consumequeue/${name}`,
      what: `the queue reaches from ${minOffset} to ${maxOffset}, but had the offsets from ${min} to ${max}`,
      advice: 'the next start rebuilds it from the log',
    });
  }
}

function checkLogEnds(
  checkpoint: Checkpoint,
  segments: readonly SegmentReport[],
  maxOffset: number,
  problems: StoreProblem[],
): void {
  const first = segments[0];
  const last = segments.at(-1);
  if (first !== undefined && checkpoint.durableEnd > 0 && first.start > checkpoint.logStart) {
    problems.push({
      file: 'commitlog',
      offset: checkpoint.logStart,
      what: `the log begins at ${first.start}, but retention has deleted it only up to ${checkpoint.logStart}`,
      advice: 'in controller mode, the next start fetches a single missing file from another replica',
    });
  }
  // The mark can be at the end of a file, behind its blank record.
  if (checkpoint.durableEnd <= maxOffset || checkpoint.durableEnd === (last?.start ?? 0) + (last?.bytes ?? 0)) return;
  problems.push({
    file: 'commitlog',
    offset: maxOffset,
    what: `the valid records end at ${maxOffset}, but the log was synced up to ${checkpoint.durableEnd}`,
    advice: 'in controller mode, the next start repairs it from another replica',
  });
}

function inspectSegments(
  host: InspectHost,
  root: string,
  { logDirectories, wasOurs, onProgress }: InspectOptions & { readonly logDirectories: readonly string[] },
  problems: StoreProblem[],
): SegmentReport[] {
  const { files } = host;
  const found = logDirectories
    .flatMap((directory) => files.list(directory).map((name) => ({ directory, name })))
    .filter(({ name }) => startOffsetOf(name) !== undefined)
    .sort((a, b) => Number(a.name) - Number(b.name));
  const fileSize = found.reduce(
    (most, one) => Math.max(most, files.stat(`${one.directory}/${one.name}`)?.bytes ?? 0),
    1,
  );
  const sums = new RecordChecksums({ ...host, log: silentLog }, `${root}/checksums`, fileSize, false);
  const reader = new SegmentReader(files, wasOurs === true ? sums : new RecordCheck(host.checksums, false));
  const list: SegmentReport[] = [];
  // The Java broker preallocates an all-zero segment after the active one.
  const newest = found.findLastIndex(({ directory, name }) => !beginsWithZeros(files, `${directory}/${name}`));
  found.forEach(({ directory, name }, at) => {
    const start = startOffsetOf(name) as number;
    const before = list.at(-1);
    if (before !== undefined && start !== before.start + before.bytes) {
      problems.push({
        file: `commitlog/${name}`,
        offset: before.start + before.bytes,
        what: `the log has a gap from ${before.start + before.bytes} to ${start}`,
        advice: 'a segment is missing or has the wrong size: replicate the log from the master',
      });
    }
    const { problem, ...segment } = reader.read(directory, name, start, at >= newest);
    if (problem !== undefined) problems.push(problem);
    list.push(segment);
    onProgress?.(at + 1, found.length);
  });
  sums.close();
  return list;
}

function beginsWithZeros(files: Files, path: string): boolean {
  const head = Buffer.alloc(8);
  const open = files.open(path, 'read');
  open.readSync(head, 0, 8, 0);
  open.close();
  return head.every((byte) => byte === 0);
}

function inspectQueues(
  files: Files,
  root: string,
  logMin: number,
  logMax: number,
  problems: StoreProblem[],
): QueueReport[] {
  const list: QueueReport[] = [];
  for (const [folder, read] of [
    ['consumequeue', readQueueFiles],
    ['batchconsumequeue', readBatchQueueFiles],
  ] as const) {
    for (const topic of files.list(`${root}/${folder}`)) {
      for (const id of files.list(`${root}/${folder}/${topic}`)) {
        if (!/^\d{1,9}$/.test(id)) continue;
        const { problem, ...queue } = read(files, root, topic, Number(id), logMin, logMax);
        if (problem !== undefined) problems.push(problem);
        list.push(queue);
      }
    }
  }
  return list;
}

/** Reads the epoch file: entry count, CRC (0 if none), then one `epoch-startOffset` per line. @source EpochFileCache */
function inspectEpochs(
  { files, checksums }: { readonly files: Files; readonly checksums: Pick<Checksums, 'crc32'> },
  root: string,
  logMax: number,
  problems: StoreProblem[],
): { epoch: number; startOffset: number }[] {
  const text = files.readAll(`${root}/epochFileCheckpoint`)?.toString('utf8') ?? '';
  const epochs = [...text.matchAll(/^(\d+)-(\d+)$/gm)].map(([, epoch, startOffset]) => ({
    epoch: Number(epoch),
    startOffset: Number(startOffset),
  }));
  const [count, crc, ...lines] = text.split('\n');
  const sum = checksums.crc32(Buffer.from(lines.join('\n'), 'utf8')) & 0x7fff_ffff;
  if (text !== '' && (Number(count) !== epochs.length || (Number(crc) !== 0 && Number(crc) !== sum))) {
    problems.push({
      file: 'epochFileCheckpoint',
      what: 'the count or CRC does not match the entries',
      advice: 'the broker will use epochFileCheckpoint.bak, or fetch the epochs from its master',
    });
  }
  const above = epochs.find((each) => each.startOffset > logMax);
  if (above !== undefined) {
    problems.push({
      file: 'epochFileCheckpoint',
      what: `epoch ${above.epoch} begins at ${above.startOffset}, past the end of the log at ${logMax}`,
      advice: 'the log tail was lost: on startup the broker drops this epoch and replicates from its master',
    });
  }
  return epochs;
}

function readCheckpoint(files: Files, root: string): StoreReport['checkpoint'] {
  const content = files.readAll(`${root}/checkpoint`);
  if (content === undefined) return undefined;
  const bytes = Buffer.alloc(40);
  content.copy(bytes, 0, 0, 40);
  return {
    logTimestamp: readInt64(bytes, 0),
    queuesTimestamp: readInt64(bytes, 8),
    indexTimestamp: readInt64(bytes, 16),
    masterFlushedOffset: readInt64(bytes, 24),
    confirmOffset: readInt64(bytes, 32),
  };
}

function inspectIndex(files: Files, root: string, logMax: number, problems: StoreProblem[]): IndexReport[] {
  const names = files.list(`${root}/index`).filter((name) => /^\d+$/.test(name));
  return names.map((name) => {
    const head = Buffer.alloc(HEADER_BYTES);
    const open = files.open(`${root}/index/${name}`, 'read');
    open.readSync(head, 0, HEADER_BYTES, 0);
    open.close();
    const report = {
      file: name,
      entries: Math.max(0, head.readInt32BE(36) - 1),
      beginTimestamp: readInt64(head, 0),
      endTimestamp: readInt64(head, 8),
      beginOffset: readInt64(head, 16),
      endOffset: readInt64(head, 24),
    };
    if (report.endOffset > logMax) {
      problems.push({
        file: `index/${name}`,
        what: `it indexes records up to ${report.endOffset}, the log ends at ${logMax}`,
        advice: 'the next start truncates the index; queries by key verify their results in any case',
      });
    }
    return report;
  });
}
