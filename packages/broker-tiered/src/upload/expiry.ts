import type { MetadataChange } from '@batonmq/broker';
import { type SegmentQueue, type Segment, queueName, runPageOf, type Run } from '@batonmq/broker-store/internals';
import type { SegmentReader } from '@batonmq/broker/internals';
import type { Catalog, RemoteQueues } from '../catalog';
import type { UploadSession } from './upload-session';

const QUEUES_PER_STEP = 1000;

interface ExpiryDeps {
  readonly catalog: Catalog;
  readonly reader: SegmentReader;
  readonly session: UploadSession;
}

/**
 * The oldest segments, as far as they have expired. Those that the local log still has are kept, because pending timers
 * or transactions may need them after a restore. So is the newest file, which shows where the log continues. A restore
 * writes whole files, so a file's segments expire together.
 */
export function expiredSegments(
  segments: readonly Segment[],
  limits: { readonly storedBeforeMs: number; readonly localStart: number; readonly fileSize: number },
): Segment[] {
  const { storedBeforeMs, localStart, fileSize } = limits;
  const kept = segments.find(({ end, lastMs }) => lastMs >= storedBeforeMs || end > localStart) ?? segments.at(-1);
  const keptFrom = kept === undefined ? 0 : kept.start - (kept.start % fileSize);
  return segments.filter(({ end }) => end <= keptFrom);
}

/**
 * Finds where each queue begins after the expired segments.
 * @returns the catalog changes, for `UploadSession.commitInParts`, and the offset below which each queue loses messages
 * @throws TieredError
 */
export async function planExpiry(
  deps: ExpiryDeps,
  expired: readonly Segment[],
): Promise<{ changes: Iterable<MetadataChange>; lostBelow: (topic: string, queueId: number) => number }> {
  const { catalog, session } = deps;
  const keptFrom = expired.at(-1)?.end ?? 0;

  const topics = new Set<string>();
  const continued = new Set<string>();
  let seen = 0;
  for (const [topic, queues] of catalog.queueTable.confirmed) {
    for (const [queueId, { firstRun, lastRun }] of Object.entries(queues)) {
      if (++seen % QUEUES_PER_STEP === 0) await session.pause();
      if (firstRun >= keptFrom) continue;
      topics.add(topic);
      if (lastRun >= keptFrom) continued.add(queueName(topic, Number(queueId)));
    }
  }

  const runs = await firstRuns(deps, continued, keptFrom);
  const keptOf = (topic: string, queues: RemoteQueues): RemoteQueues => {
    const kept: Record<string, SegmentQueue> = {};
    for (const [queueId, queue] of Object.entries(queues)) {
      const run = runs.get(queueName(topic, Number(queueId)));
      if (queue.firstRun >= keptFrom) {
        kept[queueId] = queue;
      } else if (run !== undefined) {
        kept[queueId] = { ...queue, minOffset: run.queueOffset, earliestMs: run.firstMs, firstRun: run.logOffset };
      }
    }
    return kept;
  };

  // The queues stop referring to a segment before it is removed.
  function* changes(): Generator<MetadataChange> {
    for (const topic of topics) yield catalog.changeQueues(topic, (queues) => keptOf(topic, queues));
    for (const { start } of expired) yield catalog.segmentTable.change(String(start), undefined);
    yield catalog.stateTable.change('', { ...catalog.state, expiredBelow: keptFrom });
  }

  const lostBelow = (topic: string, queueId: number): number => {
    const queue = catalog.queue(topic, queueId);
    if (queue === undefined || queue.firstRun >= keptFrom) return 0;
    return runs.get(queueName(topic, queueId))?.queueOffset ?? queue.endOffset;
  };
  return { changes: changes(), lostBelow };
}

/**
 * The first run of each queue from a segment on. Uploads wait for this, so it reads no page twice.
 * @param wanted queue names; those that are found are removed
 */
async function firstRuns({ catalog, reader, session }: ExpiryDeps, wanted: Set<string>, from: number) {
  const found = new Map<string, Run>();
  for (const segment of catalog.between(from, Infinity)) {
    if (wanted.size === 0) break;
    const header = await reader.header(segment);
    const extents =
      wanted.size > QUEUES_PER_STEP
        ? header.runPages
        : [...wanted].map((name) => runPageOf(segment.folder + segment.index, header, name));
    for (const extent of new Set(extents)) {
      for (const [name, [run]] of await reader.runPage(segment, extent)) {
        if (wanted.delete(name)) found.set(name, run as Run);
      }
      await session.pause();
    }
  }
  return found;
}
