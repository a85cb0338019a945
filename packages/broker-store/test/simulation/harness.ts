import type { Host } from '@batonmq/host';
import { CrashingFiles, type Prng, type SimMachine, type World } from '@batonmq/simulator';
import type * as production from '../../src/index';
import { testOptions } from '../store-fixture';
import { InvariantViolation } from './invariant-violation';
import { History } from './history';
import { type RunConfig, randomRunConfig } from './run-config';

/** The module under test: production code or a mutant. */
export type Store = Pick<typeof production, 'MessageStore' | 'exportLmqs'>;

export type Restart = 'stop' | 'kill' | 'power';

export const ROOT = '/store';
const LIMIT_MS = 600_000;

/** Controls the lifecycle and faults of the store under test and its machine, and owns the model. */
export class Harness {
  readonly runConfig: RunConfig;
  readonly counts: Record<string, number> = {
    puts: 0,
    appends: 0,
    cuts: 0,
    stops: 0,
    kills: 0,
    powerLosses: 0,
    faults: 0,
  };
  readonly prng: Prng;
  /** Randomness for the consumer's reads. */
  readonly consumer: Prng;
  readonly machine: SimMachine;
  readonly history = new History();
  store!: production.MessageStore;
  private host!: Host;
  isMaster = true;
  /** How far the clock of the other master is ahead. */
  skewMs = 0;
  howToDie: Restart = 'kill';
  /** A disk fault is active. */
  faulty = false;
  /** A disk fault occurred, and the store has not been verified since. */
  hadFault = false;
  indexComplete = true;
  isLmqIndexDamaged = false;
  /** Records up to here were synced, whatever the flush mode. */
  syncedEnd = 0;
  writtenEnd = 0;
  /**
   * The process crashed between a failed log sync and writing the marker. That loss is undetectable, so the rest of the
   * run is inconclusive.
   */
  unnoted = false;
  /** Syncs fail. */
  private losesPages = false;
  /** The store has started, so its offsets are valid. */
  private up = false;
  private operationsLeft = Infinity;

  constructor(
    readonly world: World,
    readonly code: Store,
    seed: number,
    more: Partial<RunConfig>,
  ) {
    this.machine = world.machine('m');
    this.prng = (world.random as Prng).split('player');
    this.consumer = (world.random as Prng).split('consumer');
    const drawn = randomRunConfig((world.random as Prng).split(`weather ${seed}`));
    this.runConfig = { ...drawn, ...more, options: { ...drawn.options, ...more.options } };
    this.machine.disk.writeBackRate = this.runConfig.writeBackRate;
    this.isMaster = this.runConfig.role === 'alone' || this.runConfig.script !== undefined || this.prng.chance(0.4);
  }

  get fileSize(): number {
    return this.runConfig.options.mappedFileSizeCommitLog as number;
  }

  get hasLmqs(): boolean {
    return this.runConfig.options.enableLmq === true;
  }

  note(what: string): void {
    this.world.note(what);
  }

  // ---- crashes ----

  armDeath(operations = 1 + this.prng.int(this.prng.chance(0.5) ? 10 : 60)): void {
    this.operationsLeft = operations;
    this.howToDie = this.prng.chance(this.runConfig.powerLosses) ? 'power' : 'kill';
  }

  disarm(): void {
    this.operationsLeft = Infinity;
  }

  private readonly strike = (): void => {
    if (--this.operationsLeft > 0) return;
    this.operationsLeft = Infinity;
    this.note(`strikes: ${this.howToDie}`);
    this.die(this.howToDie);
  };

  die(how: Restart): void {
    if (!this.machine.running) return;
    if (this.up) {
      this.writtenEnd = Math.max(this.writtenEnd, this.store.log.writtenOffset());
      this.syncedEnd = Math.max(this.syncedEnd, this.store.status().flushedOffset);
    }
    this.unnoted = this.up && this.losesPages && this.store.status().failed !== undefined && !this.hasNote();
    this.up = false;
    this.howToDie = how;
    if (how === 'power') this.machine.crash();
    else this.machine.kill();
  }

  private hasNote(): boolean {
    const note = this.machine.disk.tree.find(`${ROOT}/unsynced`);
    return note !== undefined && 'content' in note && note.content.size > 0;
  }

  // ---- time ----

  /** Runs until the promise settles or the machine crashes. @returns false on a crash or timeout */
  async until(work: Promise<unknown>): Promise<boolean> {
    let done: 'no' | 'yes' | 'failed' = 'no';
    let failure: unknown;
    work.then(
      () => {
        done = 'yes';
      },
      (error: unknown) => {
        done = 'failed';
        failure = error;
      },
    );
    await this.runWorld(LIMIT_MS, () => done !== 'no' || !this.machine.running);
    if (!this.machine.running) return false;
    if ((done as string) === 'failed') throw failure;
    if (done === 'no') {
      throw new InvariantViolation('every operation completes', 'a promise of the store is never settled');
    }
    return true;
  }

