import { holdNext } from '../../test/stubs/calls';
import {
  OTHER,
  RETRY_MS,
  SELF,
  elected,
  noMaster,
  registeredBroker,
  unregisteredBroker,
} from '../../test/stubs/stub-roles';

const THIRD = 3;

describe('an assignment', () => {
  it.each([elected(OTHER, 2), elected(OTHER, 3), noMaster(3)])(
    'does not affect the master of epoch 3: %j',
    async (stale) => {
      const { assign, roles } = registeredBroker();
      await assign(elected(SELF, 3));

      await assign(stale);

      expect(roles.mastership?.canAccept()).toBe('ok');
      expect(roles.electedEpoch).toBe(3);
    },
  );

  it.each([elected(OTHER, 2), elected(SELF, 3), noMaster(3)])(
    'does not interrupt the takeover of epoch 3: %j',
    async (stale) => {
      const { assign, roles, log, settle } = registeredBroker();
      const finishSync = holdNext(log.sync);
      await assign(elected(SELF, 3));

      await assign(stale);
      finishSync();
      await settle();

      expect(roles.own).toMatchObject({ role: 'master', epoch: 3 });
      expect(log.sync).toHaveBeenCalledTimes(1);
    },
  );

  it('waits for the change in progress, and only the newest of those waiting is executed', async () => {
    const { assign, roles, listener, changed, settle } = registeredBroker();
    const finishChange = holdNext(listener.becomeSlave);
    await assign(elected(OTHER, 2));
    await assign(elected(THIRD, 4));
    await assign(elected(SELF, 3));
    expect(changed).not.toHaveBeenCalled();

    finishChange();
    await settle();
    expect(roles.own).toMatchObject({ role: 'slave', epoch: 4, masterId: THIRD });
    expect(changed).toHaveBeenCalledTimes(1);
  });

  it.each([SELF, OTHER])('of broker %i is not executed if the log has a later epoch', async (masterId) => {
    const { assign, epochs, requestElection, client } = registeredBroker();
    epochs.append(3, 0);

    await assign(elected(masterId, 2));

    expect(requestElection).not.toHaveBeenCalled();
    expect(client.follow).not.toHaveBeenCalled();
  });

  it("passes a newer set of the master's epoch on to it", async () => {
    const { assign, roles } = registeredBroker({ minInSyncReplicas: 3 });
    await assign(elected(SELF, 2));

    await assign({ ...elected(SELF, 2), set: [SELF, OTHER], setEpoch: 9, hasEligibleReplicas: true });

    expect(roles.mastership?.set).toMatchObject({ ids: [SELF, OTHER], epoch: 9, isHeld: true });
  });

  it("passes the new epoch and address of a slave's master on, without fencing", async () => {
    const masterAddress = 'moved:10911';
    const { assign, roles, client, listener } = registeredBroker();
    await assign(elected(OTHER, 2));
    client.detach.mockClear();

    await assign({ ...elected(OTHER, 3), masterAddress });

    expect(client.detach).not.toHaveBeenCalled();
    expect(client.follow).toHaveBeenLastCalledWith({ id: OTHER, address: masterAddress, epoch: 3 });
    expect(listener.becomeSlave).toHaveBeenLastCalledWith(OTHER, masterAddress, 3);
    expect(roles.own).toEqual({ role: 'slave', epoch: 3, masterId: OTHER, masterAddress });
  });
});

it('a former master follows its successor only after its last write has reached the log', async () => {
  const { assign, roles, client, listener, host } = registeredBroker();
  await assign(elected(SELF, 2));
  const steps: string[] = [];
  listener.becomeSlave.mockImplementation(async () => {
    steps.push('writes stop');
    host.timers.endOfTick(() => steps.push('last write'));
  });
  roles.mastership?.scope.onEnd(() => steps.push('role ends'));
  client.follow.mockImplementation(() => steps.push('follow'));

  await assign(elected(OTHER, 3));

  expect(steps).toEqual(['writes stop', 'role ends', 'last write', 'follow']);
});

it('a master that is elected again while it becomes a slave takes over anew', async () => {
  const { assign, roles, listener, settle } = registeredBroker();
  await assign(elected(SELF, 2));
  const finishChange = holdNext(listener.becomeSlave);
  await assign(elected(OTHER, 3));

  await assign(elected(SELF, 4));
  finishChange();
  await settle();

  expect(roles.own).toMatchObject({ role: 'master', epoch: 4 });
});

it("a slave's takeover is fenced if its former master is elected again", async () => {
  const { assign, roles, listener } = registeredBroker();
  await assign(elected(OTHER, 2));
  holdNext(listener.becomeMaster);
  await assign(elected(SELF, 3));

  roles.offer(elected(OTHER, 4));

  expect(roles.mastership?.canAccept()).toBe('not-master');
});

