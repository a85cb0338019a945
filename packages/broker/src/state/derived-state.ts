import { NotCached, ProgressGuard } from '@batonmq/broker-store/internals';
import { codeOf, errorFields, type Cancel, type Host, type Scope } from '@batonmq/host';
import { Leadership, type LeadershipDeps } from './leadership';
import { LogApplier } from './log-applier';
import { ReplayProgress } from './replay-progress';
import { Snapshots, type SnapshotsDeps } from './snapshots';
import type { Leader, StateMachine } from './state-machine';
import { WorkPace } from './work-pace';

/** Records that arrive within this time are applied together. */
const BATCH_MS = 5;
const RETRY_MS = 500;
/**
 * A replica with more unapplied records than this does not join the SyncStateSet, because its background work would
 * start late if it became master. Applying this many takes about a tenth of a second.
 */
const MAX_BACKLOG_AT_JOIN = 10_000;

export interface DerivedStateDeps extends LeadershipDeps, SnapshotsDeps {
  readonly host: Host;
}

/** What a feature can ask about its state machine. */
export interface StateHandle<Progress, L> {
  /** The confirmed progress. */
  readonly progress: Progress | undefined;
  /** Undefined unless this broker is master and has applied the log of all earlier masters. */
  readonly leader: L | undefined;
  /** All inputs below this commit log offset are applied. */
  readonly appliedOffset: number;
  /** The commit log offset from which retention keeps the log for this state. */
  neededFrom(): number;
  /** Applies a bounded number of records at once. @returns whether all dispatched ones are applied */
  catchUp(): boolean;
  /** Runs the leader's next step without further delay. */
  wake(): void;
}

/**
 * Runs one state machine: applies new records, runs the leader's steps on the master, and saves snapshots.
 *
 * A state cannot undo a record. So if a truncation removes a record that the state reflects, or the state's files are
 * damaged, the state is unloaded. The next `catchUp` loads it again, from a snapshot that is still valid or else from
 * the log.
 */
export class DerivedState<Progress, Snapshot, L extends Leader<Progress>> implements StateHandle<Progress, L> {
  readonly replay: ReplayProgress;
  private readonly applier: LogApplier<Progress, Snapshot>;
  private readonly snapshots: Snapshots<Progress, Snapshot>;
  private readonly progressGuard: ProgressGuard;
  private readonly pace: WorkPace;
  private role: { readonly scope: Scope; leadership?: Leadership<Progress, Snapshot, L> | undefined } | undefined;
  /** False before the first load, and while the state in memory reflects truncated records or damaged files. */
  private isLoaded = false;
  /** Set until the snapshot of a state that was found damaged is durably removed. Nothing is loaded before that. */
  private discarding: { attempt?: Promise<void> | undefined } | undefined;
  private isRunning = false;
  /** An error is logged once, until a round of `work` has none. */
  private isFailing = false;
  private lastError: unknown;
  private hasArrival = false;
  /** Monotonic times. */
  private stepAtMs = 0;
  private workAtMs = Infinity;
  private cancelWork: Cancel = () => {};

  constructor(
    private readonly deps: DerivedStateDeps,
    readonly machine: StateMachine<Progress, Snapshot, L>,
  ) {
    this.progressGuard = new ProgressGuard(deps.store.reads, () => deps.store.log.maxOffset());
    this.applier = new LogApplier(deps, machine, (offset) => this.snapshots.beforeChange(offset));
    this.snapshots = new Snapshots(deps, machine, this.applier);
    this.replay = new ReplayProgress(deps.host, machine.name);
    this.pace = new WorkPace(deps.host.clock);
  }

  get topics(): readonly string[] {
    return this.applier.topics;
  }

  get systemTopics(): Iterable<string> {
    return this.applier.systemTopics;
  }

  get progress(): Progress | undefined {
    return this.applier.progress;
  }

  get leader(): L | undefined {
    // Create the leader now if possible, so that a request right after a promotion need not wait for the next timer.
    if (this.role !== undefined && this.role.leadership?.leader === undefined) this.catchUp();
    return this.role?.leadership?.leader;
  }

  get appliedOffset(): number {
    return this.isCurrent ? this.applier.appliedOffset : 0;
  }

  /** Whether so many records are unapplied that this replica should not join the SyncStateSet yet. */
  isBehind(): boolean {
    // After a truncation, the backlog is known only once a snapshot is loaded.
    if (!this.isLoaded) this.catchUp();
    return this.discarding !== undefined || (this.isCurrent && this.applier.reader.backlog > MAX_BACKLOG_AT_JOIN);
  }

  neededFrom(): number {
    return Math.min(this.pendingFrom(), this.snapshots.neededFrom);
  }

