import { keptDirectoryOf, requireKnownFormat, reservedHoursOf } from '@batonmq/broker-store/internals';
import { storePaths } from '@batonmq/config';
import { HostError, codeOf, textOf } from '@batonmq/host';
import { parentDirectory } from '@batonmq/host/internals';
import { BrokerError } from '../../errors';
import { LOST_TABLES_HINT, hasLostTables } from '../metadata/lost-tables';
import { unseal } from '../metadata/sealed-file';
import { checkPorts } from '../network/check-ports';
import type { WithDerivedState } from '../steps/derived-state';
import { discardLogIfDue } from './discard-log';

/** A slave's commit log, none of which its master still has (docs/internals/replication.md, "Retention"). */
export interface ExpiredLog {
  /** The offset from which that log had pending work. */
  readonly heldFrom: number;
}

/**
 * Loads the tables and starts the store, which rejects writes until this broker is master. Everything that can refuse
 * the start is checked first, so that a refused store still works with the broker and the settings that it had.
 *
 * @param expiredLog is discarded first
 * @throws StoreError; HaError HA_IDENTITY_MISMATCH; BrokerError BAD_CONFIG, METADATA_UNREADABLE; HostError
 */
export async function openStore(core: WithDerivedState, expiredLog: ExpiredLog | undefined): Promise<void> {
  const { host, config, store, metadata } = core;
  await claimDirectory(core);
  checkEpochFilePath(core);
  checkTables(core);
  for (const check of core.startChecks) await check();
  await checkPorts(host, config);

  await discardLogIfDue(host, storePaths(config), {
    isExpired: expiredLog !== undefined,
    heldFrom: expiredLog?.heldFrom ?? 0,
    reservedHours: reservedHoursOf(config),
    keptDirectory: keptDirectoryOf(store.options),
    wasJavas: store.wasJavas,
  });
  store.validate();

  // Topics come before the log, because its recovery needs their queue types.
  openTables(core);
  metadata.load();
  core.topics.load();
  await recoverLog(core);

  core.replication?.loadEpochs();
  core.groups.load();
  core.offsets.load();
  core.slaveCommits.load();
  core.tables.start();

  store.fence(true);
  await store.start();
  if (store.wasJavas || metadata.isForeign) await core.state.importFiles();
}

/**
 * Locks the store as `openStore` does, and finds the size of its log files for a broker whose keys do not set it.
 * @throws StoreError; HaError HA_IDENTITY_MISMATCH; HostError
 */
export async function findLogFileSize(core: WithDerivedState): Promise<number> {
  await claimDirectory(core);
  return core.store.fittingLogFileSize();
}

/** Locks the store's directory, if it belongs to this broker and this release can read it. */
async function claimDirectory({ host, config, store, replication }: WithDerivedState): Promise<void> {
  // The format comes first, because a later release may keep its identity in another way.
  requireKnownFormat(host.files, storePaths(config).root);
  try {
    replication?.checkIdentity();
  } catch (error) {
    if (codeOf(error) === 'HA_IDENTITY_MISMATCH') await replication?.reportForeignStore();
    throw error;
  }
  await store.takeLock();
}

function checkEpochFilePath({ host, config, replication }: WithDerivedState): void {
  const path = storePaths(config).epochFile;
  if (replication !== undefined && host.files.stat(path)?.kind === 'directory') {
    throw new BrokerError('BAD_CONFIG', `expected storePathEpochFile to name a file, found the directory ${path}`, {
      hint: `set storePathEpochFile=${path}/epochFileCheckpoint`,
    });
  }
  try {
    if (replication !== undefined) host.files.checkWritable?.(parentDirectory(path));
  } catch (cause) {
    throw new HostError('FILE_IO', `cannot save the epochs in ${path}: ${textOf(cause)}`, {
      hint: 'correct storePathEpochFile, or the permissions of its directory',
      cause,
    });
  }
  if ((config.storePathEpochFile ?? path) !== path) {
    host.log.warn({ path }, 'storePathEpochFile names a directory of the store; using the default');
  }
}

function checkTables({ host, config, store, tables, metadata, lostOffsets }: WithDerivedState): void {
  const paths = storePaths(config);
  // A classic slave can receive records before it has any table.
  const mayLead = config.enableControllerMode || config.brokerRole !== 'SLAVE';
  if (mayLead && store.wasOurs && hasLostTables(host.files, paths)) {
    throw new BrokerError('METADATA_UNREADABLE', `${paths.config} has no topics.json, but the store has had topics`, {
      hint: LOST_TABLES_HINT,
    });
  }
  tables.check(store, (name) => lostOffsets.isLostFile(name));
  metadata.keyFile.file.check(store);
}

function openTables({ host, config, store, tables, lostOffsets }: WithDerivedState): void {
  if (!store.wasOurs) {
    for (const directory of [tables.directory, storePaths(config).compaction]) unseal(host, directory, store.wasJavas);
  }
  lostOffsets.detect();
  tables.open();
}

async function recoverLog({ host, config, store, metadata, topics }: WithDerivedState): Promise<void> {
  // Only controller mode has epochs.
  store.inheritance.wasClassic = host.files.stat(storePaths(config).epochFile) === undefined;
  const deletions = topics.tombstones.table.confirmed;
  await store.load(deletions);
  metadata.limitTo(store.log.maxOffset());

  // A crash may have left the queue files of deleted topics.
  for (const [topic, logOffset] of deletions) {
    if (logOffset > store.log.minOffset()) store.forgetTopic(topic, logOffset);
  }
}
