import { CheckpointWriter, ReviveTracker } from '@batonmq/broker/internals';
import { seeds } from '../../support/depth';
import { runPopping, verdictOf } from './popping-run';

// Mutants: the simulation must detect messages that are never redelivered.
afterEach(() => jest.restoreAllMocks());

it('detects messages popped without a checkpoint', async () => {
  jest.spyOn(CheckpointWriter.prototype, 'putPoint').mockReturnValue(0);
  expect(verdictOf(await runPopping(1, 'kill')).invisible.length).toBeGreaterThan(0);
});

it.each(seeds(1, 5))('detects a new master that skips open checkpoints (seed %i)', async (seed) => {
  jest.spyOn(ReviveTracker.prototype, 'progress', 'get').mockImplementation(function (this: ReviveTracker) {
    return this.next - 1;
  });
  // The sends last for longer than the invisible time, so the reviver holds open checkpoints at both failovers.
  const run = await runPopping(seed, 'kill', {}, 800, 6000);
  expect(verdictOf(run).invisible.length).toBeGreaterThan(0);
});
