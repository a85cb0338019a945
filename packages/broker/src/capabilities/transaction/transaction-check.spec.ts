import { TransactionCheck } from './transaction-check';

it.each<[string, number, number[][], string]>([
  [
    'checks few transactions per tick among unauthorized producers, and reaches the last although rounds overlap',
    Infinity,
    [[0], [1], [2], [], [0]],
    'aaa',
  ],
  ['looks no further than the next authorized producer', 0, [[0, 1, 2]], 'aaa'],
  ['searches among many unauthorized producers once per round', 4999, [[0], [1, 2]], 'aaa'],
  ['starts with the user that has the fewest transactions', 0, [[2, 0, 1]], 'aab'],
])('%s', (_what, firstAllowed, expected, senders) => {
  const due: (() => void)[] = [];
  const scope = { timers: { after: (_: number, task: () => void) => (due.push(task), () => {}) } };
  const halves = [0, 1, 2].map((physicalOffset) => ({
    offset: physicalOffset,
    physicalOffset,
    realTopic: 'T',
    producerGroup: 'g',
  }));
  const examined: number[] = [];
  const leader = {
    log: { scope, now: () => ({ monotonicMs: 0 }) },
    open: () => halves.values(),
    hasEnded: ({ physicalOffset }: { physicalOffset: number }) => examined.push(physicalOffset) < 0,
    checksOf: () => ({ count: 0, seenMs: 0, countdown: { remainingMs: () => 0 } }),
  };
  const deps = {
    topics: { get: () => ({}), deletedAt() {} },
    acks: { rejection() {} },
    clients: {
      producerGroup: () =>
        Array.from({ length: 5000 }, (_, username) => ({ peer: { closed: false }, principal: { username } })),
    },
    publishers: { mayPublish: (username: number) => username >= firstAllowed },
    store: { recordAtTrustedOffset() {}, log: { minOffset: () => 0 } },
  };
  const options = { transactionCheckMax: 15, transactionCheckInterval: 1 };
  const service = { leader, senderOf: (offset: number) => senders[offset] };
  new TransactionCheck(deps as never, service as never, options as never).lead(scope as never);
  const tick = (): number[] => (due.splice(0).forEach((task) => task()), examined.splice(0));
  expect(Array.from({ length: expected.length }, tick)).toEqual(expected);
});
