import { ResponseCode } from '@batonmq/remoting';
import { holdNext } from '../../test/stubs/calls';
import { OWN_ID, command, failure } from '../../test/stubs/stub-remoting';
import { newSession, runningSession } from '../../test/stubs/stub-session';
import { OPTIONS } from '../../test/world/group';

const PROPOSAL = { masterEpoch: 3, baseSetEpoch: 4, ids: [OWN_ID], syncedOffset: 100, heldConfirmOffset: 90 };
const ACCEPTED = command({}, { syncStateSet: [OWN_ID], syncStateSetEpoch: 5, eligibleReplicas: [1] });
const DELAY_MS = 200;

describe('the lease', () => {
  it('does not exist before the first response', () => {
    expect(newSession().session.msSinceContact).toBe(Infinity);
  });

  it('counts from the sending of a poll, not from its response', async () => {
    const { session, peers, ports, host, world, settle } = await runningSession();
    await world.run(DELAY_MS);
    const respond = holdNext(peers.poll);
    const sentMs = host.clock.monotonicMs();
    session.readSoon();
    await world.run(DELAY_MS);

    respond();
    await settle();

    expect(session.msSinceContact).toBeCloseTo(DELAY_MS, -1);
    expect(ports.assignment).toHaveBeenLastCalledWith(expect.objectContaining({ epoch: 3 }), sentMs);
  });

  it.each([
    ['counts from the sending of an accepted proposal', ACCEPTED, DELAY_MS],
    ['is not renewed by a rejected proposal', failure(ResponseCode.CONTROLLER_INVALID_MASTER), 2 * DELAY_MS],
  ])('%s', async (_name, response, ageMs) => {
    const { session, peers, world } = await runningSession();
    await world.run(DELAY_MS);
    const respond = holdNext(peers.alterSet.mockResolvedValue(response));
    const proposing = session.propose(PROPOSAL);
    await world.run(DELAY_MS);

    respond();
    await proposing;

    expect(session.msSinceContact).toBeCloseTo(ageMs, -1);
  });

  it.each([ResponseCode.SYSTEM_ERROR, ResponseCode.CONTROLLER_NOT_LEADER])(
    'is not renewed by a poll that fails with %i',
    async (code) => {
      const { session, peers, world } = await runningSession();
      peers.poll.mockResolvedValue(failure(code));

      await world.run(1000);

      expect(session.msSinceContact).toBeGreaterThan(1000);
    },
  );

  it('ends with the connection to the leader, and no earlier poll renews it', async () => {
    const { session, peers, remoting, start, settle, world } = newSession();
    const [connectionLost] = remoting.onConnectionLost.mock.lastCall!;
    const respond = holdNext(peers.poll);
    await start();
    connectionLost('another-broker:10911');
    expect(session.hasSeenClose).toBe(false);

    connectionLost(OPTIONS.controllerAddr);
    respond();
    await settle();
    expect(session.hasSeenClose).toBe(true);

    await world.run(DELAY_MS);
    expect(session.hasSeenClose).toBe(false);
  });

  it('stays suspended for the longest time that was asked for', async () => {
    const { session, world } = await runningSession();

    session.suspendLease(1000);
    session.connectionClosed();
    await world.run(990);
    expect(session.hasSeenClose).toBe(true);

    await world.run(DELAY_MS);
    expect(session.hasSeenClose).toBe(false);
  });

  it.each([
    ['master', false, 250],
    ['master', true, 750],
    ['slave', false, 750],
    ['none', false, 500],
  ])('of role %s with allAckInSyncStateSet=%s is renewed every %i ms', async (role, allAckInSyncStateSet, periodMs) => {
    const { ports, peers, start, world } = newSession({ allAckInSyncStateSet });
    ports.isMaster.mockReturnValue(role === 'master');
    ports.hasRole.mockReturnValue(role !== 'none');
    await start();

    await world.run(1000, () => peers.poll.mock.calls.length > 1);

    expect(world.now()).toBeCloseTo(periodMs, -1);
  });
});

describe('a proposal', () => {
  it('carries its epoch and offsets, and returns the recorded set', async () => {
    const { session, peers } = await runningSession();
    peers.alterSet.mockResolvedValue(ACCEPTED);

    const outcome = await session.propose(PROPOSAL);

    expect(outcome).toEqual({ kind: 'accepted', ids: [OWN_ID], setEpoch: 5, hasEligibleReplicas: true });
    expect(peers.alterSet.mock.lastCall?.[0]).toMatchObject({
      masterEpoch: 3,
      syncedOffset: 100,
      heldConfirmOffset: 90,
    });
  });

  it.each([
    ['CONTROLLER_FENCED_MASTER_EPOCH', 'rejected'],
    ['CONTROLLER_FENCED_SYNC_STATE_SET_EPOCH', 'rejected'],
    ['CONTROLLER_INVALID_MASTER', 'rejected'],
    ['CONTROLLER_INVALID_REPLICAS', 'rejected'],
    ['CONTROLLER_BROKER_NOT_ALIVE', 'rejected'],
    ['CONTROLLER_ALTER_SYNC_STATE_SET_FAILED', 'unknown'],
    ['CONTROLLER_NOT_LEADER', 'unknown'],
    ['SYSTEM_ERROR', 'unknown'],
  ] as const)('with the response %s is %s, and is not repeated', async (name, kind) => {
    const { session, peers } = await runningSession();
    peers.alterSet.mockResolvedValue({ ...ACCEPTED, code: ResponseCode[name] });

    expect(await session.propose(PROPOSAL)).toEqual({ kind });
    expect(peers.alterSet).toHaveBeenCalledTimes(1);
  });
});
