import { NotCached } from '@batonmq/broker-store/internals';
import { QueueCopier } from './queue-copier';

const atOnce = (work: () => unknown) => work();
const reads = { attempt: atOnce, blocking: atOnce, onBehalfOf: (_owner: symbol, work: () => unknown) => work() };
const emptyQueues = {
  admission: {},
  files: { load: () => ({ minOffset: 0, maxOffset: 0 }) },
  marks: { syncedOf() {}, isDamaged() {}, lower() {}, mayAppend: () => true },
};

it.each([0, 50])(
  'copies for a limited time per tick, and reads the other queues from a log that starts at %d',
  (first) => {
    let nowMs = 0;
    const store = {
      reads,
      minOffsetInQueue: () => first,
      maxOffsetInQueue: () => 100,
      scan: () => {
        nowMs += 10;
        return { chunks: [], nextBeginOffset: 100 };
      },
      getMessages: (_topic: string, _queueId: number, offset: number) => ({
        status: 'FOUND',
        nextBeginOffset: offset + 1,
      }),
    };
    const copier = new QueueCopier({
      host: { clock: { monotonicMs: () => nowMs }, timers: { endOfTick() {} } },
      store,
      ...emptyQueues,
    } as never);
    const queues = Array.from({ length: 1000 }, (_, id) => copier.caughtUpQueue('Prices', id));
    expect(nowMs).toBe(20);
    expect(queues.at(-1)!.get(0, 1, 1)).toEqual({ status: 'FOUND', nextBeginOffset: first + 1 });
  },
);

it('starts no second load for a queue, and reports the end of the first', async () => {
  let endLoad = (): void => {};
  const load = new Promise<void>((resolve) => {
    endLoad = resolve;
  });
  const notCached = new NotCached(() => load, false);
  const scan = jest.fn(() => ({ chunks: [], nextBeginOffset: 100 }));
  scan.mockImplementationOnce(() => {
    throw notCached;
  });
  const onLoaded = jest.fn();
  const copier = new QueueCopier({
    host: { clock: { monotonicMs: () => 0 } },
    store: { reads, scan, minOffsetInQueue: () => 0, maxOffsetInQueue: () => 100 },
    onLoaded,
    ...emptyQueues,
  } as never);

  expect(copier.catchUp('Prices', 0)).toBe('loading');
  expect(copier.catchUp('Prices', 0)).toBe('loading');
  expect(scan).toHaveBeenCalledTimes(1);

  endLoad();
  await notCached.loaded;

  expect(onLoaded).toHaveBeenCalledTimes(1);
  expect(copier.catchUp('Prices', 0)).toBe('none');
  expect(scan).toHaveBeenCalledTimes(2);
});
