import { SlotCongestion } from './slot-congestion';

const create = () => new SlotCongestion({ timerCongestNumEachSlot: 2 }, { next: () => 0.6 });

it('rejects at random between the limit and twice the limit', () => {
  const admitted = [2, 3, 4].map((count) => create().admit({ timeMs: 1000, count }, undefined, 0));
  expect(admitted).toEqual([true, true, false]);
});

it('counts the excess of each user until the slot is past', () => {
  const congestion = create();
  const admit = (user: string, nowMs = 0) => congestion.admit({ timeMs: 500_000, count: 100 }, user, nowMs);
  expect([admit('a'), admit('a'), admit('a', 400_000)]).toEqual([true, true, false]);
  expect([admit('b', 400_000), admit('a', 600_000)]).toEqual([true, true]);
});
