import { RemotingClient, RequestCode, readJson, signWith, writeJson, type RemotingCommand } from '@batonmq/remoting';
import { BrokerFixture } from './broker-fixture';

const inner = { accessKey: 'inner', secretKey: 'cluster-secret' };
const admin = { username: 'admin', password: 'admin-secret' };

describe('access control', () => {
  const work = new BrokerFixture({
    authenticationEnabled: 'true',
    authorizationEnabled: 'true',
    innerClientAuthenticationCredentials: JSON.stringify(inner),
    initAuthenticationUser: JSON.stringify(admin),
  });
  const as = (accessKey: string, secretKey: string): void =>
    work.client.signWith(signWith(work.host.checksums, { accessKey, secretKey }));
  const codeOf = async (response: ReturnType<RemotingClient['invoke']>): Promise<number> => (await response).code;

  beforeAll(() => work.start());
  afterAll(() => work.end());

  it('rejects unknown users on both ports', async () => {
    work.client.signWith(undefined);
    expect(await codeOf(work.send('orders', 'hello'))).toBe(16);
    expect(await codeOf(work.invoke(RequestCode.GET_BROKER_CONFIG))).toBe(16);
    expect(await codeOf(work.invoke(RequestCode.AUTH_GET_TABLE))).toBe(16);
    expect(await codeOf(work.askFastPort(RequestCode.GET_BROKER_CONFIG))).toBe(16);
    expect(await codeOf(work.invoke(4711))).toBe(16);
    const responses = Object.values(RequestCode).map(async (code) => [code, await codeOf(work.invoke(code))]);
    expect((await Promise.all(responses)).filter(([, code]) => code !== 16)).toEqual([]);
  });

  it('lets users do what the admin allows, also after a restart', async () => {
    as(admin.username, admin.password);
    const user = { username: 'shop', password: 'shop-secret' };
    const created = work.invoke(RequestCode.AUTH_CREATE_USER, { username: 'shop' }, writeJson(user));
    expect(await codeOf(created)).toBe(0);
    const entries = [{ resource: 'Topic:orders', actions: ['Pub'], decision: 'Allow' }];
    const acl = writeJson({ subject: 'User:shop', policies: [{ entries }] });
    expect(await codeOf(work.invoke(RequestCode.AUTH_CREATE_ACL, { subject: 'User:shop' }, acl))).toBe(0);
    for (const when of ['at once', 'after a restart']) {
      as('shop', 'shop-secret');
      expect([when, await codeOf(work.send('orders', 'hello'))]).toEqual([when, 0]);
      expect(await codeOf(work.send('bills', 'hello'))).toBe(16);
      expect(await codeOf(work.invoke(RequestCode.AUTH_LIST_USER))).toBe(16);
      if (when === 'at once') await work.restart();
    }
  });

  it('does not leak messages of other topics through a retry topic', async () => {
    as(admin.username, admin.password);
    const secret = await work.send('bills', 'not for the shop');
    const own = await work.send('orders', 'for the shop');
    const entries = ['Topic:orders', 'Group:readers'].map((resource) => ({
      resource,
      actions: ['Pub', 'Sub'],
      decision: 'Allow',
    }));
    const acl = writeJson({ policies: [{ entries }] });
    await work.invoke(RequestCode.AUTH_UPDATE_ACL, { subject: 'User:shop' }, acl);
    await work.pull('orders', 0);
    as('shop', 'shop-secret');
    const back = async ({ extFields }: RemotingCommand): Promise<number> => {
      // The last 16 digits of an offset message id are the offset in the log.
      const offset = String(parseInt(String(extFields['msgId']).slice(-16), 16));
      const header = { offset, group: 'readers', delayLevel: '0', originTopic: 'orders' };
      return codeOf(work.invoke(RequestCode.CONSUMER_SEND_MSG_BACK, header));
    };
    expect(await back(own)).toBe(0);
    expect(await back(secret)).toBe(16);
  });

  it('requires Pub permission to end a transaction', async () => {
    as(admin.username, admin.password);
    const properties = 'TRAN_MSG\u0001true\u0002PGROUP\u0001payers\u0002UNIQ_KEY\u0001only-the-payer-knows\u0002';
    const half = (await work.send('bills', 'a half', { properties })).extFields;
    const header = {
      producerGroup: 'payers',
      tranStateTableOffset: String(half['queueOffset']),
      commitOrRollback: '8',
      commitLogOffset: String(parseInt(String(half['msgId']).slice(-16), 16)),
      fromTransactionCheck: 'false',
    };
    const end = (more: Record<string, string>): Promise<number> =>
      codeOf(work.invoke(RequestCode.END_TRANSACTION, { ...header, ...more }));
    as('shop', 'shop-secret');
    expect(await end({ topic: 'bills' })).toBe(16);
    expect(await end({ topic: 'orders' })).toBe(16);
    expect(await end({ msgId: 'guessed' })).toBe(16);
    expect(await end({})).toBe(16);
    as(admin.username, admin.password);
    expect(await end({ topic: 'bills', msgId: 'only-the-payer-knows' })).toBe(0);
  });

  it('does not trust a forwarded request without a broker signature', async () => {
    const hop = { b: 'bills', batonHop: '1', e: '0' };
    work.client.signWith(undefined);
    expect(await codeOf(work.invoke(RequestCode.SEND_MESSAGE_V2, hop, Buffer.from('x')))).toBe(16);
    as('shop', 'shop-secret');
    expect(await codeOf(work.invoke(RequestCode.SEND_MESSAGE_V2, hop, Buffer.from('x')))).toBe(16);
  });

  it('serves the user table to the cluster credentials', async () => {
    as(inner.accessKey, inner.secretKey);
    const { body } = await work.invoke(RequestCode.AUTH_GET_TABLE);
    const { users } = readJson(body as Buffer) as { users: { username: string }[] };
    expect(users.map(({ username }) => username)).toEqual(['admin', 'shop']);
  });
});

it('stores users with access control disabled without revealing passwords', async () => {
  const work = new BrokerFixture();
  await work.start();
  try {
    const user = { username: 'shop', password: 'shop-secret' };
    expect((await work.invoke(RequestCode.AUTH_CREATE_USER, { username: 'shop' }, writeJson(user))).code).toBe(0);
    const { body } = await work.invoke(RequestCode.AUTH_GET_USER, { username: 'shop' });
    expect(readJson(body as Buffer)).toEqual({ username: 'shop', userType: 'Normal', userStatus: 'enable' });
    expect((await work.invoke(RequestCode.AUTH_GET_TABLE)).code).toBe(3);
  } finally {
    await work.end();
  }
});
