import { Scope, textOf, type Cancel } from '@batonmq/host';
import { TaskScheduler, awaitInSteps, type Steps, type WaitingSteps } from '@batonmq/host/internals';
import type { IndexService } from '../index-file/index-service';
import type { StoreComponents } from '../store/store-components';
import { RecordFinder } from './record-finder';

/** A step reads about this much. */
const STEP_BYTES = 160 << 10;
const STEPS_AT_START = 64;
const RETRY_MS = 1000;

/**
 * Verifies the key index in the background, after each start and once per `scrubInterval`, and rebuilds it from the log
 * from its first damaged file on.
 */
export class IndexRepair {
  private readonly finder: RecordFinder;
  /** The writing or removal of the rebuild's marker. Never rejects. */
  private marking: Promise<unknown> = Promise.resolve();
  private readonly scope: Scope;
  private readonly scheduler = new TaskScheduler({ after: (_delayMs, step) => this.afterPause(step) });

  constructor(
    private readonly deps: StoreComponents,
    private readonly index: IndexService,
    private readonly isTruncating: () => boolean,
  ) {
    this.finder = new RecordFinder(deps.commitLog, deps.checksums);
    this.scope = new Scope(deps.host, 'verifying the key index');
  }

  start(): void {
    const steps = this.rebuild();
    try {
      // Lookups fail during a rebuild, so a short one is done at once.
      for (let count = 0; count < STEPS_AT_START && this.index.isRebuilding; count++) steps.next();
    } catch (error) {
      this.report(error);
    }
    void this.checkRepeatedly();
  }

  async stop(): Promise<void> {
    this.scope.end();
    await this.marking;
  }

  private report(error: unknown): void {
    this.deps.host.log.error({ error: textOf(error) }, 'failed to verify or rebuild the key index');
  }

  private async checkRepeatedly(): Promise<void> {
    let pauseMs = this.deps.options.scrubInterval;
    try {
      await this.scheduler.run(this.check());
    } catch (error) {
      this.report(error);
      pauseMs = RETRY_MS;
    }
    this.scope.timers.after(pauseMs, () => void this.checkRepeatedly());
  }

  /** Limits a verification to `scrubBytesPerSecond`. A rebuild is not limited, because lookups fail until it ends. */
  private afterPause(step: () => void): Cancel {
    const bytesPerSecond = Math.max(this.deps.options.scrubBytesPerSecond, STEP_BYTES);
    const pauseMs = this.index.isRebuilding ? 1 : Math.ceil((1000 * STEP_BYTES) / bytesPerSecond);
    return this.scope.timers.after(pauseMs, () => (this.isTruncating() ? this.afterPause(step) : step()));
  }

  /** Deletes the damaged files once the marker is durable. */
  private *beginRebuild(from: number): WaitingSteps<void> {
    const written = this.marking.then(() => this.index.markRebuild(from));
    this.marking = written.catch(() => {});
    yield* awaitInSteps(written);
    this.index.beginRebuild(from);
  }

  private *check(): WaitingSteps<void> {
    const { index } = this;
    const { options } = this.deps;
    const damagedFrom = !index.isRebuilding && options.scrubBytesPerSecond > 0 ? yield* index.verify() : undefined;
    if (damagedFrom !== undefined) yield* this.beginRebuild(damagedFrom);
    if (index.isRebuilding) yield* this.rebuild();
  }

  private *rebuild(): Steps<void> {
    const { index, finder } = this;
    const { commitLog: log, dispatcher, host } = this.deps;
    for (let from = index.rebuildAt; from < dispatcher.position; from = index.rebuildAt) {
      finder.cursor.reset();
      const at = Math.max(from, log.min);
      // Stops at a damaged record until that is repaired.
      index.rebuildAt = finder.run(at, dispatcher.position, (bytes, header) => {
        index.rebuildAt = header.physicalOffset;
        dispatcher.reindex(bytes, header);
      });
      if (index.rebuildAt === at) this.deps.damage.checkRecord(at);
      if (index.rebuildAt < dispatcher.position) yield;
    }
    host.log.warn({}, 'the key index was rebuilt from the log');
    this.marking = index.finishRebuild().catch((error: unknown) => this.report(error));
  }
}
