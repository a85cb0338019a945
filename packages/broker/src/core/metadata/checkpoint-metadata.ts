import { lockStore, requireKnownFormat, wasLastUsedByJava, wasLastUsedByUs } from '@batonmq/broker-store/internals';
import { storePaths, type StoreConfig } from '@batonmq/config';
import type { Host } from '@batonmq/host';
import { BrokerError } from '../../errors';
import { requireStore } from '../storage/require-store';
import { checkpointOffline } from './offline-checkpoint';
import { acceptEdits, unseal } from './sealed-file';

type OfflineHost = Pick<Host, 'files' | 'checksums' | 'log'>;

type StorePlaces = Pick<
  StoreConfig,
  'storePathRootDir' | 'storePathCommitLog' | 'storePathEpochFile' | 'storePathBrokerIdentity'
>;

/**
 * Merges the metadata journal of a killed broker into RocketMQ's JSON files. Run it before a Java broker
 * opens the store. Does nothing after a clean stop.
 * @returns the names of the files written
 * @throws HostError FILE_LOCKED while a broker uses the store; BrokerError METADATA_UNREADABLE, STORE_NOT_FOUND
 */
export function checkpointMetadata(host: OfflineHost, config: StorePlaces): Promise<string[]> {
  return whileStopped(host, config, (directory) => checkpointOffline(host, directory));
}

/**
 * Accepts edits of a stopped broker's JSON files, which its next start would otherwise undo as damage.
 * @returns the names of the edited files
 * @throws HostError FILE_LOCKED while a broker uses the store; BrokerError METADATA_UNREADABLE, STORE_NOT_FOUND
 */
export function importMetadata(
  host: OfflineHost,
  config: StorePlaces & { readonly authConfigPath?: string | undefined },
): Promise<string[]> {
  return whileStopped(host, config, (directory) =>
    [...new Set([directory, config.authConfigPath ?? directory])].flatMap((one) => acceptEdits(host, one)),
  );
}

async function whileStopped(
  host: OfflineHost,
  config: StorePlaces,
  work: (directory: string) => string[],
): Promise<string[]> {
  const paths = storePaths(config);
  requireKnownFormat(host.files, paths.root);
  requireStore(host.files, paths);
  // A commit log that is configured separately is found even if `storePathRootDir` is wrong.
  if (host.files.stat(paths.config) === undefined) {
    throw new BrokerError('STORE_NOT_FOUND', `there is no metadata directory ${paths.config}`, {
      hint: 'check storePathRootDir',
    });
  }
  const wasOurs = wasLastUsedByUs(host.files, paths.root);
  const wasJavas = wasLastUsedByJava(host.files, paths.root);
  const lock = await lockStore(host.files, paths.lock);
  try {
    if (!wasOurs) unseal(host, paths.config, wasJavas);
    return work(paths.config);
  } finally {
    await lock.release();
  }
}
