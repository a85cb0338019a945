import { anyMachine, readConfig } from '@batonmq/config';
import { nodeHost, silentLog } from '@batonmq/host';
import { prometheusText } from '@batonmq/metrics';
import { composeProxy } from '@batonmq/proxy-node';
import { program } from './program';

const compose = (keys: Record<string, string>) =>
  program.compose(nodeHost(silentLog), { map: new Map(Object.entries(keys)), source: 'test', machine: anyMachine });

function warningsOf(keys: Record<string, string>): string[] {
  const warnings: string[] = [];
  const log = { ...silentLog, warn: (_fields: object, text: string) => void warnings.push(text) };
  program.compose(nodeHost(log), { map: new Map(Object.entries(keys)), source: 'test', machine: anyMachine });
  return warnings;
}

async function startThenStop(proxy: { start(): Promise<void>; stop(): Promise<void> } | undefined): Promise<void> {
  try {
    await proxy?.start();
  } finally {
    await proxy?.stop();
  }
}

describe('mqproxy', () => {
  it('accepts the default RocketMQ configuration and a name server address', () => {
    const { components, ready } = compose({ rocketMQClusterName: 'DefaultCluster', namesrvAddr: '127.0.0.1:9876' });
    expect(components).toHaveLength(1);
    expect(ready()[0]).toMatch(/^rocketmq-proxy startup successfully: .* port 8081, name server is 127.0.0.1:9876$/);
  });

  it('rejects a malformed NAMESRV_ADDR', () => {
    const machine = { ...anyMachine, namesrvAddr: 'rmqnamesrv' };
    expect(() => program.compose(nodeHost(silentLog), { map: new Map(), source: 'test', machine })).toThrow(
      'NAMESRV_ADDR: expected host:port',
    );
  });

  it.each([
    [{ tlsTestModeEnable: 'true', tlsCertPath: '/cert' }, /tlsCertPath is ignored/],
    [{ brokerConfigPath: 'broker.conf' }, /brokerConfigPath has no effect/],
  ])('warns about the ineffective setting in %j', (keys, warning) => {
    expect(warningsOf({ namesrvAddr: 'a:1', ...keys })).toEqual([expect.stringMatching(warning)]);
  });

  it('does not fall back to a self-signed certificate if only the key is configured', async () => {
    const ports = { grpcServerPort: '0', remotingListenPort: '0' };
    const [proxy] = compose({ namesrvAddr: 'a:1', tlsKeyPath: '/key', ...ports }).components;
    await expect(startThenStop(proxy)).rejects.toThrow('tlsCertPath');
  });

  it('exports proxy metrics under RocketMQ names', async () => {
    const { monitoring } = compose({ namesrvAddr: 'a:1', proxyClusterName: 'shop', proxyName: 'p1' });
    const { metrics = [], labels } = monitoring ?? {};
    let text = '';
    for await (const piece of prometheusText(nodeHost(silentLog), metrics, { labels: labels ?? {} })) text += piece;
    expect(text).toContain('rocketmq_proxy_up{node_type="proxy",cluster="shop",node_id="p1",proxy_mode="cluster"} 1\n');
  });

  it.each([
    [{ innerClientAuthenticationCredentials: '{"accessKey":"a","secretKey":"b"}' }, /every client would act as/],
    [{ authorizationEnabled: 'true' }, /set authenticationEnabled=true/],
    [{ aclEnable: 'true' }, /needs its own credentials/],
  ])('rejects the incomplete access control configuration %j', async (keys, expected) => {
    const [proxy] = compose({ namesrvAddr: 'a:1', grpcServerPort: '0', remotingListenPort: '0', ...keys }).components;
    await expect(startThenStop(proxy)).rejects.toThrow(expected);
  });

  it.each(['authenticationEnable', 'authorisationEnabled', 'aclEnabled'])(
    'does not ignore the misspelled key %s',
    (key) => {
      expect(readConfig(program.schemas, new Map([[key, 'true']]), 'test').misspelt?.message).toMatch(
        /would leave the security setting/,
      );
    },
  );

  it('rejects proxyWorkers inside a broker', () => {
    const properties = { map: new Map([['proxyWorkers', '2']]), source: 'test', machine: anyMachine };
    expect(() => composeProxy(nodeHost(silentLog), properties, { local: {} as never })).toThrow(/inside a broker/);
  });

  it('is safe to stop at any time', async () => {
    const { checks = {} } = compose({ namesrvAddr: 'a:1' }).monitoring ?? {};
    expect(Object.keys(checks)).toEqual(['/isSafeToStop']);
    expect(await checks['/isSafeToStop']?.()).toBeUndefined();
  });

  it('is not ready until it knows a broker', async () => {
    const { components, monitoring } = compose({
      namesrvAddr: '127.0.0.1:1',
      grpcServerPort: '0',
      remotingListenPort: '0',
    });
    await components[0]?.start();
    const reason = await monitoring?.notReady();
    await components[0]?.stop();
    expect(reason).toMatch(/none of 127.0.0.1:1 responds/);
  });

  it('reports the remedy if no name server is configured', () => {
    expect(() => compose({})).toThrow(/no name server is given \(-n host:port/);
  });

  it('uses a configured certificate without tlsTestModeEnable=false', async () => {
    const keys = { namesrvAddr: 'a:1', tlsCertPath: '/no/such.crt', tlsKeyPath: '/no/such.key' };
    await expect(compose(keys).components[0]?.start()).rejects.toThrow(/such.crt/);
  });

  it('reports a missing certificate file when test mode is off', async () => {
    const keys = {
      namesrvAddr: 'a:1',
      tlsTestModeEnable: 'false',
      tlsCertPath: '/no/such.crt',
      tlsKeyPath: '/no/such.key',
    };
    await expect(compose(keys).components[0]?.start()).rejects.toThrow(/certificate cannot be read: .*such.crt/);
  });
});
