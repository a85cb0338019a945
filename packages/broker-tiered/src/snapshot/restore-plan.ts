import { type Segment, chunkName } from '@batonmq/broker-store/internals';
import type { Bucket } from '../bucket';
import { TABLES, sortedSegments, type CatalogState } from '../catalog';
import { TieredError } from '../errors';
import { parseSnapshotNames, snapshotsFolder, type SnapshotName } from '../format/paths';
import type { GroupOffsets, Snapshot } from './snapshot';

export type LoadSnapshot = (path: string) => Promise<Snapshot>;

/** The newest snapshot of a history, and the segments that it lists. */
export interface RestorePoint {
  readonly history: string;
  readonly snapshots: readonly SnapshotName[];
  readonly snapshot: Snapshot;
  readonly state: CatalogState;
  /** Never empty. */
  readonly segments: readonly Segment[];
  readonly last: Segment;
}

export const timeText = (ms: number): string => new Date(ms).toISOString();

/** @throws TieredError, also unless exactly one history matches */
export async function findRestorePoint(bucket: Bucket, load: LoadSnapshot, wanted?: string): Promise<RestorePoint> {
  const histories = (await bucket.list('')).filter((name) => name.endsWith('/')).map((name) => name.slice(0, -1));

  const points: RestorePoint[] = [];
  for (const history of histories.filter((name) => name === (wanted ?? name))) {
    const snapshots = parseSnapshotNames(await bucket.list(snapshotsFolder(history)));
    const newest = snapshots.at(-1);
    if (newest === undefined) continue;

    const snapshot = await load(snapshotsFolder(history) + newest.name);
    const rowsOf = <T>(name: string): T[] =>
      snapshot.rows.flatMap(([table, , row]) => (table === name ? [row as T] : []));
    const segments = sortedSegments(rowsOf<Segment>(TABLES.segments));
    const [state] = rowsOf<CatalogState>(TABLES.state);
    const last = segments.at(-1);
    if (state !== undefined && last !== undefined) points.push({ history, snapshots, snapshot, state, segments, last });
  }

  const [point, other] = points;
  if (point === undefined) {
    throw new TieredError('TIERED_RESTORE', `the bucket has no uploaded segment in ${bucket.folder}${wanted ?? ''}`, {
      hint: 'check objectStoreBucket, brokerClusterName and brokerName',
    });
  }
  if (other === undefined) return point;

  const list = points.map(({ history, last }) => `${history} (up to offset ${last.end}, ${timeText(last.lastMs)})`);
  throw new TieredError('TIERED_RESTORE', `the bucket has several histories of this group: ${list.join(', ')}`, {
    hint: 'choose one with --history',
  });
}

/**
 * The consumer offsets to restore. The newest ones can depend on lost records, such as retry messages and pop
 * checkpoints, so each is lowered to its value in a snapshot that the restored log covers.
 */
export function restoredOffsets(newest: readonly GroupOffsets[], covered: readonly GroupOffsets[]): GroupOffsets[] {
  const earlier = new Map(covered.map(([topic, group, queues]) => [`${topic}@${group}`, new Map(queues)]));
  return newest.map(([topic, group, queues]) => {
    const before = earlier.get(`${topic}@${group}`);
    // Without an earlier offset, nothing is known to have been consumed.
    return [topic, group, queues.map(([queueId, offset]) => [queueId, Math.min(offset, before?.get(queueId) ?? 0)])];
  });
}

/** The segments of the local log: whole files without a gap, from the one that contains `neededFrom` if possible. */
export function localSegments(segments: readonly Segment[], neededFrom: number, fileSize: number): Segment[] {
  const from = Math.min(neededFrom, segments.at(-1)?.start ?? 0);
  const afterGap = segments.findLast(({ start }, at) => start !== segments[at - 1]?.end)?.start ?? 0;
  return segments.filter(({ start }) => start >= Math.max(afterGap, from - (from % fileSize)));
}

/** Describes what the catalog lists but the bucket lacks, and the gaps between segments. */
export async function missingObjects(bucket: Bucket, segments: readonly Segment[]): Promise<string[]> {
  const problems: string[] = [];
  for (const [at, { start, end, folder, chunks, index, firstMs, lastMs }] of segments.entries()) {
    const previous = segments[at - 1]?.end ?? start;
    if (previous < start) problems.push(`the log from offset ${previous} to ${start} was never uploaded`);
    const names = new Set(await bucket.list(folder));
    const expected = [index, ...Array.from({ length: chunks }, (_, chunk) => chunkName(chunk))];
    const missing = expected.filter((name) => !names.has(name));
    if (missing.length === 0) continue;
    const range = `offsets ${start} to ${end}, stored from ${timeText(firstMs)} to ${timeText(lastMs)}`;
    problems.push(`${bucket.folder}${folder} (${range}) lacks ${missing.join(', ')}`);
  }
  return problems;
}
