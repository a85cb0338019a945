import { Requests } from '@batonmq/protocol';
import { ResponseCode } from '@batonmq/remoting';
import { NAME, groupState } from '../../test/group-states';
import { TestShell } from '../../test/test-shell';

let shell: TestShell;
beforeEach(() => {
  shell = new TestShell(groupState());
  shell.hear([1, 2, 3]);
});

function alter(syncStateSet: number[], change = {}, syncStateSetEpoch = 4) {
  const header = { brokerName: NAME, masterBrokerId: 1, masterEpoch: 2, ...change };
  return shell.send(Requests.ControllerAlterSyncStateSet, header, { syncStateSet, syncStateSetEpoch });
}

it('an unreachable new member is rejected as not alive, so that sends stop waiting for it', async () => {
  shell.run(1);

  const { code } = await alter([1, 2, 3]);

  expect(code).toBe(ResponseCode.CONTROLLER_BROKER_NOT_ALIVE);
  expect(shell.group).toEqual(groupState());
});

it('the rest of a change is applied without the unreachable member', async () => {
  shell.run(1);

  const { code } = await alter([1, 3]);

  expect(code).toBe(ResponseCode.SUCCESS);
  expect(shell.group?.syncStateSet).toEqual([1]);
});

it.each([
  ['it responds, although a current member does not', [1, 3], false],
  ['the master does not respond either', [], false],
  ['the master is behind NAT', [1], true],
])('a new member is added if %s', async (_why, running, isBehindNat) => {
  for (const id of running) shell.run(id);
  shell.isBehindNat.mockReturnValue(isBehindNat);

  await alter([1, 2, 3]);

  expect(shell.group?.syncStateSet).toEqual([1, 2, 3]);
});

it('a proposal of the current set is reported as unchanged', async () => {
  expect(await alter([1, 2])).toMatchObject({ code: ResponseCode.CONTROLLER_ALTER_SYNC_STATE_SET_FAILED });
});

it.each([
  ['master epoch', 1, 4, ResponseCode.CONTROLLER_FENCED_MASTER_EPOCH],
  ['SyncStateSet epoch', 2, 3, ResponseCode.CONTROLLER_FENCED_SYNC_STATE_SET_EPOCH],
])('a proposal with a stale %s is fenced', async (_which, masterEpoch, setEpoch, code) => {
  expect(await alter([1], { masterEpoch }, setEpoch)).toMatchObject({ code });
});

it('the offsets that the master holds and has synced are recorded', async () => {
  await alter([1], { heldConfirmOffset: 80, syncedOffset: 90 });

  expect(shell.group).toMatchObject({ eligible: { ids: [2], confirmOffset: 80 }, lastMaster: { syncedOffset: 90 } });
});
