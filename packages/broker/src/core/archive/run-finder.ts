import { firstIndex } from '@batonmq/host/internals';
import { type Segment, endOf, queueName, type Run, type Trail } from '@batonmq/broker-store/internals';
import type { SegmentReader } from './segment-reader';
import type { ListedQueue, SegmentCatalog } from './segment-source';

/** The runs of one queue in one segment; never empty. */
export interface SegmentRuns {
  readonly segment: Segment;
  readonly runs: readonly Run[];
}

/** Searches the indexes of a queue's segments. */
export class RunFinder {
  constructor(
    private readonly catalog: SegmentCatalog,
    private readonly reader: SegmentReader,
  ) {}

  /**
   * Finds the first segment with a run that satisfies a condition. It tries the likely one, which suits sequential
   * reads, and then bisects along the queue's trails. Without those it must pass over every segment that has nothing of
   * the queue.
   * @param queue no run that ends by its `minOffset` satisfies the condition
   * @param isReached must also hold for all later runs
   */
  async find(
    topic: string,
    queueId: number,
    { minOffset, firstRun, lastRun, trail, segments: listed }: ListedQueue,
    isReached: (run: Run) => boolean,
    isLikely: (segment: Segment) => boolean = () => true,
  ): Promise<SegmentRuns | undefined> {
    const spanned = (): readonly Segment[] => (firstRun > lastRun ? [] : this.catalog.between(firstRun, lastRun));
    const segments = listed?.filter(({ end }) => end > firstRun) ?? spanned();
    const indexesOf = (one?: Trail): number[] =>
      one?.slice(1).map((number) => number - (segments[0]?.number ?? 0)) ?? [];
    const runsIn = (index: number) => this.runsFrom(firstRun, segments[index] as Segment, queueName(topic, queueId));

    let low = 0;
    let high = segments.length;
    let passedOffset = minOffset;
    let hints = [0, ...indexesOf(trail)];
    let hint: number | undefined = Math.max(0, segments.findIndex(isLikely));
    let found: SegmentRuns | undefined;

    while (low < high) {
      const middle: number = hint ?? (low + high) >> 1;
      let at = middle;
      let runs = await runsIn(middle);
      while (runs.length === 0 && hint === undefined && ++at < high) runs = await runsIn(at);

      const last = runs.at(-1);
      if (last === undefined) {
        high = hint === undefined ? middle : high;
      } else if (isReached(last)) {
        high = middle;
        found = { segment: segments[at] as Segment, runs };
      } else {
        low = at + 1;
        passedOffset = Math.max(passedOffset, endOf(last));
      }

      const first = found?.runs[0];
      if (first !== undefined && (first.queueOffset <= passedOffset || !isReached(first))) break;
      hints = [...hints, ...indexesOf(runs[0]?.trail)].filter((one) => one >= low && one < high && one !== middle);
      // The oldest divides the others' segments about evenly.
      hint = hints.length > 0 ? Math.min(...hints) : undefined;
    }

    return found;
  }

  private async runsFrom(logOffset: number, segment: Segment, name: string): Promise<readonly Run[]> {
    const all = await this.reader.runs(segment, name);
    const from = firstIndex(all.length, (index) => (all[index] as Run).logOffset >= logOffset);
    return from === 0 ? all : all.slice(from);
  }
}
