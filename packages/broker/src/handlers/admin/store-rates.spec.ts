import type { MessageStore } from '@batonmq/broker-store';
import { RequestCode, ResponseCode } from '@batonmq/remoting';
import { RequestStats } from '@batonmq/remoting/internals';
import { StoreRates } from './store-rates';

// rocketmq-exporter parses the counts as 32-bit integers, which totals since the start would exceed.
it('counts the send latencies of the last minute only', () => {
  let nowMs = 0;
  let sample = (): void => {};
  const clock = { monotonicMs: () => nowMs, wallMs: () => nowMs };
  const timers = {
    every: (_ms: number, tick: () => void) => {
      sample = tick;
    },
  };
  const store = { status: () => ({}) } as MessageStore;
  const counts = new RequestStats();
  const rates = new StoreRates(
    { clock, timers } as never,
    store,
    { allProduced: {}, allConsumed: {} } as never,
    counts,
  );
  const send = (tookMs: number): void => counts.record(RequestCode.SEND_MESSAGE_V2, ResponseCode.SUCCESS, tookMs);
  rates.start();
  send(0.4);
  for (nowMs = 10_000; nowMs < 60_000; nowMs += 10_000) sample();
  send(20);
  expect(rates.sendLatencies().distribution.slice(0, 3)).toEqual([1, 0, 1]);
  nowMs = 70_000;
  expect(rates.sendLatencies().distribution.slice(0, 3)).toEqual([0, 0, 1]);
});
