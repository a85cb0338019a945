import { type Steps, TaskScheduler, textOf } from '@batonmq/host';
import { FOUND, type RecordHeader, takesQueueOffset } from '@batonmq/message';
import { isBlankUnit, isUnit, unitPhy, unitSize } from '../format/queue-unit';
import { ConsumeQueue } from '../queue/consume-queue';
import type { ReadableQueue } from '../queue/readable-queue';
import { UnitView } from '../queue/unit-view';
import type { StoreComponents } from '../store/store-components';
import { RecordFinder } from './record-finder';

/** Work per event-loop tick. */
const STEP_BYTES = 4 << 20;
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

/** Queue offsets `[from, to)`, valid while the queue's files have had `removals` changes. */
interface AbsentRange {
  readonly from: number;
  readonly to: number;
  readonly removals: number;
}

/** Tells a damaged unit from a damaged record, and rebuilds units from the log between their intact neighbours. */
export class UnitRepair {
  rebuiltCount = 0;
  private readonly finder: RecordFinder;
  private readonly view = new UnitView();
  private readonly tasks: TaskScheduler;
  private readonly running = new Set<ConsumeQueue>();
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
    const { damage, table, host } = this.deps;
    const unit = this.unitAt(queue, offset);
    if (unit !== undefined && damage.checkAround(unit.phy) !== undefined) return 'wait';
    // The units of an LMQ have checksums of their own.
    if (!(queue instanceof ConsumeQueue) || this.isAbsent(queue, offset)) return 'skip';
    if (this.running.has(queue) || !this.mayWrite()) return 'wait';
    this.finder.cursor.reset();
    if (this.intactAt(queue, offset) !== undefined) return 'serve';
    const steps = this.rebuild(queue, offset);
    if (steps.next().done === true)
      return this.isAbsent(queue, offset) ? 'skip' : this.intactAt(queue, offset) === undefined ? 'wait' : 'retry';
    const { topic, queueId, series } = queue;
    const { removals } = series;
    const isWanted = (): boolean =>
      this.mayWrite() && series.removals === removals && table.find(topic, queueId) === queue;
    this.running.add(queue);
    void this.tasks
      .run(steps, isWanted)
      .catch((error: unknown) => host.log.error({ topic, queueId, error: textOf(error) }, 'failed to rebuild units'))
      .finally(() => this.running.delete(queue));
    return 'wait';
  }

  private isAbsent(queue: ConsumeQueue, offset: number): boolean {
    const covers = ({ from, to, removals }: AbsentRange): boolean =>
      removals === queue.series.removals && offset >= from && offset < to;
    return this.absent.get(queue)?.some(covers) === true;
  }

  private *rebuild(queue: ConsumeQueue, offset: number): Steps<void> {
    const { commitLog, dispatcher, table, host } = this.deps;
    const { topic, queueId } = queue;
    const [low, before] = yield* this.nearestIntact(queue, offset, -1);
    const [high, after] = yield* this.nearestIntact(queue, offset, 1);
    const from = Math.max(commitLog.min, table.topic(topic).ignoreBelow, (before?.phy ?? 0) + (before?.size ?? 0));
    // A later record replaces an earlier one, which belongs to a deleted topic of the same name.
    const found = new Map<number, Unit & { readonly tagsCode: number }>();
    const isComplete = yield* this.scan(from, after?.phy ?? dispatcher.position, (bytes, header) => {
      const { queueOffset, physicalOffset: phy, size } = header;
      if (queueOffset > low && queueOffset < high && this.isOf(queue, bytes, header))
        found.set(queueOffset, { phy, size, tagsCode: dispatcher.tagsCodeOf(bytes, header) });
    });
    for (const [at, { phy, size, tagsCode }] of found) queue.rewrite(at, phy, size, tagsCode);
    if (found.size > 0) {
      table.touch(queue);
      this.rebuiltCount += found.size;
      host.log.error({ topic, queueId, from: low + 1, to: high }, 'corrupt queue units were rebuilt from the log');
    } else if (isComplete) {
      const range = { from: low + 1, to: high, removals: queue.series.removals };
      this.absent.set(queue, [...(this.absent.get(queue) ?? []), range].slice(-MAX_ABSENT_RANGES));
      host.log.warn({ topic, queueId, from: low + 1, to: high }, 'the log has no messages for these queue offsets');
    }
  }

  /** The nearest offset in one direction with an intact unit, or else the first one outside the queue. */
  private *nearestIntact(queue: ConsumeQueue, offset: number, step: 1 | -1): Steps<[offset: number, unit?: Unit]> {
    let at = offset + step;
    for (; at >= queue.minOffset && at < queue.maxOffset; at += step) {
      const unit = this.intactAt(queue, at);
      if (unit !== undefined) return [at, unit];
      if ((at - offset) % STEP_UNITS === 0) yield;
    }
    return [at];
  }

  /** Visits the valid records. @returns false if there is damage between them */
  private *scan(from: number, to: number, visit: (bytes: Buffer, header: RecordHeader) => void): Steps<boolean> {
    const { finder } = this;
    const { commitLog: log, damage } = this.deps;
    let isComplete = true;
    for (let at = from, pause = from + STEP_BYTES; at < to;) {
      const size = finder.sizeAt(at);
      if (size > 0) visit(finder.cursor.buffer, finder.header);
      else if (size !== FOUND.blank) isComplete = false;
      at = size > 0 ? at + size : (damage.checkRecord(at)?.to ?? log.series.startOf(at) + log.fileSize);
      if (at < pause) continue;
      pause = at + STEP_BYTES;
      yield;
      finder.cursor.reset();
    }
    return isComplete;
  }

  private unitAt(queue: ReadableQueue, offset: number): Unit | undefined {
    const { view } = this;
    if (offset < queue.minOffset || queue.view(offset, 1, view) !== 1) return undefined;
    if (!isUnit(view.units, view.at) || isBlankUnit(view.units, view.at)) return undefined;
    return { phy: unitPhy(view.units, view.at), size: unitSize(view.units, view.at) };
  }

  /** The unit, if it leads to a valid record of the queue that has its offset, or lies between those of its neighbours. */
  private intactAt(queue: ConsumeQueue, offset: number): Unit | undefined {
    const { finder } = this;
    const unit = this.unitAt(queue, offset);
    if (unit === undefined || !this.deps.commitLog.hasFile(unit.phy)) return undefined;
    if (finder.sizeAt(unit.phy) !== unit.size || !this.isOf(queue, finder.cursor.buffer, finder.header))
      return undefined;
    if (finder.header.queueOffset === offset) return unit;
    const before = offset === queue.minOffset ? -1 : this.unitAt(queue, offset - 1)?.phy;
    const after = offset === queue.maxOffset - 1 ? Infinity : this.unitAt(queue, offset + 1)?.phy;
    return before !== undefined && after !== undefined && before < unit.phy && unit.phy < after ? unit : undefined;
  }

  private isOf({ topic, queueId }: ConsumeQueue, bytes: Buffer, header: RecordHeader): boolean {
    if (header.queueId !== queueId || !takesQueueOffset(header.sysFlag)) return false;
    return bytes.toString('utf8', header.topicStart, header.topicEnd) === topic;
  }
}
