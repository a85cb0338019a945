import { resultOf } from '../../test/stubs/calls';
import { EPOCH, masterOf } from '../../test/stubs/stub-master';
import { groupStopPlan, stopPlan, type HandoverOutcome, type HandoverPlan } from '../core/handover-machine';
import type { Mastership } from './mastership';
import { PlannedStop } from './planned-stop';

const CATCH_UP_MS = 2000;
const SEVERAL_REQUESTS_MS = 300;

/** @param staying the replicas that a controller names; undefined if none responds */
function stoppingMaster(slaveIds: number[], staying: number[] | undefined) {
  const master = masterOf(slaveIds);
  const run = async (mastership: Mastership, _plan: HandoverPlan, onCaughtUp: () => void): Promise<HandoverOutcome> => {
    mastership.pause();
    onCaughtUp();
    return 'replaced';
  };
  const deps = {
    handover: { run: jest.fn(run) },
    roles: { electedEpoch: EPOCH, own: { role: 'master' }, mastership: master.mastership, retire: jest.fn() },
    session: { brokerId: 1, announceStop: jest.fn() },
    client: { currentLink: undefined as object | undefined },
    replicas: { staying: jest.fn(async () => staying) },
  };
  const stop = new PlannedStop(master.host, deps as unknown as ConstructorParameters<typeof PlannedStop>[1]);
  const becomeSlave = () =>
    Object.assign(deps.roles, { electedEpoch: undefined, own: { role: 'slave' }, mastership: undefined });
  return { ...master, ...deps, stop, becomeSlave };
}

it.each([[[1, 3]], [undefined]])(
  'resigns once, and remains until its successor serves (staying: %j)',
  async (staying) => {
    const { stop, handover, session, client, mastership, world, becomeSlave } = stoppingMaster([2, 3], staying);
    void stop.stepDown(CATCH_UP_MS);
    const result = resultOf(stop.stepDown(CATCH_UP_MS));
    await world.run(SEVERAL_REQUESTS_MS);
    expect(handover.run.mock.calls).toEqual([[mastership, stopPlan(CATCH_UP_MS), expect.anything()]]);
    expect(session.announceStop).toHaveBeenLastCalledWith('transfer');
    expect(stop.hasResigned).toBe(true);

    becomeSlave();
    await world.run(SEVERAL_REQUESTS_MS);
    expect(result).not.toHaveBeenCalled();

    client.currentLink = {};
    await world.run(10);
    expect(result).toHaveBeenCalledWith(true);
  },
);

it.each([
  ['no other replica stays', [2], [1]],
  ['it has neither a slave nor a controller', [], undefined],
])('only announces its stop if %s', async (_name, slaveIds, staying) => {
  const { stop, session, settle } = stoppingMaster(slaveIds, staying);
  expect(stop.hasBegun).toBe(false);

  const result = resultOf(stop.stepDown(CATCH_UP_MS));
  await settle();

  expect(result).toHaveBeenCalledWith(false);
  expect(session.announceStop).toHaveBeenCalled();
  expect(stop).toMatchObject({ hasBegun: true, hasResigned: false });
});

it('resigns only when a replica that stays has joined the set', async () => {
  const { stop, world, connect } = stoppingMaster([2], [1, 3]);
  void stop.stepDown(CATCH_UP_MS);
  await world.run(SEVERAL_REQUESTS_MS);
  expect(stop.hasResigned).toBe(false);

  connect(3);
  await world.run(SEVERAL_REQUESTS_MS);
  expect(stop.hasResigned).toBe(true);
});

it('completes its own takeover first', async () => {
  const { stop, roles, world } = stoppingMaster([2], [2]);
  roles.own.role = 'none';

  void stop.retire(CATCH_UP_MS);
  await world.run(SEVERAL_REQUESTS_MS);

  expect(stop.hasResigned).toBe(false);
  expect(roles.retire).not.toHaveBeenCalled();
});

it('waits for a successor for a limited time, once in each epoch', async () => {
  const { stop, roles, world, connect, settle } = stoppingMaster([], [2]);
  const result = resultOf(stop.stepDown(CATCH_UP_MS));
  await world.run(5000);
  expect(result).toHaveBeenCalledWith(false);

  connect(2);
  void stop.stepDown(CATCH_UP_MS);
  await world.run(SEVERAL_REQUESTS_MS);
  expect(stop.hasResigned).toBe(false);

  roles.electedEpoch = EPOCH + 1;
  void stop.stepDown(CATCH_UP_MS);
  await settle();
  expect(stop.hasResigned).toBe(true);
});

it('resigns again if the request fails, and if the role comes back', async () => {
  const { stop, handover, roles, world } = stoppingMaster([2], [2]);
  handover.run.mockResolvedValueOnce('paused');
  void stop.stepDown(CATCH_UP_MS);
  await world.run(SEVERAL_REQUESTS_MS);
  expect(handover.run).toHaveBeenCalledTimes(2);

  handover.run.mockClear();
  roles.electedEpoch = EPOCH + 2;
  await world.run(SEVERAL_REQUESTS_MS);
  expect(handover.run).toHaveBeenCalled();
});

it('stops waiting for the election when the others stop too', async () => {
  const { stop, handover, replicas, world, settle } = stoppingMaster([2], [2]);
  const retired = resultOf(stop.retire(CATCH_UP_MS));
  await settle();

  replicas.staying.mockResolvedValue([]);
  await world.run(SEVERAL_REQUESTS_MS);

  expect(retired).toHaveBeenCalled();
  expect(handover.run).toHaveBeenCalledTimes(1);
});

it('waits for the election for a limited time, although another replica stays', async () => {
  const electionWaitMs = 7500;
  const { stop, world } = stoppingMaster([2], [2]);
  const result = resultOf(stop.stepDown(CATCH_UP_MS));

  await world.run(electionWaitMs - SEVERAL_REQUESTS_MS);
  expect(result).not.toHaveBeenCalled();

  await world.run(2 * SEVERAL_REQUESTS_MS);
  expect(result).toHaveBeenCalledWith(false);
});

it('retires only after slaves that stop too have the whole log', async () => {
  const { stop, handover, roles, mastership, settle } = stoppingMaster([2], []);
  handover.run.mockReturnValue(new Promise(() => {}));

  const retired = resultOf(stop.retire(CATCH_UP_MS));
  await settle();

  expect(roles.retire).toHaveBeenCalled();
  expect(handover.run.mock.calls).toEqual([[mastership, groupStopPlan(CATCH_UP_MS), expect.anything()]]);
  expect(retired).not.toHaveBeenCalled();
});
