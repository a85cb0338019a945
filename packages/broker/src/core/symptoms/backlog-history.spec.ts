import { BacklogHistory, type Waiting } from './backlog-history';

function historyOf(marks: number, waitingAt: (mark: number) => Waiting, room = Infinity): BacklogHistory {
  const history = new BacklogHistory();
  for (let mark = 0; mark < marks; mark++) history.add(mark * 10_000, new Map([[0, waitingAt(mark)]]), room);
  return history;
}

const growing = (mark: number): Waiting => ({ offset: mark, count: 10 + mark });

it('has the backlog of each mark after a minute', () => {
  expect(historyOf(6, growing).of(0)).toBeUndefined();
  expect(historyOf(7, growing).of(1)).toBeUndefined();
  expect(historyOf(7, growing).of(0)).toEqual({
    waiting: [10, 11, 12, 13, 14, 15, 16],
    first: { atMs: 0, offset: 0 },
    consumed: 6,
    wasOld: true,
  });
  expect(historyOf(20, (mark) => ({ offset: 10 * mark, count: 50 })).of(0)?.wasOld).toBe(false);
});

it.each([
  ['15 minutes of a lasting backlog', growing, Infinity, 91],
  ['less without room', growing, 0, 10],
  ['one mark of a group that keeps up', (mark: number) => ({ offset: 100 * mark, count: 50 }), Infinity, 1],
])('keeps %s', (_, waitingAt, room, size) => {
  expect(historyOf(200, waitingAt, room).size).toBe(size);
});
