import { Broker, delayLevels } from '@batonmq/broker';
import { defaultsOf, remotingServerConfig } from '@batonmq/config';
import { Controller, raftConsensus } from '@batonmq/controller';
import { nodeHost, silentLog } from '@batonmq/host';
import { NodeNetwork, type PeerGate } from '@batonmq/host/internals';
import { NameServer } from '@batonmq/namesrv';
import { NodeProxy } from '@batonmq/proxy-node';

const host = nodeHost(silentLog);
const namesrvAddr = '10.0.0.1:9876';
const peers = { controllerDLegerPeers: 'n0-10.0.0.1:9878', controllerDLegerSelfId: 'n0', controllerDLegerGroup: 'g' };

afterEach(() => jest.restoreAllMocks());

describe.each<[string, (keys: { bindAddress?: string }) => unknown]>([
  ['Broker', (keys) => new Broker(host, { namesrvAddr, ...keys }, [delayLevels])],
  ['NameServer', (keys) => new NameServer(host, keys)],
  ['Controller', (keys) => new Controller(host, { ...peers, ...keys }, raftConsensus(host, peers))],
  ['NodeProxy', (keys) => new NodeProxy(host, { namesrvAddr, ...keys })],
])('a constructed %s', (_, construct) => {
  it.each([
    [{}, false],
    [{ bindAddress: defaultsOf(remotingServerConfig).bindAddress }, false],
    [{ bindAddress: '10.0.0.7' }, false],
    [{ bindAddress: '0.0.0.0' }, true],
  ])('with %j admits a private client; a public one: %s', async (keys, isOpen) => {
    const withGate = jest.spyOn(NodeNetwork.prototype, 'withGate');
    construct(keys);
    const gate = withGate.mock.lastCall?.[0] as PeerGate | undefined;
    expect(await gate?.refusalOf('10.9.8.7:5000')).toBeUndefined();
    expect((await gate?.refusalOf('203.0.113.7:5000')) === undefined).toBe(isOpen);
  });
});
