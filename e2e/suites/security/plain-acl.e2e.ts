import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { nodeHost, silentLog } from '@batonmq/host';
import { TRACE_TOPIC } from '@batonmq/message';
import { RemotingClient, RequestCode, signWith, writeJson, type OutgoingRequest } from '@batonmq/remoting';
import { eventually } from '../../harness/deadline';
import { Deployment, type ServerProcess } from '../../harness/deployment';
import { javaMember, type JavaProcess } from '../../harness/java-member';
import { removeTemporaryDirectory, temporaryDirectory } from '../../harness/paths';
import { interopSuite } from '../../harness/jest/interop-suite';

interface Account {
  readonly accessKey: string;
  readonly admin: boolean;
  readonly defaultTopicPerm?: string;
  readonly defaultGroupPerm?: string;
  readonly topicPerms?: readonly string[];
  readonly groupPerms?: readonly string[];
  readonly whiteRemoteAddress?: string;
}

const SECRET = 'the-secret';
const RETRY = '%RETRY%g';
const LIMIT_MS = 180_000;
const CLASSIC = { enableControllerMode: 'false', brokerId: '0', mappedFileSizeCommitLog: String(4 << 20) };

const DEFAULTS = [
  {},
  { defaultTopicPerm: 'PUB', defaultGroupPerm: 'SUB' },
  { defaultTopicPerm: 'SUB', defaultGroupPerm: 'PUB' },
  { defaultTopicPerm: 'SUB|PUB', defaultGroupPerm: 'PUB|SUB' },
];
const RULES = ['DENY', 'PUB', 'SUB', 'PUB|SUB'].flatMap((right) => [
  { topicPerms: [`t=${right}`], groupPerms: ['g=SUB'] },
  { groupPerms: [`g = ${right}`] },
  { topicPerms: [`${TRACE_TOPIC}=${right}`] },
  { topicPerms: ['t=DENY', 't=PUB|SUB', `t=${right}`] },
  { topicPerms: [`${RETRY}=${right}`], groupPerms: ['g=SUB'] },
  { topicPerms: [`t*=${right}`, `*=${right}`], groupPerms: [`*=${right}`] },
]);
const ACCOUNTS = [false, true]
  .flatMap((admin) => DEFAULTS.flatMap((defaults) => [{}, ...RULES].map((rules) => ({ admin, ...defaults, ...rules }))))
  .map((account, index): Account => ({ accessKey: `account-${index}`, ...account }));
const NOBODY = ACCOUNTS[0] as Account;
const CLIENT: Account = { accessKey: 'the-client', admin: false, topicPerms: ['t=PUB|SUB'], groupPerms: ['g=SUB'] };
const GROUP_ONLY: Account = { accessKey: 'group-only', admin: false, groupPerms: ['g=SUB'] };
const NEAR: Account = { accessKey: 'from-here', admin: false, whiteRemoteAddress: '127.0.0.*' };
const FAR: Account = { accessKey: 'from-there', admin: false, whiteRemoteAddress: '127.0.0.{2,3}' };

const send = (topic: string, group = 'g', code: number = RequestCode.SEND_MESSAGE_V2): OutgoingRequest => ({
  code,
  header: { a: group, b: topic, c: 'TBW102', d: 1, e: 0, f: 0, g: 1, h: 0, i: '' },
  body: Buffer.from('text'),
});
const sendV1 = (topic: string): OutgoingRequest => ({
  code: RequestCode.SEND_MESSAGE,
  header: {
    producerGroup: 'g',
    topic,
    defaultTopic: 'TBW102',
    defaultTopicQueueNums: 1,
    queueId: 0,
    sysFlag: 0,
    bornTimestamp: 1,
    flag: 0,
  },
  body: Buffer.from('text'),
});
const sendBack = (originTopic?: string): OutgoingRequest => ({
  code: RequestCode.CONSUMER_SEND_MSG_BACK,
  header: { group: 'g', offset: 1, delayLevel: 0, ...(originTopic && { originTopic }) },
});
const queueOf = (topic: string) => ({ topic, consumerGroup: 'g', queueId: 0 });
const heartbeat = (data: object): OutgoingRequest => ({
  code: RequestCode.HEART_BEAT,
  body: writeJson({ clientID: 'c', producerDataSet: [], consumerDataSet: [], ...data }),
});

