import { holdNext, resultOf, withCode } from '../test/stubs/calls';
import { OWN_ID, command, masterIs } from '../test/stubs/stub-remoting';
import {
  AS_MASTER,
  AS_SLAVE,
  CONFIRMED,
  DISK_MS,
  EPOCH,
  LOG_END,
  newService,
  runningService,
} from '../test/stubs/stub-service';
import { OPTIONS } from '../test/world/group';
import { AssignmentFile } from './role/assignment-file';
import { DeclinedElection } from './role/declined-election';

/** Longer than the interval of polls and heartbeats. */
const ONE_ROUND_MS = 1100;

it.each([
  ['master', AS_MASTER, 'ok'],
  ['slave', AS_SLAVE, 'not-master'],
])('every way to wait for replication gives a %s the same outcome', async (_role, assignment, outcome) => {
  const end = LOG_END + 10;
  const { service, log } = await runningService(assignment);
  const callback = jest.fn();

  const waits = [service.replicateToAll(LOG_END, end), service.whenReplicated(end)];
  service.onReplicated(end, callback);
  log.write(end);

  expect(service.canAccept()).toBe(outcome);
  expect(callback).toHaveBeenCalledWith(outcome);
  expect(await Promise.all(waits)).toEqual([outcome, outcome]);
});

describe('heartbeats', () => {
  it('describe the log as it is, without epochs beyond its end', async () => {
    const { log, storedEpochs, start, lastHeartbeat } = newService();
    storedEpochs.append(2, LOG_END + 1);
    holdNext(log.truncateIncompleteTail);
    log.isDamaged = () => true;
    log.dispatchedOffset = () => CONFIRMED - 1;

    await start();

    expect(lastHeartbeat()).toMatchObject({
      epoch: 1,
      maxOffset: LOG_END,
      confirmOffset: CONFIRMED,
      acknowledgedOffset: CONFIRMED - 1,
      isDamaged: true,
    });
  });

  it('name an assigned epoch only once it is durable', async () => {
    const { service, machine, world, lastHeartbeat } = await runningService();
    machine.disk.hangSyncs(world.now() + ONE_ROUND_MS + DISK_MS);

    service.handleRoleChanged(masterIs(1, EPOCH + 1));
    await world.run(ONE_ROUND_MS);
    expect(lastHeartbeat()).toMatchObject({ assignedEpoch: EPOCH });

    await world.run(2 * DISK_MS);
    expect(lastHeartbeat()).toMatchObject({ assignedEpoch: EPOCH + 1 });
  });

  it.each([
    ['master', AS_MASTER, undefined],
    ['slave', AS_SLAVE, true],
  ])('of a new %s report a lost tail only if it has yet to catch up', async (_role, assignment, hasLostTail) => {
    const { log, start, world, lastHeartbeat } = newService(assignment);
    log.unsyncedTailLost.mockReturnValue(true);

    await start();
    await world.run(ONE_ROUND_MS);

    expect(lastHeartbeat()?.['hasLostTail']).toBe(hasLostTail);
  });
});

describe('after a restart', () => {
  it.each([
    ['follows its last master', 1, true, 'slave'],
    ['does not resume as master', OWN_ID, true, 'none'],
    ['trusts no assignment if RocketMQ has used the store', 1, false, 'none'],
  ])('a broker without a controller %s', async (_name, masterId, wasOurs, role) => {
    const { service, host, log, peers, start, world } = newService();
    const assignments = new AssignmentFile(host, `${OPTIONS.storePathEpochFile}.assignment`);
    void assignments.save({ epoch: 1, masterId, masterAddress: 'broker-1:10911' });
    log.wasOurs = () => wasOurs;
    peers.findLeader.mockResolvedValue(command({ isLeader: false }));

    await start();
    await world.run(ONE_ROUND_MS);

    expect(service.state().role).toBe(role);
  });

  it.each([
    ['keeps what it has confirmed', false, LOG_END],
    ['truncates what it confirmed in an election that it gave up', true, CONFIRMED - 1],
  ])('a slave %s', async (_name, hasDeclined, end) => {
    const { host, log, start, handshake } = newService();
    if (hasDeclined) new DeclinedElection(host, `${OPTIONS.storePathEpochFile}.declined`).save(1, CONFIRMED - 1);
    await start();

    await handshake(CONFIRMED - 1);

    expect(log.maxOffset()).toBe(end);
  });

  it.each([
    ['a member', [1, OWN_ID], false, true],
    ['a learner', [1], true, true],
    ['another slave', [1], false, false],
  ])(
    '%s of %j (learner: %s) has been in sync once it has caught up: %s',
    async (_name, set, asyncLearner, expected) => {
      const { service, handshake, world } = await runningService(masterIs(1, EPOCH, set), { asyncLearner });
      expect(service.hasBeenInSync).toBe(false);

      await handshake();
      await world.run(ONE_ROUND_MS);
      expect(service.hasBeenInSync).toBe(expected);
    },
  );

  it('the store of another group is rejected', () => {
    const { service } = newService(AS_SLAVE, { brokerName: 'broker-b' });

    expect(() => service.checkIdentity()).toThrow(withCode('HA_IDENTITY_MISMATCH'));
  });
});

