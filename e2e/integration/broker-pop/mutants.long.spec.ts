import { CheckpointWriter, ReviveTracker } from '@batonmq/broker-pop/internals';
import { runPopping, verdictOf } from './popping-run';

// Mutants: the simulation must detect messages that are never redelivered.
afterEach(() => jest.restoreAllMocks());

it('detects messages popped without a checkpoint', async () => {
  jest.spyOn(CheckpointWriter.prototype, 'putPoint').mockReturnValue(0);
  expect(verdictOf(await runPopping(1, 'kill')).invisible.length).toBeGreaterThan(0);
});

it('detects a new master that skips open checkpoints', async () => {
  jest.spyOn(ReviveTracker.prototype, 'progress', 'get').mockImplementation(function (this: ReviveTracker) {
    return this.next - 1;
  });
  // Only a failover while the reviver holds an open checkpoint exposes this mutant, and not every seed has one.
  let invisible = 0;
  for (let seed = 1; seed <= 10 && invisible === 0; seed++) {
    invisible = verdictOf(await runPopping(seed, 'kill')).invisible.length;
  }
  expect(invisible).toBeGreaterThan(0);
});
