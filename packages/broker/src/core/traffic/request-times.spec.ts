import { RequestCode, ResponseCode } from '@batonmq/remoting';
import { RequestStats } from '@batonmq/remoting/internals';
import { requestTimes, sendLatencies } from './request-times';

it('reports percentiles as bucket bounds that never exceed the exact maximum', () => {
  const counts = new RequestStats();
  const count = (code: number, tookMs: number, response: number = ResponseCode.SUCCESS): void =>
    counts.record(code, response, tookMs);
  expect(requestTimes(counts)).toMatchObject({ putLatency99: '0.00', putMessageEntireTimeMax: '0' });
  for (let n = 0; n < 98; n++) count(RequestCode.SEND_MESSAGE_V2, 0.4);
  count(RequestCode.SEND_MESSAGE_V2, 4);
  count(RequestCode.SEND_BATCH_MESSAGE, 60);
  count(RequestCode.SEND_MESSAGE_V2, 2500, ResponseCode.SYSTEM_BUSY);
  count(RequestCode.PULL_MESSAGE, 2);
  expect(requestTimes(counts)).toEqual({
    putLatency99: '4.00',
    putLatency999: '60.00',
    putMessageEntireTimeMax: '60',
    getMessageEntireTimeMax: '2',
    putMessageDistributeTime:
      '[<=0ms]:98 [0~10ms]:1 [10~50ms]:0 [50~100ms]:1 [100~200ms]:0 [200~500ms]:0 [500ms~1s]:0 [1~2s]:0 [2~3s]:0 [3~4s]:0 [4~5s]:0 [5~10s]:0 [10s~]:0',
  });
});

it('reports finite numbers for requests that are slower than the last bucket', () => {
  const counts = new RequestStats();
  counts.record(RequestCode.SEND_MESSAGE_V2, ResponseCode.SUCCESS, 4200.4);
  counts.record(RequestCode.PULL_MESSAGE, ResponseCode.SUCCESS, 3500);
  expect(requestTimes(counts)).toMatchObject({
    putLatency99: '4200.40',
    putMessageEntireTimeMax: '4200',
    getMessageEntireTimeMax: '3500',
  });
});

it('reports the percentiles of the recent sends, within 9 %', () => {
  const counts = new RequestStats();
  const send = (tookMs: number): void => counts.record(RequestCode.SEND_MESSAGE_V2, ResponseCode.SUCCESS, tookMs);
  send(900);
  const before = sendLatencies(counts);
  const p99 = (): number => Number(requestTimes(counts, sendLatencies(counts, before))['putLatency99']);
  expect(p99()).toBe(0);
  send(23);
  expect(p99()).toBeGreaterThanOrEqual(23);
  expect(p99()).toBeLessThan(23 * 1.091);
});
