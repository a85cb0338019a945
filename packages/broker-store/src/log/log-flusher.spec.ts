import { LogFlusher } from './log-flusher';

it.each(['ASYNC_FLUSH', 'SYNC_FLUSH'])(
  'serves all waiting callers with one further sync while writes continue: %s',
  async (flushDiskType) => {
    const syncs: (() => void)[] = [];
    const zeroFill = { extend: jest.fn() };
    const log = { zeroFill, writtenEnd: 0, sync: () => new Promise<void>((resolve) => syncs.push(resolve)) };
    const host = { clock: { monotonicMs: () => 0 } };
    const flusher = new LogFlusher(host as never, log as never, { flushDiskType } as never, () => 0, jest.fn());
    const write = (): void => {
      log.writtenEnd++;
      return flusher.written();
    };
    const flushed: number[] = [];
    for (let caller = 0; caller < 4; caller++) {
      write();
      void flusher.flushNow().then(() => flushed.push(flusher.flushed));
    }
    for (let round = 0; round < 2; round++) {
      write();
      expect(syncs).toHaveLength(1);
      syncs.pop()?.();
      await new Promise(setImmediate);
    }
    expect(flushed).toEqual([1, 5, 5, 5]);
  },
);

it('with ASYNC_FLUSH, syncs before the interval only if more than 16 MiB are unsynced', async () => {
  const log = { writtenEnd: 0, sync: jest.fn(async () => {}) };
  const host = { clock: { monotonicMs: () => 0 } };
  const options = { flushDiskType: 'ASYNC_FLUSH' };
  const flusher = new LogFlusher(host as never, log as never, options as never, () => 0, jest.fn());
  const syncsAfter = async (bytes: number): Promise<number> => {
    log.writtenEnd += bytes;
    flusher.written();
    await flusher.whenIdle();
    return log.sync.mock.calls.length;
  };
  expect(await syncsAfter(16 << 20)).toBe(0);
  expect(await syncsAfter(1)).toBe(1);
  expect(await syncsAfter(1)).toBe(1);
});
