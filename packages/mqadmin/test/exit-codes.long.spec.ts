import { startCluster, type LiveCluster } from '@batonmq/testing';
import { mqadmin } from './command-line';
import { commandsIn } from './commands-in';
import { virtual } from './virtual-machine';

jest.mock('@batonmq/host', () => ({
  ...jest.requireActual<object>('@batonmq/host'),
  nodeHost: () => virtual.host,
  freePorts: async (count: number) => virtual.freePorts(count),
}));

let mq: LiveCluster;

async function run(line: string): Promise<{ code: number; text: string }> {
  const words = line.replaceAll('{broker}', mq.node('broker-1').address).split(' ');
  const { code, out, error } = await mqadmin(...words, '-n', mq.nameServers);
  return { code, text: out + error };
}

const exitsAsExpected = virtual.run(async (line: string, code: number, text: RegExp) => {
  expect(await run(line)).toEqual({ code, text: expect.stringMatching(text) });
});

describe('in a healthy cluster', () => {
  beforeAll(
    virtual.run(async () => {
      mq = await startCluster({ brokers: 1 });
      await mq.createTopic('orders', 1);
      await run('updateSubGroup -c DefaultCluster -g idle');
    }),
  );
  afterAll(virtual.run(() => mq.stop()));

  it.each<[string, number, RegExp]>([
    ['deleteTopic -c DefaultCluster -t gone', 0, /no broker of DefaultCluster has the topic gone/],
    ['deleteSubGroup -c DefaultCluster -g gone', 0, /none of these brokers has the group gone/],
    ['deleteKvConfig -s space -k gone', 0, /no name server had gone/],
    ['updateOrderConf -m delete -t gone', 0, /no name server had an order list/],
    ['removeColdDataFlowCtrGroupConfig -c DefaultCluster -g gone', 0, /had a cold read limit/],
    ['cleanBrokerMetadata -c DefaultCluster -bn gone', 0, /no replica group gone/],
    ['cleanBrokerMetadata -c DefaultCluster -bn broker-a -b 7', 0, /had no replica 7/],
    ['electMaster -c DefaultCluster -bn broker-a -b 1', 0, /already master/],
    ['consumerConnection -g idle', 0, /#ClientId[^]*no member/],
    ['consumerStatus -g idle', 0, /no member/],
    ['consumerProgress -g idle', 0, /no offsets yet/],
    ['cleanBrokerMetadata -c DefaultCluster -bn broker-a', 1, /still alive/],
    ['cleanBrokerMetadata -c Elsewhere -bn gone', 1, /not existed/],
    ['electMaster -c DefaultCluster -bn broker-a -b 7', 1, /7/],
    ['deleteTopic -c Elsewhere -t gone', 3, /no cluster Elsewhere/],
    ['addWritePerm -b gone', 3, /no name server has a route/],
    ['consumerProgress -g gone', 3, /gone/],
    ['consumerProgress -g idle -t gone', 3, /topic gone/],
    ['redriveDeadLetters -g gone', 3, /gone/],
    ['redriveDeadLetters -g idle', 0, /redrove 0/],
    ['wipeWritePerm -b gone', 3, /no name server has a route/],
    ['consumerStatus -g idle -i gone', 3, /not an online member/],
    ['giveUpMessages -b broker-a', 2, /either -t/],
    ['giveUpMessages -b gone -t orders', 3, /gone/],
    ['giveUpMessages -b broker-a -t gone', 3, /gone/],
    ['giveUpMessages -b broker-a -t orders -g gone', 3, /gone/],
    ['giveUpMessages -b broker-a --pending gone', 1, /found .?gone/],
  ])('%s exits with %i', exitsAsExpected);

  it(
    'isDrained waits for a backlog, until its group is deleted, as cleaning does',
    virtual.run(async () => {
      await run('updateSubGroup -c DefaultCluster -g billing');
      await run('resetOffsetByTime -g billing -t orders -s 0');
      await run('sendMessage -t orders -p book');
      const waiting = /^waiting for: 1 message of the group billing in orders\n[^]*is not drained/;
      expect(await run('isDrained -b {broker}')).toEqual({ code: 1, text: expect.stringMatching(waiting) });

      expect(await run('deleteSubGroup -c DefaultCluster -g billing')).toMatchObject({ code: 0 });
      expect(await run('isDrained -b {broker}')).toEqual({ code: 0, text: expect.stringMatching(/^.* is drained\n$/) });
    }),
  );

  it(
    'isDrained fails for messages that nobody reads, until the command that it prints has given them up',
    virtual.run(async () => {
      await run('sendMessage -t orders -p pen');
      const { code, text } = await run('isDrained -b {broker}');
      expect([code, text]).toEqual([
        1,
        expect.stringMatching(/^will be lost: the messages of orders.*\n.*not drained/),
      ]);
      expect(await mqadmin(...commandsIn(text)[0]!)).toMatchObject({ code: 0 });
      expect(await run('isDrained -b {broker}')).toEqual({ code: 0, text: expect.not.stringContaining('lost') });
    }),
  );

  it(
    'clusterList marks a broker that is registered but does not answer',
    virtual.run(async () => {
      const status = jest.spyOn(Object.getPrototypeOf(mq.admin.brokers) as LiveCluster['admin']['brokers'], 'status');
      status.mockRejectedValue(new Error('timeout'));
      for (const line of ['clusterList', 'clusterList -m', 'clusterList --json']) {
        expect(await run(line)).toEqual({ code: 0, text: expect.stringContaining('UNREACHABLE') });
      }
      status.mockRestore();
    }),
  );

  it(
    'nothing is absent while a replica group cannot answer',
    virtual.run(async () => {
      const { controllers } = mq.admin;
      const inventory = jest.spyOn(Object.getPrototypeOf(controllers) as typeof controllers, 'inventory');
      inventory.mockResolvedValue({ groups: new Map(), clusters: new Map([['broker-b', 'DefaultCluster']]) });
      for (const line of ['deleteTopic -t gone', 'deleteSubGroup -g gone']) {
        const { code, text } = await run(`${line} -c DefaultCluster`);
        expect([code, text]).toEqual([1, expect.stringContaining('not applied to broker-b')]);
        expect(text).not.toContain('gone');
      }
      expect(await run('redriveDeadLetters -g idle')).toEqual({
        code: 1,
        text: expect.stringMatching(/0 remain on the running brokers[^]*not applied to broker-b/),
      });
      expect(await run('consumerProgress -g idle')).toEqual({
        code: 1,
        text: expect.stringMatching(/no master of broker-b/),
      });
      expect(await run('isDrained -b {broker}')).toEqual({
        code: 1,
        text: expect.stringMatching(/a master of broker-b/),
      });
      await run('resetOffsetByTime -b {broker} -q 0 -o 0 -s 0 -g idle -t orders');
      expect(await run('consumerProgress -g idle')).toEqual({
        code: 0,
        text: expect.stringMatching(/lag may be higher.*broker-b/),
      });
      inventory.mockRestore();
    }),
  );

  it.each([
    ['do not answer', () => Promise.reject(new Error('timeout')), 1, /not checked: replica groups[^]*timeout/],
    [
      "are RocketMQ's",
      () => Promise.resolve({ groups: new Map(), clusters: undefined }),
      0,
      /not checked: replica groups/,
    ],
  ])(
    'a statement about all replica groups, with controllers that %s',
    virtual.run(async (_name, answer, code, text) => {
      const { controllers } = mq.admin;
      const inventory = jest.spyOn(Object.getPrototypeOf(controllers) as typeof controllers, 'inventory');
      inventory.mockImplementation(answer);
      const deletions = ['deleteTopic -t gone -c DefaultCluster', 'deleteSubGroup -g gone -c DefaultCluster'];
      for (const line of [...deletions, 'redriveDeadLetters -g idle']) {
        expect(await run(line)).toEqual({ code, text: expect.stringMatching(text) });
        expect(await run(`${line} --json`)).toEqual({ code, text: expect.stringContaining('"notChecked"') });
      }
      for (const line of ['consumerProgress', 'consumerProgress -g idle', 'listDeadLetters -g idle']) {
        expect({ line, code: (await run(line)).code }).toEqual({ line, code });
      }
      const drained = await run('isDrained -b {broker}');
      expect(drained.text.includes('waiting for: the controllers')).toBe(code === 1);
      inventory.mockRestore();
    }),
  );
});

describe('without a broker', () => {
  beforeAll(
    virtual.run(async () => {
      mq = await startCluster({ brokers: 1 });
      await mq.kill('broker-1');
      await virtual.sleep(5000);
    }),
  );
  afterAll(virtual.run(() => mq.stop()));

  it.each<[string, number, RegExp]>([
    ['clusterList', 0, /^#Cluster Name.*\n$/],
    ['consumerProgress', 0, /^#Group.*\n$/],
    ['statsAll', 0, /^#Topic.*\n$/],
    ['topicList', 0, /^/],
    ['clusterList -c DefaultCluster', 3, /no broker/],
    ['consumerProgress -g billing', 3, /no broker/],
    ['deleteTopic -c DefaultCluster -t gone', 3, /no broker is registered/],
    ['deleteSubGroup -b {broker} -g gone', 4, /waiting/],
    ['isDrained -b {broker}', 4, /^mqadmin: /],
  ])('%s exits with %i', exitsAsExpected);
});

describe('with access control', () => {
  const ADMIN = '--accessKey admin --secretKey secret';
  beforeAll(
    virtual.run(async () => {
      mq = await startCluster({
        brokers: 1,
        brokerProperties: {
          authenticationEnabled: 'true',
          authorizationEnabled: 'true',
          initAuthenticationUser: '{"username":"admin","password":"secret"}',
          innerClientAuthenticationCredentials: '{"accessKey":"admin","secretKey":"secret"}',
        },
      });
    }),
  );
  afterAll(virtual.run(() => mq.stop()));

  it.each<[string, number, RegExp]>([
    [`deleteUser -c DefaultCluster -u gone ${ADMIN}`, 0, /had the user gone/],
    [`deleteAcl -c DefaultCluster -s User:gone ${ADMIN}`, 0, /had such a policy/],
    [`deleteQuota -c DefaultCluster -u gone ${ADMIN}`, 0, /had a quota/],
    [`copyAcl -f {broker} -t {broker} ${ADMIN}`, 0, /has no ACLs/],
    [`copyUser -f {broker} -t {broker} -u admin,gone ${ADMIN}`, 3, /has no user gone/],
    [`deleteAcl -c DefaultCluster -s gone ${ADMIN}`, 1, /invalid subject/],
    ['deleteTopic -c DefaultCluster -t gone', 1, /not signed/],
    ['deleteAcl -c DefaultCluster -s User:gone', 1, /not signed/],
    ['clusterList', 1, /not signed/],
    ['clusterList', 1, /DENIED( +-)+$/m],
    ['isDrained -b {broker}', 1, /not signed/],
  ])('%s exits with %i', exitsAsExpected);
});
