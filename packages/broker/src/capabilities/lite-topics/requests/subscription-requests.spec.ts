import { silentLimits } from '@batonmq/host/internals';
import { Pool } from '@batonmq/remoting/internals';
import { SubscriptionRequests } from './subscription-requests';

function applying(action: string) {
  const ticks = [new Set<string>()];
  const peer = {};
  const timers = {
    endOfTick: (task: () => void) => {
      ticks.push(new Set());
      return task();
    },
  };
  const payer = new Pool(silentLimits(), 'memory.state', Infinity).payer('tenant');
  const client = { liteTopics: new Set(), payer, peer, id: 'c' };
  const state = {
    join: () => client,
    totals: { subscriptions: 0 },
    cursors: {
      get: (_group: unknown, name: string) => {
        ticks.at(-1)?.add(name);
        return { cursor: {} };
      },
      set: jest.fn(),
    },
    confirmed: jest.fn(),
  };
  const session = {
    clients: new Map([['c', client]]),
    group: { isExclusive: true, quota: Infinity },
    subscribersOf: () => new Set(),
    subscribe: jest.fn(),
    unsubscribe: jest.fn(),
    recheck: jest.fn(),
  };
  const requests = new SubscriptionRequests({
    core: {
      host: { timers },
      store: { reads: { attempt: (read: () => unknown) => read() } },
      budgets: { payerOf: () => payer, waitPayerOf: () => payer },
    },
    settings: { maxLiteSubscriptionCount: 10_000 },
    requireConsumer: () => ({ state, session }),
  } as never);
  const entry = { action, clientId: 'c', liteTopicSet: Array.from({ length: 300 }, (_, id) => `room${id}`) };
  const done = requests.handle({
    body: { subscriptionSet: [entry, entry] },
    request: {},
    peer,
    reply: jest.fn(),
  } as never);
  return { ticks, session, done };
}

describe.each(['PARTIAL_ADD', 'PARTIAL_REMOVE', 'COMPLETE_ADD'])('%s', (action) => {
  it('reads few cursors per tick', async () => {
    const { ticks, done } = applying(action);
    await done;
    expect(ticks.map(({ size }) => size)).toEqual([256, 44, 256, 44]);
  });

  it('stops when the consumer leaves', async () => {
    const { ticks, session, done } = applying(action);
    session.clients.clear();
    await expect(done).rejects.toThrow('has left');
    expect(ticks.flatMap((names) => [...names])).toHaveLength(256);
  });
});
