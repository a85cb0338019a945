import { silentLog } from '@batonmq/host';
import { pair, HALF_TOPIC, MAGIC_V1 } from '@batonmq/message';
import { TransactionCheck } from './transaction-check';

const reads = { attempt: (read: () => unknown) => read() };

function recordOf(bodyBytes: number, id: string): Buffer {
  const properties = pair('UNIQ_KEY', id);
  const record = Buffer.concat([Buffer.alloc(88 + bodyBytes), Buffer.from(`\u0001T\0\0${properties}`)]);
  record.writeInt16BE(properties.length, 90 + bodyBytes);
  record.writeInt32BE(record.length, 0);
  record.writeInt32BE(MAGIC_V1, 4);
  record.writeInt32BE(bodyBytes, 84);
  return record;
}

it.each<[string, number, number[][], string]>([
  [
    'checks few transactions per tick among producers at denied addresses, and reaches the last although rounds overlap',
    Infinity,
    [[0], [1], [2], [0]],
    'aaa',
  ],
  ['looks no further than the next authorized producer', 0, [[0, 1, 2]], 'aaa'],
  ['starts with the user that has the fewest transactions', 0, [[2, 0, 1]], 'aab'],
])('%s', (_what, firstAllowed, expected, senders) => {
  const due = new Set<() => void>();
  const scope = {
    timers: {
      after: (_: number, task: () => void) => {
        due.add(task);
        return () => due.delete(task);
      },
    },
  };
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
        new Map(Array.from({ length: 5000 }, (_, id) => [id, { peer: { id, remote: id }, principal: {} }])),
    },
    publishers: {
      mayPublishFromSomewhere: () => true,
      mayPublish: (_: string, remote: number) => remote >= firstAllowed,
    },
    store: { reads, recordAtTrustedOffset() {}, log: { minOffset: () => 0 } },
  };
  const options = { transactionCheckMax: 15, transactionCheckInterval: 1 };
  const service = { leader, isDisplaced: () => false };
  const after = jest
    .fn(firstAllowed === Infinity ? scope.timers.after : undefined)
    .mockImplementationOnce(scope.timers.after);
  new TransactionCheck(deps as never, service as never, options as never).lead({ timers: { after } } as never);
  const tick = (): number[] => {
    [...due].forEach((task) => due.delete(task) && task());
    return examined.splice(0);
  };
  expect(Array.from({ length: expected.length }, tick)).toEqual(expected);
});

it.each([
  ['however many topics it has', 4 << 20, 'id', 0, 4],
  ['with their headers', 0, '\u0003'.repeat(16_000), 0, 81],
  ['without those that were not sent', 4 << 20, 'id', 20, 4],
])("limits the bytes of each user's checks to one producer, %s", (_what, bodyBytes, id, refused, perUser) => {
  const record = recordOf(bodyBytes, id);
  const due: (() => void)[] = [];
  const halves = Array.from({ length: 200 }, (_, offset) => ({
    offset,
    physicalOffset: offset,
    realTopic: `T${offset}`,
    sender: offset % 2,
  }));
  const leader = {
    log: {
      scope: {
        timers: {
          after: (_: number, task: () => void) => {
            due.push(task);
            return () => {};
          },
        },
      },
      now: () => ({ monotonicMs: 0 }),
    },
    open: () => halves,
    hasEnded: () => false,
    checksOf: () => ({ count: 0, seenMs: 0, countdown: { remainingMs: () => 0 } }),
  };
  let attempts = 0;
  const oneway = () => ++attempts > refused;
  const deps = {
    topics: { get: () => ({}), deletedAt() {} },
    acks: { rejection() {} },
    clients: { producerGroup: () => new Map([[1, { peer: { oneway }, principal: { username: 'shared' } }]]) },
    publishers: {
      mayPublish: (_user: string, _remote: string, topic: string) => topic !== HALF_TOPIC,
      mayPublishFromSomewhere: () => true,
    },
    store: { reads, recordAtTrustedOffset: () => record, log: { minOffset: () => 0 } },
  };
  const service = { leader, isDisplaced: () => false };
  const after = jest.fn().mockImplementationOnce(leader.log.scope.timers.after);
  new TransactionCheck(deps as never, service as never, { transactionCheckMax: 15 } as never).lead({
    timers: { after },
  } as never);
  for (const task of due) task();
  expect(attempts - refused).toBe(2 * perUser);
});

it('discards transactions no faster than the copies are confirmed', () => {
  const record = recordOf(4 << 20, 'id');
  const due = new Set<() => void>();
  const timers = {
    after: (_: number, task: () => void) => {
      due.add(task);
      return () => due.delete(task);
    },
  };
  const leader = {
    log: { scope: { timers }, now: () => ({ monotonicMs: 0 }) },
    open: () => Array.from({ length: 10 }, (_, offset) => ({ offset, realTopic: 'T' })),
    hasEnded: () => false,
    checksOf: () => ({ count: 15, countdown: { remainingMs: () => 0 } }),
  };
  const log = { end: 0, dispatched: 0 };
  const deps = {
    host: { log: silentLog },
    topics: { get: () => ({}), deletedAt() {} },
    acks: { rejection() {} },
    store: {
      reads,
      log: { minOffset: () => 0 },
      recordAtTrustedOffset: () => record,
      putDerived: () => {
        const physicalOffset = log.end;
        log.end += record.length;
        return { status: 'PUT_OK', physicalOffset, endOffset: log.end };
      },
      dispatchedOffset: () => log.dispatched,
      isDispatchBehind: () => false,
    },
  };
  const service = { leader, ended: jest.fn(), isDisplaced: () => false };
  new TransactionCheck(deps as never, service as never, { transactionCheckMax: 15 } as never).lead({
    timers: { after: jest.fn().mockImplementationOnce(timers.after) },
  } as never);
  const endedAfterConfirm = (): number => {
    log.dispatched = log.end;
    for (let tick = 0; tick < 20; tick++) for (const task of [...due]) if (due.delete(task)) task();
    return service.ended.mock.calls.length;
  };
  expect(Array.from({ length: 3 }, endedAfterConfirm)).toEqual([4, 8, 10]);
});
