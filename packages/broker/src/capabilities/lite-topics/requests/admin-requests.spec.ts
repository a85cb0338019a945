import { setImmediate } from 'node:timers/promises';
import { Routes } from '@batonmq/cluster-client';
import { silentLimits } from '@batonmq/host/internals';
import { Requests } from '@batonmq/protocol';
import { RequestRouter } from '@batonmq/remoting';
import { commandOf } from '@batonmq/remoting/internals';
import { World } from '@batonmq/simulator';
import { Budgets } from '../../../core/limits/budgets';
import { Tenants } from '../../../core/limits/tenants';
import { routeAdminRequests } from './admin-requests';

it('charges queries that wait for a route, and lists the subscribers in a later tick', async () => {
  jest.spyOn(Routes.prototype, 'of').mockRejectedValue(new Error('no name server'));
  const host = new World({ seed: 1 }).machine('broker').boot();
  const endOfTick = jest.spyOn(host.timers, 'endOfTick');
  const requests = new RequestRouter();
  const sessionsOf = jest.fn(() => []);
  routeAdminRequests({
    core: {
      loadWaits: { reporting() {} },
      requests,
      host,
      topics: { onDeleted() {} },
      tenants: new Tenants(),
      budgets: new Budgets({ ...host, limits: silentLimits(0) }, new Tenants()),
    },
    catalog: { requireParent() {}, bounds: () => ({ first: 0, end: 0 }) },
    settings: {},
    requireMaster: () => ({ state: { sessionsOf } }),
  } as never);
  const peer = { id: 1, respond: jest.fn(), fail: jest.fn() };
  const query = Requests.GetLiteTopicInfo.request({ parentTopic: 't', liteTopic: 'x'.repeat(200_000) });
  for (let count = 0; count < 100; count++) requests.dispatch(commandOf(query), peer as never);
  await setImmediate();
  expect(peer.fail.mock.lastCall[1].message).toContain('[LIMIT memory.requests]');
  expect(sessionsOf).not.toHaveBeenCalled();

  endOfTick.mock.lastCall?.[0]();
  await setImmediate();
  expect(peer.respond).toHaveBeenCalledTimes(1);
});
