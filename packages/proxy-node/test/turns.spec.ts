import { createHmac } from 'node:crypto';
import { nodeHost, silentLog } from '@batonmq/host';
import type { TimeShares } from '@batonmq/host/internals';
import { RawGrpcClient, framed } from './raw-grpc-client';
import { standaloneProxy } from './standalone-proxy';

const DATE = '20260131T235959Z';
const SIGNED = {
  'x-mq-date-time': DATE,
  authorization: `MQv2-HMAC-SHA1 Credential=user, Signature=${createHmac('sha1', 'secret').update(DATE).digest('hex')}`,
};

it.each(['grpc', 'remoting'] as const)("reads frames in their user's turns, on the %s port", async (port) => {
  const host = nodeHost(silentLog);
  const ports = await standaloneProxy(host, {
    authenticationEnabled: true,
    innerClientAuthenticationCredentials: JSON.stringify({ accessKey: 'user', secretKey: 'secret' }),
  });
  const shares = host.network.timeShares as TimeShares;
  const run = shares.run.bind(shares);
  const steps = { user: 0, anonymous: 0 };
  jest.spyOn(shares, 'run').mockImplementation((owner, task) =>
    run(owner, () => {
      steps[owner === 'user' ? owner : 'anonymous'] += 1;
      return task();
    }),
  );
  const client = new RawGrpcClient('http', ports[port]);

  // 100 frames, which must not wait among the anonymous ones for the end of the request.
  await client
    .begin('Heartbeat', SIGNED)
    .end(framed('Heartbeat', { group: { name: 'g'.repeat(100 * 16_384) } }))
    .toArray();
  expect(steps.user).toBeGreaterThan(95);
});

afterEach(() => jest.restoreAllMocks());
