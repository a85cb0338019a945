import type { Files } from '@batonmq/host';

/**
 * A slave that starts over moves what may be the only copy to `<directory>/discarded/<time in ms>/`. The backup is
 * inside the directory that it comes from, because that may be a volume of its own.
 */
export const DISCARDED = 'discarded';

/**
 * The next entry to delete from the backups in `directory`, oldest first; undefined if none is due.
 * @param isDue is given the wall clock time at which the oldest backup was made
 * @throws HostError
 */
export function nextDiscarded(files: Files, directory: string, isDue: (madeMs: number) => boolean): string | undefined {
  const parent = `${directory}/${DISCARDED}`;
  const backup = files.list(parent).find((name) => /^\d+$/.test(name));
  if (backup === undefined || !isDue(Number(backup))) return undefined;
  return [parent, backup, ...files.list(`${parent}/${backup}`).slice(0, 1)].join('/');
}
