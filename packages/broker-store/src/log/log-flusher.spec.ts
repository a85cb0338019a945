import { LogFlusher } from './log-flusher';

it.each(['ASYNC_FLUSH', 'SYNC_FLUSH'])(
  'serves all waiting callers with one further sync while writes continue: %s',
  async (flushDiskType) => {
    const syncs: (() => void)[] = [];
    const log = { writtenEnd: 0, sync: () => new Promise<void>((resolve) => syncs.push(resolve)) };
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
