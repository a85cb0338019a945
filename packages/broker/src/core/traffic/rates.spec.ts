import { silentLog, type Timers } from '@batonmq/host';
import { Rates, type SpanName } from './rates';
import { Traffic } from './traffic';

/** A manual clock that runs timers as it advances. */
class ManualClock {
  now = 0;
  private tick: () => void = () => {};
  readonly host = {
    clock: { monotonicMs: () => this.now, wallMs: () => this.now },
    timers: {
      every: (_: number, task: () => void) => {
        this.tick = task;
        return () => {};
      },
      endOfTick: setImmediate,
    } as unknown as Timers,
    log: silentLog,
  };

  /** Advances by ten-second periods and runs a callback in each. */
  async pass(periods: number, each: () => void = () => {}): Promise<void> {
    for (let period = 0; period < periods; period++) {
      each();
      this.now += 10_000;
      this.tick();
      await new Promise((resolve) => setImmediate(resolve));
    }
  }
}

describe('rates', () => {
  const hours = new ManualClock();
  const traffic = new Traffic();
  const rates = new Rates(hours.host, traffic);
  rates.start();
  const sums = (topic: string): number[] =>
    (['minute', 'hour', 'day'] as SpanName[]).map((span) => {
      const count = traffic.produced.get(topic);
      return count === undefined ? NaN : (rates.change(count, span)?.messages ?? NaN);
    });

  it('follow traffic within a sliding window', async () => {
    hours.now += 2000;
    traffic.in('orders', 10, 1000);
    expect(sums('orders')).toEqual([10, 10, 10]);
    expect(rates.perSecond(traffic.produced.get('orders'))).toBe(5);
    await hours.pass(60, () => traffic.in('orders', 10, 1000));
    expect(sums('orders')).toEqual([60, 610, 610]);
    const change = rates.change(traffic.produced.get('orders')!, 'minute');
    expect(change).toEqual({ messages: 60, bytes: 6000, requests: 6, seconds: 60 });

    await hours.pass(6);
    expect(sums('orders')).toEqual([0, 610, 610]);
    await hours.pass(6 * 60);
    expect(sums('orders')).toEqual([0, 0, 610]);
    await hours.pass(24 * 360);
    expect(sums('orders')).toEqual([0, 0, 0]);
  });

  it('start at 0 for new topics', async () => {
    traffic.in('bills', 4, 400);
    expect(sums('bills')).toEqual([4, 4, 4]);
    await hours.pass(3, () => traffic.in('bills', 1, 100));
    expect(sums('bills')).toEqual([7, 7, 7]);
    await hours.pass(5);
    expect(sums('bills')).toEqual([1, 7, 7]);
  });

  it('are removed with their topic', () => {
    traffic.out('bills', 'readers', 4, 400);
    traffic.forget('bills');
    expect(traffic.produced.has('bills')).toBe(false);
    expect(traffic.given.get('bills', 'readers')).toBeUndefined();
  });
});
