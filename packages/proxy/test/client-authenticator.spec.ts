import { NameServers } from '@batonmq/cluster-client';
import { createHmac } from 'node:crypto';
import { defaultsOf } from '@batonmq/config';
import { RemotingClient, RequestCode, ResponseCode } from '@batonmq/remoting';
import { ownCredentials } from '../src/access/own-credentials';
import { ProxyAccess } from '../src/access/proxy-access';
import type { Call } from '../src/call';
import { Brokers } from '../src/cluster/brokers';
import { proxyConfig } from '../src/settings';
import { FakeCluster } from './fake-cluster';

const NOW = '20260131T235959Z';
const USERS: Record<string, object> = {
  teller: { username: 'teller', password: 'secret', userStatus: 'enable' },
  leaver: { username: 'leaver', password: 'secret', userStatus: 'disable' },
};

const signed = (user: string, secret: string, time = NOW): string => {
  const signature = createHmac('sha1', secret).update(time).digest('hex').toUpperCase();
  return `MQv2-HMAC-SHA1 Credential=${user}, SignedHeaders=x-mq-date-time, Signature=${signature}`;
};

describe('client authentication', () => {
  const cluster = new FakeCluster(5, {
    one: ({ code, extFields }) => {
      const isSigned = extFields['AccessKey'] === 'proxy' && extFields['Signature'] !== undefined;
      if (code !== RequestCode.AUTH_LIST_USER || !isSigned) return { code: ResponseCode.NO_PERMISSION };
      return { code: ResponseCode.SUCCESS, body: Buffer.from(JSON.stringify(Object.values(USERS))) };
    },
  });
  const client = new RemotingClient(cluster.proxyHost);
  const own = { accessKey: 'proxy', secretKey: 'own secret' };
  const brokers = new Brokers(cluster.proxyHost, client, new NameServers(client, 'namesrv:9876'), own);
  const { identity } = new ProxyAccess(cluster.proxyHost, defaultsOf(proxyConfig), brokers);

  const check = async (authorization: string, time = NOW): Promise<string> => {
    let outcome = '';
    identity.check(authorization, time, '192.0.2.1:5').then(
      ({ accessKey, secretKey }) => {
        outcome = `${accessKey}/${secretKey}`;
      },
      (error: { code: string }) => {
        outcome = error.code;
      },
    );
    await cluster.world.run(10_000, () => outcome !== '');
    return outcome;
  };

  it.each(['present', 'next'])('accepts the %s cluster credentials during a rotation', async (secretKey) => {
    const keys = {
      ...defaultsOf(proxyConfig),
      authenticationEnabled: true,
      innerClientAuthenticationCredentials: '{"accessKey":"node","secretKey":"present"}',
      innerClientAcceptedCredentials: '{"accessKey":"node","secretKey":"next"}',
    };
    const access = new ProxyAccess(cluster.proxyHost, keys, brokers);
    const checked = access.identity.check(signed('node', secretKey), NOW).catch(() => undefined);
    await cluster.world.run(10_000);
    const call = { credentials: await checked } as Call;
    expect(await access.authorize(call, [])).toEqual({ accessKey: 'node', secretKey });
  });

  it('logs a failed login as a denial', async () => {
    const warn = jest.spyOn(cluster.proxyHost.log, 'warn');
    await check(signed('teller', 'guessed'));
    expect(warn).toHaveBeenCalledWith(
      expect.objectContaining({ audit: 'rejected', user: 'teller', from: '192.0.2.1:5' }),
      'request denied',
    );
    warn.mockRestore();
  });

  it.each([
    ['a valid signature', signed('teller', 'secret'), 'teller/secret'],
    ["a Go client's way to write it", signed('teller//Rocketmq', 'secret'), 'teller/secret'],
    ['a wrong secret', signed('teller', 'guess'), 'UNAUTHORIZED'],
    ['a signature of another timestamp', signed('teller', 'secret', '20260101T000000Z'), 'UNAUTHORIZED'],
    ['a truncated signature', signed('teller', 'secret').slice(0, -2), 'UNAUTHORIZED'],
    ['an unknown user', signed('nobody', 'secret'), 'UNAUTHORIZED'],
    ['a disabled user', signed('leaver', 'secret'), 'UNAUTHORIZED'],
    ["Python's empty signature", signed('', ''), 'UNAUTHORIZED'],
    ['no signature', '', 'UNAUTHORIZED'],
  ])('%s', async (_who, authorization, expected) => {
    expect(await check(authorization)).toBe(expected);
  });

  it.each([
    ['25690131T235959Z', 'teller/secret'],
    ['2026-01-31T23:59:59Z', 'teller/secret'],
    ['2026-01-31T23:59:59.123456789+08:00', 'teller/secret'],
    ['', 'UNAUTHORIZED'],
    ['tellerorders', 'UNAUTHORIZED'],
    [`teller${NOW}`, 'UNAUTHORIZED'],
    [`${NOW}teller`, 'UNAUTHORIZED'],
  ])('accepts only a date as the signed text: "%s"', async (time, expected) => {
    expect(await check(signed('teller', 'secret', time), time)).toBe(expected);
  });
});

describe("the proxy's own user", () => {
  const text = '{"accessKey":"proxy","secretKey":"s"}';
  it.each([
    [false, undefined, undefined],
    [true, text, { accessKey: 'proxy', secretKey: 's' }],
  ])(
    'with authenticationEnabled=%s and %s is %j',
    (authenticationEnabled, innerClientAuthenticationCredentials, expected) => {
      expect(ownCredentials({ authenticationEnabled, innerClientAuthenticationCredentials })).toEqual(expected);
    },
  );

  it.each([
    [undefined, /needs its own credentials/],
    ['{"accessKey":"p', /is not JSON like \{"accessKey":"\.\.\."/],
  ])('fails startup with %s', (innerClientAuthenticationCredentials, expected) => {
    const keys = { authenticationEnabled: true, innerClientAuthenticationCredentials };
    expect(() => ownCredentials(keys)).toThrow(expected);
  });
});
