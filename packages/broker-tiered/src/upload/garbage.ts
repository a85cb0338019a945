import type { Segment } from '@batonmq/broker-store/internals';
import type { Bucket } from '../bucket';
import type { CatalogState } from '../catalog';
import {
  parseSegmentName,
  parseSnapshotNames,
  segmentsFolder,
  snapshotsFolder,
  type SnapshotName,
} from '../format/paths';
import type { UploadSession } from './upload-session';

const DELETES_IN_FLIGHT = 8;

/** A confirmed state of the catalog. */
export interface CatalogView {
  readonly state: CatalogState;
  readonly segments: readonly Segment[];
}

/**
 * The segment folders that no later catalog can refer to: expired ones, and abandoned uploads of a range that another
 * upload covers. This stays true if the view is out of date, so a deposed master cannot delete its successor's objects.
 * That a folder is not listed is never enough, since a damaged catalog lacks rows too: either an expiry was recorded,
 * or the upload that replaces it is in the bucket.
 * @param names the entries of the segments folder of `history`
 */
export function orphanedSegments(
  { state, segments }: CatalogView,
  history: string,
  names: readonly string[],
): string[] {
  const referenced = new Set(segments.map(({ folder }) => folder));
  const inheritedEnd = state.inherited.find((one) => one.history === history)?.end ?? 0;
  const expiredBelow = Math.min(state.expiredBelow ?? 0, segments[0]?.start ?? 0);
  const present = new Set(names.map((name) => segmentsFolder(history) + name));
  const replacements = segments.filter(({ folder }) => present.has(folder));
  const isOrphan = (folder: string): boolean => {
    const { start, epoch } = parseSegmentName(folder.slice(segmentsFolder(history).length));
    // The group that wrote an inherited history may still be running, and its later segments are not ours.
    if (history !== state.history) return start < Math.min(inheritedEnd, expiredBelow);
    return (
      epoch <= state.epoch &&
      (start < expiredBelow || replacements.some((one) => one.start <= start && start < one.end))
    );
  };
  return [...present].filter((folder) => !referenced.has(folder) && isOrphan(folder));
}

/**
 * The snapshots that no restore needs. It needs the newest, and the newest that is not ahead of the uploaded log; as
 * uploads continue, that will be the last snapshot of some later commit log file.
 * @param all oldest first
 */
export function obsoleteSnapshots(view: CatalogView, all: readonly SnapshotName[], fileSize: number): SnapshotName[] {
  const own = all.filter(({ epoch }) => epoch <= view.state.epoch);
  const base = own.findLastIndex(({ logEnd }) => logEnd <= (view.segments.at(-1)?.end ?? 0));
  const fileOf = (at: number): number => Math.ceil((own[at]?.logEnd ?? Infinity) / fileSize);
  return own.filter((_, at) => at < base || (at > base && fileOf(at) === fileOf(at + 1)));
}

/** Deletes what {@link orphanedSegments} and {@link obsoleteSnapshots} name. @returns the number of objects */
export async function collectGarbage(
  bucket: Bucket,
  session: UploadSession,
  view: CatalogView,
  fileSize: number,
): Promise<number> {
  const { history, inherited } = view.state;
  let count = 0;
  const remove = async (folder: string, names: readonly string[]): Promise<void> => {
    for (let at = 0; at < names.length; at += DELETES_IN_FLIGHT) {
      session.check();
      await Promise.all(names.slice(at, at + DELETES_IN_FLIGHT).map((name) => bucket.delete(folder + name)));
    }
    count += names.length;
  };
  for (const one of [history, ...inherited.map((former) => former.history)]) {
    for (const folder of orphanedSegments(view, one, await bucket.list(segmentsFolder(one)))) {
      await remove(folder, await bucket.list(folder));
    }
  }
  const snapshots = parseSnapshotNames(await bucket.list(snapshotsFolder(history)));
  const obsolete = obsoleteSnapshots(view, snapshots, fileSize).map(({ name }) => name);
  await remove(snapshotsFolder(history), obsolete);
  return count;
}
