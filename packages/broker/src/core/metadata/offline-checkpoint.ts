import { type Host } from '@batonmq/host';
import { JsonFile } from './json-file';
import { fingerprintOf, type Fingerprint } from './journal-lines';
import { patched } from './patch';
import { TableJournal, type Journaled } from './table-journal';

type OfflineHost = Pick<Host, 'files' | 'checksums' | 'log'>;

/** The fingerprint of the file, or of its `.bak` if the file is missing. */
export function currentFingerprint({ files, checksums }: OfflineHost, path: string): Fingerprint {
  return fingerprintOf(files.readAll(path) ?? files.readAll(`${path}.bak`), checksums);
}

/** Whether a Java broker rewrote the file after the journal. A corrupt file does not count. */
export function isForeign(host: OfflineHost, path: string, { fingerprints }: Journaled): boolean {
  if (fingerprints.has(currentFingerprint(host, path))) return false;
  try {
    return host.files.stat(path) !== undefined && JSON.parse(host.files.readAll(path)?.toString('utf8') ?? '') !== null;
  } catch {
    return false;
  }
}

/**
 * Merges a stopped broker's journal into RocketMQ's JSON files and deletes it. Entries that another program has written
 * since take precedence. The caller must hold the store lock.
 * @returns the names of the files written
 * @throws HostError; BrokerError METADATA_UNREADABLE
 */
export function checkpointOffline(host: OfflineHost, directory: string): string[] {
  const journal = new TableJournal(host, directory);
  const journaled = [...journal.read()].filter(([, { changes }]) => Object.keys(changes).length > 0);
  for (const [name, one] of journaled) {
    const path = `${directory}/${name}`;
    const file = new JsonFile(host, path);
    const foreign = isForeign(host, path, one);
    file.write(patched(file.read(), one.changes, foreign));
  }
  journal.end();
  return journaled.map(([name]) => name);
}
