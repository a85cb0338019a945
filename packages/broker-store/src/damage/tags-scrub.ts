import { SCHEDULE_TOPIC, takesQueueOffset, type RecordHeader } from '@batonmq/message';
import { messagesIn } from '../format/message-count';
import { UNIT_BYTES } from '../format/queue-unit';
import { BatchQueue } from '../queue/batch-queue';
import type { ConsumeQueue } from '../queue/consume-queue';
import { UnitView } from '../queue/unit-view';
import type { StoreComponents } from '../store/store-components';
import type { UnitRepair } from './unit-repair';

/** The records whose codes are kept before their units are read. */
const MAX_RECORDS = 65_536;
/** The units of a run are compared in one tick. */
const MAX_RUN_RECORDS = 512;

/** Consecutive records of a queue, with the queue offsets `[from, to)`. */
interface Run {
  readonly queue: ConsumeQueue | BatchQueue;
  readonly from: number;
  to: number;
  readonly tagsCodes: number[];
}

/**
 * Compares the tags codes of the records that the scrubber has verified with those in their units. A filter skips most
 * units unread (`KnownTagsCodes`), so nothing else would notice a wrong code.
 *
 * Neighbouring records belong to different queues. The codes are therefore collected first, so that one read of a
 * queue serves many records. The log may change meanwhile, so a difference only makes `UnitRepair` look at that unit.
 */
export class TagsScrub {
  private readonly runs: Run[] = [];
  private readonly lastRuns = new Map<Run['queue'], Run>();
  private recordCount = 0;
  private readonly view = new UnitView();

  constructor(
    private readonly deps: Pick<StoreComponents, 'table' | 'dispatcher' | 'extUnits' | 'reads'>,
    private readonly unitRepair: UnitRepair,
  ) {}

  /** Whether `compare` is due. */
  get isFull(): boolean {
    return this.recordCount >= MAX_RECORDS;
  }

  /** Call with each valid, dispatched record. */
  add(bytes: Buffer, header: RecordHeader): void {
    const { table, dispatcher } = this.deps;
    const { queueId, queueOffset, physicalOffset } = header;
    const topic = table.topicOfBytes(bytes, header.topicStart, header.topicEnd);
    // The codes of the schedule topic are delivery times, which depend on the configured delay levels.
    if (topic.name === SCHEDULE_TOPIC || physicalOffset < topic.ignoreBelow) return;
    const queue = topic.queues.get(queueId) ?? table.batch.find(topic.name, queueId);
    if (queue === undefined || !takesQueueOffset(header.sysFlag)) return;

    let run = this.lastRuns.get(queue);
    if (run?.to !== queueOffset || run.tagsCodes.length === MAX_RUN_RECORDS) {
      run = { queue, from: queueOffset, to: queueOffset, tagsCodes: [] };
      this.runs.push(run);
      this.lastRuns.set(queue, run);
    }
    run.to += queue instanceof BatchQueue ? messagesIn(bytes, header) : 1;
    run.tagsCodes.push(dispatcher.tagsCodeOf(bytes, header));
    this.recordCount++;
  }

  /** Reads the units of the added records, and has the wrong ones repaired. @throws HostError, StoreError */
  async compare(): Promise<void> {
    const { table, reads } = this.deps;
    this.lastRuns.clear();
    this.recordCount = 0;
    await reads.forEachInBackground(this.runs.splice(0), (run) => {
      const { queue } = run;
      const exists = table.bounds(queue.topic, queue.queueId) === queue;
      if (!exists || run.from < queue.minOffset || run.to > queue.maxOffset) return;
      if (queue instanceof BatchQueue) this.compareBatches(queue, run);
      else this.compareUnits(queue, run);
    });
  }

  private compareUnits(queue: ConsumeQueue, { from, to, tagsCodes }: Run): void {
    const { view } = this;
    for (let offset = from; offset < to;) {
      const count = queue.view(offset, to - offset, view);
      // A missing unit hides nothing, because the read that reaches it has it rebuilt.
      if (count === 0) return;
      for (let i = 0; i < count; i++, offset++) {
        const stored = this.deps.extUnits.tagsCodeOf(queue, view.units, view.at + i * UNIT_BYTES);
        if (stored !== undefined && stored !== tagsCodes[offset - from]) this.unitRepair.check(queue, offset, stored);
      }
    }
  }

  private compareBatches(queue: BatchQueue, { from, tagsCodes }: Run): void {
    const first = queue.indexOf(from);
    const stored: number[] = [];
    queue.from(first, ({ tagsCode }) => stored.push(tagsCode) < tagsCodes.length);
    for (const [i, tagsCode] of stored.entries()) {
      if (tagsCode !== tagsCodes[i]) this.unitRepair.judgeBatch(queue, first + i);
    }
  }
}
