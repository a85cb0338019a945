import { resolve } from 'node:path';
import { storePaths, type StoreConfig } from '@batonmq/config';
import { refuseRootOnForeignStore } from '@batonmq/host/internals';

/**
 * Prints which store a command is about to use, because the path can depend on the user and the working directory.
 * @throws BatonError STORE_OF_ANOTHER_USER if root would spoil that store
 */
export function announceStore(config: StoreConfig): void {
  const paths = storePaths(config);
  process.stdout.write(`store: ${resolve(paths.root)}\n`);
  refuseRootOnForeignStore(paths.root, [paths.config, ...paths.commitLogs]);
}
