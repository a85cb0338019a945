import { World } from '@batonmq/simulator';
import { CatchUpLimit } from './catch-up-limit';

const END = 1_000_000;

function limited(haFlowControlEnable: boolean) {
  const world = new World({ seed: 1 });
  const options = { haFlowControlEnable, maxHaTransferByteInSecond: 1000 };
  const resume = jest.fn();
  const limit = new CatchUpLimit(world.machine('m').boot(), options, () => false, resume);
  return { world, options, resume, limit };
}

it('applies changed keys to a transfer in progress', async () => {
  const { world, options, limit } = limited(false);
  expect(limit.sendableEnd(0, END)).toBe(END);
  options.haFlowControlEnable = true;
  expect(limit.sendableEnd(500, END)).toBe(500);
  options.maxHaTransferByteInSecond = 2000;
  await world.run(100);
  expect(limit.sendableEnd(500, END)).toBeCloseTo(700, -1);
  options.haFlowControlEnable = false;
  expect(limit.sendableEnd(700, END)).toBe(END);
});

it('releases no burst after the slave has not read for a while', async () => {
  const { world, limit } = limited(true);
  limit.sendableEnd(0, END);
  await world.run(100);
  const released = limit.sendableEnd(0, END);
  for (let second = 0; second < 10; second++) {
    await world.run(1000);
    expect(limit.sendableEnd(0, END)).toBe(released);
  }
  expect(limit.sendableEnd(released, END)).toBeCloseTo(released + 200, -1);
});

it('releases the backlog in steps, however often it is asked', async () => {
  const { world, limit } = limited(true);
  const ends = [limit.sendableEnd(0, END)];
  for (let ms = 0; ms < 100; ms++) {
    await world.run(1);
    ends.push(limit.sendableEnd(ends[ms]!, END));
  }
  expect(new Set(ends).size).toBeLessThanOrEqual(11);
  expect(ends.at(-1)).toBeGreaterThan(85);
});

it('does not resume after it has stopped', async () => {
  const { world, resume, limit } = limited(true);
  limit.sendableEnd(0, END);
  limit.stop();
  await world.run(1000);
  expect(resume).not.toHaveBeenCalled();
});
