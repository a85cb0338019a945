import { World } from '@batonmq/simulator';
import * as production from '../../src/index';
import { adopt, checkAll, checkNow } from './after-restart';
import { changeRole, truncate, deleteTopic } from './changes';
import { InvariantViolation } from './invariant-violation';
import { damage, endDamaged } from './damage';
import { type Restart, Harness, ROOT, type Store } from './harness';
import { deleteLmq } from './lmqs';
import type { RunConfig, Step } from './run-config';
import { Writer } from './writer';

export type { Store } from './harness';

export interface Outcome {
  readonly failed: boolean;
  readonly why: string;
  readonly runConfig: RunConfig;
  readonly trace: readonly string[];
  readonly counts: Readonly<Record<string, number>>;
}

/** Wall-clock time. */
const START_MS = 1_767_225_600_000;

/**
 * Runs one deterministic simulation. Fault model: a kill (the page cache survives) or power loss (any unsynced sectors
 * and directory entries are lost) between any two file operations, including during startup and shutdown; temporary
 * write and sync failures; bit flips in any store file. The invariants are in `checks.ts` and `after-restart.ts`.
 */
export async function simulate(
  seed: number,
  store: Store = production,
  more: Partial<RunConfig> = {},
): Promise<Outcome> {
  const world = new World({ seed, startWallMs: START_MS, traceLevel: 'warn', traceLimit: 400 });
  const harness = new Harness(world, store, seed, more);
  let why = '';
  try {
    await new Run(harness).play();
  } catch (error) {
    why =
      error instanceof Error
        ? error instanceof InvariantViolation
          ? error.message
          : `${error.message}\n${error.stack}`
        : String(error);
  }
  return { failed: why !== '', why, runConfig: harness.runConfig, trace: world.trace, counts: harness.counts };
}

/** Executes random steps, or those of a script. */
class Run {
  private readonly writer: Writer;
  /** Where a bit has flipped; see `damage`. */
  private damagedAt: number | undefined;

  constructor(private readonly harness: Harness) {
    this.writer = new Writer(harness, START_MS);
  }

  async play(): Promise<void> {
    const { harness } = this;
    await harness.openUntilUp();
    if (harness.runConfig.script !== undefined) return this.follow(harness.runConfig.script);
    for (let step = 0; step < harness.runConfig.steps && this.damagedAt === undefined; step++) {
      await this.step();
      if (this.damagedAt !== undefined) break;
      if (harness.unnoted) return;
      if (!harness.machine.running) await this.comeBack();
      else checkNow(harness);
    }
    if (this.damagedAt !== undefined) return endDamaged(harness, this.damagedAt, this.writer);
    harness.disarm();
    await this.restart('stop');
    await harness.stop();
  }

  private async follow(script: readonly Step[]): Promise<void> {
    const { harness } = this;
    for (const step of harness.runConfig.setUp ?? []) await this.perform(step, 0);
    for (let repetition = 0; repetition < harness.runConfig.steps; repetition++) {
      harness.counts['repetitions'] = repetition + 1;
      for (const step of script) {
        await this.perform(step, repetition);
        if (!harness.machine.running) await this.comeBack();
      }
    }
  }

  private perform(step: Step, repetition: number): Promise<unknown> | void {
    const { harness, writer } = this;
    const steps: Record<Step, () => Promise<unknown> | void> = {
      put: () => writer.put(),
      'put to A': () => writer.putTo('A'),
      'put to B': () => writer.putTo('B'),
      // Long enough to write what was put and to begin its sync, but not to finish that.
      tick: () => harness.pass(0.02),
      acknowledge: () => writer.acknowledge(harness.history.end),
      confirm: () => writer.confirmUpTo(harness.store.log.writtenOffset()),
      'write queues': () => harness.pass(600),
      // The first cleaning is a minute after the start.
      expire: () => harness.pass(65_000),
      wait: () => harness.pass(4000),
      check: () => harness.dispatched().then(() => checkAll(harness)),
      truncate: () => truncate(harness, writer),
      'truncate half': () => truncate(harness, writer, Math.floor(harness.history.entries.length / 2)),
      'change role': () => changeRole(harness, writer),
      'delete topic': () => deleteTopic(harness),
      'delete LMQ': () => deleteLmq(harness),
      'fail syncs': () => harness.breakOrHeal(),
      repair: () => {
        harness.heal();
        return harness.repairs();
      },
      kill: () => this.restart('kill'),
      'power loss': () => this.restart('power'),
      'kill and lose LMQs': () => this.killAndDelete('lmqindex'),
      'export LMQs and crash': () => this.exportAndCrash(),
      // With these two, each repetition dies one file operation later.
      'kill during the next start': () => harness.armDeath(1 + repetition),
      'kill soon': () => harness.armDeath(1 + (repetition % 30)),
    };
    return steps[step]();
  }