function requestsOn(topic: string): OutgoingRequest[] {
  const pull = { queueOffset: 0, maxMsgNums: 1, sysFlag: 4, commitOffset: 0, suspendTimeoutMillis: 0, subVersion: 0 };
  const consumer = {
    groupName: 'g',
    consumeType: 'CONSUME_ACTIVELY',
    messageModel: 'CLUSTERING',
    consumeFromWhere: 'CONSUME_FROM_LAST_OFFSET',
    subscriptionDataSet: [{ topic, subString: '*' }],
  };
  return [
    send(topic),
    ...(topic === RETRY ? [] : [sendV1(topic)]),
    { code: RequestCode.PULL_MESSAGE, header: { ...queueOf(topic), ...pull, subscription: '*' } },
    { code: RequestCode.QUERY_MESSAGE, header: { topic, key: 'k', maxNum: 1, beginTimestamp: 0, endTimestamp: 1 } },
    { code: RequestCode.UPDATE_CONSUMER_OFFSET, header: { ...queueOf(topic), commitOffset: 0 } },
    heartbeat({ consumerDataSet: [consumer] }),
  ];
}

/** The requests for which RocketMQ 4.9.7 needs more than a signature, and those of a producer's registration. */
const CHECKED: OutgoingRequest[] = [
  ...['t', 'tt', TRACE_TOPIC, RETRY].flatMap(requestsOn),
  sendBack(),
  heartbeat({ producerDataSet: [{ groupName: 'p' }] }),
  { code: RequestCode.UNREGISTER_CLIENT, header: { clientID: 'c', producerGroup: 'p' } },
  { code: RequestCode.UNREGISTER_CLIENT, header: { clientID: 'c', consumerGroup: 'g' } },
  { code: RequestCode.GET_CONSUMER_LIST_BY_GROUP, header: { consumerGroup: 'g' } },
  // These are incomplete, so that they change nothing.
  { code: RequestCode.UPDATE_AND_CREATE_TOPIC, header: { topic: 'not a name' } },
  { code: RequestCode.DELETE_TOPIC_IN_BROKER, header: {} },
  { code: RequestCode.UPDATE_AND_CREATE_SUBSCRIPTIONGROUP, header: {} },
  { code: RequestCode.DELETE_SUBSCRIPTIONGROUP, header: {} },
  { code: RequestCode.UPDATE_BROKER_CONFIG, header: {} },
];

const locks = writeJson({ consumerGroup: 'g', clientId: 'c', mqSet: [{ topic: 't', brokerName: 'b', queueId: 0 }] });
/** Requests of clients that RocketMQ 4.9.7 allows every account. */
const UNCHECKED: OutgoingRequest[] = [
  send('t', 'g', RequestCode.SEND_BATCH_MESSAGE),
  sendV1(RETRY),
  { code: RequestCode.QUERY_CONSUMER_OFFSET, header: queueOf('t') },
  { code: RequestCode.GET_MAX_OFFSET, header: queueOf('t') },
  { code: RequestCode.GET_MIN_OFFSET, header: queueOf('t') },
  { code: RequestCode.GET_EARLIEST_MSG_STORETIME, header: queueOf('t') },
  { code: RequestCode.SEARCH_OFFSET_BY_TIMESTAMP, header: { ...queueOf('t'), timestamp: 0 } },
  { code: RequestCode.LOCK_BATCH_MQ, body: locks },
  { code: RequestCode.UNLOCK_BATCH_MQ, body: locks },
];

