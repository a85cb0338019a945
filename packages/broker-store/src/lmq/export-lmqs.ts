import type { Host } from '@batonmq/host';
import { StoreError } from '../errors';
import { startOffsetOf } from '../format/file-name';
import { isBlankUnit, UNIT_BYTES, unitPhy, unitSize, unitTagsCode } from '../format/queue-unit';
import { OpenFiles } from '../open-files';
import { resolveOptions } from '../options';
import { ConsumeQueue } from '../queue/consume-queue';
import { EXPIRED_UNIT } from '../queue/queue-ends';
import { UnitView } from '../queue/unit-view';
import { TopicDirectories } from '../queue/topic-directories';
import { DirectoryLock } from '../store/directory-lock';
import { LmqIndex } from './lmq-index';
import { isLmqName } from './lmq-name';
import type { LmqQueue } from './lmq-queue';
import { LmqTable } from './lmq-table';

/** Concurrent syncs can share one file system journal commit. */
const QUEUES_AT_ONCE = 64;

/** The parts of a `Host` that `exportLmqs` uses. */
export type LmqExportHost = Pick<Host, 'files' | 'checksums' | 'machine' | 'log'>;

/**
 * Converts the LMQ index of a stopped store into RocketMQ's queue files, one directory and file per LMQ, and removes
 * the index. RocketMQ can then open the store; BatonMQ imports the files again. An
 * interrupted export leaves the index in use, and a failed one also removes the files it wrote.
 * @param queueFileSize the store's `mappedFileSizeConsumeQueue`; by default that of its existing queue files
 * @returns the number of LMQs written; 0 if the store has no index
 * @throws StoreError STORE_LOCKED if the broker is running, STORE_CORRUPT if it must recover first; HostError
 */
export async function exportLmqs(host: LmqExportHost, root: string, queueFileSize?: number): Promise<number> {
  const { files } = host;
  if (files.stat(`${root}/checkpoint`) === undefined) {
    throw new StoreError('BAD_OPTION', `${root} is not a message store: it has no checkpoint file`);
  }

  const lock = new DirectoryLock(host, root, '');
  const table = new LmqTable(host, root, Infinity);
  await lock.take();
  try {
    table.marker.load();
    if (table.marker.offset === Infinity && files.stat(table.journal.directory) === undefined) return 0;
    const found = lock.wasCleanShutdown ? table.load() : 'from an unclean shutdown';
    if (found !== 'loaded') throw mustRecover(`${table.journal.directory}: the LMQ index is ${found}`);

    // Another broker has opened the store without an export, or an export was interrupted.
    const queues = `${root}/consumequeue`;
    const existing = files.list(queues).find((name) => isLmqName(name) && files.stat(`${queues}/${name}/0`));
    if (existing !== undefined) throw mustRecover(`${queues}/${existing} may have messages that the LMQ index lacks`);

    const fileSize = Math.ceil((queueFileSize ?? existingFileSize(host, root)) / UNIT_BYTES) * UNIT_BYTES;
    // Units of expired records are exported too, as far as the index has them. They are skipped at startup.
    const index = new LmqIndex(table, { min: 0 });
    const names = Array.from(index.queues(), ({ topic }) => topic);
    const problem = new TopicDirectories(host, root, []).problemOf(names, () => files.list(queues));
    if (problem !== undefined) {
      throw new StoreError('BAD_OPTION', problem, { hint: 'export a copy of the store on Linux' });
    }

    try {
      await writeQueues(host, root, fileSize, index.queues());
    } catch (error) {
      // The export may have used up the disk or its inodes, and the broker cannot start without any.
      for (const { topic } of index.queues()) removeQueue(host, `${queues}/${topic}`);
      throw error;
    }

    // In this order: a marker without an index means that the index was lost.
    table.marker.remove();
    table.journal.remove();
    return table.heads.size;
  } finally {
    table.journal.close();
    await lock.release();
  }
}

function mustRecover(reason: string): StoreError {
  return new StoreError('STORE_CORRUPT', reason, {
    hint: 'start the BatonMQ broker and stop it cleanly, then export again',
  });
}

/** Removes queue 0 of a topic, and the topic's directory unless it has other queues. */
function removeQueue({ files }: LmqExportHost, directory: string): void {
  files.removeTree(files.list(directory).every((id) => id === '0') ? directory : `${directory}/0`);
}

async function writeQueues(
  { files }: LmqExportHost,
  root: string,
  fileSize: number,
  lmqs: Iterable<LmqQueue>,
): Promise<void> {
  const open = new OpenFiles(files, QUEUES_AT_ONCE);
  const view = new UnitView();
  const written: ConsumeQueue[] = [];
  const sync = async (): Promise<void> => {
    const directories = new Set<string>();
    for (const queue of written) queue.series.takeUnsyncedDirs(3, directories);
    await Promise.all(written.splice(0).map((queue) => queue.sync()));
    await files.syncDirs(directories);
  };
  try {
    for (const lmq of lmqs) {
      const directory = `${root}/consumequeue/${lmq.topic}/0`;
      const queue = new ConsumeQueue(files, open, lmq.topic, 0, directory, fileSize);
      copyUnits(lmq, queue, view);
      if (written.push(queue) === QUEUES_AT_ONCE) await sync();
    }
    await sync();
  } finally {
    open.closeAll();
  }
}

function copyUnits(lmq: LmqQueue, queue: ConsumeQueue, view: UnitView): void {
  for (let offset = lmq.firstStored; offset < lmq.maxOffset;) {
    const count = lmq.view(offset, Infinity, view);
    for (let i = 0, { units, at } = view; i < count; i++, offset++, at += UNIT_BYTES) {
      if (!isBlankUnit(units, at)) {
        queue.append(offset, unitPhy(units, at), unitSize(units, at), unitTagsCode(units, at));
      }
    }
  }
  if (queue.maxOffset === 0) queue.append(lmq.maxOffset - 1, EXPIRED_UNIT.phy, EXPIRED_UNIT.size, 0);
  queue.flush();
}

/** The size of any queue file of the store, or else the default. */
function existingFileSize({ files }: LmqExportHost, root: string): number {
  const directories = (path: string): string[] =>
    files.list(path).flatMap((name) => (files.stat(`${path}/${name}`)?.kind === 'directory' ? `${path}/${name}` : []));
  for (const topic of directories(`${root}/consumequeue`)) {
    for (const queue of directories(topic)) {
      const name = files.list(queue).find((each) => startOffsetOf(each) !== undefined);
      const bytes = name === undefined ? 0 : (files.stat(`${queue}/${name}`)?.bytes ?? 0);
      if (bytes > 0) return bytes;
    }
  }
  return resolveOptions({ storePathRootDir: root, storeHost: { host: '0.0.0.0', port: 0 } }).mappedFileSizeConsumeQueue;
}