  /** See `RetentionHold.refresh`. Saves the state if only its last snapshot still needs the log below `logOffset`. */
  releaseBelow(logOffset: number): boolean | Promise<boolean> {
    if (this.snapshots.neededFrom >= logOffset || this.pendingFrom() < logOffset) return false;
    return this.saveNow()
      .catch((error: unknown) => this.report(error))
      .then(() => false);
  }

  /** The commit log offset from which the state in memory needs the log. */
  private pendingFrom(): number {
    const { machine, applier } = this;
    if (!this.isCurrent) return 0;
    try {
      return Math.min(machine.neededFrom?.(applier.progress) ?? Infinity, applier.reader.nextOffset);
    } catch (error) {
      if (error instanceof NotCached) throw error;
      this.report(error);
      return 0;
    }
  }

  /**
   * A hash of the state, which is equal on replicas that have dispatched the same log. Undefined while records are
   * unapplied, or while the progress was polled from a Java master, since each replica polls at another time.
   */
  digest(): number | undefined {
    const { applier } = this;
    const isComparable = this.isCurrent && !applier.isImported && applier.reader.nextOffset === Infinity;
    return isComparable ? applier.digest() : undefined;
  }

  // ---- lifecycle ----

  /** Durably takes the progress in the files of a Java broker that used the store last. @throws HostError */
  async importFiles(): Promise<void> {
    const imported = this.machine.java?.importFiles();
    if (imported === undefined) return;
    this.snapshots.discard();
    this.applier.setProgress(imported, this.deps.store.log.maxOffset(), true);
    this.load();
    await this.snapshots.save();
  }

  /** @throws HostError */
  start(): void {
    if (!this.isLoaded) this.load();
    this.isRunning = true;
    this.schedule(0);
  }

  /** Call every five seconds. @throws HostError */
  async save(): Promise<void> {
    if (this.isCurrent && this.snapshots.isDue()) await this.saveNow();
  }

  private async saveNow(): Promise<void> {
    try {
      await this.loadForDigest();
      if (this.isCurrent) await this.snapshots.save();
    } catch (error) {
      if (!this.needsRebuild(error) || !this.isCurrent) throw error;
      this.recoverFrom(error);
    }
  }

  /** A snapshot is taken in one tick, and its digest may read the machine's files. */
  private async loadForDigest(): Promise<void> {
    const { machine, applier, deps } = this;
    try {
      await deps.store.reads.complete(() => this.isCurrent && machine.files?.digest(applier.progress));
    } catch {
      // The save reports the error.
    }
  }

  async stop(): Promise<void> {
    this.catchUp();
    const maySave = this.isCurrent;
    this.isRunning = false;
    this.cancelWork();
    await this.discarding?.attempt;
    if (maySave) await this.snapshots.save().catch((error: unknown) => this.report(error));
    this.machine.files?.close();
  }

  lead(scope: Scope): void {
    const role = { scope };
    this.role = role;
    scope.onEnd(() => {
      if (this.role === role) this.role = undefined;
    });
    this.beginLeadership();
  }

  /**
   * Call before the log is truncated to `offset`. Unloads the state if it reflects anything from there on, and removes
   * a snapshot that does. The log will later have other records at those offsets.
   * @returns whether progress that was polled from a Java master is lost, and must be polled again
   * @throws HostError
   */
  beforeTruncate(offset: number): boolean {
    const { applier } = this;
    const losesImport = applier.isImported && applier.progressAt > offset;
    if (applier.dependsOn > offset) this.unload();
    if (!this.isLoaded) this.snapshots.invalidateAbove(offset);
    applier.truncate(offset);
    this.schedule(BATCH_MS);
    return losesImport;
  }

  /** Takes over a Java master's progress. All outputs that `progress` covers lie below `logEnd`. */
  import(progress: Progress, logEnd: number): void {
    this.guarded(() => this.isCurrent && this.applier.import(progress, logEnd));
    this.schedule(BATCH_MS);
  }

  // ---- work ----

  /** Call when a record of `topics` is dispatched. */
  arrived(topic: string): void {
    if (topic !== this.applier.progressTopic) this.stepAtMs = 0;
    if (!this.hasArrival) this.schedule(BATCH_MS);
    this.hasArrival = this.isRunning;
  }

  wake(): void {
    this.stepAtMs = 0;
    if (this.role !== undefined && !this.isFailing) this.schedule(0);
  }

  catchUp(): boolean {
    return this.applySome() === true;
  }

