import { World } from '@batonmq/simulator';
import { Drain } from './drain';

it.each([
  ['until routes are refreshed', { demotedAgoMs: 0, closesMs: 60_000, limitMs: 35_000 }, 32],
  ['until it disconnects', { demotedAgoMs: 0, closesMs: 7000, limitMs: 35_000 }, 7],
  ['until the limit', { demotedAgoMs: 0, closesMs: 60_000, limitMs: 6000 }, 6],
  ['not at all long after the switch', { demotedAgoMs: 40_000, closesMs: 60_000, limitMs: 35_000 }, 0],
])('a former master waits for an idle producer %s', async (_name, { demotedAgoMs, closesMs, limitMs }, seconds) => {
  const world = new World({ seed: 1 });
  const drain = new Drain(world.machine('broker').boot(), () => 0);
  const connection = { closed: false };
  drain.trackProducer(connection);
  drain.demoted();
  await world.run(demotedAgoMs);
  world.after(closesMs, () => {
    connection.closed = true;
  });
  let done = false;
  void drain.untilIdle(limitMs).then(() => {
    done = true;
  });
  await world.run(0);
  await world.run(60_000, () => done);
  expect(Math.round((world.now() - demotedAgoMs) / 1000)).toBe(seconds);
});
