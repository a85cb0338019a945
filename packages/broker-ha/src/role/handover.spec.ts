import { Scope, silentLog } from '@batonmq/host';
import { World } from '@batonmq/simulator';
import { holdNext } from '../../test/stubs/calls';
import { stubLog } from '../../test/stubs/stub-log';
import { masterOf } from '../../test/stubs/stub-master';
import { UNFIT_PLAN, groupStopPlan, operatorPlan, stopPlan } from '../core/handover-machine';
import type { HaOptions } from '../options';
import type { ReplicaLog } from '../replica-log';
import { Handover } from './handover';
import { Mastership, type MastershipPorts } from './mastership';
import { RequestedTransfer } from './requested-transfer';

const LOG_END = 100;
const PLANS = { stop: stopPlan(3000), groupStop: groupStopPlan(3000), unfit: UNFIT_PLAN, operator: operatorPlan(2) };

/** Broker 1 is master of the slaves 2 and 3. @param laggingId the slave that lacks a byte, or 0 */
function setUp(
  laggingId: number,
  response: 'replaced' | 'unsupported' | 'failed' = 'failed',
  allAckInSyncStateSet = true,
) {
  const world = new World({ seed: 1 });
  const { clock, timers, halt } = world.machine('broker').boot();
  const host = { clock, timers, halt, log: silentLog };
  const log = { maxOffset: () => LOG_END, confirmOffset: () => Infinity } as ReplicaLog;
  const options = { allAckInSyncStateSet, inSyncReplicas: 1, minInSyncReplicas: 1, slaveTimeout: 3000 } as HaOptions;
  const ports = { contact: { msSinceContact: 0 } } as MastershipPorts;
  const mastership = new Mastership(host, new Scope(host, 'master'), options, log, ports);
  const { set } = mastership;
  const epochs = { masterEpoch: 1, setEpoch: 1, epochStart: 0 };
  set.begin({ ...epochs, selfId: 1, set: [1, 2, 3], written: LOG_END, confirm: 0, nowMs: 0 }, false);
  for (const id of [2, 3]) {
    set.connected(id, id, false, LOG_END);
    set.report(id, id, id === laggingId ? LOG_END - 1 : LOG_END, 0);
  }
  mastership.acceptSends();

  const calls: string[] = [];
  const handover = new Handover(host, log, {
    resign: async (_, isUnfit) => {
      calls.push(isUnfit ? 'resign as unfit' : 'resign');
      return response;
    },
    suspendLease: () => void calls.push('end the lease'),
    suspendHeartbeats: (reason) => void calls.push(`leave: ${reason}`),
  });
  return { world, mastership, handover, calls, transfer: new RequestedTransfer(clock, handover) };
}

it.each([
  ['stop', 0, 'replaced', 'replaced', 0, ['resign']],
  ['stop', 0, 'failed', 'paused', 100, ['resign']],
  ['stop', 0, 'unsupported', 'disconnected', 0, ['resign', 'leave: transfer']],
  ['stop', 3, 'replaced', 'disconnected', 3000, ['leave: stop']],
  ['groupStop', 0, 'replaced', 'paused', 0, []],
  ['groupStop', 3, 'replaced', 'paused', 3000, []],
  ['unfit', 0, 'replaced', 'replaced', 0, ['resign as unfit']],
  ['unfit', 0, 'failed', 'resumed', 0, ['resign as unfit', 'end the lease']],
  ['unfit', 0, 'unsupported', 'resumed', 0, ['resign as unfit', 'end the lease']],
  ['unfit', 3, 'replaced', 'resumed', 1000, []],
  ['operator', 2, 'replaced', 'resumed', 500, []],
  ['operator', 3, 'replaced', 'resumed', 3000, []],
] as const)(
  '%s, lagging slave %i, response %s: %s after %i ms',
  async (plan, laggingId, response, outcome, ms, expectedCalls) => {
    const { world, mastership, handover, calls } = setUp(laggingId, response);
    const running = handover.run(mastership, PLANS[plan]);
    const endedMs = running.then(() => world.now());
    expect(mastership.isPaused).toBe(true);
    await world.run(5000);

    expect(await running).toBe(outcome);
    expect(await endedMs).toBeCloseTo(ms, -2);
    expect(calls).toEqual(expectedCalls);
    expect(mastership.isPaused).toBe(outcome !== 'resumed');
  },
);

it('does not resume sends under a stop that has begun meanwhile', async () => {
  const { world, mastership, handover } = setUp(3);
  const unfit = handover.run(mastership, PLANS.unfit);
  void handover.run(mastership, PLANS.stop);
  await world.run(2000);
  expect(await unfit).toBe('resumed');
  expect(mastership.canAccept()).toBe('not-master');
});

it('acknowledges a record from during the pause only when every member has it, under any settings', () => {
  const { mastership } = setUp(3, 'failed', false);
  mastership.pause();
  mastership.appended(LOG_END + 10);
  for (const id of [2, 3]) mastership.sent(id, id, LOG_END + 10);
  const acknowledged: number[] = [];
  for (const end of [LOG_END, LOG_END + 10]) mastership.onReplicated(end, () => acknowledged.push(end));

  mastership.reported(2, 2, LOG_END + 10);
  expect(acknowledged).toEqual([LOG_END]);
  mastership.reported(3, 3, LOG_END + 10);
  expect(acknowledged).toEqual([LOG_END, LOG_END + 10]);
});

it.each([
  ['its log is synced under SYNC_FLUSH', true],
  ['its sends are complete', false],
])('a master resigns only when %s', async (_name, isSyncFlush) => {
  const log = stubLog(LOG_END, LOG_END);
  const { host, world, mastership, ports, send, ack } = masterOf([2], {}, log);
  const session = { resign: jest.fn(async () => 'replaced' as const), suspendLease() {}, suspendHeartbeats() {} };
  const finishSync = holdNext(log.sync);
  ports.syncForAcks.mockReturnValue(log.sync());
  if (isSyncFlush) log.useSyncFlush();
  else mastership.beginRenewal();
  send(LOG_END + 10);
  ack(2, LOG_END + 10);

  void new Handover(host, log, session).run(mastership, PLANS.stop);
  await world.run(20);
  expect(session.resign).not.toHaveBeenCalled();

  finishSync();
  await world.run(20);
  expect(session.resign).toHaveBeenCalled();
});

it('does nothing more once the role has ended', async () => {
  const { world, mastership, handover, calls } = setUp(3);
  const running = handover.run(mastership, PLANS.stop);
  mastership.scope.end();
  await world.run(10);
  expect(await running).toBe('replaced');
  expect(calls).toEqual([]);
});

it("admits one of an operator's transfers at a time, and none for 30 s after a failure", async () => {
  const { world, mastership, transfer } = setUp(3);
  expect(await transfer.prepare(mastership, 4)).toMatch(/not in the SyncStateSet/);
  const lagging = transfer.prepare(mastership, 3);
  expect(await transfer.prepare(mastership, 2)).toMatch(/in progress/);
  await world.run(30_000);
  expect(await lagging).toMatch(/did not catch up/);
  expect(await transfer.prepare(mastership, 2)).toMatch(/retry later/);
  await world.run(1000);
  expect(await transfer.prepare(mastership, 2)).toBeUndefined();
  expect(mastership.isPaused).toBe(true);
});
