import { LogFlusher } from './log-flusher';

/** A log whose appends are written at once, unless the flusher holds them. */
function stubLog(sync: () => Promise<void>) {
  const log = {
    end: 0,
    writtenEnd: 0,
    holdsWrites: false,
    zeroFill: { extend: jest.fn() },
    sync: jest.fn(sync),
    writePending: () => Object.assign(log, { writtenEnd: log.end }),
    append(bytes: number): void {
      log.end += bytes;
      if (!log.holdsWrites) log.writePending();
    },
  };
  return log;
}

it.each(['ASYNC_FLUSH', 'SYNC_FLUSH'])(
  'serves all waiting callers with one further sync while writes continue: %s',
  async (flushDiskType) => {
    const syncs: (() => void)[] = [];
    const log = stubLog(() => new Promise<void>((resolve) => syncs.push(resolve)));
    const host = { clock: { monotonicMs: () => 0 } };
    const flusher = new LogFlusher(host as never, log as never, { flushDiskType } as never, () => 0, jest.fn());
    const write = (): void => {
      log.append(1);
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
  const log = stubLog(async () => {});
  const host = { clock: { monotonicMs: () => 0 } };
  const options = { flushDiskType: 'ASYNC_FLUSH' };
  const flusher = new LogFlusher(host as never, log as never, options as never, () => 0, jest.fn());
  const syncsAfter = async (bytes: number): Promise<number> => {
    log.append(bytes);
    flusher.written();
    await flusher.whenIdle();
    return log.sync.mock.calls.length;
  };
  expect(await syncsAfter(16 << 20)).toBe(0);
  expect(await syncsAfter(1)).toBe(1);
  expect(await syncsAfter(1)).toBe(1);
});
