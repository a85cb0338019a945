import { Consumer, Producer } from '@batonmq/client';
import { startCluster, type LiveCluster } from '@batonmq/testing';
import { mqadmin } from './command-line';
import { virtual } from './virtual-machine';

jest.mock('@batonmq/host', () => ({
  ...jest.requireActual<object>('@batonmq/host'),
  nodeHost: () => virtual.host,
  freePorts: async (count: number) => virtual.freePorts(count),
}));

const GROUP = 'billing';
const TOPIC = 'orders';

describe('mqadmin in an incident', () => {
  let mq: LiveCluster;
  let producer: Producer;
  let consumer: Consumer;
  const got: string[] = [];
  const waiting: { count: number; resolve: () => void }[] = [];
  const until = (count: number): Promise<void> =>
    got.length >= count ? Promise.resolve() : new Promise((resolve) => waiting.push({ count, resolve }));
  const run = async (...argv: string[]): Promise<string> => {
    const { code, out, error } = await mqadmin(...argv, '-n', mq.nameServers);
    return `${out}${error}exit ${code}`;
  };
  const test = (name: string, work: () => Promise<void>): void => it(name, virtual.run(work));

  beforeAll(
    virtual.run(async () => {
      mq = await startCluster({ brokerProperties: { mappedFileSizeCommitLog: '65536', fileReservedTime: '0' } });
      await mq.createTopic(TOPIC, 1);
      producer = new Producer({ nameServers: mq.nameServers, group: 'shop' });
      for (const body of ['1', '2', '3']) await producer.send({ topic: TOPIC, body });
      consumer = new Consumer({ nameServers: mq.nameServers, group: GROUP, topic: TOPIC }, ({ body }) => {
        got.push(String(body));
        for (const { count, resolve } of waiting) if (got.length >= count) resolve();
      });
      await consumer.start();
      await until(3);
    }),
  );
  afterAll(
    virtual.run(async () => {
      await consumer?.stop();
      await producer?.stop();
      await mq?.stop();
    }),
  );

  test('inspects the consumers of a group', async () => {
    expect(await run('consumerStatus', '-g', GROUP)).toMatch(/^ +orders +broker-a +0 +\d +\d +false$[^]*exit 0$/m);
    expect(await run('getConsumerStatus', '-g', GROUP, '-t', TOPIC)).toMatch(/@\d+#\w+ +broker-a +0 +3\nexit 0$/);
    expect(await run('consumerProgress', '-g', GROUP, '-s', 'true')).toMatch(
      /^orders +broker-a +0 +3 +\d +127\.0\.0\.1 /m,
    );
  });

  test('redelivers messages to a consumer', async () => {
    const ids = (await mq.messages(TOPIC)).slice(0, 2).map(({ messageId }) => messageId);
    const { connectionSet } = (await mq.admin.groups.connection(GROUP)) ?? { connectionSet: [] };
    const before = got.length;
    const id = ['-t', TOPIC, '-i', ids.join(',')];
    const response = await run('queryMsgById', ...id, '-g', GROUP, '-d', connectionSet[0]?.clientId ?? '');
    expect(response).toMatch(/"consumeResult": "CR_SUCCESS"[^]*exit 0$/);
    expect(got.slice(before)).toEqual(['1', '2']);
  });

  test('resets an online group to the start, which redelivers all messages', async () => {
    const before = got.length;
    expect(await run('resetOffsetByTime', '-g', GROUP, '-t', TOPIC, '-s', '0')).toMatch(/^broker-a +0 +0\nexit 0$/m);
    // A long-polling consumer sees the reset in its next response.
    await producer.send({ topic: TOPIC, body: '4' });
    await until(before + 4);
    expect(new Set(got.slice(before))).toEqual(new Set(['1', '2', '3', '4']));
  });

  test('clones offsets, resets a group that was never online, and shows lag', async () => {
    expect(await run('cloneGroupOffset', '-s', GROUP, '-d', 'audit', '-t', TOPIC)).toMatch(/success[^]*exit 0$/);
    await run('updateSubGroup', '-g', 'audit', '-c', 'DefaultCluster');
    expect(await run('resetOffsetByTime', '-g', 'audit', '-t', TOPIC, '-s', '0')).toMatch(/exit 0$/);
    const { address } = await mq.master();
    expect(await run('brokerConsumeStats', '-b', address, '-t', '60000')).toMatch(
      /^orders +audit +broker-a +0 +4 +0 +4$/m,
    );
    expect(await run('skipAccumulatedMessage', '-g', 'audit', '-t', TOPIC)).toMatch(/^broker-a +0 +4\nexit 0$/m);
    expect(await run('queryCq', '-t', TOPIC, '-q', '0', '-i', '1')).toMatch(/^max: 4, min: 0\n[^]*exit 0$/);
    expect(await run('producer', '-b', address)).toMatch(/^shop +\S+@\d+#\w+ +127\.0\.0\.1/m);
  });

  test('frees disk space', async () => {
    const master = (await mq.master()).address;
    const many = Array.from({ length: 40 }, () => ({ topic: 'old', body: Buffer.alloc(4000, 'x'), queueId: 0 }));
    for (const message of many) await producer.send(message);
    const oldest = async (): Promise<number | undefined> => (await mq.admin.messages.ranges('old'))[0]?.minOffset;
    expect(await oldest()).toBe(0);
    expect(await run('deleteExpiredCommitLog', '-b', master, '--dry-run')).toMatch(/^would delete commit logs/);
    expect(await oldest()).toBe(0);
    expect(await run('deleteExpiredCommitLog', '-b', master)).toMatch(/^success, 127\S+\nexit 0$/);
    expect(await oldest()).toBeGreaterThan(0);
    expect(await run('cleanExpiredCQ', '-b', master)).toMatch(/exit 0$/);
    expect(await run('cleanUnusedTopic', '-b', master)).toMatch(/exit 0$/);
  });
});
