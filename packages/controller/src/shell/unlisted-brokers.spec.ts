import { Requests } from '@batonmq/protocol';
import { ResponseCode } from '@batonmq/remoting';
import { addressOf, groupState } from '../../test/group-states';
import { keyOf } from '../../test/heartbeats';
import { snapshotOf } from '../../test/snapshot-of';
import { TestShell } from '../../test/test-shell';
import { MINUTE_MS } from '../../test/durations';

const REMEMBERED_MS = 10_000;
const HOUR_MS = 60 * MINUTE_MS;
const STRANGER = { ...keyOf(4), address: addressOf(4) };

let shell: TestShell;
beforeEach(() => {
  shell = new TestShell(groupState());
});

it('lists a live broker unless it is registered at its address', () => {
  shell.hear([1, 4]);
  shell.hear([2], { brokerAddr: 'elsewhere:10911' });

  expect(shell.unlisted.list().map(({ brokerId }) => brokerId)).toEqual([4, 2]);
});

it('does not list a broker that has only asked a follower', () => {
  shell.unlisted.record(STRANGER, { code: ResponseCode.CONTROLLER_NOT_LEADER });

  expect(shell.unlisted.list()).toEqual([]);
});

it.each([
  ['it is accepted', async () => shell.unlisted.record(STRANGER, { code: ResponseCode.SUCCESS })],
  ['it is adopted', async () => shell.machine.restore(snapshotOf(groupState({ replicas: [1, 2, 4] })))],
  ['it stops trying', () => shell.pass(REMEMBERED_MS + 1)],
])('lists a rejected broker until %s', async (_what, happen) => {
  await shell.send(Requests.ControllerRegisterBroker, { ...keyOf(4), brokerAddress: addressOf(4) });
  expect(shell.unlisted.list()).toMatchObject([STRANGER]);

  await happen();

  expect(shell.unlisted.list()).toEqual([]);
});

it.each([
  ["the broker's next request", async () => shell.unlisted.record(STRANGER, { code: ResponseCode.SUCCESS })],
  ['an hour has passed', () => shell.pass(HOUR_MS + 1)],
])('remembers a foreign store until %s', async (_what, happen) => {
  await shell.send(Requests.ControllerRegisterBroker, {
    ...keyOf(4),
    brokerAddress: addressOf(4),
    hasForeignStore: true,
  });
  expect(shell.unlisted.foreignStores()).toEqual([addressOf(4)]);

  await happen();

  expect(shell.unlisted.foreignStores()).toBeUndefined();
});
