import { type Host } from '@batonmq/host';
import { patched } from './patch';
import { SealedFile } from './sealed-file';
import { TableJournal, type Journaled } from './table-journal';

type OfflineHost = Pick<Host, 'files' | 'checksums' | 'log'>;

/** Whether the file was rewritten after the journal, by a Java broker or for an import. */
export function isForeign(file: SealedFile, { fingerprints }: Journaled): boolean {
  return !fingerprints.has(file.verify()) && file.read() !== undefined;
}

/**
 * Merges a stopped broker's journal into RocketMQ's JSON files and deletes it. Entries that another program has written
 * since take precedence. The caller must hold the store lock.
 * @param known the files that the caller goes on to use, by name
 * @returns the names of the files written
 * @throws HostError; BrokerError METADATA_UNREADABLE
 */
export function checkpointOffline(
  host: OfflineHost,
  directory: string,
  known?: ReadonlyMap<string, SealedFile>,
): string[] {
  const journal = new TableJournal(host, directory);
  const journaled = [...journal.read()].filter(([, { changes }]) => Object.keys(changes).length > 0);
  for (const [name, one] of journaled) {
    const file = known?.get(name) ?? new SealedFile(host, `${directory}/${name}`);
    file.writeBlocking(patched(file.read(), one.changes, isForeign(file, one)));
  }
  journal.endBlocking();
  return journaled.map(([name]) => name);
}
