import { holdNext, resultOf } from '../../test/stubs/calls';
import { LOG_END, ONE_COPY, masterOf } from '../../test/stubs/stub-master';
import { CLOSED_PORT_PLAN, UNFIT_PLAN } from '../core/handover-machine';
import type { HaOptions } from '../options';
import { DiskWatch } from './disk-watch';
import { FitnessMonitor } from './fitness-monitor';
import type { Mastership } from './mastership';

const ONE_CHECK_MS = 250;
const PAST_PATIENCE_MS = 1500;
const PAST_SLOW_LIMIT_MS = 6000;
const PAST_PROGRESS_LIMIT_MS = 11_000;

function monitored(slaveIds = [2], changes: Partial<HaOptions> = {}) {
  const master = masterOf(slaveIds, changes);
  const condition = {
    isFull: false,
    isLowOnSpace: false,
    writeError: undefined as string | undefined,
    syncingMs: 0,
    unexpiredStart: 0,
  };
  master.log.condition = () => condition;
  const deps = {
    options: master.options,
    disk: new DiskWatch(master.host.clock, master.log),
    port: { isClosed: false, asksControllers: false, watch: jest.fn(), isClosedNow: jest.fn(async () => false) },
    mastership: master.mastership as Mastership | undefined,
    session: { heartbeat: jest.fn(), suspendHeartbeats: jest.fn(), resumeHeartbeats: jest.fn() },
    replicas: { standby: jest.fn(async () => ({ candidateIds: [1, 2], hasSuccessor: true })) },
    handover: { run: jest.fn(async () => 'resumed' as const) },
    plannedStop: { hasBegun: false },
  };
  const monitor = new FitnessMonitor(master.host, deps);
  monitor.start();
  const loseRole = (): void => {
    master.mastership.scope.end();
    deps.mastership = undefined;
  };
  return { ...deps, ...master, condition, monitor, loseRole };
}

type Change = (broker: ReturnType<typeof monitored>) => unknown;

describe('a disk that rejects writes', () => {
  it.each([
    ['disk-full', { isFull: true }],
    ['cannot-write', { writeError: 'no inodes' }],
  ])('is reported at once as %s, and causes handovers at growing intervals', async (unfit, problem) => {
    const { monitor, condition, session, handover, mastership, world } = monitored();
    Object.assign(condition, problem);
    await world.run(2 * ONE_CHECK_MS);
    expect(monitor.report()).toEqual({ unfit });
    expect(session.heartbeat).toHaveBeenCalledTimes(1);
    expect(handover.run).not.toHaveBeenCalled();

    await world.run(2500);
    expect(handover.run.mock.calls).toEqual([[mastership, UNFIT_PLAN]]);

    await world.run(1000);
    expect(handover.run).toHaveBeenCalledTimes(2);
  });

  it('is reported for a while after a single error, but causes no handover', async () => {
    const { monitor, condition, handover, world } = monitored();
    condition.writeError = 'no inodes';
    await world.run(ONE_CHECK_MS);

    condition.writeError = undefined;
    await world.run(1000);
    expect(monitor.report()).toEqual({ unfit: 'cannot-write' });

    await world.run(1000);
    expect(monitor.report()).toEqual({});
    expect(handover.run).not.toHaveBeenCalled();
  });

  it.each<[string, Change]>([
    ['the role has ended', ({ loseRole }) => loseRole()],
    ['another handover has begun', ({ mastership }) => mastership.pause()],
    ['a stop has begun', ({ plannedStop }) => Object.assign(plannedStop, { hasBegun: true })],
    ['the problem has changed', ({ condition }) => Object.assign(condition, { isFull: false, writeError: 'EIO' })],
  ])('causes no handover if %s while the controller was asked', async (_name, change) => {
    const broker = monitored();
    const respond = holdNext(broker.replicas.standby);
    broker.condition.isFull = true;
    await broker.world.run(PAST_PATIENCE_MS);

    change(broker);
    await broker.world.run(PAST_PATIENCE_MS);
    respond();
    await broker.settle();

    expect(broker.replicas.standby).toHaveBeenCalledTimes(1);
    expect(broker.handover.run).not.toHaveBeenCalled();
  });
});

