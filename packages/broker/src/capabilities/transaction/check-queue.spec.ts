import { CheckQueue } from './check-queue';
import type { Half } from './half-message';

const halvesOf = (sender: number, count: number): Half[] =>
  Array.from({ length: count }, (_, index) => ({ sender, offset: 10 * sender + index }) as Half);

/** The offsets that are examined in so many turns of one transaction each. */
function take(queue: CheckQueue, turns: number): number[] {
  const offsets: number[] = [];
  while (turns-- > 0) queue.serve(({ offset }) => offsets.push(offset) < 0);
  return offsets;
}

it('begins the next round of one sender while another continues its own', () => {
  const queue = new CheckQueue();
  const open = [...halvesOf(1, 9), ...halvesOf(2, 2)];
  queue.beginRound(open);
  expect(take(queue, 5)).toEqual([20, 10, 21, 11, 12]);
  queue.beginRound(open);
  expect(take(queue, 4)).toEqual([13, 20, 14, 21]);
});

it('resends after the round of the sender, and not instead of its next one', () => {
  const queue = new CheckQueue();
  const open = halvesOf(1, 3);
  queue.beginRound(open);
  expect(queue.resend(open.slice(1))).toEqual(open.slice(1));
  take(queue, 3);
  expect([queue.resend(open.slice(1)), take(queue, 1)]).toEqual([[], [11]]);
  queue.beginRound(open);
  expect(take(queue, 9)).toEqual([10, 11, 12]);
});
