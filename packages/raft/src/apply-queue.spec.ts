import type { Timers } from '@batonmq/host';
import { VirtualTime } from '@batonmq/simulator';
import { ApplyQueue } from './apply-queue';
import type { Entry } from './core/types';

function fixture(apply: (entry: Entry) => void = () => {}) {
  const turn: (() => void)[] = [];
  const timers: Timers = { after: () => () => {}, every: () => () => {}, endOfTick: (task) => void turn.push(task) };
  const failures: unknown[] = [];
  const applyQueue = new ApplyQueue(timers, apply, (error) => void failures.push(error));
  return { applyQueue, failures, endTick: () => turn.splice(0).forEach((task) => task()) };
}

const entries = (from: number, count: number): Entry[] =>
  Array.from({ length: count }, (_, i) => ({ index: from + i, term: 1, kind: 'data', data: Buffer.alloc(0) }));

it('applies small batches immediately and large ones in slices, keeping callbacks in order', () => {
  const { applyQueue, endTick } = fixture();
  const seen: string[] = [];
  const note = (name: string) => () => void seen.push(`${name} at ${applyQueue.appliedIndex}`);
  applyQueue.then(note('nothing'));
  applyQueue.entries(entries(1, 10));
  applyQueue.then(note('little'));
  expect(seen).toEqual(['nothing at 0', 'little at 10']);
  endTick();
  applyQueue.entries(entries(11, 600));
  applyQueue.then(note('much'));
  applyQueue.entries(entries(611, 1));
  applyQueue.then(note('one more'));
  expect(applyQueue.appliedIndex).toBe(266);
  endTick();
  expect(applyQueue.appliedIndex).toBe(522);
  expect(seen).toHaveLength(2);
  endTick();
  expect(seen.slice(2)).toEqual(['much at 610', 'one more at 611']);
});

it('shares one budget per tick', () => {
  const { applyQueue, endTick } = fixture();
  for (let i = 0; i < 400; i++) applyQueue.entries(entries(1 + i, 1));
  expect(applyQueue.appliedIndex).toBe(256);
  endTick();
  expect(applyQueue.appliedIndex).toBe(400);
});

it('throws state machine errors synchronously, or reports them from a later tick', () => {
  const apply = ({ index }: Entry): void => {
    if (index === 300) throw new Error('broken');
  };
  const { applyQueue, failures, endTick } = fixture(apply);
  applyQueue.entries(entries(1, 500));
  endTick();
  expect(failures).toEqual([new Error('broken')]);
  applyQueue.clear();
  endTick();
  expect(() => applyQueue.entries(entries(300, 1))).toThrow('broken');
});

it('stops scheduling ticks when it is idle', async () => {
  const time = new VirtualTime();
  const { host } = time;
  const endOfTick = jest.spyOn(host.timers, 'endOfTick');
  const applyQueue = new ApplyQueue(host.timers, jest.fn(), jest.fn());

  applyQueue.entries(entries(1, 1));
  await time.pass();

  expect(endOfTick).toHaveBeenCalledTimes(1);
});
