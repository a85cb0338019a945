import { decodeMessage, pair } from '@batonmq/message';
import { recordOf } from '../../../../test/pop/records';
import { PopCounts } from '../pop-metrics';
import { pointMessage } from '../records/revive-message';
import { FutureCheckpoints } from './future-checkpoints';
import { Redelivery } from './redelivery';
import { Reviver } from './reviver';

/**
 * One checkpoint of three offsets. Each read returns another, large message, as after compaction, so nothing is copied.
 */
function fixture(popTime: number, { bytes = 1 << 20, storedBytes = bytes, ms = 0 }: Record<string, number> = {}) {
  const id = { topic: 'T', group: 'g', queueId: 0, startOffset: 1, popTime, brokerName: 'b' };
  const { body, properties } = pointMessage('R', 0, { ...id, invisibleTime: 0, offsets: [1, 2, 3], rePutTimes: 0 }, 0);
  const checkpoints = [recordOf(Buffer.from(body), properties + pair('REAL_TOPIC', 'R'))];
  const store = {
    reads: { attempt: (read: () => unknown) => read() },
    read: (_topic: string, _id: number, from: number) => ({
      messages: checkpoints.slice(from, from + 1).map((record) => decodeMessage(record)),
      nextBeginOffset: from + 1,
    }),
    maxOffsetInQueue: () => checkpoints.length,
    offsetByTime: () => 0,
    queryByKey: () => ({ records: [] }),
  };
  let nowMs = 0;
  const getMessages = jest.fn(() => {
    nowMs += ms;
    return { chunks: [recordOf(Buffer.alloc(bytes), '')], storedBytes };
  });
  const table = { get: () => ({}), deletedAt() {} };
  const shared = {
    host: { log: { warn() {} } },
    topics: table,
    groups: table,
    onRevived() {},
    offsets: { lastReset() {} },
  };
  const redelivery = new Redelivery({ ...shared, store, readers: [{ getMessages }] } as never, () => ({}) as never);
  const deps = {
    log: { end: 0, now: () => ({ ...NOW, monotonicMs: nowMs }) },
    store,
    redelivery,
    counts: new PopCounts(() => true),
    points: { ack() {} },
  };
  const readsPerTick = (run: () => boolean): number[] => {
    const reads: number[] = [];
    for (let hasMore = true; hasMore; reads.push(getMessages.mock.calls.splice(0).length)) hasMore = run();
    return reads.filter((count) => count > 0);
  };
  return { deps: deps as never, readsPerTick, checkpoints, getMessages };
}

const NOW = { wallMs: 1000, monotonicMs: 0 };

it.each<Record<string, number>>([{}, { bytes: 1, storedBytes: 1 << 20 }, { bytes: 1, ms: 10 }])(
  'limits what a revive queue reads per tick: %j',
  (cost) => {
    const { deps, readsPerTick } = fixture(0, cost);
    const reviver = new Reviver(deps, 'R', 0, 0);
    expect(readsPerTick(() => reviver.run(NOW.wallMs))).toEqual([1, 1, 1]);
  },
);

it('does so for the checkpoints of a clock that was ahead', () => {
  const { deps, readsPerTick } = fixture(1_000_000);
  const future = new FutureCheckpoints(deps, 'R');
  expect(readsPerTick(() => future.run(NOW))).toEqual([1, 1, 1]);
});

it('revives a message once the earlier records are read, although the queue is never empty', () => {
  const { deps, checkpoints, getMessages } = fixture(0, { bytes: 1 });
  const reviver = new Reviver(deps, 'R', 0, 0);
  const reads = [NOW.wallMs, -Infinity, -Infinity].map((ackedUntilMs) => {
    checkpoints.push(...Array<Buffer>(10).fill(recordOf(Buffer.alloc(0), '')));
    reviver.run(ackedUntilMs);
    return getMessages.mock.calls.length;
  });
  expect(reads).toEqual([0, 0, 3]);
});
