import type { Files } from '@batonmq/host';
import { CrashingFiles, World } from '@batonmq/simulator';
import { Outcome } from './outcome';

/** Each seed loses other unsynced changes. */
const SEEDS = 8;
const LIMIT_MS = 10_000;

interface Scenario {
  /** Creates the durable state to begin with. */
  prepare(files: Files): void;
  change(files: Files): Promise<unknown>;
  /** @param isComplete whether `change` had resolved when the power was lost */
  check(files: Files, isComplete: boolean): void;
}

/** Runs a scenario with a power loss before each of its file operations, and right after it has resolved. */
export async function withPowerLosses(scenario: Scenario): Promise<void> {
  for (let seed = 1; seed <= SEEDS; seed++) {
    let operations = 0;
    while (!(await completes(scenario, seed, operations))) operations++;
    await completes(scenario, seed, Infinity);
  }
}

async function completes(scenario: Scenario, seed: number, operations: number): Promise<boolean> {
  const world = new World({ seed });
  const machine = world.machine('a');
  const { files } = machine.boot();
  scenario.prepare(files);

  let left = operations;
  const crashing = new CrashingFiles(files, () => {
    if (--left < 0) throw new Error('power loss');
  });
  // CrashingFiles syncs directories at once, which would hide a sync that is not awaited.
  const change = scenario.change(operations === Infinity ? files : crashing);
  const outcome = Outcome.of(change);
  await world.run(LIMIT_MS, () => outcome.state !== 'pending');
  const isComplete = left >= 0;
  if (isComplete) await change;

  machine.crash();
  scenario.check(machine.boot().files, isComplete);
  return isComplete;
}
