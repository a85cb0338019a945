import { holdNext } from '../../test/stubs/calls';
import { CONFIRMED, LOG_END, OTHER, RETRY_MS, SELF, elected, registeredBroker } from '../../test/stubs/stub-roles';

type Step = (broker: ReturnType<typeof registeredBroker>) => jest.Mock;

const PAST_TAKEOVER_LIMIT_MS = 5500;
const STEPS_BEFORE_ACCEPTANCE: [string, Step][] = [
  ["the slave's truncation", ({ client }) => client.whenIdle],
  ['the removal of a partial message', ({ log }) => log.truncateIncompleteTail],
  ['the sync of the log', ({ log }) => log.sync],
];
const STEPS: [string, Step][] = [
  ...STEPS_BEFORE_ACCEPTANCE,
  ['the acceptance', ({ requestElection }) => requestElection],
  ['the dispatch', ({ log }) => log.whenDispatched],
  ['the listener', ({ listener }) => listener.becomeMaster],
];

describe('an elected broker', () => {
  it.each(STEPS_BEFORE_ACCEPTANCE)('accepts its election only after %s', async (_name, step) => {
    const broker = registeredBroker();
    const finish = holdNext(step(broker));
    await broker.assign(elected(SELF, 2));
    expect(broker.requestElection).not.toHaveBeenCalled();

    finish();
    await broker.settle();
    expect(broker.requestElection.mock.calls).toEqual([[{ acceptedEpoch: 2, syncedOffset: LOG_END }]]);
  });

  it('does not accept its election while the assignment is being saved', async () => {
    const { assign, assignments, requestElection } = registeredBroker();
    assignments.save.mockReturnValue(new Promise(() => {}));

    await assign(elected(SELF, 2));

    expect(requestElection).not.toHaveBeenCalled();
  });

  it.each(STEPS)('never serves if it is replaced during %s', async (_name, step) => {
    const broker = registeredBroker();
    const finish = holdNext(step(broker));
    await broker.assign(elected(SELF, 2));

    await broker.assign(elected(OTHER, 3));
    finish();
    await broker.settle();

    expect(broker.changed.mock.calls).toEqual([[undefined]]);
    expect(broker.roles.own).toMatchObject({ role: 'slave', epoch: 3 });
    expect(broker.pendingTimers()).toBe(0);
  });

  it.each(STEPS)('starts again after a failure in %s', async (_name, step) => {
    const broker = registeredBroker();
    step(broker).mockRejectedValueOnce(new Error('EIO'));
    await broker.assign(elected(SELF, 2));
    expect(broker.roles.mastership).toBeUndefined();

    await broker.world.run(RETRY_MS);
    expect(broker.roles.own).toMatchObject({ role: 'master', epoch: 2 });
  });

  it('does not follow its successor during its own truncation', async () => {
    const { assign, log, client } = registeredBroker();
    holdNext(log.truncateIncompleteTail);
    await assign(elected(SELF, 2));

    await assign(elected(OTHER, 3));

    expect(client.follow).not.toHaveBeenCalled();
  });

  it.each([
    ['no master', undefined, 'none'],
    ['an earlier epoch', elected(SELF, 1), 'none'],
    ['another master in that epoch', elected(OTHER, 2), 'slave'],
    ['a successor', elected(OTHER, 3), 'slave'],
  ])('leaves its log alone if the response to its acceptance names %s', async (_name, response, role) => {
    const { assign, requestElection, roles, epochs, log } = registeredBroker();
    requestElection.mockResolvedValue(response);

    await assign(elected(SELF, 2));

    expect(roles.own.role).toBe(role);
    expect(epochs.lastEpoch()).toBe(1);
    expect(log.confirmOffset()).toBe(CONFIRMED);
  });

  it('serves only in the later epoch if it has been elected again meanwhile', async () => {
    const { assign, requestElection, listener, roles } = registeredBroker();
    requestElection.mockResolvedValue(elected(SELF, 3));

    await assign(elected(SELF, 2));

    expect(listener.becomeMaster.mock.calls).toEqual([[3, roles.mastership?.scope]]);
  });

  it('accepts sends only once its epoch is stored and its log is dispatched', async () => {
    const { assign, log, epochs, roles, server, changed, settle } = registeredBroker();
    const finishDispatch = holdNext(log.whenDispatched);
    await assign(elected(SELF, 2));
    const mastership = roles.mastership!;
    expect(epochs.entries.at(-1)).toEqual({ epoch: 2, startOffset: LOG_END });
    expect(log.rebuildQueueOffsets).toHaveBeenCalled();
    expect(log.whenDispatched).toHaveBeenCalledWith(LOG_END);
    expect(server.serve).toHaveBeenCalledWith(mastership.scope, mastership, LOG_END, undefined);
    expect(mastership.canAccept()).toBe('not-master');

    finishDispatch();
    await settle();
    expect(mastership.canAccept()).toBe('ok');
    expect(changed).toHaveBeenCalledWith(mastership.scope);
  });

  it("resumes its epoch after a restart with the controller's set, and confirms nothing without it", async () => {
    const { assign, requestElection, log, epochs, roles, server } = registeredBroker();
    requestElection.mockResolvedValue({ ...elected(SELF, 1), set: [SELF, OTHER], setEpoch: 5 });

    await assign(elected(SELF, 1));

    const mastership = roles.mastership!;
    expect(epochs.entries).toEqual([{ epoch: 1, startOffset: 0 }]);
    expect(mastership.set).toMatchObject({ ids: [SELF, OTHER], epoch: 5, ackedOffset: CONFIRMED });
    expect(log.confirmOffset()).toBe(CONFIRMED);
    expect(server.serve).toHaveBeenCalledWith(mastership.scope, mastership, LOG_END, LOG_END);
  });

  it('holds its confirm offset for the eligible replicas if it cannot serve alone', async () => {
    const { assign, requestElection, roles } = registeredBroker({ minInSyncReplicas: 2 });
    requestElection.mockResolvedValue({ ...elected(SELF, 2), hasEligibleReplicas: true });

    await assign(elected(SELF, 2));

    expect(requestElection).toHaveBeenCalledWith(expect.objectContaining({ holdsConfirmOffset: true }));
    expect(roles.mastership?.set.isHeld).toBe(true);
  });

  it('halts rather than serve while it still copies from another master', async () => {
    const { assign, client, machine } = registeredBroker();
    client.transferring = true;

    await assign(elected(SELF, 2));

    expect(machine.haltedBy).toMatch(/before the previous role had ended/);
  });

  it('abandons the takeover when it retires', async () => {
    const { assign, log, roles, requestElection, world } = registeredBroker();
    const finishSync = holdNext(log.sync);
    await assign(elected(SELF, 2));

    roles.retire();
    finishSync();
    await world.run(RETRY_MS);

    expect(requestElection).not.toHaveBeenCalled();
  });
});

