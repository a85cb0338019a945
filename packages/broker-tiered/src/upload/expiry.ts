import type { MetadataChange } from '@batonmq/broker';
import type { Catalog, RemoteQueue, RemoteSegment } from '../catalog';
import type { RunFinder } from '../read/run-finder';

/**
 * The oldest segments, as far as they have expired. Those that the local log still has are kept, because pending timers
 * or transactions may need them after a restore. So is the newest file, which shows where the log continues. A restore
 * writes whole files, so a file's segments expire together.
 */
export function expiredSegments(
  segments: readonly RemoteSegment[],
  limits: { readonly storedBeforeMs: number; readonly localStart: number; readonly fileSize: number },
): RemoteSegment[] {
  const { storedBeforeMs, localStart, fileSize } = limits;
  const kept = segments.find(({ end, lastMs }) => lastMs >= storedBeforeMs || end > localStart) ?? segments.at(-1);
  const keptFrom = kept === undefined ? 0 : kept.start - (kept.start % fileSize);
  return segments.filter(({ end }) => end <= keptFrom);
}

/**
 * Finds where each queue begins after the expired segments.
 * @returns a function that computes the catalog changes; call it in the tick of the commit
 * @throws TieredError
 */
export async function planExpiry(
  catalog: Catalog,
  finder: RunFinder,
  expired: readonly RemoteSegment[],
): Promise<() => MetadataChange[]> {
  const keptFrom = expired.at(-1)?.end ?? 0;
  const updates = new Map<string, Record<string, RemoteQueue>>();
  for (const [topic, queues] of [...catalog.queueTable.confirmed]) {
    if (Object.values(queues).every(({ firstRun }) => firstRun >= keptFrom)) continue;
    const kept: Record<string, RemoteQueue> = {};
    for (const [queueId, queue] of Object.entries(queues)) {
      if (queue.firstRun >= keptFrom) kept[queueId] = queue;
      else {
        const [run] =
          (await finder.find(topic, Number(queueId), { ...queue, firstRun: keptFrom }, () => true))?.runs ?? [];
        if (run !== undefined)
          kept[queueId] = { ...queue, minOffset: run.queueOffset, earliestMs: run.firstMs, firstRun: run.logOffset };
      }
    }
    updates.set(topic, kept);
  }
  // A long list is split into several records, so the queues stop referring to a segment before it is removed.
  return () => [
    ...[...updates].map(([topic, kept]) => catalog.changeQueues(topic, () => kept)),
    ...expired.map(({ start }) => catalog.segmentTable.change(String(start), undefined)),
    catalog.stateTable.change('', { ...catalog.state, expiredBelow: keptFrom }),
  ];
}
