import { TRACE_TOPIC } from '@batonmq/message';
import { RequestCode } from '@batonmq/remoting';
import { AccessInterceptor } from '../src/access-interceptor';
import { Directory, type Accounts } from '../src/directory';
import { PlainAcl } from '../src/plain-acl';
import { host, request } from './requests';

interface PlainAccount {
  readonly admin?: boolean;
  readonly defaultTopicPerm?: string;
  readonly defaultGroupPerm?: string;
  readonly topicPerms?: readonly string[];
  readonly groupPerms?: readonly string[];
}
type Needs = Readonly<Record<string, 'PUB' | 'SUB'>> | 'admin';

const USER = ['the-shop', 'the-secret'] as const;
const GROUP = '%RETRY%g';
const signed = (code: number, fields: Record<string, string>, body?: object) => request(code, fields, body, USER);

/** The requests that RocketMQ 4.9.7 checks, with what each needs there. @source PlainAccessValidator.parse */
const CHECKED = ['t', 'tt', TRACE_TOPIC].flatMap((topic): [ReturnType<typeof signed>, Needs][] => {
  const both = { [topic]: 'SUB', [GROUP]: 'SUB' } as const;
  const consumerDataSet = [{ groupName: 'g', subscriptionDataSet: [{ topic }] }];
  return [
    [signed(RequestCode.SEND_MESSAGE, { topic }), { [topic]: 'PUB' }],
    [signed(RequestCode.SEND_MESSAGE_V2, { b: topic }), { [topic]: 'PUB' }],
    [signed(RequestCode.SEND_MESSAGE_V2, { a: 'g', b: GROUP }), { [GROUP]: 'SUB' }],
    [signed(RequestCode.CONSUMER_SEND_MSG_BACK, { group: 'g' }), { [GROUP]: 'SUB' }],
    [signed(RequestCode.PULL_MESSAGE, { topic, consumerGroup: 'g' }), both],
    [signed(RequestCode.QUERY_MESSAGE, { topic }), { [topic]: 'SUB' }],
    [signed(RequestCode.QUERY_MESSAGE, { topic: GROUP }), { [GROUP]: 'SUB' }],
    [signed(RequestCode.HEART_BEAT, {}, { consumerDataSet }), both],
    [signed(RequestCode.UNREGISTER_CLIENT, { consumerGroup: 'g' }), { [GROUP]: 'SUB' }],
    [signed(RequestCode.GET_CONSUMER_LIST_BY_GROUP, { consumerGroup: 'g' }), { [GROUP]: 'SUB' }],
    [signed(RequestCode.UPDATE_CONSUMER_OFFSET, { topic, consumerGroup: 'g' }), both],
    [signed(RequestCode.UPDATE_AND_CREATE_TOPIC, { topic }), 'admin'],
    [signed(RequestCode.DELETE_TOPIC_IN_BROKER, { topic }), 'admin'],
    [signed(RequestCode.UPDATE_BROKER_CONFIG, {}), 'admin'],
    [signed(RequestCode.UPDATE_AND_CREATE_SUBSCRIPTIONGROUP, {}, { groupName: 'g' }), 'admin'],
    [signed(RequestCode.DELETE_SUBSCRIPTIONGROUP, { groupName: 'g' }), 'admin'],
  ];
});

/** A model of RocketMQ's decision. @source PlainPermissionManager.validate */
function rocketMqAllows(account: PlainAccount, needs: Needs): boolean {
  const { admin = false, topicPerms = [], groupPerms = [] } = account;
  if (needs === 'admin') return admin;
  const rules = [...groupPerms.map((rule) => `%RETRY%${rule}`), ...topicPerms];
  if (needs[TRACE_TOPIC] === 'PUB' || (admin && rules.length === 0)) return true;
  const named = Object.fromEntries(rules.map((rule) => rule.split('='))) as Record<string, string>;
  return Object.entries(needs).every(([name, right]) =>
    (named[name] ?? (name === GROUP ? account.defaultGroupPerm : account.defaultTopicPerm))?.includes(right),
  );
}

const RIGHTS = ['DENY', 'PUB', 'SUB', 'PUB|SUB'];
const ACCOUNTS = [undefined, ...RIGHTS].flatMap((byDefault) =>
  RIGHTS.flatMap((right) =>
    [
      {},
      { topicPerms: [`t=${right}`], groupPerms: ['g=SUB'] },
      { groupPerms: [`g=${right}`] },
      { topicPerms: [`${TRACE_TOPIC}=${right}`] },
      { topicPerms: ['t=DENY', 't=PUB|SUB', `t=${right}`] },
      { topicPerms: [`${GROUP}=${right}`], groupPerms: ['g=SUB'] },
      { topicPerms: [`t*=${right}`, `*=${right}`], groupPerms: [`*=${right}`] },
    ].map((rules): PlainAccount => ({ defaultTopicPerm: byDefault, defaultGroupPerm: byDefault, ...rules })),
  ),
);

const loaded = (account: PlainAccount): PlainAcl =>
  PlainAcl.read([JSON.stringify({ accounts: [{ accessKey: USER[0], secretKey: USER[1], ...account }] })]);

/** Through JSON, as on the way to a replica. */
function migrated(account: PlainAccount): Directory {
  const master = new Directory();
  const replica = new Directory();
  master.adopt(loaded(account).all());
  replica.load(master.toJson());
  return replica;
}

function guardOf(accounts: Accounts): (one: ReturnType<typeof signed>) => boolean {
  const none = new Set<number>();
  const options = { authorizationEnabled: true, authenticationWhitelist: none, authorizationWhitelist: none };
  const guard = new AccessInterceptor(host, accounts, options);
  return (one) => guard.check(one, { remote: '10.0.0.1:1' }) === undefined;
}

describe.each([
  ['an ACL 1.0 account', loaded, false],
  ['an ACL 1.0 admin', loaded, true],
  ['a migrated account', migrated, false],
])('%s', (_, accountsOf, admin) => {
  it('is allowed the same requests as in RocketMQ', () => {
    const differences = ACCOUNTS.map((account) => ({ ...account, admin })).flatMap((account) => {
      const allows = guardOf(accountsOf(account));
      const different = CHECKED.filter(([one, needs]) => allows(one) !== rocketMqAllows(account, needs));
      return different.map(([{ code }, needs]) => ({ account, code, needs }));
    });
    expect(differences.slice(0, 3)).toEqual([]);
  });
});

it.each([
  [[], true],
  [['t=PUB'], false],
  [['t=DENY'], false],
])('allows a lookup by offset only with SUB on every topic: %j', (topicPerms, isAllowed) => {
  const allows = guardOf(loaded({ defaultTopicPerm: 'SUB', topicPerms }));
  expect(allows(signed(RequestCode.VIEW_MESSAGE_BY_ID, { offset: '0' }))).toBe(isAllowed);
});
