import type { Files } from '@batonmq/host';
import type { Prng, SimMachine } from '@batonmq/simulator';

const ROOT = '/store/';
const BLOCK_BYTES = 512;

/** Every kind of file in a broker's store, by its path. The first match counts. */
export const FILE_KINDS = {
  'a file that is only evidence, or not in place yet':
    /^cut-tail\/|\.(rejected|new|next|tmp|pulse)$|\/(compacting|discarded)\//,
  'a commit log file': /^commitlog\/\d+$/,
  'record checksums': /^checksums\/\d+$/,
  'the queue of a system topic': /^consumequeue\/(rmq_sys_|RMQ_SYS_|SCHEDULE_TOPIC).*\/\d+$/,
  'a consume queue': /^consumequeue\/.*\/\d+$/,
  'a batch queue': /^batchconsumequeue\/.*\/\d+$/,
  'the LMQ journal': /^lmqindex\/\d+$/,
  'a mark of the LMQ index': /^(lmqindex\/checkpoint|lmqstart)$/,
  'the manifest': /^manifest\.json$/,
  'the key index': /^index\/\d+$/,
  'the checkpoint': /^checkpoint$/,
  'a mark of how the last process ended':
    /^(abort|unsynced|index\.rebuilding|epochFileCheckpoint\.(declined|assignment))$/,
  'the lock, or the format number': /^(lock|batonmq-format-\d+)$/,
  'the epochs': /^epochFileCheckpoint$/,
  'the copy of the epochs': /^epochFileCheckpoint\.bak$/,
  'the identity': /^brokerIdentity$/,
  'the copy of the identity': /^brokerIdentity(\.bak|-temp)$/,
  'the snapshot of a derived state': /^config\/state\/.*\.snapshot$/,
  'the timer log': /^timerlog\/\d+$/,
  'an export for Java brokers':
    /^(timerwheel|config\/(timercheck|timermetrics|delayOffset\.json|consumerOrderInfo\.json)(\.bak)?)$/,
  'compacted records': /^compaction\/compactionLog\/.*\/\d+$/,
  'compacted units': /^compaction\/compactionCq\/.*\/\d+$/,
  'the checkpoint of compaction': /^compaction\/position-checkpoint(\.bak|\.sum)?$/,
  'a kept file': /^kept\/\d+-[\da-f]+$/,
  'the list of kept files': /^kept\.json$/,
  'the metadata journal': /^config\/tables-\d+\.journal(\.bak)?$/,
  'the metadata key': /^config\/metadata\.key$/,
  'the consumer offsets': /^config\/(lmqC|c)onsumerOffset\.json$/,
  'a table':
    /^config\/(topics|subscriptionGroup|topicQueueMapping|messageRequestMode|tieredStore|quotas|auth[A-Z]\w*)\.json$/,
  'the copy of a table': /^config\/[^/]*\.bak$/,
  'the seal of a table': /^config\/[^/]*\.sum$/,
} as const;
export type FileKind = keyof typeof FILE_KINDS;

export const DAMAGES = [
  'a flipped bit',
  'a zeroed block',
  'truncation',
  'deletion',
  'an older version',
  'a read error',
] as const;
export type Damage = (typeof DAMAGES)[number];

/** The error-level lines with which a broker reports damage. */
export const DAMAGE_LOGS =
  /corrupt|TIERED_LOCAL_CORRUPT|is damaged|kept file|unreadable|missing and must be restored|gap in consume queue|key index is being rebuilt|timer log does not have|derived state.*it does not exist|LMQ index is incomplete/;

/** The files of a store by kind. @throws Error if a kind is unknown, so that no new file escapes the tests */
export function filesByKind(files: Files): Map<FileKind, string[]> {
  const found = new Map<FileKind, string[]>();
  const kinds = Object.keys(FILE_KINDS) as FileKind[];
  const visit = (path: string): void => {
    if (files.stat(ROOT + path)?.kind === 'directory') {
      return files.list(ROOT + path).forEach((name) => visit(path === '' ? name : `${path}/${name}`));
    }
    const kind = kinds.find((one) => FILE_KINDS[one].test(path));
    if (kind === undefined) throw new Error(`unknown kind of file: ${path}`);
    found.getOrInsert(kind, []).push(ROOT + path);
  };
  visit('');
  return found;
}

/**
 * Damages a file durably and in place, so that open handles see it.
 * @param older an earlier content of the file; what was appended since is not chosen for damage
 * @returns the position of the damage, where it has one
 */
export function damageFile(
  machine: SimMachine,
  files: Files,
  path: string,
  how: Damage,
  older: Buffer | undefined,
  prng: Prng,
): number {
  const content = files.readAll(path);
  if (content === undefined) return 0;
  // Most files are created at their full size.
  const at = prng.int(Math.min(usedBytes(content), usedBytes(older ?? content)) || 1);
  if (how === 'a read error') {
    machine.disk.breakSector(path, at);
  } else if (how === 'deletion') {
    files.remove(path);
  } else {
    const file = files.open(path, 'write');
    const write = (bytes: Buffer, position: number): void => file.writeSync(bytes, 0, bytes.length, position);
    const block = at - (at % BLOCK_BYTES);
    if (how === 'a flipped bit') write(Buffer.of((content[at] ?? 0) ^ (1 << prng.int(8))), at);
    if (how === 'a zeroed block') write(Buffer.alloc(Math.min(BLOCK_BYTES, content.length - block)), block);
    if (how === 'truncation') file.truncateSync(at);
    if (how === 'an older version' && older !== undefined) {
      for (const bytes of [0, older.length]) file.truncateSync(bytes);
      write(older.subarray(0, usedBytes(older)), 0);
    }
    file.datasyncSync();
    file.close();
  }
  files.syncDir(path.slice(0, path.lastIndexOf('/')));
  return at;
}

function usedBytes(content: Buffer): number {
  const zeros = Buffer.alloc(4096);
  let end = content.length;
  while (end > zeros.length && content.subarray(end - zeros.length, end).equals(zeros)) end -= zeros.length;
  return content.subarray(0, end).findLastIndex((byte) => byte !== 0) + 1;
}
