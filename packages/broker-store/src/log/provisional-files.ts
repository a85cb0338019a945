import type { Files } from '@batonmq/host';
import { PROVISIONAL, startOffsetOf } from '../format/file-name';

/**
 * Call before the log is loaded. Gives the provisional files of a new log (see `CommitLog.createFile`) their names. If
 * a power loss has taken the first file, nothing in them was ever synced, and they are deleted.
 * @throws HostError
 */
export function adoptProvisionalFiles(files: Files, directories: readonly string[]): void {
  const entries = directories.flatMap((directory) => files.list(directory).map((name) => ({ directory, name })));
  const provisional = entries.filter(({ name }) => name.endsWith(PROVISIONAL));
  if (provisional.length === 0) return;
  const named = entries.filter(({ name }) => startOffsetOf(name) !== undefined);
  // After a process crash, the entry of the first file may still not be durable.
  for (const directory of new Set(named.map((one) => one.directory))) files.syncDir(directory);
  for (const { directory, name } of provisional) {
    const final = name.slice(0, -PROVISIONAL.length);
    if (startOffsetOf(final) === undefined) continue;
    if (named.length === 0 || named.some((one) => one.name === final)) files.remove(`${directory}/${name}`);
    else files.rename(`${directory}/${name}`, `${directory}/${final}`);
  }
  for (const directory of new Set(provisional.map((one) => one.directory))) files.syncDir(directory);
}
