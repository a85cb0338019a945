import { ConfirmBarriers } from './confirm-barriers';

function twoRanges() {
  const barriers = new ConfirmBarriers();
  const outcomes: string[] = [];
  for (const start of [100, 300]) barriers.add(start, start + 100, (outcome) => outcomes.push(`${start} ${outcome}`));
  return { barriers, outcomes };
}

it.each([
  [199, 100, []],
  [200, 300, ['100 ok']],
  [400, Infinity, ['100 ok', '300 ok']],
])('with %d on all members, limits the confirm offset to %d', (replicated, limit, expected) => {
  const { barriers, outcomes } = twoRanges();
  barriers.release(replicated);
  expect([barriers.limit, outcomes]).toEqual([limit, expected]);
});

it('keeps the limit on a fenced master, and never reports success', () => {
  const { barriers, outcomes } = twoRanges();
  barriers.fail();
  expect(barriers.limit).toBe(100);
  barriers.release(400);
  expect(outcomes).toEqual(['100 not-master', '300 not-master']);
});

it('does not wait for bytes that a failed write discarded', () => {
  const { barriers, outcomes } = twoRanges();
  barriers.truncate(250);
  barriers.release(250);
  expect([barriers.limit, outcomes]).toEqual([Infinity, ['300 timeout', '100 ok']]);
});

it('keeps the limit and the intact ranges when a failed write shortens the last one', () => {
  const barriers = new ConfirmBarriers();
  const intact = jest.fn();
  barriers.add(100, 200, intact);
  barriers.add(200, 300);

  barriers.truncate(200);
  expect(intact).not.toHaveBeenCalled();

  barriers.truncate(150);
  expect(barriers.limit).toBe(100);
});
