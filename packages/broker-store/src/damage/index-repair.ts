import { Scope, errorFields, type Cancel } from '@batonmq/host';
import { TaskScheduler, awaitInSteps, type WaitingSteps } from '@batonmq/host/internals';
import type { IndexService } from '../index-file/index-service';
import type { StoreComponents } from '../store/store-components';
import { RecordFinder } from './record-finder';

/** A step reads about this much. */
const STEP_BYTES = 160 << 10;
const STEPS_AT_START = 64;
const POLL_MS = 1000;
/** More than one step of a rebuild reads. */
const LOAD_BYTES = 2 << 20;
const REBUILD = Symbol('rebuild of the key index');

/**
 * Verifies the key index in the background, after each start and once per `scrubInterval`, and rebuilds it from the log
 * from its first damaged file on. It also rebuilds what a failed write has left out, as soon as the disk allows.
 */
export class IndexRepair {
  private readonly finder: RecordFinder;
  /** The writing or removal of the rebuild's marker. Never rejects. */
  private marking: Promise<unknown> = Promise.resolve();
  /** The monotonic time of the next verification. */
  private verifyAtMs = 0;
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
    try {
      // Lookups are incomplete during a rebuild, so a short one is done at once.
      for (let count = 0; count < STEPS_AT_START && this.canRebuild; count++) this.rebuildSome();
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
    this.deps.host.log.error({ ...errorFields(error) }, 'failed to verify or rebuild the key index');
  }

  private async checkRepeatedly(): Promise<void> {
    const isDue = !this.index.isComplete || this.deps.host.clock.monotonicMs() >= this.verifyAtMs;
    try {
      if (isDue) await this.scheduler.run(this.check());
    } catch (error) {
      this.report(error);
    }
    this.scope.timers.after(POLL_MS, () => void this.checkRepeatedly());
  }

  /** Limits a verification to `scrubBytesPerSecond`. A rebuild is not limited, because queries fail until it ends. */
  private afterPause(step: () => void): Cancel {
    const bytesPerSecond = Math.max(this.deps.options.scrubBytesPerSecond, STEP_BYTES);
    const pauseMs = this.index.isComplete ? Math.ceil((1000 * STEP_BYTES) / bytesPerSecond) : 1;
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
    const { commitLog: log, checksums, reads } = this.deps;
    const from = index.isComplete ? yield* this.verify() : index.failedFrom;
    if (from !== undefined) yield* this.beginRebuild(from);

    while (this.canRebuild) {
      const at = Math.max(index.rebuildAt, log.min);
      const ranges = log.cached(at) ? [] : [log.rangeOf(at, LOAD_BYTES), checksums.rangeOf(at, LOAD_BYTES)];
      yield* awaitInSteps(reads.load(ranges, REBUILD));
      if (this.canRebuild) this.rebuildSome();
      yield;
    }
  }

  /** @returns where a damaged file begins in the commit log */
  private *verify(): WaitingSteps<number | undefined> {
    const { host, options } = this.deps;
    const damagedFrom = options.scrubBytesPerSecond > 0 ? yield* this.index.verify() : undefined;
    const isIntact = damagedFrom === undefined && this.index.isComplete;
    if (isIntact) this.verifyAtMs = host.clock.monotonicMs() + options.scrubInterval;
    return damagedFrom;
  }

  private get canRebuild(): boolean {
    return this.index.isRebuilding && this.index.failedFrom === undefined;
  }

  private rebuildSome(): void {
    const { index, finder } = this;
    const { commitLog: log, dispatcher, host } = this.deps;
    const at = Math.max(index.rebuildAt, log.min);
    finder.cursor.reset();
    index.rebuildAt = finder.run(at, dispatcher.position, (bytes, header) => {
      index.rebuildAt = header.physicalOffset;
      dispatcher.reindex(bytes, header);
    });

    if (index.rebuildAt < dispatcher.position) {
      // The rebuild waits at a damaged record until that is repaired.
      if (index.rebuildAt === at) this.deps.damage.checkRecord(at);
    } else if (this.canRebuild) {
      host.log.warn({}, 'the key index was rebuilt from the log');
      this.marking = index.finishRebuild().catch((error: unknown) => this.report(error));
    }
  }
}
