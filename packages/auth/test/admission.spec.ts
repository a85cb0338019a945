import { networkConfig, parseProperties, readConfig } from '@batonmq/config';
import type { Host } from '@batonmq/host';
import { AdmissionGate, admissionScope, screenPeer, type PeerGate } from '@batonmq/host/internals';
import { RemotingClient, RemotingServer, ResponseCode } from '@batonmq/remoting';
import { World } from '@batonmq/simulator';

function scopeOf(text: string, servesMessages = true) {
  const map = parseProperties(text.replaceAll(' ', '\n'));
  return admissionScope({ map, tls: readConfig(networkConfig, map, 'test').values, servesMessages });
}

const CERTIFICATES = 'tls.server.mode=enforcing tls.server.need.client.auth=require tls.server.authClient=true';

it.each([
  ['', 'machine'],
  ['namesrvAddr=localhost:9876;[::1]:9876 controllerAddr=127.0.0.1:9877', 'machine'],
  ['bindAddress= authenticationEnabled=false', 'machine'],
  ['namesrvAddr=127.0.0.1:9876 brokerIP1=10.0.0.1', 'surroundings'],
  ['namesrvAddr=127.0.0.1:9876 remotingAccessAddr=proxy.example', 'surroundings'],
  ['namesrvAddr=127.0.0.1:9876;10.0.0.2:9876', 'surroundings'],
  ['namesrvAddr=127.0.0.1:9876 controllerAddr=controller:9877', 'surroundings'],
  ['bindAddress=0.0.0.0', 'everyone'],
  ['bindAddress=::', 'everyone'],
  ['bindAddress=198.51.100.1', 'everyone'],
  ['bindAddress=10.0.0.7', 'surroundings'],
  ['bindAddress=broker.internal', 'surroundings'],
  ['authenticationEnabled=TRUE', 'everyone'],
  ['aclEnable=true', 'everyone'],
  [CERTIFICATES, 'everyone'],
  [CERTIFICATES.replace('enforcing', 'permissive'), 'machine'],
  [CERTIFICATES.replace('require', 'optional'), 'machine'],
  [CERTIFICATES.replace('true', 'false'), 'machine'],
])('a broker or proxy with %j admits: %s', (keys, kind) => expect(scopeOf(keys).kind).toBe(kind));

it('a name server without keys admits its surroundings', () => expect(scopeOf('', false).kind).toBe('surroundings'));

/** Applies a gate as `NodeNetwork` does. */
function gated(host: Host, gate: PeerGate): Host {
  const listen: Host['network']['listen'] = (address, onConnection) =>
    host.network.listen(address, (connection) => {
      const peer = { remote: connection.remote, canBeTold: address.tellsRefusal, destroy: () => connection.destroy() };
      screenPeer(gate, host.timers, peer, (refusal) => onConnection(Object.assign(connection, { refusal })));
    });
  return { ...host, network: Object.assign(Object.create(host.network), { listen }) };
}

/** A server at 198.51.100.1 in a subnet of 256 public addresses. */
async function startServer(keys: string) {
  const world = new World({ seed: 1 });
  const base = world.machine('server', { address: '198.51.100.1' }).boot();
  const warnings: unknown[] = [];
  const log = { ...base.log, warn: (fields: object) => void warnings.push(fields) };
  const machine = { ...base.machine, networks: () => ['198.51.100.1/24', '2001:db8:1::1/64'] };
  const gate = new AdmissionGate({ ...base, log, machine }, () => scopeOf(keys));

  const server = new RemotingServer(gated(base, gate), { port: 10911 });
  let served = 0;
  server.handle(7001, () => ({ code: ResponseCode.SUCCESS, remark: `request ${++served}` }));
  const finish = async <T>(work: Promise<T>): Promise<T> => {
    let isDone = false;
    const watched = work.finally(() => {
      isDone = true;
    });
    await world.run(10_000, () => isDone);
    return watched;
  };
  await finish(server.start());

  const clients = new Map<string, RemotingClient>();
  const askFrom = (address: string) => {
    const client = clients.get(address) ?? new RemotingClient(world.machine(`at ${address}`, { address }).boot());
    clients.set(address, client);
    return finish(client.invoke('198.51.100.1:10911', { code: 7001 }, 3000));
  };
  const admits = async (ip: string) => (await finish(Promise.resolve(gate.refusalOf(`${ip}:5000`)))) === undefined;
  return { world, server, warnings, askFrom, admits };
}

