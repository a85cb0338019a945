import { controllerAccess } from '@batonmq/auth';
import { Requests } from '@batonmq/protocol';
import { RequestCode, signWith, writeJson, type OutgoingRequest, type Peer } from '@batonmq/remoting';
import { commandOf } from '@batonmq/remoting/internals';
import { World } from '@batonmq/simulator';

const PATH = '/controller/users-n0.json';
const KEYS = {
  authenticationEnabled: true,
  authorizationEnabled: true,
  initAuthenticationUser: '{"username":"admin","password":"first"}',
  innerClientAuthenticationCredentials: '{"accessKey":"node","secretKey":"present"}',
  innerClientAcceptedCredentials: '{"accessKey":"node","secretKey":"next"}',
};
const elect = (brokerName: string, clusterName = '') => ({
  code: RequestCode.CONTROLLER_ELECT_MASTER,
  header: { brokerName, clusterName },
});
const superUser = (username: string, password: string) => ({ username, password, userType: 'Super' });

/** The access control of a controller with the group `a` of cluster A, and `b` of cluster B. */
async function setUp() {
  const world = new World({ seed: 1 });
  const host = world.machine('controller').boot();
  const brokers = new Map<string, { master: boolean; users: object[] }>();
  const groups = ['a', 'b'].map((name) => ({ clusterName: name.toUpperCase(), brokerName: name, masterAddress: name }));
  const invoke = async (address: string, { code }: OutgoingRequest) => {
    const broker = brokers.get(address);
    if (broker === undefined) throw new Error('connection refused');
    return commandOf({ code: 0, body: writeJson(code === RequestCode.AUTH_LIST_USER ? broker.users : broker) });
  };
  const start = async () => {
    const { interceptor, trackUsers } = controllerAccess(host, KEYS);
    const users = trackUsers!({ usersPath: PATH, client: { invoke }, groups: () => groups });
    await users.start();
    return { interceptor, users };
  };
  let running = await start();
  return {
    host,
    brokers,
    groups,
    serve: async (name: string, users: object[], master = true) => {
      brokers.set(name, { master, users });
      await world.run(10_000);
    },
    restart: async () => {
      await running.users.stop();
      running = await start();
      await world.run(100);
    },
    admits: async (accessKey: string, secretKey: string, request: OutgoingRequest = elect('a')) => {
      const signed = commandOf(signWith(host.checksums, { accessKey, secretKey })(request));
      const verdict = running.interceptor!(signed, { remote: '10.0.0.1:1' } as Peer);
      await world.run(1000);
      return (await verdict) === undefined;
    },
  };
}

it('follows a changed password, and keeps it across a restart while no master serves', async () => {
  const { serve, restart, admits, brokers } = await setUp();
  expect(await admits('admin', 'first')).toBe(true);
  await serve('a', [superUser('admin', 'second')]);
  expect(await admits('admin', 'first')).toBe(false);
  await serve('a', [superUser('admin', 'first')], false);
  brokers.clear();
  await restart();
  expect([await admits('admin', 'first'), await admits('admin', 'second')]).toEqual([false, true]);
});

it.each([
  ['deleted', []],
  ['disabled', [{ ...superUser('admin', 'first'), userStatus: 'disable' }]],
  ['made a normal user', [{ ...superUser('admin', 'first'), userType: 'Normal' }]],
])('denies a user who was %s, even before a restarted controller has its state', async (_name, users) => {
  const { serve, restart, admits, brokers, groups } = await setUp();
  await serve('a', [superUser('admin', 'first')]);
  brokers.set('a', { master: true, users });
  groups.length = 0;
  await restart();
  expect(await admits('admin', 'first')).toBe(false);
});

it('accepts only the credentials of the nodes if the file is damaged', async () => {
  const { host, serve, restart, admits, brokers } = await setUp();
  await serve('a', [superUser('admin', 'second')]);
  brokers.clear();
  host.files.replace(PATH, 'damaged');
  await restart();
  expect([await admits('admin', 'first'), await admits('node', 'guessed')]).toEqual([false, false]);
  expect([await admits('node', 'present'), await admits('node', 'next')]).toEqual([true, true]);
});

it("keeps a user from changing another cluster's groups, or what all clusters share", async () => {
  const { serve, admits } = await setUp();
  await serve('a', [superUser('admin', 'of-a'), superUser('root', 'both')]);
  await serve('b', [superUser('admin', 'of-b'), superUser('root', 'both')]);
  expect([await admits('admin', 'of-a', elect('a')), await admits('admin', 'of-b', elect('b'))]).toEqual([true, true]);
  const shared = { ...elect('a', 'A'), code: RequestCode.UPDATE_CONTROLLER_CONFIG };
  for (const request of [elect('b'), elect('b', 'A'), elect('unknown', 'A'), shared]) {
    expect([await admits('admin', 'of-a', request), await admits('root', 'both', request)]).toEqual([false, true]);
  }
});

it("keeps a user from registering another cluster's broker in its own group", async () => {
  const { serve, admits } = await setUp();
  await serve('a', [superUser('admin', 'of-a')]);
  const header = { clusterName: 'A', brokerName: 'a', brokerId: 1, brokerAddress: 'b' };
  const register = Requests.ControllerRegisterBroker.request(header);
  expect([await admits('admin', 'of-a', register), await admits('node', 'present', register)]).toEqual([false, true]);
});

describe('while a group has no master, and a group that was added later has other users', () => {
  async function withoutMaster() {
    const controller = await setUp();
    const { serve, groups, brokers } = controller;
    groups.push({ clusterName: 'A', brokerName: 'later', masterAddress: 'later' });
    await serve('a', [superUser('admin', 'second'), superUser('alice', 'hers')]);
    await serve('later', [superUser('admin', 'first')]);
    brokers.delete('a');
    await controller.restart();
    return controller;
  }

  it('its users can elect one, and the first password does not come back', async () => {
    const { admits } = await withoutMaster();
    expect(await admits('admin', 'first')).toBe(false);
    expect([await admits('admin', 'second'), await admits('alice', 'hers')]).toEqual([true, true]);
  });

  it.each([
    ['a new password', [superUser('admin', 'third')], true],
    ['a deletion', [], false],
    ['disabling', [{ ...superUser('admin', 'first'), userStatus: 'disable' }], false],
  ])('%s at the other group revokes a password', async (_name, users, hasNewPassword) => {
    const { serve, restart, admits } = await withoutMaster();
    await serve('later', users);
    await restart();
    expect([await admits('admin', 'second'), await admits('admin', 'third')]).toEqual([false, hasNewPassword]);
  });

  it('its users are forgotten when the group is removed', async () => {
    const { serve, groups, admits } = await withoutMaster();
    groups.shift();
    await serve('later', [superUser('admin', 'first')]);
    expect(await admits('alice', 'hers', elect('later'))).toBe(false);
  });
});
