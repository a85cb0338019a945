import { errorFields } from '@batonmq/host';
import { type Steps, TaskScheduler } from '@batonmq/host/internals';
import { SCHEDULE_TOPIC, takesQueueOffset, type RecordHeader } from '@batonmq/message';
import type { BatchUnit } from '../format/batch-unit';
import { messagesIn } from '../format/message-count';
import { isBlankUnit, isUnit, unitPhy, unitSize } from '../format/queue-unit';
import type { BatchQueue } from '../queue/batch-queue';
import { ConsumeQueue } from '../queue/consume-queue';
import type { ReadableQueue } from '../queue/readable-queue';
import { UnitView } from '../queue/unit-view';
import type { RecordReader } from '../read/record-reader';
import type { StoreComponents } from '../store/store-components';
import { RecordFinder } from './record-finder';

/** Work per event-loop tick. */
const STEP_UNITS = 1024;
const MAX_ABSENT_RANGES = 64;

/**
 * What a read does at a unit that does not lead to a valid record of its queue and offset.
 * - `retry`: the unit has been rebuilt
 * - `skip`: the log is intact and has no such message: it expired, or was given up
 * - `serve`: the unit is in order, but RocketMQ gave the record another queue offset (`shared-queue-offset`)
 * - `wait`: the record is damaged, or the unit is being rebuilt
 */
export type Verdict = 'retry' | 'skip' | 'serve' | 'wait';

interface Unit {
  readonly phy: number;
  readonly size: number;
}

type BatchFields = Readonly<Omit<BatchUnit, 'read'>>;

/** Queue offsets `[from, to)`, valid while the queue's files have had `removals` changes. */
interface AbsentRange {
  readonly from: number;
  readonly to: number;
  readonly removals: number;
}

/**
 * Decides what a read does when a queue's unit does not lead to the expected record.
 *
 * Either the record or the unit is damaged, and skipping the offset would lose a message in both cases. A damaged
 * record must wait for its repair. A damaged unit is rebuilt, by scanning the log between the nearest intact units on
 * either side. An offset is skipped only if that part of the log is intact and has no such message.
 */
export class UnitRepair {
  rebuiltCount = 0;
  private readonly finder: RecordFinder;
  private readonly view = new UnitView();
  private readonly tasks: TaskScheduler;
  private readonly running = new Set<ConsumeQueue | BatchQueue>();
  private readonly absent = new WeakMap<ConsumeQueue, AbsentRange[]>();

  /** @param mayWrite false while the store is not running or is being truncated */
  constructor(
    private readonly deps: StoreComponents,
    private readonly mayWrite: () => boolean,
  ) {
    this.finder = new RecordFinder(deps.commitLog, deps.checksums);
    this.tasks = new TaskScheduler(deps.host.timers);
  }

  /** @throws HostError */
  judge(queue: ReadableQueue, offset: number): Verdict {
    return this.deps.reads.blocking(() => this.judgeUnit(queue, offset));
  }

  private judgeUnit(queue: ReadableQueue, offset: number): Verdict {
    const { damage } = this.deps;
    const unit = this.unitAt(queue, offset);
    if (unit !== undefined && damage.checkAround(unit.phy) !== undefined) return 'wait';
    // The units of an LMQ have checksums of their own.
    if (!(queue instanceof ConsumeQueue) || this.isAbsent(queue, offset)) return 'skip';
    if (this.running.has(queue) || !this.mayWrite()) return 'wait';
    this.finder.cursor.reset();
    if (this.intactAt(queue, offset) !== undefined) return 'serve';
    if (!this.start(queue, this.rebuild(queue, offset))) return 'wait';
    return this.isAbsent(queue, offset) ? 'skip' : this.intactAt(queue, offset) === undefined ? 'wait' : 'retry';
  }

  /**
   * Like `judge`, for the unit with this index in a batch queue. A read finds a batch unit by searching for its queue
   * offset, so damage in the preceding unit can lead the read here too. Both units are therefore checked.
   * @throws HostError
   */
  judgeBatch(queue: BatchQueue, index: number): Verdict {
    return this.deps.reads.blocking(() => this.judgeBatchUnit(queue, index));
  }

  private judgeBatchUnit(queue: BatchQueue, index: number): Verdict {
    const { damage, commitLog } = this.deps;
    const phy = queue.unitAt(index)?.phy;
    if (phy !== undefined && damage.checkAround(phy) !== undefined) return 'wait';
    if (this.running.has(queue) || !this.mayWrite()) return 'wait';
    this.finder.cursor.reset();
    const isExpired = index === queue.firstIndex || (queue.unitAt(index - 1)?.phy ?? Infinity) < commitLog.min;
    const isIntact = (at: number): boolean => this.intactBatchAt(queue, at) !== undefined;
    if (isIntact(index) && (isExpired || isIntact(index - 1))) return 'serve';
    const { rebuiltCount } = this;
    if (!this.start(queue, this.rebuildBatches(queue, index))) return 'wait';
    if (this.rebuiltCount > rebuiltCount) return 'retry';
    return isIntact(index) ? 'serve' : damage.ranges.length === 0 ? 'skip' : 'wait';
  }

