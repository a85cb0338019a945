import type { StoreProblem } from '@batonmq/broker-store';
import { brokerConfig, readOptions, remotingServerConfig, type Options } from '@batonmq/config';
import type { Host } from '@batonmq/host';
import type { BrokerSettings } from './core/settings';
import { checkpointMetadata, importMetadata } from './core/metadata/checkpoint-metadata';
import { verifyStore } from './core/storage/verify-store';

/**
 * Maintenance of the files of a broker that is not running. Each method holds the store's lock, and fails with
 * HostError FILE_LOCKED while a broker uses the store, with BrokerError STORE_NOT_FOUND if there is none, or with
 * StoreError FORMAT_UNKNOWN if a later release has written a newer format to it.
 * @example
 * const problems = await new StoppedStore(nodeHost(), { storePathRootDir: 'store' }).verify();
 */
export class StoppedStore {
  private readonly config: BrokerSettings;

  /**
   * @param config the keys of the broker, of which the paths and file sizes matter
   * @throws ConfigError for an unknown key or an invalid value
   */
  constructor(
    private readonly host: Pick<Host, 'files' | 'checksums' | 'log' | 'machine'>,
    config: Options<BrokerSettings>,
  ) {
    this.config = readOptions(
      [brokerConfig, remotingServerConfig],
      config,
      'the options of StoppedStore',
      host.machine,
    );
  }

  /**
   * Checks every record, queue unit and metadata file. Changes nothing.
   * @param onProgress called after each commit log file, with the numbers of checked and of all files
   * @returns the problems; at most one per file or queue
   * @throws StoreError STORE_CORRUPT if there is no commit log
   */
  verify(onProgress: (done: number, total: number) => void = () => {}): Promise<StoreProblem[]> {
    return verifyStore(this.host, this.config, onProgress);
  }

  /**
   * Merges the metadata journal of a killed broker into RocketMQ's JSON files, so that a Java broker can open the
   * store.
   * @returns the names of the files written; none after a clean stop
   * @throws BrokerError METADATA_UNREADABLE
   */
  checkpointMetadata(): Promise<string[]> {
    return checkpointMetadata(this.host, this.config);
  }

  /**
   * Accepts edits of the JSON files, which the next start would otherwise undo as damage.
   * @returns the names of the edited files
   * @throws BrokerError METADATA_UNREADABLE
   */
  importMetadata(): Promise<string[]> {
    return importMetadata(this.host, this.config);
  }
}