describe('a server in a cluster', () => {
  const CLUSTER = 'namesrvAddr=ns.example:9876;192.0.2.9:9876';

  it('tells a public client which key to set, logs it, runs no handler, and disconnects it', async () => {
    const { world, server, warnings, askFrom } = await startServer(CLUSTER);
    expect(await askFrom('203.0.113.5')).toMatchObject({
      code: ResponseCode.NO_PERMISSION,
      remark: expect.stringMatching(/^203\.0\.113\.5 is not admitted.*bindAddress=0\.0\.0\.0/),
    });
    expect(warnings).toMatchObject([{ from: '203.0.113.5', hint: expect.stringContaining('bindAddress') }]);
    await world.run(6000);
    expect(server.connectionCount).toBe(0);
    expect((await askFrom('10.1.2.3')).remark).toBe('request 1');
  });

  it.each([
    ['127.0.0.2', true],
    ['::ffff:198.51.100.77', false],
    ['::ffff:198.51.100.1', true],
    ['198.18.0.1', true],
    ['240.0.0.1', true],
    ['2001:db8:1::7', true],
    ['172.31.0.1', true],
    ['192.168.1.1', true],
    ['100.127.0.1', true],
    ['169.254.1.1', true],
    ['fd00::1', true],
    ['fe80::1%eth0', true],
    ['192.0.2.9', true],
    ['192.0.2.10', false],
    ['198.51.101.1', false],
    ['172.32.0.1', false],
    ['100.128.0.1', false],
    ['2001:db8:2::7', false],
    ['undefined', false],
  ])('admits %s: %s', async (ip, expected) => expect(await (await startServer(CLUSTER)).admits(ip)).toBe(expected));

  it.each([
    'controllerAddr=192.0.2.7:9877',
    'controllerDLegerPeers=n0-10.0.0.1:9877;n1-192.0.2.7:9877',
    'jRaftInitConf=10.0.0.1:9880,192.0.2.7:9880',
    'haMasterAddress=192.0.2.7:10912',
    'haTrustedAddresses=10.0.0.1,192.0.2.0/29',
    'trustedProxies=192.0.2.7',
    'brokerIP1=192.0.2.7',
  ])('admits what %s names', async (key) => {
    const { admits } = await startServer(`${CLUSTER} ${key}`);
    expect([await admits('192.0.2.7'), await admits('192.0.2.8')]).toEqual([true, false]);
  });

  it('admits the first connection of a named host, follows its address, and keeps it while DNS fails', async () => {
    const { world, askFrom, admits } = await startServer(CLUSTER);
    world.setDnsRecords('ns.example', ['203.0.113.5']);
    expect((await askFrom('203.0.113.5')).code).toBe(ResponseCode.SUCCESS);
    for (const records of [['203.0.113.6'], []]) {
      world.setDnsRecords('ns.example', records);
      await world.run(6000);
      expect([await admits('203.0.113.5'), await admits('203.0.113.6')]).toEqual([false, true]);
    }
  });
});

it('a broker whose cluster is on loopback admits its own addresses, and no neighbour', async () => {
  const { askFrom, admits } = await startServer('namesrvAddr=127.0.0.1:9876');
  expect([await admits('::1'), await admits('198.51.100.1'), await admits('198.51.100.2')]).toEqual([
    true,
    true,
    false,
  ]);
  expect((await askFrom('10.1.2.3')).remark).toMatch(/only its own machine.*brokerIP1/);
});
