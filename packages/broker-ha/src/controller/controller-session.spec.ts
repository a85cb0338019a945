import { ResponseCode } from '@batonmq/remoting';
import { holdNext, withCode } from '../../test/stubs/calls';
import { OWN_ID, command, failure, masterIs } from '../../test/stubs/stub-remoting';
import { newSession, runningSession } from '../../test/stubs/stub-session';
import { OPTIONS } from '../../test/world/group';

/** Longer than the interval of every poll, heartbeat and retry. */
const ONE_ROUND_MS = 1100;

describe('joining', () => {
  it('sends no heartbeat and accepts no role before the registration', async () => {
    const { session, peers, ports, start, world } = newSession();
    holdNext(peers.register);
    await start();

    session.heartbeat();
    await world.run(ONE_ROUND_MS);

    expect(peers.heartbeat).not.toHaveBeenCalled();
    expect(ports.identified).not.toHaveBeenCalled();
    expect(ports.followLastMaster).not.toHaveBeenCalled();
  });

  it.each([
    [{ allAckInSyncStateSet: true }, undefined, undefined],
    [{ allAckInSyncStateSet: false, inSyncReplicas: 2 }, 2, undefined],
    [{ asyncLearner: true }, undefined, true],
  ])('tells the controller what elections must know about %j', async (options, ackReplicas, learner) => {
    const { peers } = await runningSession(options);

    const [fields] = peers.register.mock.lastCall!;
    expect(fields['acceptsElections']).toBe(true);
    expect(fields['ackReplicas']).toBe(ackReplicas);
    expect(fields['learner']).toBe(learner);
  });

  it.each([
    ['requests an election if there is no master', false, 1],
    ['requests no election for a learner', true, 0],
  ])('%s', async (_name, asyncLearner, elections) => {
    const { peers, ports, start } = newSession({ asyncLearner });
    peers.register.mockResolvedValue(command());
    holdNext(peers.poll);

    await start();

    expect(peers.elect).toHaveBeenCalledTimes(elections);
    expect(ports.assignment).toHaveBeenCalledTimes(elections);
  });

  it('is repeated if the controller no longer knows the group', async () => {
    const { peers, start } = newSession();
    peers.poll.mockResolvedValueOnce(failure(ResponseCode.CONTROLLER_BROKER_METADATA_NOT_EXIST));

    await start();

    expect(peers.register).toHaveBeenCalledTimes(2);
  });

  it('waits for a first master while the broker objects to founding the group', async () => {
    const { session, peers, ports, start, world } = newSession();
    ports.objectionToFounding.mockResolvedValue('the store is empty');
    peers.poll.mockResolvedValue(command({ masterEpoch: 0 }));
    await start();
    await world.run(ONE_ROUND_MS);
    expect(peers.nextId).not.toHaveBeenCalled();

    peers.poll.mockResolvedValue(masterIs(1, 1));
    await world.run(ONE_ROUND_MS);
    expect(session.brokerId).toBe(OWN_ID);
  });

  it('reports once that no controller is reachable, if the broker has an id', async () => {
    const { host, peers, ports, start, world } = newSession();
    host.files.replace(OPTIONS.storePathBrokerIdentity, `DefaultCluster#broker-a#${OWN_ID}`);
    ports.objectionToFounding.mockResolvedValue('the store is empty');
    peers.findLeader.mockResolvedValue(command({ isLeader: false }));

    await start();
    await world.run(2 * ONE_ROUND_MS);

    expect(ports.followLastMaster.mock.calls).toEqual([[OWN_ID]]);
  });
});

describe('an election', () => {
  it('is requested only after a heartbeat has been recorded', async () => {
    const { session, peers, settle } = await runningSession();
    peers.heartbeat.mockReturnValue(new Promise(() => {}));

    void session.elect();
    await settle();

    expect(peers.elect).not.toHaveBeenCalled();
  });

  it('is accepted after a fresh heartbeat', async () => {
    const acceptance = { acceptedEpoch: 3, syncedOffset: 100 };
    const { session, peers } = await runningSession();
    peers.heartbeat.mockClear();

    await session.requestElection(acceptance);

    expect(peers.elect.mock.lastCall?.[0]).toMatchObject(acceptance);
    expect(peers.heartbeat.mock.invocationCallOrder[0]).toBeLessThan(peers.elect.mock.invocationCallOrder[0]!);
  });

  it.each([
    ['SUCCESS', OWN_ID],
    ['CONTROLLER_MASTER_STILL_EXIST', OWN_ID],
    ['CONTROLLER_ELECT_MASTER_FAILED', undefined],
  ] as const)('with the response %s yields master %p', async (name, masterId) => {
    const { session, peers } = await runningSession();
    peers.elect.mockResolvedValue({ ...masterIs(OWN_ID, 4), code: ResponseCode[name] });

    const assignment = await session.elect();

    expect(assignment?.masterId).toBe(masterId);
  });
});