interopSuite('ACL 1.0 compared with RocketMQ 4.9.7', ['jdk', 'maven'], () => {
  const host = nodeHost(silentLog);
  const client = new RemotingClient(host);
  let directory: string;
  let deployment: Deployment;
  let java: JavaProcess;
  let plain: ServerProcess;
  let migrated: ServerProcess;

  async function allows(
    { address }: { address: string },
    { accessKey }: Pick<Account, 'accessKey'>,
    request: OutgoingRequest,
    secretKey = SECRET,
  ): Promise<boolean> {
    const signed = accessKey === '' ? request : signWith(host.checksums, { accessKey, secretKey })(request);
    const { remark = '' } = await client.invoke(address, signed, 60_000);
    // The codes are also those of other failures.
    return !/AclException|^User:|is not signed/.test(remark);
  }

  const decisions = (broker: { address: string }, account: Account, requests: OutgoingRequest[]): Promise<boolean[]> =>
    Promise.all(requests.map((request) => allows(broker, account, request)));

  const inJava = new Map<Account, boolean[]>();

  beforeAll(async () => {
    directory = await temporaryDirectory('plain-acl');
    const rocketmqHome = join(directory, 'java');
    const accounts = [...ACCOUNTS, CLIENT, GROUP_ONLY, NEAR, FAR].map((one) => ({ ...one, secretKey: SECRET }));
    mkdirSync(join(rocketmqHome, 'conf'), { recursive: true });
    writeFileSync(join(rocketmqHome, 'conf', 'plain_acl.yml'), JSON.stringify({ accounts }, undefined, 1));
    // A send that waits in a queue would be rejected before its permission is checked.
    const keys = { ...CLASSIC, aclEnable: 'true', brokerFastFailureEnable: 'false' };
    java = await javaMember(rocketmqHome, { names: '127.0.0.1:1', controllers: '' }, keys, 'server-4.9.7');
    java.server.start();
    deployment = new Deployment(directory);
    const start = async (own: Record<string, string>): Promise<ServerProcess> => {
      const [broker] = (await deployment.brokers(1, '', '', { ...CLASSIC, rocketmqHome, ...own })) as [ServerProcess];
      await broker.start();
      return broker;
    };
    plain = await start({ aclEnable: 'true' });
    const on = { authenticationEnabled: 'true', authorizationEnabled: 'true' };
    migrated = await start({ ...on, migrateAuthFromV1Enabled: 'true' });
    for (const broker of [java, plain, migrated]) {
      await eventually(LIMIT_MS, `the accounts at ${broker.address}`, () => allows(broker, GROUP_ONLY, send(RETRY)));
    }
    for (const account of ACCOUNTS) inJava.set(account, await decisions(java, account, CHECKED));
  });

  afterAll(async () => {
    await client.stop();
    await java?.server.kill();
    await deployment?.stop();
    await removeTemporaryDirectory(directory);
  });

  async function differences(broker: ServerProcess, accounts: readonly Account[]): Promise<object[]> {
    const found: object[] = [];
    for (const account of accounts) {
      for (const [index, isAllowed] of (await decisions(broker, account, CHECKED)).entries()) {
        const { code, header, body } = CHECKED[index] as OutgoingRequest;
        if (isAllowed !== inJava.get(account)?.[index]) {
          found.push({ account, code, header, body: String(body), isAllowed });
        }
      }
    }
    return found.slice(0, 5);
  }

  it('covers both decisions for every request that needs a permission', () => {
    const uniform = CHECKED.filter((_, index) => new Set([...inJava.values()].map((all) => all[index])).size === 1);
    const { SEND_MESSAGE, SEND_MESSAGE_V2, HEART_BEAT, UNREGISTER_CLIENT } = RequestCode;
    // Traces, and a producer's registration.
    expect(uniform.map(({ code }) => code)).toEqual([SEND_MESSAGE_V2, SEND_MESSAGE, HEART_BEAT, UNREGISTER_CLIENT]);
  });

  it('allows each account the same requests', async () => expect(await differences(plain, ACCOUNTS)).toEqual([]));

  it('does so after the migration, except that every admin is unrestricted', async () => {
    const isLimitedAdmin = ({ admin, topicPerms, groupPerms }: Account) => admin && (topicPerms ?? groupPerms);
    expect(
      await differences(
        migrated,
        ACCOUNTS.filter((account) => !isLimitedAdmin(account)),
      ),
    ).toEqual([]);
    expect(await decisions(migrated, ACCOUNTS.find(isLimitedAdmin) as Account, CHECKED)).not.toContain(false);
  });

  it.each([
    ['no signature', { accessKey: '' }, [false, false, false]],
    ['an unknown account', { accessKey: 'unknown' }, [false, false, false]],
    ['a wrong secret', CLIENT, [false, false, false]],
    ['a wrong secret from another address than the whitelisted', FAR, [false, false, false]],
    ['a wrong secret from a whitelisted address, which is not migrated', NEAR, [true, true, false]],
  ])('decides on %s', async (_, account, expected) => {
    const all = [java, plain, migrated].map((broker) => allows(broker, account, send('t'), 'guessed'));
    expect(await Promise.all(all)).toEqual(expected);
  });

  it('needs a permission for the requests that RocketMQ does not check', async () => {
    expect(await decisions(java, NOBODY, UNCHECKED)).not.toContain(false);
    for (const broker of [plain, migrated]) {
      expect(await decisions(broker, NOBODY, UNCHECKED)).not.toContain(true);
      expect(await decisions(broker, CLIENT, UNCHECKED)).not.toContain(false);
    }
  });

  it("checks the original topic of a send-back, and the group of a retry topic instead of the sender's", async () => {
    const requests = [sendBack('t'), send('%RETRY%other', 'g'), send(RETRY, 'other')];
    expect(await decisions(java, GROUP_ONLY, requests)).toEqual([true, true, false]);
    for (const broker of [plain, migrated]) {
      expect(await decisions(broker, GROUP_ONLY, requests)).toEqual([false, false, true]);
    }
  });
});
