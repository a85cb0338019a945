import { Requests } from '@batonmq/protocol';
import { ResponseCode } from '@batonmq/remoting';
import { restarted } from '../../test/group';
import { CLUSTER, NAME, addressOf, groupState } from '../../test/group-states';
import { keyOf } from '../../test/heartbeats';
import { snapshotOf } from '../../test/snapshot-of';
import { TestShell } from '../../test/test-shell';

const ELSEWHERE = '10.9.9.9:10911';
const { SUCCESS, SYSTEM_ERROR, CONTROLLER_BROKER_ID_INVALID, CONTROLLER_BROKER_NEED_TO_BE_REGISTERED } = ResponseCode;

let shell: TestShell;
beforeEach(() => {
  shell = new TestShell(groupState());
  shell.hear([1, 2]);
});

const register = (id: number, change = {}) =>
  shell.send(Requests.ControllerRegisterBroker, { ...keyOf(id), brokerAddress: addressOf(id), ...change });

it('an empty broker gets no id while unknown brokers of its name have logs', async () => {
  shell.machine.restore(snapshotOf());
  const header = { clusterName: CLUSTER, brokerName: NAME, appliedBrokerId: 1, registerCheckCode: `${ELSEWHERE};1` };

  const { code } = await shell.send(Requests.ControllerApplyBrokerId, header);

  expect(code).toBe(CONTROLLER_BROKER_ID_INVALID);
  expect(shell.group).toBeUndefined();
  expect(shell.unlisted.list()).toContainEqual(expect.objectContaining({ address: ELSEWHERE }));
});

it('an unknown broker is adopted before its registration is decided', async () => {
  shell.machine.restore(snapshotOf());
  shell.run(1, { isMaster: true });
  shell.run(2);

  expect(await register(2)).toMatchObject({ code: SUCCESS, header: { masterAddress: addressOf(1) } });
});

it.each([{ hasForeignStore: true }, { waitReason: 'waiting' }])('a report with %j changes no state', async (report) => {
  const { code } = await register(1, { brokerAddress: ELSEWHERE, ...report });

  expect(code).toBe(CONTROLLER_BROKER_NEED_TO_BE_REGISTERED);
  expect(shell.group).toEqual(groupState());
});

it.each([
  ['the serving master', 1, addressOf(1)],
  ['a slave that runs at another address', 2, ELSEWHERE],
])('a second process with the id of %s is rejected', async (_who, id, brokerAddress) => {
  shell.run(1, { isMaster: true });
  shell.run(2);

  const { code } = await register(id, { brokerAddress });

  expect(code).toBe(SYSTEM_ERROR);
  expect(shell.group).toEqual(groupState());
  expect(shell.liveness.isAlive(keyOf(id))).toBe(true);
});

it('a broker that has moved gets its new address, and the heartbeat of its old process is void', async () => {
  await register(2, { brokerAddress: ELSEWHERE });

  expect(shell.group?.replicas.get(2)?.address).toBe(ELSEWHERE);
  expect(shell.liveness.isAlive(keyOf(2))).toBe(false);
});

it('a deposed master that still serves may register', async () => {
  shell.run(2, { isMaster: true });

  expect(await register(2)).toMatchObject({ code: SUCCESS });
});

it('a master that has restarted at its address is replaced', async () => {
  shell.run(1);

  await register(1);

  expect(shell.group).toMatchObject({ masterBrokerId: 2, masterEpoch: 3 });
});

it('a restarted master is not replaced by a member that lacks acknowledged messages', async () => {
  shell.hear([3], { acknowledgedOffset: 100 });
  shell.hear([2], restarted(50));

  await register(1);

  expect(shell.group?.masterBrokerId).toBeUndefined();
});

it.each([
  ['voids the heartbeat of the master', 1, false],
  ['keeps the heartbeat of a slave', 2, true],
])('a registration on the connection of the heartbeats %s', async (_rule, id, isAlive) => {
  shell.disconnect(id);
  await shell.send(Requests.BrokerHeartbeat, keyOf(id));

  await register(id);

  expect(shell.liveness.isAlive(keyOf(id))).toBe(isAlive);
});

it('a follower keeps the heartbeat of a broker that registers', async () => {
  shell.consensus.become({ role: 'follower' });

  await register(1);

  expect(shell.liveness.isAlive(keyOf(1))).toBe(true);
});