describe('a takeover without progress', () => {
  it('is given up for good, and only the inherited confirm offset counts as guaranteed', async () => {
    const { assign, log, requestElection, declined, listener, world } = registeredBroker();
    const finishDispatch = holdNext(log.whenDispatched);
    await assign(elected(SELF, 2));
    requestElection.mockRejectedValue(new Error('timeout'));

    await world.run(PAST_TAKEOVER_LIMIT_MS);
    finishDispatch();
    await world.run(RETRY_MS);

    expect(requestElection).toHaveBeenLastCalledWith({ declinedEpoch: 2 });
    expect(declined.offsetIn(2)).toBe(CONFIRMED);
    expect(listener.becomeMaster).not.toHaveBeenCalled();
  });

  it('is given up although it keeps being retried', async () => {
    const { assign, log, requestElection, world } = registeredBroker();
    log.sync.mockRejectedValue(new Error('EIO'));

    await assign(elected(SELF, 2));
    await world.run(PAST_TAKEOVER_LIMIT_MS);

    expect(requestElection).toHaveBeenCalledWith({ declinedEpoch: 2 });
  });

  it('lowers no guarantee if its epoch has not begun', async () => {
    const { assign, log, requestElection, declined, roles, world } = registeredBroker();
    holdNext(log.sync);
    requestElection.mockResolvedValue(elected(OTHER, 3));

    await assign(elected(SELF, 2));
    await world.run(PAST_TAKEOVER_LIMIT_MS);

    expect(roles.own.role).toBe('slave');
    expect(declined.offsetIn(2)).toBeUndefined();
  });

  it('is tried again, with the full guarantee, if the controller keeps this broker', async () => {
    const { assign, log, declined, roles, world } = registeredBroker();
    holdNext(log.whenDispatched);

    await assign(elected(SELF, 2));
    await world.run(PAST_TAKEOVER_LIMIT_MS);

    expect(roles.own.role).toBe('master');
    expect(declined.offsetIn(2)).toBeUndefined();
  });

  it('is not suspected while the dispatch advances', async () => {
    const { assign, log, requestElection, world } = registeredBroker();
    log.dispatchedOffset = () => world.now();
    holdNext(log.whenDispatched);

    await assign(elected(SELF, 2));
    await world.run(PAST_TAKEOVER_LIMIT_MS);

    expect(requestElection).toHaveBeenCalledTimes(1);
  });

  it('is not suspected of a broker that serves', async () => {
    const { assign, declined, world } = registeredBroker();

    await assign(elected(SELF, 2));
    await world.run(PAST_TAKEOVER_LIMIT_MS);

    expect(declined.offsetIn(2)).toBeUndefined();
  });
});

