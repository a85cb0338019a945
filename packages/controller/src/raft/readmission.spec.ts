import { Requests } from '@batonmq/protocol';
import { ResponseCode } from '@batonmq/remoting';
import { ReadmissionSetup } from '../../test/readmission-setup';
import type { Outcome } from '../core/decision';
import { Readmission } from './readmission';

const { SUCCESS, CONTROLLER_NOT_LEADER, CONTROLLER_INVALID_REQUEST: INVALID } = ResponseCode;
const RETRY_MS = 500;
const FOUNDING_WAIT_MS = 5000;
const SETTLE_MS = 11 * RETRY_MS;
const ALL_VOTERS = { configuration: { voters: ['n0', 'n1', 'n2'], learners: [] } };
const LEADING = { lastIndex: 5, isLeader: true, controllerLeaderAddress: 'n2:9878' };

let setup: ReadmissionSetup;
let readmission: Readmission;
beforeEach(() => {
  setup = new ReadmissionSetup();
  readmission = setup.readmission;
});

const startsWithin = (ms: number) => setup.endsWithin(ms, readmission.awaitAdmission());

function leaderResponds(code: number, asFounder = false) {
  setup.report('n2', LEADING);
  return setup.client.on('n2:9878', Requests.ControllerReadmit, { code, header: { asFounder } });
}

describe('a controller with an empty store', () => {
  it('needs admission unless it is the only one', () => {
    expect(readmission.isDue).toBe(true);
    expect(setup.create(setup.host, 'n0-n0:9878').isDue).toBe(false);
  });

  it('founds a group at once if all others are empty', async () => {
    setup.report('n1');
    setup.report('n2');

    expect(await startsWithin(1)).toBe(true);
    expect(readmission.isJoining).toBe(false);
  });

  it('founds a group with an empty majority only after waiting for the rest', async () => {
    setup.report('n1');

    const admission = readmission.awaitAdmission();

    expect(await setup.endsWithin(FOUNDING_WAIT_MS - 1, admission)).toBe(false);
    expect(await setup.endsWithin(RETRY_MS, admission)).toBe(true);
  });

  it.each([
    ['is alone', {}],
    ['reaches only another group', { n1: { group: 'other' } }],
    ['reaches only a controller that has lost its log', { n1: { consensusProblem: 'damaged' } }],
    ['finds a controller that uses etcd', { n1: {}, n2: { consensus: 'etcd' } }],
    ['finds a controller with a log', { n1: {}, n2: { lastIndex: 1 } }],
  ])('founds no group if it %s', async (_why, reports) => {
    setup.report('n0');
    for (const [id, fields] of Object.entries(reports)) setup.report(id, fields);

    expect(await startsWithin(FOUNDING_WAIT_MS + RETRY_MS)).toBe(false);
  });

  it('starts as a non-member, and only when the leader has admitted it', async () => {
    setup.report('n1');
    leaderResponds(INVALID);
    const admission = readmission.awaitAdmission();
    expect(await setup.endsWithin(2 * RETRY_MS, admission)).toBe(false);

    const request = leaderResponds(SUCCESS);

    expect(await setup.endsWithin(2 * RETRY_MS, admission)).toBe(true);
    expect(request).toHaveBeenCalledWith({ group: 'g', id: 'n0', blank: true });
    expect(readmission.isJoining).toBe(true);
  });

  it('does not start if its request to the leader fails', async () => {
    setup.report('n2', LEADING);

    expect(await startsWithin(2 * RETRY_MS)).toBe(false);
  });

  it('starts as a voter if the leader says that it never took part', async () => {
    leaderResponds(SUCCESS, true);

    expect(await startsWithin(RETRY_MS)).toBe(true);
    expect(readmission.isJoining).toBe(false);
  });

  it('asks for no admission unless it can record durably that it is rejoining', async () => {
    const request = leaderResponds(SUCCESS);
    setup.computer.disk.failSyncs();

    await expect(setup.settle(readmission.awaitAdmission())).rejects.toThrow();
    expect(request).not.toHaveBeenCalled();
  });
});

describe('a controller that has lost power while rejoining', () => {
  beforeEach(async () => {
    await setup.settle(readmission.markJoining());
    setup.computer.crash();
    readmission = setup.create(setup.computer.boot());
    setup.isBlank.mockReturnValue(false);
    expect(readmission.isDue).toBe(true);
  });

  it('founds no group, even if all stores are empty', async () => {
    setup.isBlank.mockReturnValue(true);
    setup.report('n1');
    setup.report('n2');

    expect(await startsWithin(2 * FOUNDING_WAIT_MS)).toBe(false);
  });

  it('continues as a non-member with the entries that it has', async () => {
    expect(await startsWithin(1)).toBe(true);
    expect(readmission.isJoining).toBe(true);
  });

  it('asks for its vote, and has rejoined only after it has been a voter without interruption', async () => {
    const request = leaderResponds(SUCCESS);
    readmission.watchVote();
    await setup.pass(SETTLE_MS - 1);

    setup.become({ configuration: { voters: ['n1', 'n2'], learners: ['n0'] } });
    await setup.pass(RETRY_MS);
    expect(request.mock.calls).toEqual([[{ group: 'g', id: 'n0', blank: false }]]);

    setup.become(ALL_VOTERS);
    await setup.pass(SETTLE_MS - RETRY_MS);
    expect(readmission.isDue).toBe(true);

    await setup.pass(RETRY_MS);
    expect(readmission.isDue).toBe(false);
  });
});

