import { reachedLimits, reachedProxyLimits } from './limits';

it('warns of the limits that a proxy has reached in the last five minutes', () => {
  const limitReachedAgoMs = { sendWindow: 2100, 'memory.grpc': 300_000 };
  const proxies = [{ address: 'p:1', info: { limitReachedAgoMs } }, { address: 'java:1' }];
  expect(reachedProxyLimits({ proxies } as never).map(({ what }) => what)).toEqual([
    'the proxy p:1 reached the limit sendWindow 2 s ago',
  ]);
});

it('reports the limits that were reached in the last five minutes', () => {
  const status = new Map([
    ['limitReachedAgoMs_quota.readBytes', '2100'],
    ['limitReachedAgoMs_memory.state', '300000'],
    ['putTps', '0'],
  ]);
  const brokers = [{ address: 'a:1', status }, { address: 'down:1' }];
  expect(reachedLimits({ brokers } as never).map(({ what }) => what)).toEqual([
    'a:1 reached the limit quota.readBytes 2 s ago',
  ]);
});