describe('a master that is elected again', () => {
  it('acknowledges only synced sends meanwhile, and begins the epoch after them', async () => {
    const messageEnd = LOG_END + 10;
    const { assign, requestElection, roles, log, epochs, settle } = registeredBroker();
    await assign(elected(SELF, 2));
    const mastership = roles.mastership!;
    const finishSync = holdNext(log.sync);
    await assign(elected(SELF, 3));

    const outcome = jest.fn();
    log.write(messageEnd);
    mastership.appended(messageEnd);
    mastership.onReplicated(messageEnd, outcome);
    expect(outcome).not.toHaveBeenCalled();

    finishSync();
    await settle();
    expect(outcome).toHaveBeenCalledWith('ok');
    expect(requestElection).toHaveBeenLastCalledWith({ acceptedEpoch: 3, syncedOffset: LOG_END });
    expect(epochs.entries.at(-1)).toEqual({ epoch: 3, startOffset: messageEnd });
    expect(mastership.set).toMatchObject({ masterEpoch: 3, epoch: 3 });
  });

  it.each([
    ['keeps its slaves in the next epoch', 3, 0],
    ['disconnects its slaves after an epoch that it has missed', 4, 1],
  ])('%s', async (_name, epoch, disconnections) => {
    const { assign, server, roles, listener } = registeredBroker();
    await assign(elected(SELF, 2));

    await assign(elected(SELF, epoch));

    expect(server.disconnectSlaves).toHaveBeenCalledTimes(disconnections);
    expect(listener.becomeMaster).toHaveBeenLastCalledWith(epoch, roles.mastership?.scope);
    expect(roles.own).toMatchObject({ role: 'master', epoch });
  });

  it('keeps serving if its acceptance fails', async () => {
    const { assign, requestElection, roles } = registeredBroker();
    await assign(elected(SELF, 2));
    requestElection.mockRejectedValue(new Error('timeout'));

    await assign(elected(SELF, 3));

    expect(roles.mastership?.canAccept()).toBe('ok');
  });

  it('is fenced at once if the response names a successor', async () => {
    const { assign, requestElection, roles, listener } = registeredBroker();
    await assign(elected(SELF, 2));
    requestElection.mockResolvedValue(elected(OTHER, 4));
    holdNext(listener.becomeSlave);

    await assign(elected(SELF, 3));

    expect(roles.mastership?.canAccept()).toBe('not-master');
  });
});
