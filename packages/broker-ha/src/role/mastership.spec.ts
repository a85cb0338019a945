import { holdNext, resultOf } from '../../test/stubs/calls';
import { stubLog } from '../../test/stubs/stub-log';
import { LOG_END, ONE_COPY, SET_EPOCH, masterOf } from '../../test/stubs/stub-master';
import { ReplicationWaiters } from '../core/replication-waiters';

const FIRST_END = LOG_END + 10;
const SECOND_END = LOG_END + 20;

describe('a send', () => {
  it('is acknowledged and confirmed when the slave has its last byte', () => {
    const { send, ack, log, ports } = masterOf([2]);
    const outcome = send(FIRST_END);

    ack(2, FIRST_END - 1);
    expect(outcome).not.toHaveBeenCalled();

    ack(2, FIRST_END);
    expect(outcome).toHaveBeenCalledWith('ok');
    expect(log.confirmOffset()).toBe(FIRST_END);
    expect(ports.notifySlaves).toHaveBeenCalledTimes(2);
    expect(ports.syncForAcks).not.toHaveBeenCalled();
  });

  it('is acknowledged at once by a sole member', () => {
    expect(masterOf([]).send(FIRST_END)).toHaveBeenCalledWith('ok');
  });

  it('is not acknowledged by a report beyond what was sent', () => {
    const { send, ack } = masterOf([2]);
    const outcome = send(FIRST_END);

    expect(ack(2, FIRST_END + 1)).toBe(false);
    expect(outcome).not.toHaveBeenCalled();
  });

  it('times out at its own deadline, on a timer that all sends share', async () => {
    const { send, world, mastership, pendingTimers } = masterOf([2], { slaveTimeout: 100 });
    const idleTimers = pendingTimers();
    const first = send(FIRST_END);
    await world.run(50);
    const second = send(SECOND_END);
    expect(pendingTimers()).toBe(idleTimers + 1);

    await world.run(60);
    expect(first).toHaveBeenCalledWith('timeout');
    expect(mastership.waiting).toBe(1);

    await world.run(50);
    expect(second).toHaveBeenCalledWith('timeout');
    expect(pendingTimers()).toBe(idleTimers);
  });

  it('waits for every member if it was appended after the first of two pauses began', () => {
    const { mastership, append, send } = masterOf([2], ONE_COPY);
    mastership.pause();
    append(FIRST_END);
    mastership.pause();

    expect(send(FIRST_END)).not.toHaveBeenCalled();
  });

  it('is confirmed under SYNC_FLUSH only when the master has synced it', async () => {
    const log = stubLog(LOG_END, LOG_END);
    log.useSyncFlush();
    masterOf([], {}, log).send(FIRST_END);
    expect(log.confirmOffset()).toBe(LOG_END);

    await log.sync();
    expect(log.confirmOffset()).toBe(FIRST_END);
  });
});

describe('while the controller may have shrunk the set', () => {
  it('a sync covers only the sends that were written before it began', async () => {
    const { mastership, ports, send, settle } = masterOf([]);
    const finishFirstSync = holdNext(ports.syncForAcks);
    const finishSecondSync = holdNext(ports.syncForAcks);
    mastership.beginRenewal();
    const first = send(FIRST_END);
    const second = send(SECOND_END);
    await settle();
    expect(first).not.toHaveBeenCalled();
    expect(ports.syncForAcks).toHaveBeenCalledTimes(1);

    finishFirstSync();
    await settle();
    expect(first).toHaveBeenCalledWith('ok');
    expect(second).not.toHaveBeenCalled();

    finishSecondSync();
    await settle();
    expect(second).toHaveBeenCalledWith('ok');
  });

  it('a failed sync acknowledges nothing, and is retried', async () => {
    const { mastership, ports, send, settle, world } = masterOf([]);
    ports.syncForAcks.mockRejectedValueOnce(new Error('EIO'));
    mastership.beginRenewal();
    const outcome = send(FIRST_END);
    await settle();
    expect(outcome).not.toHaveBeenCalled();

    await world.run(500);
    expect(outcome).toHaveBeenCalledWith('ok');
  });

  it('no slave counts as a successor', () => {
    const { mastership } = masterOf([2]);
    expect(mastership.hasHealthySuccessor).toBe(true);

    mastership.beginRenewal();
    expect(mastership.hasHealthySuccessor).toBe(false);
  });

  it('the new epoch ends the pause and the wait for the disk', () => {
    const { mastership, renew, send } = masterOf([]);
    mastership.pause();
    mastership.beginRenewal();

    renew();

    expect(mastership.canAccept()).toBe('ok');
    expect(send(FIRST_END)).toHaveBeenCalledWith('ok');
  });
});

