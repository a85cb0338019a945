import { ForwardingHeader } from '@batonmq/protocol';
import { RequestCode, type RemotingCommand, type Response } from '@batonmq/remoting';
import { host, request } from '../test/requests';
import { readPolicies } from './acl-json';
import { Directory, superAccount } from './directory';
import { AccessInterceptor, type AccessInterceptorOptions } from './access-interceptor';

const peer = { remote: '10.0.0.1:5000' };
const rocket = ['rocket', 'secret-1'] as const;
const admin = ['admin', 'secret-2'] as const;

const directory = new Directory();
directory.createUser('rocket', { password: 'secret-1' });
directory.createUser('admin', { password: 'secret-2', userType: 'Super' });
directory.createUser('gone', { password: 'secret-3', userStatus: 'disable' });
directory.addPolicies(
  'rocket',
  readPolicies({
    policies: [
      {
        entries: [
          { resource: 'Topic:orders', actions: ['Pub', 'Sub'], decision: 'Allow' },
          { resource: 'Group:billing', actions: ['Sub'], decision: 'Allow' },
          { resource: 'Cluster:main', actions: ['Update'], decision: 'Allow' },
        ],
      },
    ],
  }),
);

const on: AccessInterceptorOptions = {
  authorizationEnabled: true,
  authenticationWhitelist: new Set(),
  authorizationWhitelist: new Set(),
  clusterName: 'main',
};

function remark(request: RemotingCommand, options: Partial<AccessInterceptorOptions> = {}): string | undefined {
  const response = new AccessInterceptor(host, directory, { ...on, ...options }).check(request, peer) as
    | Response
    | undefined;
  if (response !== undefined) expect(response.code).toBe(16);
  return response?.remark;
}

const send = (topic: string, who?: readonly [string, string]): RemotingCommand =>
  request(RequestCode.SEND_MESSAGE_V2, { a: 'p', b: topic }, { any: 'body' }, who);