it.each([
  ['a later epoch', 'replaced', masterIs(1, 4)],
  ['the same epoch', 'unsupported', masterIs(OWN_ID, 3)],
  ['no master', 'failed', command({ masterEpoch: 4 })],
  ['an error', 'failed', failure(ResponseCode.CONTROLLER_NOT_LEADER)],
])('a resignation that yields %s counts as %s, and is followed by a poll', async (_name, outcome, response) => {
  const { session, peers, settle } = await runningSession();
  peers.elect.mockResolvedValue(response);

  expect(await session.resign(3, true)).toBe(outcome);
  await settle();

  expect(peers.elect.mock.lastCall?.[0]).toMatchObject({ resignedEpoch: 3, isUnfit: true });
  expect(peers.poll).toHaveBeenCalledTimes(2);
});

it("refreshes what it knows about the group's elections, or fails", async () => {
  const { session, peers } = await runningSession();
  peers.poll.mockResolvedValueOnce(command({ unprovenEpoch: 3 }));
  await session.refreshExtensions();

  peers.poll.mockResolvedValueOnce(failure(ResponseCode.SYSTEM_ERROR));

  await expect(session.refreshExtensions()).rejects.toEqual(withCode('HA_CONTROLLER'));
  expect(session.extensions?.unprovenEpoch).toBe(3);
});

describe('heartbeats', () => {
  it('precede each poll', async () => {
    const { session, peers, settle } = await runningSession();
    peers.heartbeat.mockClear();
    holdNext(peers.poll);

    session.readSoon();
    await settle();

    expect(peers.heartbeat).toHaveBeenCalled();
  });

  it('continue while a poll hangs, with the announced reason for leaving', async () => {
    const { session, peers, world, lastHeartbeat } = await runningSession({ brokerHeartbeatInterval: 100 });
    session.announceStop('transfer');
    session.announceStop();
    holdNext(peers.poll);
    await world.run(ONE_ROUND_MS);
    peers.heartbeat.mockClear();

    await world.run(100);

    expect(lastHeartbeat()).toMatchObject({ brokerId: OWN_ID, leaving: 'transfer' });
  });

  it('end with one announcement when suspended, as do elections, until they are resumed', async () => {
    const { session, peers, remoting, world } = await runningSession();
    peers.heartbeat.mockClear();

    session.suspendHeartbeats('disk');
    session.suspendHeartbeats('stop');
    await session.elect();
    await world.run(ONE_ROUND_MS);
    expect(remoting.closeAddress.mock.calls.map(([, last]) => last?.header?.['leaving'])).toEqual(['disk', undefined]);
    expect(peers.heartbeat).not.toHaveBeenCalled();
    expect(peers.elect).not.toHaveBeenCalled();

    session.resumeHeartbeats();
    expect(peers.heartbeat).toHaveBeenCalled();
  });
});

describe('stop', () => {
  it('ends the watchdog and all timers', async () => {
    const { session, watchdog, settle, pendingTimers } = await runningSession({ watchdogProbeFile: '/store/pulse' });
    expect(watchdog.setHeartbeat).toHaveBeenCalledWith(expect.anything(), [OPTIONS.controllerAddr]);

    session.stop();
    await settle();

    expect(watchdog.stop).toHaveBeenCalled();
    expect(pendingTimers()).toBe(0);
  });

  it.each(['applyId', 'register', 'poll'] as const)('during the request %s leaves no timer', async (request) => {
    const { session, peers, start, settle, pendingTimers } = newSession();
    const respond = holdNext(peers[request]);
    await start();

    session.stop();
    respond();
    await settle();

    expect(pendingTimers()).toBe(0);
  });

  it('while waiting for a first master takes no id', async () => {
    const { session, peers, ports, start, settle } = newSession();
    ports.objectionToFounding.mockResolvedValue('the store is empty');
    peers.poll.mockResolvedValue(command());
    await start();

    session.stop();
    await settle();

    expect(peers.nextId).not.toHaveBeenCalled();
  });
});