  /** @returns whether all dispatched records are applied; undefined after an error, or if records must be loaded */
  private applySome(): boolean | undefined {
    const { store } = this.deps;
    if (!this.isRunning || store.isTruncating || this.discarding !== undefined) return false;
    const apply = (): boolean => {
      if (!this.isLoaded) this.load();
      const { backlog } = this.applier.reader;
      this.replay.update(backlog > MAX_BACKLOG_AT_JOIN ? backlog : 0);
      const hasMore = this.applier.catchUp();
      if (this.applier.hasDiverged) this.discard();
      else this.role?.leadership?.begin();
      return !hasMore;
    };
    // The caller may be within an attempt, but a load may interrupt the applier only between two records.
    return this.guarded(() => store.reads.blocking(apply));
  }

  private get isCurrent(): boolean {
    return this.isRunning && this.isLoaded && !this.deps.store.isTruncating;
  }

  /** @returns the milliseconds until there may be more to do */
  private work(): number {
    this.lastError = undefined;
    if (this.discarding !== undefined) {
      this.discarding.attempt ??= this.removeSnapshot();
      return Infinity;
    }
    const applyInMs = this.applySome() !== false ? Infinity : this.deps.store.isTruncating ? BATCH_MS : 0;
    const stepInMs = this.guarded(() => this.step()) ?? RETRY_MS;
    const cleanUpInMs = this.guarded(() => this.isCurrent && this.machine.files?.cleanUp?.()) ? 0 : Infinity;
    this.isFailing = this.lastError !== undefined;
    return this.isFailing ? RETRY_MS : Math.min(applyInMs, stepInMs, cleanUpInMs);
  }

  /** @returns the milliseconds until the next step */
  private step(): number {
    const leadership = this.isCurrent ? this.role?.leadership : undefined;
    if (leadership === undefined) return Infinity;
    if (leadership.leader === undefined) return RETRY_MS;
    const nowMs = this.deps.host.clock.monotonicMs();
    if (nowMs >= this.stepAtMs) this.stepAtMs = nowMs + this.progressGuard.run(() => leadership.step());
    return Math.ceil(this.stepAtMs - nowMs);
  }

  /** Runs `work` within `delayMs`. */
  private schedule(delayMs: number): void {
    const { clock, timers } = this.deps.host;
    const atMs = clock.monotonicMs() + delayMs;
    if (!this.isRunning || atMs >= this.workAtMs) return;
    this.cancelWork();
    this.workAtMs = atMs;
    this.cancelWork = timers.after(delayMs, () => {
      this.workAtMs = Infinity;
      this.hasArrival = false;
      this.schedule(this.pace.run(() => this.work()));
    });
  }

  private beginLeadership(): void {
    const { role, deps, machine, applier } = this;
    if (role === undefined || !this.isLoaded || machine.lead === undefined) return;
    const scope = role.scope.child(`the leader of ${machine.name}`);
    role.leadership = new Leadership(deps, machine, applier, scope);
    const { inheritedEnd } = role.leadership;
    scope.spawn('wait for the inherited log', () =>
      scope.wait(deps.store.whenDispatched(inheritedEnd)).then(() => this.wake()),
    );
  }

  private load(): void {
    this.snapshots.load();
    this.isLoaded = true;
    this.beginLeadership();
  }

  private unload(): void {
    this.isLoaded = false;
    this.role?.leadership?.scope.end();
    if (this.role !== undefined) this.role.leadership = undefined;
  }

  /** Rebuilds the state from the log, once its snapshot is removed. */
  private discard(): void {
    this.unload();
    this.discarding = {};
    this.discarding.attempt = this.removeSnapshot();
  }

  private async removeSnapshot(): Promise<void> {
    try {
      await this.snapshots.discardInBackground();
      this.discarding = undefined;
      this.schedule(0);
    } catch (error) {
      this.report(error);
      this.discarding = {};
      this.schedule(RETRY_MS);
    }
  }

  /** @returns undefined after an error, or if `work` needs a load. Its end schedules the next round */
  private guarded<T>(work: () => T): T | undefined {
    try {
      return work();
    } catch (error) {
      if (error instanceof NotCached) void error.loaded.then(() => this.schedule(0));
      else this.recoverFrom(error);
      return undefined;
    }
  }

  private recoverFrom(error: unknown): void {
    this.report(error);
    if (this.needsRebuild(error) && this.isLoaded) this.discard();
  }

  /** Other errors may be temporary and are retried, but corrupt or deleted files can only be rebuilt from the log. */
  private needsRebuild(error: unknown): boolean {
    return (
      codeOf(error) === 'STORE_CORRUPT' || (codeOf(error) === 'FILE_NOT_FOUND' && this.machine.files !== undefined)
    );
  }

  private report(error: unknown): void {
    const fields = { state: this.machine.name, ...errorFields(error) };
    if (!this.isFailing) this.deps.host.log.error(fields, 'failed to update derived state; retrying');
    this.isFailing = true;
    this.lastError = error;
  }
}
