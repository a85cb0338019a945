import { errorFields } from '@batonmq/host';
import { type Steps, TaskScheduler } from '@batonmq/host/internals';
import { LRUCache } from '@batonmq/host/lru-cache';
import type { LmqQueue } from '../lmq/lmq-queue';
import type { StoreComponents } from '../store/store-components';
import { LmqFallback } from './lmq-fallback';
import { RecordFinder } from './record-finder';

const MAX_FALLBACKS = 256;

interface Entry {
  /** The start of the LMQ's first record, which changes if it is deleted and created again. */
  readonly firstPhy: number;
  /** Of the commit log. */
  readonly removals: number;
  isReady: boolean;
  readonly fallback: LmqFallback;
}

/**
 * Serves an LMQ that has a corrupt unit by scanning the log, until the next start rebuilds the LMQ index. The units of
 * an LMQ are linked to each other, so a corrupt one cannot be replaced in place as in an ordinary queue.
 */
export class LmqRepair {
  /** By name. */
  private readonly entries = new LRUCache<string, Entry>({ max: MAX_FALLBACKS });
  private readonly finder: RecordFinder;
  private readonly tasks: TaskScheduler;

  /** @param isRunning false while the store is stopped or being truncated */
  constructor(
    private readonly deps: StoreComponents,
    private readonly isRunning: () => boolean,
  ) {
    this.finder = new RecordFinder(deps.commitLog, deps.checksums);
    this.tasks = new TaskScheduler(deps.host.timers);
  }

  /** @returns undefined while the log is being searched */
  fallbackAt(queue: LmqQueue, offset: number): LmqFallback | undefined {
    const { topic, maxOffset, records } = queue;
    const { commitLog, host } = this.deps;
    const { removals } = commitLog.series;

    const known = this.entries.get(topic);
    if (known?.removals === removals && known.firstPhy === records.first) {
      if (!known.isReady) return undefined;
      if (known.fallback.covers(offset)) return known.fallback;
    }
    if (offset < 0 || offset >= maxOffset) return undefined;

    const entry = {
      firstPhy: records.first,
      removals,
      isReady: false,
      fallback: new LmqFallback(topic, offset, maxOffset),
    };
    this.entries.set(topic, entry);

    const isWanted = (): boolean =>
      this.isRunning() && this.entries.get(topic) === entry && commitLog.series.removals === removals;
    const steps = this.search(entry, records.last);
    if (steps.next().done === true && entry.isReady) return entry.fallback;
    void this.tasks
      .run(steps, isWanted)
      .catch((error: unknown) => host.log.error({ topic, ...errorFields(error) }, 'failed to rebuild units'))
      .finally(() => entry.isReady || this.entries.get(topic) !== entry || this.entries.delete(topic));
    return undefined;
  }

  /**
   * Collects the LMQ's units from the log. It stops at a damaged record, because that record may belong to this LMQ and
   * must not be skipped. The next read tries again.
   */
  private *search(entry: Entry, lastPhy: number): Steps<void> {
    const { commitLog, dispatcher, damage } = this.deps;
    const { fallback } = entry;
    for (let at = Math.max(entry.firstPhy, commitLog.min); at <= lastPhy;) {
      this.finder.cursor.reset();
      const end = this.finder.run(at, lastPhy + 1, (bytes, header) =>
        dispatcher.lmqUnitsOf(bytes, header, (name, offset) => {
          if (name === fallback.topic) {
            fallback.add(offset, header.physicalOffset, header.size, dispatcher.tagsCodeOf(bytes, header));
          }
        }),
      );
      if (end === at) return void damage.checkRecord(at);
      at = end;
      if (at <= lastPhy) yield;
    }
    fallback.finish();
    entry.isReady = true;
  }
}