  /**
   * The tags code of the record that `reader` has found for a queue offset. Corrects the unit if it has another.
   * @throws HostError
   */
  tagsCodeOf(
    queue: ReadableQueue,
    offset: number,
    { bytes, header }: Pick<RecordReader, 'bytes' | 'header'>,
    inUnit: number,
  ): number {
    const { dispatcher, table } = this.deps;
    // In this topic the tags code is a delivery time. It depends on the configured delay levels, so a different value
    // is no sign of damage.
    if (queue.topic === SCHEDULE_TOPIC) return inUnit;
    const tagsCode = dispatcher.tagsCodeOf(bytes, header);
    if (tagsCode !== inUnit && queue instanceof ConsumeQueue && this.mayWrite()) {
      queue.rewrite(offset, header.physicalOffset, header.size, tagsCode);
      table.touch(queue);
      this.report(queue, offset, offset + 1, 1);
    }
    return tagsCode;
  }

  /** Repairs a unit whose tags code is in doubt, if its record shows that it is wrong. @throws NotCached; HostError */
  check(queue: ConsumeQueue, offset: number, inUnit: number): void {
    const { cursor, header } = this.finder;
    cursor.reset();
    if (this.intactAt(queue, offset) === undefined) this.judge(queue, offset);
    else this.tagsCodeOf(queue, offset, { bytes: cursor.buffer, header }, inUnit);
  }

  /** Runs the first step at once, and the others in the background. @returns whether there was only one */
  private start(queue: ConsumeQueue | BatchQueue, steps: Steps<void>): boolean {
    if (steps.next().done === true) return true;
    const { table, host } = this.deps;
    const { topic, queueId, series } = queue;
    const { removals } = series;
    const isWanted = (): boolean =>
      this.mayWrite() && series.removals === removals && table.bounds(topic, queueId) === queue;
    this.running.add(queue);
    void this.tasks
      .run(steps, isWanted)
      .catch((error: unknown) => host.log.error({ topic, queueId, ...errorFields(error) }, 'failed to rebuild units'))
      .finally(() => this.running.delete(queue));
    return false;
  }

  private report({ topic, queueId }: ConsumeQueue | BatchQueue, from: number, to: number, count: number): void {
    this.rebuiltCount += count;
    this.deps.host.log.error({ topic, queueId, from, to }, 'corrupt queue units were rebuilt from the log');
  }

  private isAbsent(queue: ConsumeQueue, offset: number): boolean {
    const covers = ({ from, to, removals }: AbsentRange): boolean =>
      removals === queue.series.removals && offset >= from && offset < to;
    return this.absent.get(queue)?.some(covers) === true;
  }

  private *rebuild(queue: ConsumeQueue, offset: number): Steps<void> {
    const { dispatcher, table, host } = this.deps;
    const { topic, queueId } = queue;
    const intactAt = (at: number): Unit | undefined => this.intactAt(queue, at);
    const [low, before] = yield* nearest(intactAt, offset, queue.minOffset - 1);
    const [high, after] = yield* nearest(intactAt, offset, queue.maxOffset);

    // If two records have the same queue offset, the later one wins. The earlier one belongs to a deleted topic of the
    // same name.
    const found = new Map<number, Unit & { readonly tagsCode: number }>();
    const isComplete = yield* this.scan(queue, before, after, (bytes, header) => {
      const { queueOffset, physicalOffset: phy, size } = header;
      if (queueOffset > low && queueOffset < high) {
        found.set(queueOffset, { phy, size, tagsCode: dispatcher.tagsCodeOf(bytes, header) });
      }
    });

    for (const [at, { phy, size, tagsCode }] of found) queue.rewrite(at, phy, size, tagsCode);
    if (found.size > 0) {
      table.touch(queue);
      this.report(queue, low + 1, high, found.size);
    } else if (isComplete) {
      const range = { from: low + 1, to: high, removals: queue.series.removals };
      this.absent.set(queue, [...(this.absent.get(queue) ?? []), range].slice(-MAX_ABSENT_RANGES));
      host.log.warn({ topic, queueId, from: low + 1, to: high }, 'the log has no messages for these queue offsets');
    }
  }

  /**
   * Rebuilds the units of a batch queue between two intact ones. Each record has exactly one unit, so the nth record of
   * the queue in that part of the log belongs to the nth unit.
   */
  private *rebuildBatches(queue: BatchQueue, index: number): Steps<void> {
    const intactAt = (at: number): Unit | undefined => this.intactBatchAt(queue, at);
    const [low, before] = yield* nearest(intactAt, Math.max(queue.firstIndex, index - 1), queue.firstIndex - 1);
    const [high, after] = yield* nearest(intactAt, index, queue.endIndex);
    const found: BatchFields[] = [];
    if (!(yield* this.scan(queue, before, after, (bytes, header) => found.push(this.batchUnitOf(bytes, header))))) {
      return;
    }
    // If the counts differ, a record was given up and only its unit remains. Matching by position would then assign
    // units to the wrong records.
    if (before !== undefined && found.length !== high - low - 1) return;
    const units = found.slice(-(high - low - 1));
    const wrong = [...units.entries()].filter(([at]) => intactAt(high - units.length + at) === undefined);
    for (const [at, unit] of wrong) queue.rewrite(high - units.length + at, unit);
    if (wrong.length > 0) this.report(queue, units[0]?.base ?? 0, (units.at(-1)?.base ?? 0) + 1, wrong.length);
  }

