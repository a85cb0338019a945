import { parseOffsetMessageId } from '@batonmq/message';
import { Requests } from '@batonmq/protocol';
import { RequestCode, ResponseCode, writeJson, type OutgoingRequest } from '@batonmq/remoting';
import { settle } from '../support/raw-client';
import { queueOf, send, startTenants } from './tenants';

const { SUCCESS, SYSTEM_BUSY, NO_PERMISSION, INVALID_PARAMETER, POLLING_TIMEOUT, PULL_RETRY_IMMEDIATELY } =
  ResponseCode;
const USER = 'hostile';
const TOO_MANY_REQUESTS = 42_900;
const pop = {
  code: RequestCode.POP_MESSAGE,
  header: { ...queueOf(USER), invisibleTime: 60_000, pollTime: 5000, bornTime: 0, initMode: 0 },
};
const pull = (more = {}): OutgoingRequest => ({
  code: RequestCode.PULL_MESSAGE,
  header: {
    ...queueOf(USER),
    queueOffset: 0,
    sysFlag: 6,
    commitOffset: 0,
    subscription: '*',
    subVersion: 0,
    suspendTimeoutMillis: 5000,
    ...more,
  },
});

async function start(rates: Record<string, string>, username = USER) {
  const tenants = await startTenants({ mappedFileSizeCommitLog: String(1 << 20), maxMessageSize: '65536' });
  const { at, world } = tenants;
  await at.user(USER, { resource: 'Topic:*', actions: ['All'], decision: 'Allow' });
  await at.operate(RequestCode.UPDATE_QUOTA, { username, ...rates });
  await world.run(1000);
  const { master, brokers } = at.cluster;
  const addresses = {
    master: master!.address,
    slave: brokers.find((one) => one !== master)!.address,
    proxy: at.proxy.nameServer,
  };
  return { ...tenants, addresses, core: master!.service!.core };
}

describe.each(['master', 'slave', 'proxy'] as const)('through the %s', (path) => {
  it('a send over the quota is rejected once, by name, and only for its user', async () => {
    const { at, world, hostile, addresses, core } = await start({ sentMessages: '2' });
    const invoke = () => hostile.client.invoke(addresses[path], send(USER, ''), 3000);
    const responses = await settle(at.cluster, Promise.all([invoke(), invoke(), invoke()]));
    expect(responses.map(({ code }) => code)).toEqual([SUCCESS, SUCCESS, SYSTEM_BUSY]);
    expect(responses[2].remark).toContain('[LIMIT quota.sentMessages]');
    expect(core.host.limits.counts()).toEqual([{ limit: 'quota.sentMessages', user: USER, count: 1 }]);
    expect(await at.invoke('honest', send('honest', ''), addresses[path])).toBe(SUCCESS);
    await world.run(500);
    expect((await settle(at.cluster, invoke())).code).toBe(SUCCESS);
  });

  it('one-way sends over the quota are slowed down, and none is lost', async () => {
    const { at, world, hostile, addresses, core } = await start({ sentMessages: '10' });
    for (let count = 0; count < 30; count++) void hostile.client.oneway(addresses[path], send(USER, ''));
    await world.run(500);
    expect(core.store.maxOffsetInQueue(USER, 0)).toBeLessThanOrEqual(15);
    await at.cluster.until('all messages', 5000, () => core.store.maxOffsetInQueue(USER, 0) === 30);
  });
});

it('counts a gRPC send for its user, also if the proxy signs it', async () => {
  const { at } = await start({ sentMessages: '1' }, '*');
  await at.user('office', { resource: 'Topic:*', actions: ['Pub'], decision: 'Allow', sourceIps: ['0.0.0.0/0'] });
  for (const client of [at.client(USER), at.client('office')]) {
    expect([await client.send(), await client.send()]).toEqual(['OK', TOO_MANY_REQUESTS]);
  }
});

it('applies the default to each user but that of the nodes, and keeps it in a failover', async () => {
  const { at, world } = await start({ sentBytes: '100' }, '*');
  await at.operate(RequestCode.UPDATE_QUOTA, { username: 'honest', sentBytes: '0' });
  at.cluster.master?.kill();
  await world.run(30_000);
  const secondSend = async (user: string) => {
    const invoke = () => at.invoke(user, send('honest', '', 1000), at.cluster.master?.address);
    await invoke();
    return invoke();
  };
  expect([await secondSend(USER), await secondSend('honest'), await secondSend('cluster')]).toEqual([
    SYSTEM_BUSY,
    SUCCESS,
    SUCCESS,
  ]);
  await at.operate(RequestCode.DELETE_QUOTA, { username: '*' });
  expect(await secondSend(USER)).toBe(SUCCESS);
});

