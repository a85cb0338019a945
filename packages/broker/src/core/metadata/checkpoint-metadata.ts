import { storePaths, type StoreConfig } from '@batonmq/config';
import type { Host } from '@batonmq/host';
import { checkpointOffline } from './offline-checkpoint';

type StorePlaces = Pick<
  StoreConfig,
  'storePathRootDir' | 'storePathCommitLog' | 'storePathEpochFile' | 'storePathBrokerIdentity'
>;

/**
 * Merges the metadata journal of a killed broker into RocketMQ's JSON files. Run it before a Java broker
 * opens the store. Does nothing after a clean stop.
 * @returns the names of the files written
 * @throws HostError FILE_LOCKED while a broker uses the store; BrokerError METADATA_UNREADABLE
 */
export async function checkpointMetadata(
  host: Pick<Host, 'files' | 'checksums' | 'log'>,
  config: StorePlaces,
): Promise<string[]> {
  const paths = storePaths(config);
  if (host.files.stat(paths.config) === undefined) return [];
  const lock = await host.files.lock(paths.lock);
  try {
    return checkpointOffline(host, paths.config);
  } finally {
    await lock.release();
  }
}