describe('a dead disk', () => {
  it.each([
    ['makes a master with a slave step down', [2], [['disk']]],
    ['leaves a sole member its role', [], []],
  ])('%s', async (_name, slaveIds, suspensions) => {
    const { monitor, log, mastership, session, world } = monitored(slaveIds);
    mastership.beginRenewal();
    log.failure.mockReturnValue(new Error('EIO'));

    await world.run(2 * ONE_CHECK_MS);

    expect(session.suspendHeartbeats.mock.calls).toEqual(suspensions);
    expect(monitor.isDiskHung).toBe(false);
  });

  it('is assumed while a sync for acknowledgements is overdue', async () => {
    const { monitor, disk, log, session, world } = monitored();
    const finishSync = holdNext(log.sync);
    void disk.watch(log.sync());
    await world.run(PAST_PATIENCE_MS);
    expect(monitor.isDiskHung).toBe(false);

    await world.run(PAST_SLOW_LIMIT_MS);
    expect(monitor.isDiskHung).toBe(true);
    expect(session.resumeHeartbeats).not.toHaveBeenCalled();

    finishSync();
    await world.run(ONE_CHECK_MS);
    expect(session.resumeHeartbeats).toHaveBeenCalled();
  });

  it('is not assumed for the time in which the process was stalled', async () => {
    const { monitor, disk, machine, world } = monitored();
    await world.run(ONE_CHECK_MS);
    void disk.watch(new Promise(() => {}));

    machine.freeze(PAST_SLOW_LIMIT_MS);
    await world.run(PAST_SLOW_LIMIT_MS + PAST_PATIENCE_MS);

    expect(monitor.isDiskHung).toBe(false);
  });

  it('is reported for a slow background sync only by a slave', async () => {
    const { monitor, condition, world, loseRole } = monitored();
    condition.syncingMs = PAST_SLOW_LIMIT_MS;
    await world.run(ONE_CHECK_MS);
    expect(monitor.report()).toEqual({});

    loseRole();
    await world.run(ONE_CHECK_MS);
    expect(monitor.report()).toEqual({ unfit: 'disk-hung' });
  });
});

describe('the deletion of unexpired files', () => {
  it('waits until the master has handed over', async () => {
    const { monitor, handover, world, loseRole } = monitored();
    const allowed = resultOf(monitor.beforeForcedDeletion());
    await world.run(PAST_PATIENCE_MS);
    expect(handover.run).toHaveBeenCalled();
    expect(allowed).not.toHaveBeenCalled();

    loseRole();
    await world.run(ONE_CHECK_MS);
    expect(allowed).toHaveBeenCalled();
    expect(monitor.report()).toEqual({});
  });

  it.each<[string, Change]>([
    ['on a slave', ({ loseRole }) => loseRole()],
    ['without a connected slave', ({ disconnect }) => disconnect(2)],
    [
      'without a successor',
      ({ replicas }) => replicas.standby.mockResolvedValue({ candidateIds: [], hasSuccessor: false }),
    ],
  ])('does not wait %s', async (_name, change) => {
    const broker = monitored();
    change(broker);

    const allowed = resultOf(broker.monitor.beforeForcedDeletion());
    await broker.world.run(ONE_CHECK_MS);

    expect(allowed).toHaveBeenCalled();
  });

  it('waits for at most 10 s, and the next one does not wait again', async () => {
    const { monitor, world } = monitored();

    const bothAllowed = resultOf(monitor.beforeForcedDeletion().then(() => monitor.beforeForcedDeletion()));
    await world.run(10_000 + ONE_CHECK_MS);

    expect(bothAllowed).toHaveBeenCalled();
  });
});

describe('a master that needs its slave', () => {
  it.each([
    ['hands over if that runs but does not connect', [1, 2], 1, { unfit: 'unreachable', wasUnreachable: true }],
    ['keeps its role if that is down', [1], 0, {}],
  ])('%s', async (_name, candidateIds, handovers, laterReport) => {
    const { monitor, replicas, handover, world, disconnect, loseRole } = monitored([2], { minInSyncReplicas: 2 });
    replicas.standby.mockResolvedValue({ candidateIds, hasSuccessor: true });

    disconnect(2);
    await world.run(PAST_PROGRESS_LIMIT_MS);
    expect(handover.run).toHaveBeenCalledTimes(handovers);

    loseRole();
    await world.run(ONE_CHECK_MS);
    expect(monitor.report()).toEqual(laterReport);
  });

  it.each([
    ['hands over to a silent member that has the whole log', LOG_END, 1],
    ['does not hand over to a silent member that lacks a byte', LOG_END + 1, 0],
  ])('%s', async (_name, end, handovers) => {
    const { handover, world, append } = monitored([2], { minInSyncReplicas: 2, haSendHeartbeatInterval: 1000 });

    append(end);
    await world.run(12_000);

    expect(handover.run).toHaveBeenCalledTimes(handovers);
  });
});

describe('a master whose port is closed', () => {
  function closed(changes?: Partial<HaOptions>) {
    const broker = monitored([2], changes);
    broker.port.isClosed = true;
    broker.port.isClosedNow.mockResolvedValue(true);
    return broker;
  }

  it.each([
    ['at once if its slaves have all acknowledged messages', {}, CLOSED_PORT_PLAN],
    ['only after they have caught up otherwise', ONE_COPY, UNFIT_PLAN],
  ])('hands over %s', async (_name, changes, plan) => {
    const { handover, mastership, world } = closed(changes);
    await world.run(2 * ONE_CHECK_MS);
    expect(handover.run.mock.calls).toEqual([[mastership, plan]]);
  });

  it.each([true, false])('keeps its last slave only if that can take over: %s', async (hasSuccessor) => {
    const { monitor, replicas, world } = closed();
    replicas.standby.mockResolvedValue({ candidateIds: [1, 2], hasSuccessor });
    await world.run(2 * ONE_CHECK_MS);
    expect(await monitor.mayContinueAlone()).toBe(false);
    await world.run(1500);
    expect(await monitor.mayContinueAlone()).toBe(!hasSuccessor);
  });
});
