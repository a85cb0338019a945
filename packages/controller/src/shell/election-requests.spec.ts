import { Requests } from '@batonmq/protocol';
import { ResponseCode } from '@batonmq/remoting';
import { jsonReply } from '../../test/fake-client';
import { Group, restarted } from '../../test/group';
import { CLUSTER, NAME, addressOf, groupState } from '../../test/group-states';
import { keyOf } from '../../test/heartbeats';
import { snapshotOf } from '../../test/snapshot-of';
import { TestShell } from '../../test/test-shell';

const { SUCCESS, SYSTEM_BUSY, CONTROLLER_ELECT_MASTER_FAILED: FAILED } = ResponseCode;
const REPORTS_WAIT_MS = 1000;

let shell: TestShell;

const ask = (id: number, more = {}) => shell.send(Requests.ControllerElectMaster, { ...keyOf(id), ...more });
const designate = (id: number, more = {}) => ask(id, { designateElect: true, ...more });
const masterResponds = (code: number) => shell.client.on(addressOf(1), Requests.TransferMastership, { code });

describe('a broker that requests an election', () => {
  beforeEach(() => {
    shell = new TestShell(groupState({ masterBrokerId: undefined }));
  });

  it.each([CLUSTER, ''])(
    'is alive with an unknown log before its first heartbeat (cluster "%s")',
    async (clusterName) => {
      await ask(2, { clusterName });

      expect(shell.group?.masterBrokerId).toBe(2);
      expect(shell.liveness.heartbeatsOf(NAME)).toMatchObject([{ epoch: -1, maxOffset: -1, confirmOffset: -1 }]);
    },
  );

  it('keeps the log position of its heartbeat', async () => {
    shell.hear([1]);
    await shell.send(Requests.BrokerHeartbeat, { ...keyOf(2), epoch: 2, maxOffset: 200 });

    await ask(2);

    expect(shell.group?.masterBrokerId).toBe(2);
  });

  it('does not count as alive if it is not registered', async () => {
    await ask(4);

    expect(shell.liveness.heartbeatsOf(NAME)).toEqual([]);
  });

  it('is not elected if it lacks acknowledged messages, and is told which replica has them', async () => {
    shell.hear([2], restarted(50));
    shell.hear([3], { acknowledgedOffset: 100 });

    const remark = expect.stringMatching(/mqadmin electMaster -a 10.0.0.9:9878 -c \w+ -bn \S+ -b 3 --unclean$/);
    expect(await ask(2)).toMatchObject({ code: FAILED, remark });
  });

  it.each([
    [false, undefined],
    [true, 3],
  ])('is elected from outside the set only with enableElectUncleanMaster: %s', async (isAllowed, master) => {
    shell.allowsUncleanElections.mockReturnValue(isAllowed);

    await ask(3);

    expect(shell.group?.masterBrokerId).toBe(master);
  });
});

describe("an acceptance that lacks a member's report", () => {
  beforeEach(() => {
    const group = new Group(2);
    group.elect({ 2: 100, 3: 100 });
    shell = new TestShell(group.state);
    shell.hear([2], { assignedEpoch: 3 });
    shell.hear([3], { assignedEpoch: 2 });
  });

  it('is decided as soon as that report arrives', async () => {
    const response = ask(2, { acceptedEpoch: 3 });
    await shell.pass(REPORTS_WAIT_MS / 2);

    shell.hear([3], { assignedEpoch: 3, maxOffset: 200 });

    expect(await shell.endsWithin(1, response)).toBe(true);
    expect(shell.group?.masterBrokerId).toBe(3);
  });

  it('is rejected if the report does not arrive in time', async () => {
    expect(await shell.settle(ask(2, { acceptedEpoch: 3 }))).toMatchObject({ code: FAILED });
  });

  it.each([
    ['another broker', 3, 3],
    ['an earlier epoch', 2, 2],
  ])('does not wait if it is that of %s', async (_what, id, acceptedEpoch) => {
    expect(await shell.endsWithin(1, ask(id, { acceptedEpoch }))).toBe(true);
  });
});

