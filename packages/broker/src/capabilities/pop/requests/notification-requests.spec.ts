import { silentLimits } from '@batonmq/host/internals';
import { commandOf } from '@batonmq/remoting/internals';
import { SuspendedPops } from '../long-polling/suspended-pops';
import { NotificationRequests } from './notification-requests';

it('answers suspended notifications without visiting their queues when the broker stops being master', () => {
  const clock = { wallMs: () => 0, monotonicMs: () => 0 };
  const limits = { popPollingSize: 10, maxPopPollingSize: 10, popLongPollingForceNotifyInterval: 0 };
  const suspendedNotifications = new SuspendedPops(
    { clock, limits: silentLimits(), timers: { after: () => () => {}, endOfTick: () => {} } },
    () => limits,
  );
  const sources = jest.fn(() => []);
  const respond = jest.fn();
  new NotificationRequests({
    clock,
    suspendedNotifications,
    compile() {},
    topicPopper: { sources },
    limits: { of() {} },
    validator: { requireMaster() {}, validateConsumer() {} },
    tenants: { waitMs: Number },
    budgets: { payerOf: () => ({ tryReserve: () => ({ release() {} }) }) },
  } as never).notify({
    header: { topic: 'Orders', consumerGroup: 'billing', queueId: -1, pollTime: 1000 },
    request: commandOf({ code: 0 }),
    peer: { respond },
  } as never);
  suspendedNotifications.wakeAll();
  expect([sources.mock.calls.length, respond.mock.calls.length, suspendedNotifications.size]).toEqual([1, 1, 0]);
});
