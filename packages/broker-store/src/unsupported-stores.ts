import type { Files, Logger } from '@batonmq/host';
import { StoreError } from './errors';

const ROCKSDB_FILE = /^(CURRENT|LOCK|IDENTITY|MANIFEST-.*|OPTIONS-.*|.*\.sst)$/;
/** Directories of unsupported features that are logged and ignored. */
const IGNORED = ['kvStore', 'rocksdbstore'];

/**
 * Rejects a directory with data in an unsupported format, since starting would silently hide that data.
 * @throws StoreError STORE_UNSUPPORTED with the offending path
 */
export function rejectUnsupportedStores(files: Files, root: string, log: Logger): void {
  const rocks = files
    .list(`${root}/consumequeue`)
    .find((name) => ROCKSDB_FILE.test(name) && isFile(files, `${root}/consumequeue/${name}`));
  if (rocks !== undefined) {
    reject(`${root}/consumequeue/${rocks}`, 'consume queues in RocksDB (storeType=defaultRocksDB)');
  }
  for (const name of ['rdb', 'topics', 'subscriptionGroups', 'consumerOffsets']) {
    if (isDirectory(files, `${root}/config/${name}`)) reject(`${root}/config/${name}`, 'configuration in RocksDB');
  }
  const dLedgerDirectory = files.list(root).find((name) => name.startsWith('dledger-'));
  if (dLedgerDirectory !== undefined) reject(`${root}/${dLedgerDirectory}`, 'a DLedger log');
  for (const name of IGNORED) {
    if (files.stat(`${root}/${name}`) !== undefined) {
      log.warn({ path: `${root}/${name}` }, 'ignoring directory of an unsupported feature');
    }
  }
}

function reject(path: string, what: string): never {
  throw new StoreError('STORE_UNSUPPORTED', `${path}: ${what} cannot be read by this store`, {
    hint: 'move the directory away, or start with the broker that wrote it',
  });
}

function isFile(files: Files, path: string): boolean {
  return files.stat(path)?.kind === 'file';
}

function isDirectory(files: Files, path: string): boolean {
  return files.stat(path)?.kind === 'directory';
}