it('delays reads to the rate of the quota', async () => {
  const { at, world, hostile } = await start({ readBytes: '100000' });
  await hostile.invoke(send(USER, '', 50_000));
  const startMs = world.now();
  const responses = await settle(at.cluster, Promise.all([1, 2, 3, 4, 5].map(() => hostile.start(pull()))));
  expect(new Set(responses.map(({ code }) => code))).toEqual(new Set([SUCCESS]));
  expect(Math.round((world.now() - startMs) / 500)).toBe(2);
});

it('lets a user who exceeds every quota commit, acknowledge, renew, retry and dead-letter', async () => {
  const { hostile, core } = await start({ sentMessages: '1', sentBytes: '1', readBytes: '1', changes: '1' });
  const sent = await hostile.invoke(send(USER, '', 1000));
  const { popTime, reviveQid } = (await hostile.invoke(pop)).extFields;
  const codesOf = async (...requests: OutgoingRequest[]) => {
    const codes = [];
    for (const request of requests) codes.push((await hostile.invoke(request)).code);
    return codes;
  };
  expect(await codesOf(send(USER, ''), pop, pull({ sysFlag: 7, commitOffset: 0 }))).toEqual([
    SYSTEM_BUSY,
    POLLING_TIMEOUT,
    PULL_RETRY_IMMEDIATELY,
  ]);
  expect(core.offsets.query(USER, USER, 0)).toBe(0);
  const handle = { ...queueOf(USER), offset: 0, extraInfo: `0 ${popTime} 60000 ${reviveQid} 0 broker-a 0 0` };
  const failed = {
    offset: parseOffsetMessageId(String(sent.extFields['msgId'])).physicalOffset,
    group: USER,
    originTopic: USER,
  };
  const codes = await codesOf(
    { code: RequestCode.HEART_BEAT, body: writeJson({ clientID: 'c' }) },
    { code: RequestCode.CHANGE_MESSAGE_INVISIBLETIME, header: { ...handle, invisibleTime: 1000 } },
    { code: RequestCode.ACK_MESSAGE, header: handle },
    { code: RequestCode.UPDATE_CONSUMER_OFFSET, header: { ...queueOf(USER), commitOffset: 1 } },
    ...[0, -1].map((delayLevel) => ({ code: RequestCode.CONSUMER_SEND_MSG_BACK, header: { ...failed, delayLevel } })),
    send(`%RETRY%${USER}`, ''),
  );
  expect(codes).toEqual(Array(7).fill(SUCCESS));
});

it('counts send-backs as bytes sent', async () => {
  const { hostile, core } = await start({ sentBytes: '15000' });
  const offset = core.store.log.maxOffset();
  for (const bytes of [10_000, 1]) expect((await hostile.invoke(send(USER, '', bytes))).code).toBe(SUCCESS);
  await hostile.invoke({
    code: RequestCode.CONSUMER_SEND_MSG_BACK,
    header: { offset, group: USER, originTopic: USER, delayLevel: -1 },
  });
  expect((await hostile.invoke(send(USER, ''))).remark).toContain('quota.sentBytes');
});

it('counts each entry of a list as a change', async () => {
  const { hostile } = await start({ changes: '3' });
  const deletion = Requests.DeleteTopicInBrokerList.request({}, { topicList: [...'abcde'] });
  expect([(await hostile.invoke(deletion)).code, (await hostile.invoke(deletion)).code]).toEqual([
    SUCCESS,
    SYSTEM_BUSY,
  ]);
});

it('lets only a Super user set a quota, and none that would have no effect', async () => {
  const { at, addresses } = await start({});
  await at.user(USER, { resource: 'Cluster:*', actions: ['All'], decision: 'Allow' });
  const update = (signer: string, username: string, changes = 1) =>
    at.invoke(signer, Requests.UpdateQuota.request({ username, changes }), addresses.slave);
  expect([await update(USER, USER), await update('cluster', USER)]).toEqual([NO_PERMISSION, SUCCESS]);
  expect([
    await update('cluster', 'unknown'),
    await update('cluster', 'cluster'),
    await update('cluster', USER, -2),
  ]).toEqual(Array(3).fill(INVALID_PARAMETER));
});
