import { controllerPeers } from '@batonmq/config';
import { BatonError } from '@batonmq/host';
import { Requests } from '@batonmq/protocol';
import { ResponseCode } from '@batonmq/remoting';
import { jsonReply } from '../../test/fake-client';
import { Group } from '../../test/group';
import { PROVISIONAL, addressOf, groupState } from '../../test/group-states';
import { snapshotOf } from '../../test/snapshot-of';
import { TestShell } from '../../test/test-shell';
import type { ReplicaGroupState } from '../core/replica-group-state';
import { saveState } from '../core/saved-state';
import { readSettings } from './controller-configuration';
import { OperatorRequests } from './operator-requests';

const { SUCCESS, SYSTEM_ERROR, CONTROLLER_NOT_LEADER, CONTROLLER_INVALID_REQUEST: INVALID } = ResponseCode;
const RESTORED_AT_ONCE = 50;
const KEYS = {
  controllerDLegerGroup: 'g',
  controllerDLegerPeers: 'n0-h0:9878;n1-h1:9878',
  controllerDLegerSelfId: 'n0',
};

let shell: TestShell;
beforeEach(() => {
  shell = new TestShell();
  const { host, adoption } = shell;
  const controllers = controllerPeers(readSettings(host, KEYS));
  const client = shell.client.asRemotingClient();
  new OperatorRequests({ ...shell.deps, controllers, clock: host.clock, adoption, client }).register(shell.table);
});

describe('restoring a backup', () => {
  const restore = (groups: ReplicaGroupState[], overwrite = false) =>
    shell.send(Requests.ControllerRestoreState, { overwrite }, saveState(snapshotOf(...groups), 'g', 0));

  it('restores every group once, also beyond one batch', async () => {
    const groups = Array.from({ length: RESTORED_AT_ONCE + 1 }, (_, at) => groupState({ brokerName: `broker-${at}` }));

    expect(await restore(groups, true)).toMatchObject({ code: SUCCESS, header: { restored: groups.length } });
    expect(shell.machine.groups.size).toBe(groups.length);
    expect(shell.consensus.proposals).toBe(groups.length);
  });

  it('reports a group that could not be restored', async () => {
    shell.consensus.failures.push('DROPPED');

    expect(await restore([groupState()])).toMatchObject({ code: CONTROLLER_NOT_LEADER });
  });

  it('restores nothing if a group has no name', async () => {
    const nameless = groupState({ brokerName: undefined, clusterName: undefined });

    expect(await restore([groupState(), nameless])).toMatchObject({ code: INVALID });
    expect(shell.group).toBeUndefined();
  });

  it.each([
    [false, 0, [1]],
    [true, 1, [1, 2]],
  ])('replaces an existing group only with overwrite: %s', async (overwrite, restored, syncStateSet) => {
    shell.machine.restore(snapshotOf(groupState({ syncStateSet: [1] })));

    expect(await restore([groupState()], overwrite)).toMatchObject({ header: { restored } });
    expect(shell.group?.syncStateSet).toEqual(syncStateSet);
  });

  it('keeps the serving master of the latest epoch instead of the saved one', async () => {
    shell.run(1, { isMaster: true });
    shell.run(2, { isMaster: true, epoch: 9 });
    shell.run(3, { isMaster: true, epoch: 20 }, { brokerName: 'other' });
    shell.hear([1, 2, 3]);

    await restore([groupState()]);

    expect(shell.group).toMatchObject({ masterBrokerId: 2, syncStateSet: [2] });
    expect(shell.group?.masterEpoch).toBeGreaterThan(9);
  });

  it("exceeds the master's epoch even if its epoch file lags", async () => {
    const topics = { topicConfigTable: {}, dataVersion: { stateVersion: 50, counter: 1, timestamp: 1 } };
    shell.run(1, { isMaster: true });
    shell.client.on(addressOf(1), Requests.GetAllTopicConfig, jsonReply(topics));

    await restore([groupState()]);

    expect(shell.group?.masterEpoch).toBeGreaterThan(50);
  });

  it('keeps the candidates from before a provisional election if no master serves', async () => {
    shell.run(3);

    await restore([groupState({ syncStateSet: [1], phase: PROVISIONAL })]);

    expect(shell.group).toMatchObject({ masterBrokerId: undefined, syncStateSet: [1, 2] });
  });

  it('takes the acknowledgement rule from the broker if it runs, and otherwise from the backup', async () => {
    shell.run(1, {}, { electionSettings: { acceptsElections: true, ackReplicas: 1 } });

    await restore([new Group(2).state]);

    expect(shell.group?.replicas.get(1)?.ackReplicas).toBe(1);
    expect(shell.group?.replicas.get(2)?.ackReplicas).toBe(2);
  });
});