it('the wait for a leader ends only when another controller leads', async () => {
  setup.report('n1', { lastIndex: 5 });
  const wait = readmission.awaitLeader();
  expect(await setup.endsWithin(2 * RETRY_MS, wait)).toBe(false);

  setup.report('n2', LEADING);

  expect(await setup.endsWithin(2 * RETRY_MS, wait)).toBe(true);
});

it('the stop ends all waits and timers, and no later call starts one', async () => {
  const waits = Promise.all([readmission.awaitAdmission(), readmission.awaitLeader()]);
  readmission.watchVote();
  readmission.watchVote();

  readmission.stop();
  readmission.watchVote();

  await setup.settle(waits);
  expect(await setup.staysIdle()).toBe(true);
  expect(readmission.isJoining).toBe(false);
});

it('every other listed or added controller is queried once', async () => {
  for (const id of ['n0', 'n1', 'n3']) {
    setup.members.push({ id, address: `${id}:9878`, learner: false });
    setup.report(id);
  }

  expect(await readmission.queryAll()).toMatchObject([{ selfId: 'n1' }, undefined, { selfId: 'n3' }]);
});

describe('the leader', () => {
  const REPLACED = ['remove n1', 'learner n1', 'voter n1'];
  const N1_REMOVED = { configuration: { voters: ['n0', 'n2'], learners: [] } };
  const N1_LEARNS = { configuration: { voters: ['n0', 'n2'], learners: ['n1'] } };
  const REQUEST = { group: 'g', id: 'n1', blank: true };

  const followers = (matchIndex: number, learner: boolean) => [
    { id: 'n1', matchIndex, learner },
    { id: 'n2', matchIndex: 0, learner },
  ];

  async function readmit(change = {}): Promise<Outcome> {
    const outcome = await setup.settle(readmission.readmit({ ...REQUEST, ...change }));
    await setup.pass(RETRY_MS);
    return outcome;
  }

  beforeEach(() => {
    setup.report('n0');
    setup.report('n1');
  });

  it.each([
    ['a voter that may have followed an earlier leader', { followers: followers(0, false) }, REPLACED],
    ['a founder that has acknowledged entries', { isFounding: true, followers: followers(1, false) }, REPLACED],
    ['a learner that has acknowledged entries', { ...N1_LEARNS, followers: followers(1, true) }, REPLACED],
    ['a new learner', { ...N1_LEARNS, isFounding: true, followers: followers(0, true) }, ['voter n1']],
    ['a listed non-member', N1_REMOVED, ['learner n1', 'voter n1']],
  ])('lets the empty store of %s vote only after it has been a learner', async (_who, status, changes) => {
    setup.become(status);

    expect(await readmit()).toEqual({ code: SUCCESS });
    expect(setup.changes).toEqual(changes);
  });

  it('responds only when the lost voter has become a learner', async () => {
    const changesAtResponse = readmission.readmit(REQUEST).then(() => [...setup.changes]);

    expect(await setup.settle(changesAtResponse)).toEqual(['remove n1', 'learner n1']);
  });

  it('lets a founder that has acknowledged nothing start as a voter', async () => {
    setup.become({ isFounding: true, followers: followers(0, false) });

    expect(await readmit()).toEqual(Requests.ControllerReadmit.reply({ asFounder: true }));
    expect(setup.changes).toEqual([]);
  });

  it('promotes a learner that has kept its store', async () => {
    setup.become(N1_LEARNS);

    await readmit({ blank: false });

    expect(setup.changes).toEqual(['voter n1']);
  });

  it.each([
    ['any request until it is ready', { ready: false }, {}, CONTROLLER_NOT_LEADER],
    ['another group', {}, { group: 'other' }, INVALID],
    ['an unknown id', {}, { id: 'n9' }, INVALID],
    ['its own id', {}, { id: 'n0' }, INVALID],
    ['a controller that does not respond', {}, { id: 'n2' }, INVALID],
    ['a removed controller with its old store', N1_REMOVED, { blank: false }, INVALID],
  ])('rejects %s', async (_what, status, request, code) => {
    setup.become(status);

    expect(await readmit(request)).toMatchObject({ code });
    expect(setup.changes).toEqual([]);
  });

  it('removes a voter only once that voter itself reports an empty store', async () => {
    setup.report('n1', { lastIndex: 1 });
    expect(await readmit()).toMatchObject({ code: INVALID });

    setup.report('n1');
    await readmit();

    expect(setup.changes).toEqual(REPLACED);
  });

  it('changes nothing for a repeated request while the controller catches up', async () => {
    setup.membership.addVoter.mockReturnValue(new Promise(() => {}));
    await readmit();

    expect(await readmit()).toEqual({ code: SUCCESS });
    expect(setup.changes).toEqual(['remove n1', 'learner n1']);
  });

  it('begins again after a failed removal', async () => {
    setup.membership.removeMember.mockRejectedValueOnce(new Error('no quorum'));
    await expect(readmit()).rejects.toThrow('no quorum');

    await readmit();

    expect(setup.changes).toEqual(REPLACED);
  });

  it('repeats a failed promotion at the next request', async () => {
    setup.membership.addVoter.mockRejectedValueOnce(new Error('too slow'));
    await readmit();

    await readmit({ blank: false });

    expect(setup.changes).toEqual(REPLACED);
  });

  it.each([
    ['adds a new controller as a learner first', 'n3', ['learner there', 'voter there']],
    ['moves a voter without taking its vote', 'n1', ['voter there']],
  ])('%s', async (_rule, id, changes) => {
    await setup.settle(readmission.add({ id, address: 'there' }));
    await setup.pass(RETRY_MS);

    expect(setup.changes).toEqual(changes);
  });
});
