import type { StorePaths } from '@batonmq/config';
import type { Files } from '@batonmq/host';
import { BrokerError } from '../../errors';

/** @throws BrokerError STORE_NOT_FOUND unless a broker has left metadata or a commit log at these paths */
export function requireStore(files: Files, paths: StorePaths): void {
  if ([paths.config, ...paths.commitLogs].some((path) => files.stat(path) !== undefined)) return;
  throw new BrokerError('STORE_NOT_FOUND', `there is no store in ${paths.root}`, {
    hint: "set storePathRootDir to an absolute path, or run as the broker's user and in its working directory",
  });
}