  async runWorld(limitMs: number, until?: () => boolean): Promise<void> {
    try {
      await this.world.run(limitMs, until);
    } catch (error) {
      if (this.machine.running) throw error;
    }
  }

  pass(ms: number): Promise<void> {
    return this.runWorld(ms, () => !this.machine.running);
  }

  /** Waits up to five seconds for dispatch to catch up. */
  async dispatched(): Promise<void> {
    const { store } = this;
    await this.runWorld(
      5000,
      () => !this.machine.running || store.dispatchedOffset() >= Math.min(store.log.confirmOffset(), this.history.end),
    );
  }

  // ---- start and stop ----

  /** @returns false if the process crashed */
  async open(): Promise<boolean> {
    // A halt is not one of the injected crashes: a restart would halt again, without end.
    const { haltedBy } = this.machine;
    if (haltedBy !== undefined) throw new InvariantViolation('the store never halts', haltedBy);
    const host: Host = this.machine.boot();
    const files = new CrashingFiles(host.files, this.strike);
    this.host = { ...host, files };
    this.store = new this.code.MessageStore(this.host, testOptions(ROOT, this.runConfig.options));
    if (!(await this.until(this.store.load()))) return false;
    this.up = true;
    return this.until(this.store.start());
  }

  /** Opens the store, retrying after each crash. */
  async openUntilUp(died = (): void => {}): Promise<void> {
    if (this.prng.chance(this.runConfig.interruptedStarts ?? 0.1)) this.armDeath();
    while (!(await this.open())) died();
  }

  /** @returns false if the process crashed */
  async stop(): Promise<boolean> {
    this.note('stop');
    if (!(await this.until(this.store.stop()))) return false;
    const { flushedOffset } = this.store.status();
    if (this.store.status().failed === undefined) this.syncedEnd = Math.max(this.syncedEnd, flushedOffset);
    this.writtenEnd = Math.max(this.writtenEnd, this.store.log.writtenOffset());
    return true;
  }

  /** Converts the LMQ index of the stopped store into queue files, which the next start imports. */
  async exportLmqs(): Promise<void> {
    if (this.machine.disk.tree.find(`${ROOT}/abort`) !== undefined) return;
    this.note('export LMQs');
    this.counts['exports'] = (this.counts['exports'] ?? 0) + 1;
    await this.until(this.code.exportLmqs(this.host, ROOT, this.runConfig.options.mappedFileSizeConsumeQueue));
  }

  // ---- faults of the disk ----

  breakOrHeal(): void {
    const { prng, machine } = this;
    if (this.faulty) return this.heal();
    if (!this.runConfig.faults) return;
    this.faulty = true;
    this.hadFault = true;
    this.indexComplete = false;
    this.counts['faults']!++;
    const kind = this.runConfig.faults === 'sync' ? 2 : prng.int(3);
    this.note(`disk fails: ${['full', 'write', 'sync'][kind]}`);
    if (kind === 0) {
      machine.disk.failWrites('DISK_FULL');
    } else if (kind === 1) {
      machine.disk.failWrites('FILE_IO');
    } else {
      this.losesPages = true;
      machine.disk.failSyncs();
    }
  }

  heal(): void {
    this.note('disk heals');
    this.machine.disk.heal();
    this.faulty = false;
    this.losesPages = false;
  }

  /** Once the disk has recovered, the store must soon accept puts. */
  async repairs(): Promise<void> {
    if (!this.hadFault || this.faulty) return;
    await this.runWorld(10_000, () => !this.machine.running || this.store.writable);
    if (!this.machine.running) return;
    if (!this.store.writable) {
      throw new InvariantViolation('the store recovers with its disk', String(this.store.status().failed));
    }
    this.history.dropBehind(this.store.log.maxOffset());
    this.hadFault = false;
  }

  /**
   * Handles a failed write. The unwritten data is gone once the log is writable again; until then, a restart may
   * recover some of it.
   */
  lostByFault(): void {
    const { history, store } = this;
    if (!this.machine.running || !this.hadFault) return;
    const end = store.log.maxOffset();
    if (end < history.promisedEnd) {
      throw new InvariantViolation(
        'acknowledged messages survive',
        `after a failed write the log ends at ${end}, promised ${history.promisedEnd}`,
      );
    }
    if (store.writable) history.dropBehind(end);
  }
}