it('a deposed leader saves no backup', async () => {
  shell.consensus.readFailure = 'NOT_LEADER';

  expect(await shell.send(Requests.ControllerSaveState, {})).toMatchObject({ code: CONTROLLER_NOT_LEADER });
});

describe('changing the controllers', () => {
  const NEW = { id: 'n3', address: 'h3:9878' };
  const ADDED = { id: 'n2', address: 'h2:9878' };
  const add = (member = NEW) => shell.send(Requests.ControllerAddPeer, member);
  const remove = (id: string) => shell.send(Requests.ControllerRemovePeer, { id });

  /** The members are n0 and n2. The listed n1 has been removed. */
  function withMembership() {
    const members = () => [{ id: 'n0', address: 'h0:9878' }, ADDED];
    const changes = { addMember: jest.fn(async () => {}), removeMember: jest.fn(async () => {}) };
    return Object.assign(shell.consensus, { members, ...changes });
  }

  function startPeer({ id, address } = NEW, change = {}, code: number = SUCCESS): void {
    const header = { group: 'g', selfId: id, ...change };
    shell.client.on(address, Requests.ControllerGetMetadataInfo, { code, header });
  }

  it('is not supported by an engine without membership', async () => {
    expect(await remove('n1')).toMatchObject({ code: ResponseCode.REQUEST_CODE_NOT_SUPPORTED });
  });

  it.each([NEW, ADDED])('adds $id, which runs at its address', async (member) => {
    const { addMember } = withMembership();
    startPeer(member);

    expect(await add(member)).toMatchObject({ code: SUCCESS });
    expect(addMember).toHaveBeenCalledWith(member);
  });

  it.each([
    ['nothing', () => {}],
    ['another service', () => startPeer(NEW, {}, SYSTEM_ERROR)],
    ['a controller of another group', () => startPeer(NEW, { group: 'other' })],
    ['a controller with another id', () => startPeer(NEW, { selfId: 'n4' })],
    ['a Java controller', () => startPeer(NEW, { selfId: undefined })],
  ])('adds no member if %s runs at its address', async (_what, start) => {
    const { addMember } = withMembership();
    start();

    expect(await add()).toMatchObject({ code: INVALID });
    expect(addMember).not.toHaveBeenCalled();
  });

  it.each([
    ['no id', { ...NEW, id: '' }],
    ['no port', { ...NEW, address: 'h3' }],
    ['the address of another member', { ...NEW, address: ADDED.address }],
  ])('adds no member with %s', async (_what, member) => {
    withMembership();
    startPeer(member);

    expect(await add(member)).toMatchObject({ code: INVALID });
  });

  it.each([
    ['removes a member', 'n2', SUCCESS, [['n2']]],
    ['repeats the removal of a listed controller', 'n1', SUCCESS, [['n1']]],
    ['rejects the removal of an unknown id', 'n9', INVALID, []],
  ])('%s', async (_rule, id, code, calls) => {
    const { removeMember } = withMembership();

    expect(await remove(id)).toMatchObject({ code });
    expect(removeMember.mock.calls).toEqual(calls);
  });

  it.each([
    ['DROPPED', SYSTEM_ERROR],
    ['NOT_LEADER', CONTROLLER_NOT_LEADER],
  ])('reports a change that fails with %s', async (failure, code) => {
    const { addMember, removeMember } = withMembership();
    addMember.mockRejectedValue(new BatonError(failure, 'failed'));
    removeMember.mockRejectedValue(new BatonError(failure, 'failed'));
    startPeer();

    expect(await add()).toMatchObject({ code });
    expect(await remove('n2')).toMatchObject({ code });
  });
});