describe('AccessInterceptor', () => {
  it('allows only what the policies grant', () => {
    expect(remark(send('orders', rocket))).toBeUndefined();
    expect(remark(send('bills', rocket))).toBe(
      'User:rocket has no permission to access Topic:bills (Pub): no policy allows it',
    );
    expect(remark(send('bills', admin))).toBeUndefined();
  });

  it.each([
    [admin, 'other'],
    [rocket, 'rocket'],
  ])('charges a connection that %s opens for another user to %s', (signer, user) => {
    const connection = { remote: peer.remote };
    const forwarded = request(RequestCode.SEND_MESSAGE_V2, { b: 'orders', batonSentBy: 'other' }, {}, signer);
    new AccessInterceptor(host, directory, on).identify(forwarded, connection);
    expect(connection).toMatchObject({ user });
  });

  it('returns the same response for every authentication failure', () => {
    const tampered = send('orders', rocket);
    const responses = [
      send('orders'),
      send('orders', ['rocket', 'secret-2']),
      send('orders', ['nobody', 'secret-1']),
      send('orders', ['gone', 'secret-3']),
      { ...tampered, extFields: { ...tampered.extFields, b: 'bills' } },
      { ...tampered, body: Buffer.from('other') },
      { ...tampered, extFields: { ...tampered.extFields, Signature: undefined } },
      { ...tampered, extFields: { ...tampered.extFields, Signature: `${tampered.extFields['Signature']}=` } },
    ].map((request) => remark(request));
    expect(new Set(responses)).toEqual(
      new Set(['the request is not signed by a known user: check accessKey and secretKey']),
    );
  });

  it.each([
    ['a heartbeat with a foreign group', 34, { consumerDataSet: [{ groupName: 'other' }] }, 'Group:other'],
    [
      'a heartbeat with a foreign topic',
      34,
      { consumerDataSet: [{ groupName: 'billing', subscriptionDataSet: [{ topic: 'orders' }, { topic: 'bills' }] }] },
      'Topic:bills',
    ],
    ['a group in a list', 34, { consumerDataSet: [{ groupName: ['billing'] }] }, 'Group:["billing"]'],
    ['locks without a group', 41, { mqSet: [] }, 'Group:*'],
    ['locks of a foreign topic', 41, { consumerGroup: 'billing', mqSet: [{ topic: 'bills' }] }, 'Topic:bills'],
    ['several topics to make', 18, { topicConfigList: [{ topicName: 'x' }] }, 'Topic:x (Create)'],
  ])('reads bodies: %s', (_, code, body, expected) =>
    expect(remark(request(code, {}, body, rocket))).toContain(expected),
  );

  it('does not let a header field replace a body field', () => {
    const fields = { 'body.consumerGroup': 'billing', consumerGroup: 'billing' };
    expect(remark(request(41, fields, { consumerGroup: 'other' }, rocket))).toContain('Group:other');
  });

  it('authorizes a retry topic as its group', () => {
    const pull = (topic: string, consumerGroup: string): string | undefined =>
      remark(request(RequestCode.PULL_MESSAGE, { topic, consumerGroup }, undefined, rocket));
    expect(pull('%RETRY%billing', 'billing')).toBeUndefined();
    // RocketMQ does not check retry topics here, so any consumer can read those of all groups.
    expect(pull('%RETRY%other', 'billing')).toContain('Group:other');
    expect(pull('%RETRY%billing_orders', 'billing')).toContain('Group:billing_orders');
    const ack = (topic: string): string | undefined =>
      remark(request(RequestCode.ACK_MESSAGE, { topic, consumerGroup: 'billing' }, undefined, rocket));
    expect(ack('%RETRY%billing_orders')).toBeUndefined();
    expect(ack('%RETRY%billing+orders')).toBeUndefined();
    expect(ack('%RETRY%billing_bills')).toContain('Topic:bills');
    expect(ack('%RETRY%other_orders')).toContain('Group:other_orders');
  });

  it.each(['%RETRY%billing', '%RETRY%billing+x'])('authorizes the group %s by its own name', (consumerGroup) => {
    const ack = request(RequestCode.ACK_MESSAGE, { topic: 'orders', consumerGroup }, undefined, rocket);
    expect(remark(ack)).toContain(`Group:${consumerGroup} (Sub)`);
  });

  it('lets no other group read the pop retries that share a retry topic', () => {
    const entries = [{ resource: 'Group:shop_*', actions: ['Sub'], decision: 'Allow' }];
    directory.createUser('shop', { password: 'secret-4' });
    directory.addPolicies('shop', readPolicies({ policies: [{ entries }] }));
    const read = (code: number, consumerGroup: string): string | undefined =>
      remark(request(code, { topic: '%RETRY%shop_orders', consumerGroup }, undefined, ['shop', 'secret-4']));
    for (const code of [RequestCode.PULL_MESSAGE, RequestCode.POP_MESSAGE, RequestCode.PEEK_MESSAGE]) {
      expect(read(code, 'shop_orders')).toBeUndefined();
      expect(read(code, 'shop_other')).toContain('Group:shop (Sub)');
    }
  });

  it('limits the length of names, and the groups that it checks for the retry topics of one request', () => {
    const entries = [{ resource: 'Group:many*', actions: ['Sub'], decision: 'Allow' }];
    directory.createUser('many', { password: 'secret-5' });
    directory.addPolicies('many', readPolicies({ policies: [{ entries }] }));
    const heartbeat = (underscores: number): string | undefined => {
      const subscriptionDataSet = Array(1000).fill({ topic: `%RETRY%many${'_'.repeat(underscores)}` });
      const body = Buffer.from(JSON.stringify({ consumerDataSet: [{ groupName: 'many', subscriptionDataSet }] }));
      return remark(request(RequestCode.HEART_BEAT, { consumerGroup: 'x' }, body, ['many', 'secret-5']));
    };
    expect(heartbeat(10)).toBeUndefined();
    expect(heartbeat(200)).toContain('split the request');
    const stats = request(RequestCode.GET_CONSUME_STATS, { consumerGroup: 'many'.repeat(1000) }, undefined, [
      'many',
      'secret-5',
    ]);
    expect(remark(stats)).toContain('the name is too long');
  });

  it('denies unknown and malformed requests', () => {
    expect(remark(request(4711, {}, undefined, rocket))).toContain('requires a Super user');
    expect(remark(request(4711, {}, undefined, admin))).toBeUndefined();
    const broken = request(34, {}, Buffer.from('{{{'), rocket);
    expect(remark(broken)).toContain('cannot determine the required permissions');
    expect(remark(request(RequestCode.PULL_MESSAGE, { consumerGroup: 'billing' }, undefined, rocket))).toContain(
      'names none',
    );
  });

  it('protects Super users even with authorization disabled', () => {
    const user = (code: number, username: string, userType?: string): RemotingCommand =>
      request(code, { username }, { username, password: 'x', userType }, rocket);
    for (const authorizationEnabled of [true, false]) {
      const invoke = (request: RemotingCommand): string | undefined => remark(request, { authorizationEnabled });
      expect(invoke(user(3001, 'new'))).toBeUndefined();
      expect(invoke(user(3001, 'new', 'super'))).toContain('only a Super');
      expect(invoke(user(3002, 'rocket', 'Super'))).toContain('only a Super');
      expect(invoke(user(3002, 'admin'))).toContain('only a Super');
      expect(invoke(user(3003, 'admin'))).toContain('only a Super');
    }
  });

  it('applies request code whitelists', () => {
    const list = new Set([RequestCode.SEND_MESSAGE_V2]);
    expect(remark(send('bills', rocket), { authorizationWhitelist: list })).toBeUndefined();
    expect(remark(send('bills'), { authorizationWhitelist: list })).toContain('not signed');
    expect(remark(send('bills'), { authorizationEnabled: false, authenticationWhitelist: list })).toBeUndefined();
    // Authorization implies authentication, regardless of the authentication whitelist.
    expect(remark(send('orders'), { authenticationWhitelist: list })).toContain('not signed');
  });

  it('refreshes accounts for an unknown user', async () => {
    const users = new Directory();
    const refresh = jest.fn(() => {
      if (users.size > 0) return undefined;
      return Promise.resolve().then(() => users.createUser('late', { password: 'first', userType: 'Super' }));
    });
    const guard = new AccessInterceptor(host, { account: (name) => users.account(name), refresh }, on);
    expect(await guard.check(send('orders', ['late', 'first']), peer)).toBeUndefined();
    expect(await guard.check(send('orders', ['late', 'wrong']), peer)).toMatchObject({ code: 16 });
    expect(refresh).toHaveBeenCalledTimes(2);
  });

  it('limits the memory of the requests that wait for a refresh', async () => {
    const guard = new AccessInterceptor(host, { account: () => undefined, refresh: () => Promise.resolve() }, on);
    const large = { ...send('orders', ['nobody', 'wrong']), body: Buffer.alloc(16 << 20) };
    const verdicts = [1, 2, 3].map(() => guard.check(large, peer));
    expect(verdicts.map((one) => one instanceof Promise)).toEqual([true, true, false]);
    for (const verdict of verdicts) expect(await verdict).toMatchObject({ code: 16 });
    expect(guard.check(large, peer)).toBeInstanceOf(Promise);
  });

  it('applies changes immediately', () => {
    const changing = new Directory();
    const guard = new AccessInterceptor(host, changing, on);
    const invoke = (): string | undefined =>
      (guard.check(send('orders', ['late', 'first']), peer) as Response | undefined)?.remark;
    expect(invoke()).toContain('not signed');
    changing.createUser('late', { password: 'first' });
    expect(invoke()).toContain('no policy allows it');
    const policies = [{ entries: [{ resource: 'Topic:ord*', actions: ['Pub'], decision: 'Allow' }] }];
    changing.addPolicies('late', readPolicies({ policies }));
    expect(invoke()).toBeUndefined();
    changing.updateUser('late', { password: 'second' });
    expect(invoke()).toContain('not signed');
    changing.updateUser('late', { password: 'first' });
    changing.deletePolicies('late', 'Custom', { type: 'Topic', pattern: 'prefix', name: 'ord' });
    expect(invoke()).toContain('no policy allows it');
  });
});

