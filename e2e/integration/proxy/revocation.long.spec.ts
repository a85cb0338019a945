import { RemotingClient, RequestCode, ResponseCode, signWith, writeJson } from '@batonmq/remoting';
import { settle } from '../support/raw-client';
import { GROUP, OK, TOPIC, roundTrip, type GrpcResponse } from '../support/proxied-run';
import { SecuredProxy } from '../support/secured-proxy';

const DAY_MS = 86_400_000;
const rule = (resource: string, decision = 'Allow') => ({ resource, actions: ['Pub', 'Sub'], decision });
const subscription = { subscription: { group: GROUP, subscriptions: [{ topic: TOPIC }] } };
const queue = { topic: TOPIC.name, consumerGroup: GROUP.name, queueId: 0 };
const pop = { ...queue, maxMsgNums: 1, invisibleTime: 60_000, pollTime: DAY_MS, bornTime: 0, initMode: 0 };
const pull = { ...queue, queueOffset: 0, maxMsgNums: 1, sysFlag: 6, commitOffset: 0, subscription: '*', subVersion: 0 };

const REVOCATIONS: Record<string, (at: SecuredProxy, username: string) => Promise<void>> = {
  deletion: (at, username) => at.operate(RequestCode.AUTH_DELETE_USER, { username }),
  disabling: (at, username) => at.operate(RequestCode.AUTH_UPDATE_USER, { username }, { userStatus: 'disable' }),
  'a new password': (at, username) => at.operate(RequestCode.AUTH_UPDATE_USER, { username }, { password: 'another' }),
  'a denial of its topic': (at, username) => at.user(username, rule('Topic:Orders', 'Deny')),
};

describe('30 s after a revocation', () => {
  let at: SecuredProxy;
  beforeAll(async () => {
    at = await new SecuredProxy().start();
    await at.operate(RequestCode.UPDATE_AND_CREATE_SUBSCRIPTIONGROUP, {}, { groupName: GROUP.name });
  });

  /** Registers as a consumer at the master and at the proxy. */
  async function join(user: string) {
    await at.user(user, rule('Topic:Orders'), rule('Group:billing'));
    const sign = signWith(at.clientHost.checksums, { accessKey: user, secretKey: `${user}-secret` });
    const remoting = new RemotingClient(at.clientHost, { sign });
    const consumerDataSet = [{ groupName: GROUP.name, subscriptionDataSet: [{ topic: TOPIC.name }] }];
    const heartbeat = { code: RequestCode.HEART_BEAT, body: writeJson({ clientID: user, consumerDataSet }) };
    expect((await settle(at.cluster, remoting.invoke(master(), heartbeat, 3000))).code).toBe(ResponseCode.SUCCESS);
    const grpc = at.client(user);
    expect(await grpc.tell(subscription)).toBe('OK');
    remoting.handle(RequestCode.GET_CONSUMER_RUNNING_INFO, () => ({ code: ResponseCode.SUCCESS, body: writeJson({}) }));
    const header = { consumerGroup: GROUP.name, clientId: user };
    const isReachable = async (): Promise<boolean> =>
      (await at.invoke('cluster', { code: RequestCode.GET_CONSUMER_RUNNING_INFO, header }, master())) === 0;
    return { remoting, grpc, isReachable };
  }
  const master = (): string => at.cluster.master?.address ?? '';

  it.each(Object.keys(REVOCATIONS))('by %s, a user has no poll, registration or stream left', async (how) => {
    const name = how.replaceAll(' ', '-');
    const leaver = await join(`leaver-${name}`);
    const stayer = await join(`stayer-${name}`);
    const ended: number[] = [];
    const polls = [
      { code: RequestCode.PULL_MESSAGE, header: { ...pull, suspendTimeoutMillis: DAY_MS } },
      { code: RequestCode.POP_MESSAGE, header: pop },
      { code: RequestCode.NOTIFICATION, header: pop },
    ];
    for (const poll of polls) void leaver.remoting.invoke(master(), poll, DAY_MS).then(({ code }) => ended.push(code));
    await at.cluster.world.run(1000);
    expect([ended, await leaver.isReachable()]).toEqual([[], true]);

    await REVOCATIONS[how]?.(at, `leaver-${name}`);
    // Any change of an account makes its registrations subject to a new check.
    await at.user(`stayer-${name}`, rule('Topic:Other'));
    await at.cluster.world.run(29_000);
    expect(ended.sort()).toEqual([ResponseCode.SUCCESS, ResponseCode.PULL_NOT_FOUND, ResponseCode.POLLING_TIMEOUT]);
    expect([await leaver.isReachable(), await stayer.isReachable()]).toEqual([false, true]);
    expect([leaver.grpc.line.end.mock.calls.length, stayer.grpc.line.end.mock.calls.length]).toEqual([1, 0]);
  });
});

describe.each(['ReceiveMessage', 'PullMessage'])('a %s call that the proxy signs for its user', (method) => {
  it.each([
    ['returns a message', false, OK],
    ['returns none after the deletion of the user', true, 40300],
  ])('%s', async (_, isDeleted, code) => {
    const at = await new SecuredProxy().start();
    await at.operate(RequestCode.UPDATE_AND_CREATE_SUBSCRIPTIONGROUP, {}, { groupName: GROUP.name });
    await at.user('shop', { ...rule('Topic:Orders'), sourceIps: ['0.0.0.0/0'] }, rule('Group:billing'));
    expect(await at.client('shop').invoke('Heartbeat')).not.toBe('UNAUTHORIZED');
    const { messaging, host } = at.proxy;
    const request = roundTrip(method, {
      group: GROUP,
      messageQueue: { topic: TOPIC, broker: { name: 'broker-a' } },
      longPollingTimeout: { seconds: 20 },
    });
    const credentials = { accessKey: 'shop', secretKey: 'shop-secret' };
    const who = { clientId: 'shop', language: 'JAVA', version: '5', remote: '192.0.2.1:1', credentials };
    const call = { ...who, deadlineMs: host.clock.monotonicMs() + 30_000, cancelled: false };
    const written: GrpcResponse[] = [];
    void messaging.streamingHandlers[method]?.(request, call, (element) => written.push(element));
    await at.cluster.world.run(1000);
    if (isDeleted) await REVOCATIONS['deletion']?.(at, 'shop');
    await at.cluster.world.run(11_000);
    expect(await at.client('cluster').send()).toBe('OK');
    await at.cluster.world.run(1000);
    expect([written[0]?.status?.code, written.some((element) => 'message' in element)]).toEqual([code, !isDeleted]);
  });
});
