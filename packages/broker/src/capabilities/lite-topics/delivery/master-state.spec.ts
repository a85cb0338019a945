import { Routes } from '@batonmq/cluster-client';
import { silentLimits } from '@batonmq/host/internals';
import { liteQueueName } from '@batonmq/message';
import { Requests } from '@batonmq/protocol';
import { routeAdminRequests } from '../requests/admin-requests';
import { MasterState } from './master-state';

function subscribed(count: number) {
  const due: (() => void)[] = [];
  const work = { ms: 0 };
  const timers = {
    after: (_: number, task: () => void) => {
      due.push(task);
      return () => {};
    },
    endOfTick: (task: () => void) => due.push(task),
  };
  const core = {
    host: { limits: silentLimits(), clock: { monotonicMs: () => work.ms }, timers },
    store: { log: { maxOffset: () => 0 } },
  };
  const state = new MasterState(core as never, {} as never, {} as never, {} as never);
  const session = state.open({ name: 'g', parent: 'P', isWildcard: false } as never);
  for (let id = 0; id < count; id++) {
    const client = session.join(`c${id}`, {} as never, { reserve() {} } as never);
    session.subscribe(client, 'l');
    client.inbox.waiters.set(id, { retry: () => ++work.ms > 0, end() {} });
  }
  const tick = (): number => {
    due.splice(0).forEach((task) => task());
    return work.ms;
  };
  return { state, session, work, tick, arrive: () => state.arrived(liteQueueName('P', 'l')) };
}

it('wakes many subscribers over several ticks', () => {
  const { tick, arrive } = subscribed(50);
  arrive();
  expect([tick(), tick(), tick()]).toEqual([20, 21, 22]);
  expect(Array.from({ length: 30 }, tick).at(-1)).toBe(50);
});

it('merges the arrivals that do not fit in a tick', () => {
  const { session, work, tick, arrive } = subscribed(0);
  session.arrived = () => void work.ms++;
  for (let i = 0; i < 1000; i++) arrive();
  expect([work.ms, tick(), tick()]).toEqual([20, 21, 21]);
});

it('answers many requests of one client over several ticks', () => {
  const { session, work, tick, arrive } = subscribed(1);
  const { waiters } = session.clients.get('c0')!.inbox;
  for (let id = 0; id < 20; id++) {
    waiters.set(id, {
      retry: () => {
        work.ms++;
        return waiters.delete(id);
      },
      end() {},
    });
  }
  arrive();
  expect([tick(), tick(), tick()]).toEqual([8, 16, 20]);
});

it('rechecks a lite topic once when dispatch is triggered for all its subscribers', () => {
  const { state, session } = subscribed(50);
  const handlers = new Map<unknown, (incoming: object) => void>();
  routeAdminRequests({
    core: {
      loadWaits: { reporting() {} },
      topics: { onDeleted() {} },
      requests: { handle: handlers.set.bind(handlers) },
    },
    settings: {},
    catalog: { requireGroup() {} },
    requireMaster: () => ({ state }),
  } as never);
  const recheck = jest.spyOn(session, 'recheck');
  handlers.get(Requests.TriggerLiteDispatch)!({ header: { group: 'g' }, reply() {} });
  expect(recheck.mock.calls).toEqual([['l']]);
});

it('drops the cached route of a deleted parent', () => {
  const invalidate = jest.spyOn(Routes.prototype, 'invalidate');
  const topics = { onDeleted: (listener: (topic: string) => void) => listener('P') };
  routeAdminRequests({
    core: { topics, loadWaits: { reporting() {} }, requests: { handle() {} } },
    settings: {},
  } as never);
  expect(invalidate).toHaveBeenCalledWith('P');
});