describe('a request that is implied by another', () => {
  const local = ['local', 'secret-4'] as const;
  const entry = { resource: 'Topic:rooms', actions: ['Pub'], sourceIps: ['10.0.0.1'], decision: 'Allow' };
  directory.createUser('local', { password: 'secret-4' });
  directory.addPolicies('local', readPolicies({ policies: [{ entries: [entry] }] }));
  const access = new AccessInterceptor(host, directory, on, { trusts: (_user, remote) => remote === '10.0.0.9:1' });
  const forwarded = (bornAt: string) => ForwardingHeader.encodeSome({ sentBy: 'local', bornAt });

  it.each([
    ['from a granted address', local, '10.0.0.1:1', {}, true],
    ['from another address', local, '10.0.0.2:1', {}, false],
    ['with a forged address', local, '10.0.0.2:1', forwarded('10.0.0.1:1'), false],
    ['with a forged user', rocket, '10.0.0.1:1', forwarded('10.0.0.1:1'), false],
    ['forwarded from a granted address', admin, '10.0.0.2:1', forwarded('10.0.0.1:1'), true],
    ['forwarded from another address', admin, '10.0.0.1:1', forwarded('10.0.0.2:1'), false],
    ['from a whitelisted address', undefined, '10.0.0.9:1', {}, true],
    ['relayed by a whitelisted proxy', local, '10.0.0.9:1', forwarded('10.0.0.2:1'), false],
  ])('is checked for its origin: %s', (_case, signer, sender, fields, isAllowed) => {
    const admitted = request(RequestCode.SEND_MESSAGE_V2, { b: 'orders', ...fields }, {}, signer);
    expect(access.alsoAllows(admitted, sender, send('rooms'))).toBe(isAllowed);
  });
});

describe.each([
  ['a slave', false],
  ['a slave whose address is whitelisted', true],
])('a change that %s has forwarded', (_, isWhitelisted) => {
  const node = { ...superAccount('node', 'secret-4'), isNode: true };
  const accounts = { account: (name: string) => (name === 'node' ? node : directory.account(name)) };
  const trusted = { trusts: (_user: unknown, remote: string) => isWhitelisted && remote === peer.remote };

  it.each([
    ['admin', undefined],
    ['node', undefined],
    ['rocket', 16],
    ['gone', 16],
    ['deleted', 16],
  ])('is checked again for the user %s', (sentBy, code) => {
    const fields = { topic: 'orders', batonSentBy: sentBy, batonBornAt: '192.0.2.1:1' };
    const deletion = request(RequestCode.DELETE_TOPIC_IN_BROKER, fields, undefined, ['node', 'secret-4']);

    const response = new AccessInterceptor(host, accounts, on, trusted).check(deletion, peer) as Response | undefined;

    expect(response?.code).toBe(code);
  });
});
