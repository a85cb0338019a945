import { silentLimits } from '@batonmq/host/internals';
import { ResponseCode } from '@batonmq/remoting';
import { Pool, commandOf } from '@batonmq/remoting/internals';
import { DispatchWaits } from './dispatch-waits';

const request = commandOf({ code: 0 });

/** A log of 200 bytes, dispatched up to 100. */
function stalled() {
  const timeouts = new Set<() => void>();
  const truncations = new Set<(end: number) => void>();
  let dispatch = (): void => {};
  const dispatched = new Promise<void>((resolve) => {
    dispatch = resolve;
  });
  const pool = new Pool(silentLimits(), 'memory.requests', 64 << 20);
  const waits = new DispatchWaits(
    {
      after: (_, task) => {
        timeouts.add(task);
        return () => timeouts.delete(task);
      },
    },
    {
      log: { maxOffset: () => 200 },
      dispatchedOffset: () => 100,
      whenDispatched: () => dispatched,
      onTruncate: (listener) => {
        truncations.add(listener);
        return () => truncations.delete(listener);
      },
    },
    () => pool.payer(undefined),
  );
  return { waits, timeouts, truncations, dispatch };
}

describe('DispatchWaits', () => {
  it.each([-1, 99, 200])('does not wait for the offset %i', (offset) => {
    expect(stalled().waits.until(offset, request)).toBeUndefined();
  });

  it('fails only the waits that a truncation affects', async () => {
    const { waits, truncations, dispatch } = stalled();
    const kept = waits.until(100, request);
    const removed = waits.until(150, request);
    for (const listener of truncations) listener(150);
    dispatch();
    await expect(removed).rejects.toThrow('was truncated');
    await kept;
  });

  it('gives up if dispatch does not continue', async () => {
    const { waits, timeouts } = stalled();
    const wait = waits.until(100, request);
    for (const task of timeouts) task();
    await expect(wait).rejects.toMatchObject({ responseCode: ResponseCode.SYSTEM_BUSY });
  });

  it('bounds the bytes that wait, and releases everything', async () => {
    const { waits, timeouts, truncations, dispatch } = stalled();
    const large = commandOf({ code: 0, body: Buffer.allocUnsafe(40 << 20) });
    const first = waits.until(100, large);
    expect(() => waits.until(100, large)).toThrow('[LIMIT memory.requests]');
    dispatch();
    await first;
    expect([timeouts.size, truncations.size]).toEqual([0, 0]);
    await waits.until(100, large);
  });
});