describe('a change of the set', () => {
  it('removes a member only after a sync', async () => {
    const { ports, disconnect, settle } = masterOf([2]);
    const finishSync = holdNext(ports.syncForAcks);
    disconnect(2);
    await settle();
    expect(ports.propose).not.toHaveBeenCalled();

    finishSync();
    await settle();
    expect(ports.syncStateSetChanged.mock.calls).toEqual([[[1], SET_EPOCH + 1]]);
    expect(ports.readSoon).not.toHaveBeenCalled();
  });

  it.each([
    ['haStalledSlaveMs', [2, 3]],
    ['haMaxTimeSlaveNotCatchup', [2]],
  ])('removes a silent member after %s', async (key, slaveIds) => {
    const { mastership, append, ack, world } = masterOf(slaveIds, { [key]: 300 });
    append(FIRST_END);
    ack(3, FIRST_END);
    await world.run(290);
    expect(mastership.set.ids).toContain(2);

    await world.run(200);
    expect(mastership.set.ids).not.toContain(2);
  });

  it('removes no member while the sync fails', async () => {
    const { mastership, ports, disconnect, settle } = masterOf([2]);
    ports.syncForAcks.mockRejectedValue(new Error('EIO'));

    disconnect(2);
    await settle();

    expect(ports.propose).not.toHaveBeenCalled();
    expect(mastership.set).toMatchObject({ ids: [1, 2], inFlight: undefined, mayHaveShrunk: false });
  });

  it('adds a slave as soon as it has caught up, without a sync', async () => {
    const { mastership, ports, connect, settle } = masterOf([]);

    connect(2);
    await settle();

    expect(mastership.set.ids).toEqual([1, 2]);
    expect(ports.syncForAcks).not.toHaveBeenCalled();
  });

  it('is learned by a poll if the response is lost, and announced once', async () => {
    const { mastership, ports, connect, settle } = masterOf([]);
    ports.propose.mockResolvedValue({ kind: 'unknown' });
    connect(2);
    await settle();
    expect(ports.readSoon).toHaveBeenCalled();

    mastership.adopt({ ids: [1, 2], setEpoch: SET_EPOCH + 1 });
    mastership.adopt({ ids: [1, 2], setEpoch: SET_EPOCH + 1 });
    expect(ports.syncStateSetChanged.mock.calls).toEqual([[[1, 2], SET_EPOCH + 1]]);
  });

  it('holds the confirm offset at the end of a whole message', async () => {
    const { ports, log, append, ack, disconnect, settle } = masterOf([2], { minInSyncReplicas: 2 });
    log.confirmedEnd.mockReturnValue(LOG_END);
    append(FIRST_END);
    ack(2, FIRST_END - 1);

    disconnect(2);
    await settle();

    expect(ports.propose).toHaveBeenCalledWith(expect.objectContaining({ heldConfirmOffset: LOG_END }));
  });
});

describe('replicateToAll', () => {
  it('holds the confirm offset until every member has the record, whatever the ack rule', async () => {
    const { mastership, log, append, ack, settle } = masterOf([2, 3], ONE_COPY);
    const outcome = resultOf(mastership.replicateToAll(LOG_END, FIRST_END));
    append(SECOND_END);
    ack(2, SECOND_END);
    ack(3, FIRST_END - 1);
    await settle();
    expect(outcome).not.toHaveBeenCalled();
    expect(log.confirmOffset()).toBe(LOG_END);

    ack(3, FIRST_END);
    await settle();
    expect(outcome).toHaveBeenCalledWith('ok');
    expect(log.confirmOffset()).toBe(SECOND_END);
  });

  it('also applies to the unconfirmed tail of a restarted master', () => {
    const { log, ack } = masterOf([2], ONE_COPY, stubLog(FIRST_END, LOG_END));
    expect(log.confirmOffset()).toBe(LOG_END);

    ack(2, FIRST_END);
    expect(log.confirmOffset()).toBe(FIRST_END);
  });

  it('fails for a record that a failed write has discarded', async () => {
    const { mastership, append, settle } = masterOf([2]);
    const outcome = resultOf(mastership.replicateToAll(LOG_END, SECOND_END));

    append(FIRST_END);
    await settle();

    expect(outcome).toHaveBeenCalledWith('timeout');
  });

  it('keeps the replicas eligible that leave while the record waits', async () => {
    const { mastership, log, append, disconnect, settle } = masterOf([2], { minInSyncReplicas: 2 });
    const outcome = resultOf(mastership.replicateToAll(LOG_END, FIRST_END));
    append(FIRST_END);

    disconnect(2);
    await settle();

    expect([mastership.set.ids, mastership.set.isHeld, log.confirmOffset()]).toEqual([[1], true, LOG_END]);
    expect(outcome).not.toHaveBeenCalled();
  });

  it('completes a waiting record once the set has grown again', async () => {
    const { mastership, log, append, disconnect, settle } = masterOf([2], { minInSyncReplicas: 2 });
    disconnect(2);
    await settle();
    const outcome = resultOf(mastership.replicateToAll(LOG_END, FIRST_END));
    append(FIRST_END);
    await settle();
    expect(outcome).not.toHaveBeenCalled();

    mastership.connected(2, 7, false, FIRST_END);
    mastership.sent(2, 7, FIRST_END);
    mastership.reported(2, 7, FIRST_END);
    await settle();

    expect(outcome).toHaveBeenCalledWith('ok');
    expect(log.confirmOffset()).toBe(FIRST_END);
  });
});

it('the slaves of a master that is elected again are awaited again at once', () => {
  const { renew, send, ack } = masterOf([2]);

  renew();

  expect(send(FIRST_END)).not.toHaveBeenCalled();
  expect(ack(2, FIRST_END)).toBe(true);
});

it.each([
  ['a member', 2, 2, true],
  ['another slave', 3, 2, false],
  ['another slave, if the set is too small', 3, 3, true],
])('decides whether sends need %s', (_name, id, minInSyncReplicas, isNeeded) => {
  const { mastership } = masterOf([2], { minInSyncReplicas });

  expect(mastership.isNeeded(id)).toBe(isNeeded);
});

it('a send times out at once if a million are waiting', () => {
  const { send } = masterOf([2]);
  const size = jest.spyOn(ReplicationWaiters.prototype, 'size', 'get').mockReturnValue(2 ** 20);

  const outcome = send(FIRST_END);
  size.mockRestore();

  expect(outcome).toHaveBeenCalledWith('timeout');
});
