import { ResponseCode } from '@batonmq/remoting';
import { TableChanges } from './table-changes';
import type { Sender } from './tenants';

function setUp(rows = 1) {
  const state = { nowMs: 0, held: 0 };
  const after = (ms: number, task: () => void) => void setImmediate(() => ((state.nowMs += ms), task()));
  const tenants = {
    userOf: ({ remark }: { remark: string }) => remark,
    holding: (_: Sender, work: () => Promise<unknown>) => (state.held++, work().finally(() => state.held--)),
  };
  const host = { clock: { monotonicMs: () => state.nowMs }, timers: { after } };
  return { state, changes: new TableChanges(host as never, tenants as never, () => rows) };
}
const from = (user?: string) => ({ request: { remark: user } }) as Sender;

it('pauses after slow changes, and drops one whose caller may have given up', async () => {
  const { state, changes } = setUp();
  const slow = () => changes.run(from('a'), () => Promise.resolve().then(() => (state.nowMs += 1000)));
  expect(await Promise.allSettled([slow(), slow(), slow()])).toMatchObject([
    { value: 1000 },
    { value: 2900 },
    { reason: { responseCode: ResponseCode.SYSTEM_BUSY } },
  ]);
  expect(await changes.run(from('a'), async () => state.held)).toBe(1);
});

it('starts at once, and does not make a user wait for the changes of another', async () => {
  const { changes } = setUp();
  const change = jest.fn(() => new Promise(() => {}));
  void changes.run(from('a'), change);
  expect(change).toHaveBeenCalled();
  expect(await changes.run(from('b'), async () => 'done')).toBe('done');
});

it.each([
  [undefined, 2_000_000, 1],
  ['a', 10, 2],
  ['a', 2_000_000, 100],
])('splits 100 deletions of %s among %i rows into %i', (user, rows, count) => {
  expect([...setUp(rows).changes.slices(from(user), Array<string>(100).fill('T'))]).toHaveLength(count);
});