describe("an operator's election", () => {
  beforeEach(() => {
    shell = new TestShell(groupState());
    shell.hear([1, 2]);
  });

  it('follows a transfer by the live master', async () => {
    const transfer = masterResponds(SUCCESS);
    const decide = jest.spyOn(shell.executor, 'decide');

    await designate(2);

    expect(transfer).toHaveBeenCalledWith({ masterEpoch: 2, successorId: 2 });
    expect(decide).toHaveBeenCalledWith(expect.objectContaining({ mode: 'transferred' }));
    expect(shell.group?.masterBrokerId).toBe(2);
  });

  it('fails if the master rejects the transfer', async () => {
    masterResponds(SYSTEM_BUSY);

    expect(await designate(2)).toMatchObject({ code: FAILED });
    expect(shell.group).toEqual(groupState());
  });

  it('fails if another election is decided during the transfer', async () => {
    masterResponds(SUCCESS).mockImplementation(() => {
      shell.machine.restore(snapshotOf(groupState({ masterEpoch: 3 })));
      return { code: SUCCESS };
    });

    expect(await designate(2)).toMatchObject({ code: FAILED });
  });

  it('fails if the successor is unreachable while the master responds', async () => {
    masterResponds(SUCCESS);
    shell.run(1);

    expect(await designate(2)).toMatchObject({ code: FAILED });
  });

  it('needs no transfer if it is unclean', async () => {
    expect(await designate(2, { unclean: true })).toMatchObject({ code: SUCCESS });
  });

  it('needs no transfer if the master is dead', async () => {
    shell.disconnect(1);

    expect(await designate(2)).toMatchObject({ code: SUCCESS });
  });

  it.each([
    ['on a follower', 'follower', 2],
    ['if it names the master', 'leader', 1],
  ])('pauses no sends %s', async (_when, role, id) => {
    const transfer = masterResponds(SUCCESS);
    shell.consensus.become({ role });

    await designate(id);

    expect(transfer).not.toHaveBeenCalled();
  });

  describe('of a successor whose log begins later', () => {
    const logStart = 50;
    const filesWith = (...messages: string[]) => jsonReply({ unexpiredFiles: 1, neededFiles: 1, messages });
    beforeEach(() => {
      masterResponds(SUCCESS);
      shell.hear([2], { logStart });
    });

    it.each([
      ['fails if the missing files have pending messages', filesWith('pending timer messages'), FAILED],
      ['fails if the master cannot tell what they have', { code: SYSTEM_BUSY }, FAILED],
      ['succeeds if they are not needed', filesWith(), SUCCESS],
      ['is left to the transfer if the query is denied', { code: ResponseCode.NO_PERMISSION }, SUCCESS],
      ['is left to the transfer if the query is unknown', { code: ResponseCode.REQUEST_CODE_NOT_SUPPORTED }, SUCCESS],
    ])('%s', async (_rule, response, code) => {
      const query = shell.client.on(addressOf(1), Requests.GetMissingFiles, response);

      expect(await designate(2)).toMatchObject({ code });
      expect(query).toHaveBeenCalledWith({ logStart, withUnread: true });
    });

    it('succeeds with --allowMissingFiles', async () => {
      expect(await designate(2, { allowMissingFiles: true })).toMatchObject({ code: SUCCESS });
    });

    it('succeeds if the master lacks the same files', async () => {
      shell.hear([1], { logStart });

      expect(await designate(2)).toMatchObject({ code: SUCCESS });
    });
  });
});

describe("an operator's election in a group that awaits adoption", () => {
  beforeEach(async () => {
    shell = new TestShell();
    shell.run(2);
    await shell.adoption.consider({ ...keyOf(2), address: addressOf(2) });
  });

  it('succeeds at once if the broker sends heartbeats', async () => {
    shell.hear([2]);

    expect(await shell.endsWithin(1, designate(2))).toBe(true);
    expect(shell.group?.masterBrokerId).toBe(2);
  });

  it('succeeds when the broker has requested its own election', async () => {
    const response = designate(2);
    await shell.pass();

    await ask(2);

    expect(await shell.settle(response)).toMatchObject({ code: SUCCESS, header: { masterAddress: addressOf(2) } });
  });

  it('fails if the broker does not return', async () => {
    expect(await shell.settle(designate(2))).toMatchObject({ code: FAILED });
  });
});
