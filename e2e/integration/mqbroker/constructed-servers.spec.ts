import { Broker, delayLevels } from '@batonmq/broker';
import { brokerConfig, defaultsOf, readConfig, readOptions, remotingServerConfig } from '@batonmq/config';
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
])('a constructed %s', (_, create) => {
  it.each([
    [{}, false],
    [{ bindAddress: defaultsOf(remotingServerConfig).bindAddress }, false],
    [{ bindAddress: '10.0.0.7' }, false],
    [{ bindAddress: '0.0.0.0' }, true],
  ])('with %j admits a private client; a public one: %s', async (keys, isOpen) => {
    const withGate = jest.spyOn(NodeNetwork.prototype, 'withGate');
    create(keys);
    const gate = withGate.mock.lastCall?.[0] as PeerGate | undefined;
    expect(await gate?.refusalOf('10.9.8.7:5000')).toBeUndefined();
    expect((await gate?.refusalOf('203.0.113.7:5000')) === undefined).toBe(isOpen);
  });
});

const schemas = [brokerConfig, remotingServerConfig] as const;
const fromFile = (keys: object) => readConfig(schemas, new Map(Object.entries(keys)), 'a file', host.machine).values;
const construct = (config: object) => new Broker(host, config, [delayLevels]);

describe.each<[string, (keys: object) => object]>([
  ['typed options', (keys) => keys],
  ['readConfig', fromFile],
  ['a copy of readConfig', (keys) => ({ ...fromFile(keys), brokerName: 'other' })],
  ['readOptions', (keys) => readOptions(schemas, keys, 'options', host.machine)],
  ['both readers', (keys) => readOptions(schemas, fromFile(keys), 'options', host.machine)],
])('a Broker that is constructed from %s', (_, read) => {
  it.each([
    [{}, false],
    [{ namesrvAddr: '127.0.0.1:9876' }, false],
    [{ namesrvAddr: '127.0.0.1:9876', brokerIP1: host.machine.address }, true],
    [{ namesrvAddr }, true],
  ])('with %j admits a private client as mqbroker does: %s', async (keys, isAdmitted) => {
    const withGate = jest.spyOn(NodeNetwork.prototype, 'withGate');
    construct(read(keys));
    const gate = withGate.mock.lastCall![0] as PeerGate;
    expect((await gate.refusalOf('10.9.8.7:5000')) === undefined).toBe(isAdmitted);
  });
});