describe('in an epoch without a master', () => {
  it.each([SELF, OTHER])('the role under master %i ends, once, if the election fails', async (masterId) => {
    const { assign, roles, elect, listener } = registeredBroker();
    await assign(elected(masterId, 2));
    listener.becomeSlave.mockClear();
    elect.mockRejectedValue(new Error('timeout'));

    await assign(noMaster(3));
    await assign(noMaster(3));

    expect(roles.own).toEqual({ role: 'none', ...noMaster(3) });
    expect(roles.mastership).toBeUndefined();
    expect(listener.becomeSlave.mock.calls).toEqual([[-1, '', 3]]);
  });

  it('a broker without a role remembers the epoch, and follows no earlier master', async () => {
    const { assign, client } = registeredBroker();
    await assign(noMaster(3));

    await assign(elected(OTHER, 2));

    expect(client.follow).not.toHaveBeenCalled();
  });

  it('a fenced master serves again if it wins the election', async () => {
    const { assign, roles, elect } = registeredBroker();
    await assign(elected(SELF, 2));
    elect.mockResolvedValue(elected(SELF, 4));

    await assign(noMaster(3));

    expect(roles.electedEpoch).toBe(4);
    expect(roles.mastership?.canAccept()).toBe('ok');
  });

  it('a slave follows its former master again if that wins the election', async () => {
    const { assign, client, elect } = registeredBroker();
    await assign(elected(OTHER, 2));
    elect.mockResolvedValue(elected(OTHER, 4));

    await assign(noMaster(3));

    expect(client.follow).toHaveBeenLastCalledWith(expect.objectContaining({ id: OTHER, epoch: 4 }));
  });

  it('an assignment with a master ends the wait for the election', async () => {
    const { assign, roles, elect, assignments } = registeredBroker();
    holdNext(elect);
    await assign(noMaster(3));

    await assign(elected(OTHER, 3));

    expect(roles.own.role).toBe('slave');
    expect(assignments.save).toHaveBeenLastCalledWith(elected(OTHER, 3));
  });
});

describe('the assignment of the previous process', () => {
  it.each([
    ['is resumed by a slave', unregisteredBroker, OTHER, 'slave'],
    ['is never resumed by a master', unregisteredBroker, SELF, 'none'],
    ['is not resumed after the registration', registeredBroker, OTHER, 'none'],
  ])('%s', async (_name, setUp, masterId, role) => {
    const { roles, settle } = setUp();

    roles.resume(SELF, elected(masterId, 2));
    await settle();

    expect(roles.own.role).toBe(role);
  });
});

describe('stopping', () => {
  it('ends the master role, and later assignments are not even saved', async () => {
    const { assign, roles, assignments } = registeredBroker();
    await assign(elected(SELF, 2));

    roles.stop();
    await assign(elected(SELF, 3));

    expect(roles.mastership).toBeUndefined();
    expect(roles.electedEpoch).toBeUndefined();
    expect(assignments.save).toHaveBeenLastCalledWith(elected(SELF, 2));
  });

  it('abandons a takeover, and leaves no timer', async () => {
    const { assign, roles, log, requestElection, world, pendingTimers } = registeredBroker();
    const finishSync = holdNext(log.sync);
    await assign(elected(SELF, 2));

    roles.stop();
    finishSync();
    await world.run(RETRY_MS);

    expect(requestElection).not.toHaveBeenCalled();
    expect(pendingTimers()).toBe(0);
  });

  it('a retired broker still follows another master', async () => {
    const { assign, roles } = registeredBroker();

    roles.retire();
    await assign(elected(OTHER, 2));

    expect(roles.own.role).toBe('slave');
  });
});

it('an election that arrives before the registration is ignored, even by a slave that has resumed', async () => {
  const { assign, roles } = unregisteredBroker();
  roles.resume(SELF, elected(OTHER, 2));

  await assign(elected(SELF, 3));

  expect(roles.own).toMatchObject({ role: 'slave', epoch: 2 });
});

it('the result of an election does not displace a newer assignment of the same tick', async () => {
  for (let microtasks = 0; microtasks < 8; microtasks++) {
    const { assign, roles, elect } = registeredBroker();
    elect.mockResolvedValue(elected(SELF, 3));
    roles.offer(noMaster(2));
    for (let count = 0; count < microtasks; count++) await Promise.resolve();

    await assign(elected(OTHER, 4));

    expect(roles.own).toMatchObject({ role: 'slave', epoch: 4 });
  }
});

it('a slave follows its master to a new address in the same epoch', async () => {
  const { assign, roles, machine } = registeredBroker();
  await assign(elected(OTHER, 2));

  await assign({ ...elected(OTHER, 2), masterAddress: 'moved:10911' });

  expect(roles.own.masterAddress).toBe('moved:10911');
  expect(machine.haltedBy).toBeUndefined();
});
