import { MAGIC_V1 } from '@batonmq/message/internals';
import { TransactionCheck } from './transaction-check';

it.each<[string, number, number[][], string]>([
  [
    'checks few transactions per tick among unauthorized producers, and reaches the last although rounds overlap',
    Infinity,
    [[0], [1], [2], [0]],
    'aaa',
  ],
  ['looks no further than the next authorized producer', 0, [[0, 1, 2]], 'aaa'],
  ['searches among many unauthorized producers once per round', 4999, [[0], [1, 2]], 'aaa'],
  ['starts with the user that has the fewest transactions', 0, [[2, 0, 1]], 'aab'],
])('%s', (_what, firstAllowed, expected, senders) => {
  const due = new Set<() => void>();
  const scope = { timers: { after: (_: number, task: () => void) => (due.add(task), () => due.delete(task)) } };
  const halves = [0, 1, 2].map((physicalOffset) => ({
    offset: physicalOffset,
    physicalOffset,
    realTopic: 'T',
    producerGroup: 'g',
    sender: senders.charCodeAt(physicalOffset),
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
        Array.from({ length: 5000 }, (_, username) => ({
          peer: { id: username, closed: false },
          principal: { username },
        })),
    },
    publishers: { mayPublish: (username: number) => username >= firstAllowed },
    store: { recordAtTrustedOffset() {}, log: { minOffset: () => 0 } },
  };
  const options = { transactionCheckMax: 15, transactionCheckInterval: 1 };
  const service = { leader };
  const after = jest
    .fn(firstAllowed === Infinity ? scope.timers.after : undefined)
    .mockImplementationOnce(scope.timers.after);
  new TransactionCheck(deps as never, service as never, options as never).lead({ timers: { after } } as never);
  const tick = (): number[] => ([...due].forEach((task) => due.delete(task) && task()), examined.splice(0));
  expect(Array.from({ length: expected.length }, tick)).toEqual(expected);
});

it("limits the bytes of one user's checks through a proxy, however many topics it has", () => {
  const record = Buffer.concat([Buffer.alloc(88 + (4 << 20)), Buffer.from('\u0001T\0\0')]);
  record.writeInt32BE(record.length, 0);
  record.writeInt32BE(MAGIC_V1, 4);
  record.writeInt32BE(4 << 20, 84);
  const due: (() => void)[] = [];
  const halves = Array.from({ length: 12 }, (_, offset) => ({
    offset,
    physicalOffset: offset,
    realTopic: `T${offset}`,
    sender: offset < 6 ? 1 : 2,
  }));
  const leader = {
    log: {
      scope: { timers: { after: (_: number, task: () => void) => (due.push(task), () => {}) } },
      now: () => ({ monotonicMs: 0 }),
    },
    open: () => halves,
    hasEnded: () => false,
    checksOf: () => ({ count: 0, seenMs: 0, countdown: { remainingMs: () => 0 } }),
  };
  const oneway = jest.fn(() => true);
  const deps = {
    topics: { get: () => ({}), deletedAt() {} },
    acks: { rejection() {} },
    clients: { producerGroup: () => [{ peer: { oneway }, principal: { username: 'proxy' } }] },
    publishers: { mayPublish: () => true },
    store: { recordAtTrustedOffset: () => record },
  };
  const service = { leader };
  const after = jest.fn().mockImplementationOnce(leader.log.scope.timers.after);
  new TransactionCheck(deps as never, service as never, { transactionCheckMax: 15 } as never).lead({
    timers: { after },
  } as never);
  for (const task of due) task();
  expect(oneway).toHaveBeenCalledTimes(8);
});