  private killAndDelete(name: string): void {
    const { machine } = this.harness;
    this.harness.die('kill');
    machine.boot().files.removeTree(`${ROOT}/${name}`);
    machine.kill();
  }

  /** Leaves the store as RocketMQ does if it opens it after an export, and crashes. */
  private async exportAndCrash(): Promise<void> {
    const { harness } = this;
    await harness.stop();
    await harness.exportLmqs();
    harness.die('kill');
    harness.machine.boot().files.open(`${ROOT}/abort`, 'create').close();
    harness.machine.kill();
  }

  private async step(): Promise<void> {
    const { harness, writer } = this;
    const { prng, runConfig } = harness;
    if (prng.chance(0.08)) harness.armDeath();
    if (prng.chance(0.5)) await harness.repairs();
    if (!harness.machine.running) return;
    const dice = prng.int(100);
    if (dice < 6 && harness.hasLmqs) return deleteLmq(harness);
    if (dice < 45) return writer.write();
    if (dice < 55) return harness.pass(prng.int(3000));
    if (dice < 60) return harness.pass(prng.int(20_000));
    if (dice < 67) return truncate(harness, writer);
    if (dice < 72) return changeRole(harness, writer);
    if (dice < 76) return deleteTopic(harness);
    if (dice < 81) return harness.breakOrHeal();
    if (dice < 86) return this.restart('stop');
    if (dice < 90 && runConfig.damage) {
      this.damagedAt = damage(harness);
      return;
    }
    return this.restart(prng.chance(runConfig.powerLosses) ? 'power' : 'kill');
  }

  private async restart(how: Restart): Promise<void> {
    const { harness } = this;
    let dispatchedAtStop = -1;
    if (how === 'stop') {
      if (harness.faulty) harness.heal();
      const isExported = harness.hasLmqs && harness.prng.chance(0.3);
      if ((await harness.stop()) && isExported) await harness.exportLmqs();
      if (harness.machine.running) harness.howToDie = 'stop';
      if (harness.machine.running && !isExported) dispatchedAtStop = harness.store.dispatchedOffset();
    }
    harness.die(how === 'stop' ? 'kill' : how);
    if (how === 'stop' && harness.howToDie === 'kill') harness.howToDie = 'stop';
    await this.comeBack(dispatchedAtStop);
  }

  /**
   * Reopens the store after a crash and compares it with the model.
   * @param dispatchedAtStop after a clean shutdown, the LMQ deletions up to this offset are final
   */
  private async comeBack(dispatchedAtStop = -1): Promise<void> {
    const { harness } = this;
    const how = harness.howToDie;
    harness.counts[{ stop: 'stops', kill: 'kills', power: 'powerLosses' }[how]]!++;
    if (harness.faulty) harness.heal();
    if (harness.runConfig.losesManifest === true) this.killAndDelete('manifest.json');
    let power = how === 'power';
    await harness.openUntilUp(() => {
      power ||= harness.howToDie === 'power';
    });
    const finalTo = harness.store.dispatchedOffset() < dispatchedAtStop ? -1 : dispatchedAtStop;
    for (const deletion of harness.history.lmqDeletions.values()) deletion.mayReturn ||= deletion.logEnd > finalTo;
    adopt(harness, this.writer, power);
    await harness.dispatched();
    if (harness.machine.running) checkAll(harness);
    else await this.comeBack();
  }
}