  /** Visits the queue's valid records between two units. @returns false if there is damage between them */
  private *scan(
    queue: ConsumeQueue | BatchQueue,
    before: Unit | undefined,
    after: Unit | undefined,
    visit: (bytes: Buffer, header: RecordHeader) => void,
  ): Steps<boolean> {
    const { finder } = this;
    const { commitLog: log, damage, dispatcher, table } = this.deps;
    const to = after?.phy ?? dispatcher.position;
    let isComplete = true;
    let at = Math.max(log.min, table.topic(queue.topic).ignoreBelow, (before?.phy ?? 0) + (before?.size ?? 0));
    while (at < to) {
      finder.cursor.reset();
      const end = finder.run(at, to, (bytes, header) => this.isOf(queue, bytes, header) && visit(bytes, header));
      isComplete &&= end > at;
      at = end > at ? end : (damage.checkRecord(at)?.to ?? log.series.startOf(at) + log.fileSize);
      if (at < to) yield;
    }
    return isComplete;
  }

  private batchUnitOf(bytes: Buffer, header: RecordHeader): BatchFields {
    const { physicalOffset: phy, size, storeTimestamp, queueOffset: base } = header;
    const tagsCode = this.deps.dispatcher.tagsCodeOf(bytes, header);
    return { phy, size, tagsCode, storeTimestamp, base, count: messagesIn(bytes, header) };
  }

  private intactBatchAt(queue: BatchQueue, index: number): Unit | undefined {
    const { finder } = this;
    const unit = queue.unitAt(index);
    if (unit === undefined || !this.deps.commitLog.hasFile(unit.phy) || finder.sizeAt(unit.phy) <= 0) return undefined;
    const { buffer } = finder.cursor;
    const expected = this.batchUnitOf(buffer, finder.header);
    const isEqual = (['size', 'tagsCode', 'base', 'count'] as const).every((key) => unit[key] === expected[key]);
    return isEqual && this.isOf(queue, buffer, finder.header) ? expected : undefined;
  }

  private unitAt(queue: ReadableQueue, offset: number): Unit | undefined {
    const { view } = this;
    if (offset < queue.minOffset || queue.view(offset, 1, view) !== 1) return undefined;
    if (!isUnit(view.units, view.at) || isBlankUnit(view.units, view.at)) return undefined;
    return { phy: unitPhy(view.units, view.at), size: unitSize(view.units, view.at) };
  }

  /**
   * Returns the unit at `offset` if it is intact. It must lead to a valid record of this queue, which normally has that
   * queue offset. RocketMQ can store another offset in the record (`shared-queue-offset`), so the unit is also accepted
   * if its record lies between the records of the neighbouring units.
   */
  private intactAt(queue: ConsumeQueue, offset: number): Unit | undefined {
    const { finder } = this;
    const unit = this.unitAt(queue, offset);
    if (unit === undefined || !this.deps.commitLog.hasFile(unit.phy)) return undefined;
    if (finder.sizeAt(unit.phy) !== unit.size || !this.isOf(queue, finder.cursor.buffer, finder.header)) {
      return undefined;
    }
    if (finder.header.queueOffset === offset) return unit;
    // A write to the wrong sector copies a run of units from elsewhere in the queue. The copies are in order among
    // themselves, so the test below would accept them. They are recognized because the original unit points to the same
    // record.
    if (this.unitAt(queue, finder.header.queueOffset)?.phy === unit.phy) return undefined;
    const before = offset === queue.minOffset ? -1 : this.unitAt(queue, offset - 1)?.phy;
    const after = offset === queue.maxOffset - 1 ? Infinity : this.unitAt(queue, offset + 1)?.phy;
    return before !== undefined && after !== undefined && before < unit.phy && unit.phy < after ? unit : undefined;
  }

  private isOf({ topic, queueId }: ConsumeQueue | BatchQueue, bytes: Buffer, header: RecordHeader): boolean {
    if (header.queueId !== queueId || !takesQueueOffset(header.sysFlag)) return false;
    return bytes.toString('utf8', header.topicStart, header.topicEnd) === topic;
  }
}

/** The first position after `from`, in the direction of `limit`, that has an intact unit; otherwise `limit`. */
function* nearest(intactAt: (at: number) => Unit | undefined, from: number, limit: number): Steps<[number, Unit?]> {
  const step = Math.sign(limit - from);
  for (let at = from + step; at !== limit; at += step) {
    const unit = intactAt(at);
    if (unit !== undefined) return [at, unit];
    if ((at - from) % STEP_UNITS === 0) yield;
  }
  return [limit];
}
