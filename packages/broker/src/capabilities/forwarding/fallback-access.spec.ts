import { brokerConfig, readConfig, remotingServerConfig } from '@batonmq/config';
import {
  RemotingClient,
  RemotingServer,
  RequestCode,
  RequestRouter,
  signWith,
  writeJson,
  type ExtFields,
} from '@batonmq/remoting';
import { ACCESS_KEY, signAsNode } from '@batonmq/remoting/internals';
import { World } from '@batonmq/simulator';
import { fallbackAccess } from '../access/fallback-access';
import { FallbackForwarder } from './fallback-forwarder';

/** A fallback forwarder, a name server, and a master that trusts all brokers, as with an address whitelist. */
function setup(keys: Record<string, string>, { nameServerChecks = false } = {}) {
  const world = new World({ seed: 5, network: { lossRate: 0 } });
  const others = world.machine('others');
  const broker = world.machine('broker');
  const friend = world.machine('friend');
  const untrustedPeer = world.machine('untrustedPeer');
  const hosts = { friend: friend.boot(), untrustedPeer: untrustedPeer.boot() };
  const signers: (string | undefined)[] = [];
  const router = new RequestRouter();
  const body = writeJson({ brokerMemberGroup: { brokerAddrs: { 0: `${others.address}:9876` } } });
  router.handle(RequestCode.GET_BROKER_MEMBER_GROUP, ({ extFields }) =>
    nameServerChecks && extFields[ACCESS_KEY] !== 'inner' ? { code: 16 } : { code: 0, body },
  );
  router.handleDefault(({ extFields }) => {
    signers.push(extFields[ACCESS_KEY]?.toString());
    return { code: 0 };
  });
  void new RemotingServer(others.boot(), { host: '0.0.0.0', port: 9876 }, router).start();

  const host = broker.boot();
  for (const directory of ['/mq/conf', '/store/config']) host.files.makeDirs(directory);
  host.files.replace('/mq/conf/plain_acl.yml', `globalWhiteRemoteAddresses: [${broker.address}, ${friend.address}]`);
  const entries = [{ resource: 'Topic:orders', actions: ['Pub'], decision: 'Allow', sourceIps: [friend.address] }];
  const keepUsers = (...names: string[]): void => {
    const users = names.map((username) => ({ username, password: 'secret', policies: [{ entries }] }));
    host.files.replace('/store/config/authUsers.json', writeJson({ users }));
  };
  keepUsers('shop');
  const all = {
    listenPort: '10911',
    brokerIP1: broker.address,
    namesrvAddr: `${others.address}:9876`,
    rocketmqHome: '/mq',
    storePathRootDir: '/store',
    innerClientAuthenticationCredentials: '{"accessKey":"inner","secretKey":"of the cluster"}',
    ...keys,
  };
  const map = new Map(Object.entries(all));
  const { values } = readConfig([brokerConfig, remotingServerConfig], map, 'a test', host.machine);
  const warn = jest.fn();
  const log = Object.create(host.log, { warn: { value: warn } }) as typeof host.log;
  void new FallbackForwarder({ ...host, log }, values, fallbackAccess({ ...host, log }, values)).start();

  const send: { code: number; header: ExtFields } = { code: RequestCode.SEND_MESSAGE_V2, header: { b: 'orders' } };
  async function invoke(
    from: keyof typeof hosts,
    accessKey?: string,
    request = send,
    sign: typeof signAsNode = signWith,
  ): Promise<number> {
    const client = new RemotingClient(hosts[from]);
    if (accessKey !== undefined) client.signWith(sign(host.checksums, { accessKey, secretKey: 'secret' }));
    const response = client.invoke(`${broker.address}:10911`, request, 9000);
    await world.run(10_000);
    return (await response).code;
  }
  return { invoke, signers, keepUsers, warn };
}

const ON = { authenticationEnabled: 'true', authorizationEnabled: 'true' };

describe('the fallback forwarder with access control', () => {
  it('signs name server lookups, but not client requests, as the cluster', async () => {
    const { invoke, signers } = setup({}, { nameServerChecks: true });
    expect([await invoke('friend', 'shop'), await invoke('friend')]).toEqual([0, 0]);
    expect(signers).toEqual(['shop', undefined]);
  });

  it('logs a name server denial once', async () => {
    const { invoke, warn } = setup({ innerClientAuthenticationCredentials: '' }, { nameServerChecks: true });
    expect(await invoke('friend')).toBe(14);
    expect(warn.mock.calls).toEqual([[expect.anything(), expect.stringContaining('innerClientAuthentication')]]);
  });

  it('checks the client address against whitelists', async () => {
    const { invoke, signers } = setup({ aclEnable: 'true' });
    expect([await invoke('untrustedPeer'), await invoke('untrustedPeer', 'nobody'), await invoke('friend')]).toEqual([
      16, 16, 0,
    ]);
    expect(signers).toEqual([undefined]);
  });

  it('enforces sourceIps from the latest user file', async () => {
    const { invoke, keepUsers } = setup(ON);
    expect([await invoke('untrustedPeer', 'shop'), await invoke('friend', 'shop')]).toEqual([16, 0]);
    keepUsers('branch');
    expect([await invoke('friend', 'shop'), await invoke('friend', 'branch')]).toEqual([16, 0]);
  });

  it('leaves it to another node to find the master', async () => {
    const { invoke, signers } = setup(ON);
    expect(await invoke('friend', 'shop', undefined, signAsNode)).toBe(14);
    expect(signers).toEqual([]);
  });

  it('forwards END_TRANSACTION only if it names a topic', async () => {
    const { invoke } = setup(ON);
    const end = (header: ExtFields) => invoke('friend', 'shop', { code: RequestCode.END_TRANSACTION, header });
    expect([await end({}), await end({ topic: 'orders' })]).toEqual([14, 0]);
  });
});
