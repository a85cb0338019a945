import { brokerMachine } from '../../test/stubs/broker-machine';
import { TakeoverWatch } from './takeover-watch';

const LIMIT_MS = 5000;

function watchingEpochOne() {
  const { host, world } = brokerMachine();
  const watch = new TakeoverWatch(host, () => 0);
  const stalled = jest.fn();
  watch.start(1, stalled);
  return { world, watch, stalled };
}

it.each([
  ['a retry does not restart the wait', 1, 1],
  ['a new epoch restarts the wait', 2, 0],
])('%s', async (_name, epoch, stalls) => {
  const { world, watch, stalled } = watchingEpochOne();
  await world.run(LIMIT_MS - 1000);

  watch.start(epoch, stalled);
  await world.run(LIMIT_MS - 1000);

  expect(stalled).toHaveBeenCalledTimes(stalls);
});

it('the limit doubles after a stall, until a takeover succeeds', async () => {
  const { world, watch, stalled } = watchingEpochOne();
  await world.run(3 * LIMIT_MS);

  watch.start(2, stalled);
  await world.run(3 * LIMIT_MS);

  watch.succeeded();
  watch.start(3, stalled);
  await world.run(3 * LIMIT_MS);

  expect(stalled.mock.calls).toEqual([[LIMIT_MS], [2 * LIMIT_MS], [LIMIT_MS]]);
});

it.each([
  ['a pending controller call suspends the wait', () => new Promise(() => {}), 0],
  ['a failed controller call restarts the wait', async () => undefined, 0],
  ['a successful controller call is no progress', async () => 'response', 1],
])('%s', async (_name, call, stalls) => {
  const { world, watch, stalled } = watchingEpochOne();
  await world.run(LIMIT_MS - 1000);

  void watch.excusing(call());
  await world.run(2000);

  expect(stalled).toHaveBeenCalledTimes(stalls);
});
