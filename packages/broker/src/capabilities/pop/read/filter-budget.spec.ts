import { TopicPopper } from './topic-popper';

it('shares the budget of a filter among the queues of a pop', () => {
  const spent: boolean[] = [];
  const popper = new TopicPopper(
    { next: () => 0 } as never,
    () => 3,
    () => 0,
    () => [],
    { take: (_call, _topic, _id, popped) => void spent.push(popped.isSpent), recordStarts() {}, position: () => 0 },
    () => ({}) as never,
  );
  popper.pop({ topic: 'T', queueId: -1, draws: {}, filter: { work: () => spent.length * 1_000_000 } } as never);
  expect(spent).toEqual([false, false, true]);
});