describe('an expired log', () => {
  async function expiredSlave(set: number[]) {
    const slave = newService(masterIs(1, EPOCH, set));
    slave.peers.haInfo.mockResolvedValue(
      command({ masterHaAddress: 'broker-1:10912', logStart: LOG_END + 1, historyId: 'ours' }),
    );
    await slave.start();
    return slave;
  }

  it.each([
    ['is discarded outside the set', [1], 1],
    ['is kept by a member', [1, OWN_ID], 0],
  ])('%s', async (_name, set, discards) => {
    const { listener, handshake } = await expiredSlave(set);

    await handshake();

    expect(listener.startOver).toHaveBeenCalledTimes(discards);
  });

  it('is kept if no poll has succeeded since the last connection', async () => {
    const { listener, handshake, network, peers, world } = await expiredSlave([1]);
    holdNext(peers.poll);
    network.outgoing[0]?.destroy();
    await world.run(ONE_ROUND_MS);

    await handshake();

    expect(network.outgoing[1]?.closeReason).toEqual(withCode('HA_LOG_EXPIRED'));
    expect(listener.startOver).not.toHaveBeenCalled();
  });
});

it('a new connection to the master suspends the copy of its tables', async () => {
  const { listener, remoting, handshake } = await runningService();
  await handshake();
  const [masterAddress, , permission] = listener.beforeTransfer.mock.lastCall!;

  for (const [connected] of remoting.onConnected.mock.calls) connected(masterAddress);

  expect(permission.hasEnded).toBe(true);
});

it('forgets the epochs of deleted files, except for the one that ends where the log begins', async () => {
  const { service, host, log, start, world } = newService();
  const entries = Array.from({ length: 200 }, (_, offset) => `${offset + 1}-${offset}\n`);
  host.files.replace(OPTIONS.storePathEpochFile, `${entries.length}\n0\n${entries.join('')}`);
  log.offsets.end = entries.length;
  log.offsets.start = 10;
  service.loadEpochs();
  expect(service.epochAt(8)).toBe(9);

  await start();
  await world.run(10_000);
  expect([8, 9, 10].map((offset) => service.epochAt(offset))).toEqual([0, 10, 11]);
});

describe('replicasWith', () => {
  const SAME_LOG = { brokerName: 'broker-a', maxOffset: LOG_END, epochList: [{ epoch: 1, startOffset: 0 }] };
  const REPLICAS = [
    { brokerId: 1, brokerAddress: 'broker-1:10911' },
    { brokerId: 7, brokerAddress: 'broker-2:10911' },
  ];

  it.each([
    ['lists a replica with the same log, but not the own address', {}, ['broker-1:10911']],
    ['omits a shorter log', { maxOffset: LOG_END - 1 }, []],
    ['omits a log of another epoch', { epochList: [{ epoch: 2, startOffset: 0 }] }, []],
    ['omits a broker of another group', { brokerName: 'broker-b' }, []],
  ])('%s', async (_name, difference, addresses) => {
    const { service, peers } = await runningService(AS_MASTER);
    peers.replicas.mockResolvedValue(
      command({}, { replicasInfoTable: { 'broker-a': { notInSyncReplicas: REPLICAS } } }),
    );
    peers.epochs.mockResolvedValue(command({}, { ...SAME_LOG, ...difference }));

    expect(await service.replicasWith(LOG_END)).toEqual(addresses);
  });

  it("lists a slave's master without a controller, if that master responds", async () => {
    const { service, peers } = await runningService();
    holdNext(peers.replicas);
    expect(await service.replicasWith(LOG_END)).toEqual([]);

    peers.epochs.mockResolvedValue(command({}, SAME_LOG));
    expect(await service.replicasWith(LOG_END)).toEqual(['broker-1:10911']);
  });
});

describe('stop', () => {
  it.each([
    ['master', AS_MASTER],
    ['slave', AS_SLAVE],
  ])('of a %s is announced, and releases everything', async (_role, assignment) => {
    const { service, network, log, settle, pendingTimers, lastHeartbeat } = await runningService(assignment);

    await service.stop();
    await settle();

    expect(lastHeartbeat()).toMatchObject({ leaving: 'stop' });
    expect(service.canAccept()).toBe('not-master');
    expect(network.isListening()).toBe(false);
    expect(network.outgoing.filter(({ closed }) => !closed)).toEqual([]);
    expect(log.listenerCount()).toBe(0);
    expect(pendingTimers()).toBe(0);
  });

  it('waits for a truncation', async () => {
    const { service, log, handshake, settle } = await runningService();
    const finishTruncation = holdNext(log.truncate);
    await handshake(CONFIRMED);

    const stopped = resultOf(service.stop());
    await settle();
    expect(stopped).not.toHaveBeenCalled();

    finishTruncation();
    await settle();
    expect(stopped).toHaveBeenCalled();
  });

  it('waits for the assignment to be saved', async () => {
    const { service, machine, world } = await runningService();
    machine.disk.hangSyncs(world.now() + DISK_MS);
    service.handleRoleChanged(masterIs(1, EPOCH + 1));

    const stopped = resultOf(service.stop());
    await world.run(DISK_MS / 2);
    expect(stopped).not.toHaveBeenCalled();

    await world.run(2 * DISK_MS);
    expect(stopped).toHaveBeenCalled();
  });
});
