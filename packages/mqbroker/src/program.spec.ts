import { anyMachine, parseProperties } from '@batonmq/config';
import { nodeHost, silentLog } from '@batonmq/host';
import { program } from './program';

const GUIDE = `
brokerClusterName = DefaultCluster
brokerName = broker-a
brokerId = -1
brokerRole = SLAVE
enableControllerMode = true
controllerAddr = 127.0.0.1:9877;127.0.0.1:9878;127.0.0.1:9879
namesrvAddr = 127.0.0.1:9876
allAckInSyncStateSet = true
listenPort = 30911
storePathRootDir = /home/admin/store/node00
`;

const compose = (text: string) =>
  program.compose(nodeHost(silentLog), { map: parseProperties(text), source: 'test', machine: anyMachine });

describe('mqbroker', () => {
  it('touches no file before it starts', () => {
    const host = nodeHost(silentLog);
    const calls = (['makeDirs', 'open', 'list', 'readAll', 'stage', 'lock'] as const).map((name) =>
      jest.spyOn(host.files, name),
    );
    program.compose(host, { map: parseProperties(GUIDE), source: 'test', machine: anyMachine });
    expect(calls.flatMap(({ mock }) => mock.calls.map(([path]) => path))).toEqual([]);
  });

  it('accepts the configuration from the deployment guide', () => {
    const { components, ready } = compose(GUIDE);
    expect(components).toHaveLength(1);
    expect(ready()[0]).toBe(
      'The broker[broker-a, 127.0.0.1:30911] boot success. serializeType=JSON and name server is 127.0.0.1:9876',
    );
  });

  it("warns about a proxy's file without a proxy", () => {
    const write = jest.spyOn(process.stderr, 'write').mockReturnValue(true);
    compose(`${GUIDE}proxyConfigPath=rmq-proxy.json`);
    const lines = write.mock.calls.flat();
    write.mockRestore();
    expect(lines).toEqual([expect.stringContaining('has no effect without --enable-proxy')]);
  });

  it('runs an in-process proxy if enabled', () => {
    const { components, monitoring } = compose(`${GUIDE}enableProxy=true`);
    expect(components).toHaveLength(3);
    expect([...(monitoring?.metrics ?? [])].map(({ name }) => name)).toContain('rocketmq_proxy_up');
  });

  it.each([
    ['a proxy without name servers', 'brokerName=a\nenableProxy=true', /-n host:port/],
    ['controller mode without controllers', GUIDE.replace(/controllerAddr.*\n/, ''), /controllerAddr/],
    ['a slave without an id', 'brokerName=a\nbrokerRole=SLAVE', /brokerId=0/],
    ['a delay level that is none', 'brokerName=a\nmessageDelayLevel=1s soon', /messageDelayLevel/],
  ])('rejects %s', (_what, text, expected) => {
    expect(() => compose(text)).toThrow(expected);
  });
});
