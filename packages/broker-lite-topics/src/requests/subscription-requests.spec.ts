import { MemoryBudget, SharedCount } from '@batonmq/remoting/internals';
import { SubscriptionRequests } from './subscription-requests';

it.each(['PARTIAL_ADD', 'PARTIAL_REMOVE', 'COMPLETE_ADD'])('reads few cursors per turn for %s', async (action) => {
  const turns: string[][] = [[]];
  const peer = { inTurn: (task: () => void) => (turns.push([]), task()) };
  const payer = new MemoryBudget(Infinity).payer('tenant', 1);
  const state = {
    join: () => ({ liteTopics: new Set(), payer, peer, id: 'c' }),
    totals: { subscriptions: new SharedCount() },
    cursors: { get: (_group: unknown, name: string) => (turns.at(-1)?.push(name), { cursor: {} }), set: jest.fn() },
    confirmed: jest.fn(),
  };
  const session = {
    group: { isExclusive: true, quota: Infinity },
    subscribersOf: () => new Set(),
    subscribe: jest.fn(),
    unsubscribe: jest.fn(),
    recheck: jest.fn(),
  };
  const requests = new SubscriptionRequests({
    core: { tenants: { payerOf: () => payer, holderOf: () => payer } },
    settings: { maxLiteSubscriptionCount: 10_000 },
    requireConsumer: () => ({ state, session }),
  } as never);
  const entry = { action, liteTopicSet: Array.from({ length: 300 }, (_, id) => `room${id}`) };
  await requests.handle({ body: { subscriptionSet: [entry, entry] }, request: {}, peer, reply: jest.fn() } as never);
  expect(turns.map(({ length }) => length)).toEqual([256, 44, 256, 44]);
});
