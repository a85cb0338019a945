import { QueryLanes } from './query-lanes';

it("bounds a user's waiting queries, and needs few turns to reject those that have expired", async () => {
  let [nowMs, rejected] = [0, 0];
  const turnOf = jest.fn();
  const lanes = new QueryLanes({ clock: { monotonicMs: () => nowMs }, turnOf }, { count: 1 });
  let respond = (): void => {};
  const slow = new Promise<void>((resolve) => (respond = resolve));
  const all = Array.from({ length: 10_006 }, () => lanes.run('hostile', () => slow).catch(() => rejected++));
  await new Promise(setImmediate);
  expect(rejected).toBe(5);
  nowMs = 3001;
  respond();
  await Promise.all(all);
  expect(rejected).toBe(10_005);
  expect(turnOf.mock.calls.length).toBeLessThan(100);
  expect(await lanes.run('hostile', async () => 'served')).toBe('served');
});
