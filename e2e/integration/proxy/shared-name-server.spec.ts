import { nameServerAccess } from '@batonmq/auth';
import { Requests } from '@batonmq/protocol';
import {
  RemotingServer,
  RequestCode,
  ResponseCode,
  signWith,
  writeJson,
  type OutgoingRequest,
  type Peer,
} from '@batonmq/remoting';
import { commandOf } from '@batonmq/remoting/internals';
import { World } from '@batonmq/simulator';

const KEYS = {
  authenticationEnabled: true,
  authorizationEnabled: true,
  innerClientAuthenticationCredentials: '{"accessKey":"node","secretKey":"secret"}',
};
const routeOf = (topic: string) => Requests.GetRouteInfoByTopic.request({ topic });

/** A name server's access control. Each cluster has a topic of its own name, to which its user `app` may send. */
async function setUp() {
  const world = new World({ seed: 1 });
  const host = world.machine('namesrv').boot();
  const groups: { clusterName: string; brokerName: string; masterAddress: string }[] = [];
  const access = nameServerAccess(host, KEYS, () => ({
    groups: (topic) => groups.filter(({ clusterName }) => topic === undefined || topic === clusterName),
  }));
  await access.start();
  const addCluster = async (clusterName: string, app: object, groupCount = 1) => {
    const machine = world.machine(clusterName);
    const master = new RemotingServer(machine.boot(), { host: '0.0.0.0', port: 10911 });
    const entries = [{ resource: `Topic:${clusterName}`, actions: ['Pub'], decision: 'Allow' }];
    const acls = [{ subject: 'User:app', policies: [{ entries }] }];
    master.handle(RequestCode.AUTH_LIST_USER, () => ({ code: 0, body: writeJson([{ username: 'app', ...app }]) }));
    master.handle(RequestCode.AUTH_LIST_ACL, () => ({ code: 0, body: writeJson(acls) }));
    void master.start();
    for (let n = 0; n < groupCount; n += 1) {
      groups.push({ clusterName, brokerName: `${clusterName}-${n}`, masterAddress: `${machine.address}:10911` });
    }
    await world.run(11_000);
  };
  const rejectionOf = async (secretKey: string, request: OutgoingRequest) => {
    const signed = commandOf(signWith(host.checksums, { accessKey: 'app', secretKey })(request));
    const verdict = access.interceptor!(signed, { remote: '10.0.0.1:1' } as Peer);
    await world.run(4000);
    return verdict;
  };
  const admits = async (secretKey: string, request: OutgoingRequest) =>
    (await rejectionOf(secretKey, request)) === undefined;
  return { world, groups, addCluster, admits, rejectionOf };
}

it("gives each password the rights of its own cluster, whatever the other's size", async () => {
  const { addCluster, admits } = await setUp();
  await addCluster('Logs', { password: 'logs' }, 9);
  await addCluster('Pay', { password: 'pay' });
  await addCluster('Shop', { password: 'shop', userStatus: 'disable' });
  expect([await admits('logs', routeOf('Logs')), await admits('pay', routeOf('Pay'))]).toEqual([true, true]);
  expect([await admits('logs', routeOf('Pay')), await admits('pay', routeOf('Logs'))]).toEqual([false, false]);
  expect(await admits('shop', routeOf('Shop'))).toBe(false);
});

it('serves a user that has one password and different policies in two clusters', async () => {
  const { addCluster, admits } = await setUp();
  await addCluster('Logs', { password: 'same' });
  await addCluster('Pay', { password: 'same' });
  expect([await admits('same', routeOf('Logs')), await admits('same', routeOf('Pay'))]).toEqual([true, true]);
});

it('keeps the users of an unreachable cluster while another responds, and forgets those of a retired one', async () => {
  const { world, groups, addCluster, admits } = await setUp();
  await addCluster('Logs', { password: 'logs' });
  await addCluster('Pay', { password: 'pay' });
  world.machine('Pay').kill();
  await world.run(700_000);
  expect(await admits('pay', routeOf('Pay'))).toBe(true);
  groups.pop();
  await world.run(700_000);
  expect(await admits('pay', routeOf('Pay'))).toBe(false);
});

it.each(['logs', 'pay'])("lets a Super user change only its cluster's routes (other password: %s)", async (other) => {
  const { addCluster, admits } = await setUp();
  await addCluster('Logs', { password: 'logs', userType: 'Super' });
  await addCluster('Pay', { password: other });
  const changesOf = (name: string) => [
    Requests.WipeWritePermOfBroker.request({ brokerName: `${name}-0` }),
    Requests.DeleteTopicInNamesrv.request({ topic: name }),
    Requests.DeleteTopicInNamesrv.request({ topic: 'any', clusterName: name }),
    Requests.PutKvConfig.request({ namespace: 'ORDER_TOPIC_CONFIG', key: name, value: '' }),
  ];
  const shared = [{ code: RequestCode.REGISTER_BROKER }, { code: RequestCode.UPDATE_NAMESRV_CONFIG }];
  for (const request of changesOf('Logs')) expect(await admits('logs', request)).toBe(true);
  for (const request of [...changesOf('Pay'), ...shared]) expect(await admits('logs', request)).toBe(false);
});

describe('an unknown signature', () => {
  const temporary = (reason: string) => ({
    code: ResponseCode.SERVICE_NOT_AVAILABLE,
    remark: expect.stringContaining(reason),
  });
  const PERMANENT = { code: ResponseCode.NO_PERMISSION };

  it('gets a temporary error until every listed cluster has provided its users', async () => {
    const { groups, addCluster, rejectionOf } = await setUp();
    expect(await rejectionOf('pay', routeOf('Pay'))).toEqual(temporary('it knows no broker'));

    groups.push({ clusterName: 'Pay', brokerName: 'Pay-slaves', masterAddress: '' });
    await addCluster('Logs', { password: 'logs' });
    expect(await rejectionOf('pay', routeOf('Pay'))).toEqual(temporary('no master of a cluster'));

    await addCluster('Pay', { password: 'pay' });
    expect(await rejectionOf('pay', routeOf('Pay'))).toBeUndefined();
    expect(await rejectionOf('wrong', routeOf('Pay'))).toMatchObject(PERMANENT);
  });

  it('waits for a cluster without access control only if there is no other', async () => {
    const { addCluster, rejectionOf } = await setUp();
    await addCluster('Open', {});
    expect(await rejectionOf('wrong', routeOf('Pay'))).toEqual(temporary('the masters refuse'));

    await addCluster('Pay', { password: 'pay' });
    expect(await rejectionOf('wrong', routeOf('Pay'))).toMatchObject(PERMANENT);
  });

  it('gets a permanent error while the masters are down, once the users are known', async () => {
    const { world, addCluster, rejectionOf } = await setUp();
    await addCluster('Pay', { password: 'pay' });
    world.machine('Pay').kill();
    await world.run(60_000);

    expect(await rejectionOf('wrong', routeOf('Pay'))).toMatchObject(PERMANENT);
  });
});
