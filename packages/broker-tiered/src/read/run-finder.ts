import type { Catalog, RemoteQueue, RemoteSegment } from '../catalog';
import { firstIndex } from '../first-index';
import { queueName, type Run } from '../format/segment-index';
import type { SegmentReader } from './segment-reader';

/** The runs of one queue in one segment; never empty. */
export interface SegmentRuns {
  readonly segment: RemoteSegment;
  readonly runs: readonly Run[];
}

/** Searches the indexes of a queue's segments. */
export class RunFinder {
  constructor(
    private readonly catalog: Catalog,
    private readonly reader: SegmentReader,
  ) {}

  /**
   * Finds the first segment with a run that satisfies a condition. It tries the first candidate, which suits sequential
   * reads, and then bisects. A segment without messages of the queue gives no direction, so the next one is tried.
   * @param isReached must also hold for all later runs
   * @throws TieredError
   */
  async find(
    topic: string,
    queueId: number,
    { firstRun, lastRun }: Pick<RemoteQueue, 'firstRun' | 'lastRun'>,
    isReached: (run: Run) => boolean,
    mayContain: (segment: RemoteSegment) => boolean = () => true,
  ): Promise<SegmentRuns | undefined> {
    const segments = firstRun > lastRun ? [] : this.catalog.between(firstRun, lastRun).filter(mayContain);
    const name = queueName(topic, queueId);
    let found: SegmentRuns | undefined;
    for (let [low, high] = [0, segments.length]; low < high;) {
      const middle = low === 0 && found === undefined ? 0 : (low + high) >> 1;
      let [at, runs]: [number, readonly Run[]] = [middle - 1, []];
      while (runs.length === 0 && ++at < high) {
        const all = await this.reader.runs(segments[at] as RemoteSegment, name);
        const from = firstIndex(all.length, (index) => (all[index] as Run).logOffset >= firstRun);
        runs = from === 0 ? all : all.slice(from);
      }
      if (at < high && !isReached(runs.at(-1) as Run)) low = at + 1;
      else {
        if (at < high) found = { segment: segments[at] as RemoteSegment, runs };
        high = middle;
      }
    }
    return found;
  }
}
