import { Consumer, NonRetryableError, Producer } from '@batonmq/client';
import { textOf, type Host } from '@batonmq/host';
import { SimulatedCluster } from '@batonmq/testing';
import { mqadmin } from './command-line';
import { commandsIn } from './commands-in';

// Nothing listens at mqadmin's default address on this machine.
let mockOperator: Host;
jest.mock('@batonmq/host', () => ({ ...jest.requireActual<object>('@batonmq/host'), nodeHost: () => mockOperator }));

const CREDENTIALS = { accessKey: 'admin', secretKey: 'secret' };
const ACCESS_CONTROL = {
  authenticationEnabled: 'true',
  authorizationEnabled: 'true',
  initAuthenticationUser: '{"username":"admin","password":"secret"}',
  innerClientAuthenticationCredentials: '{"accessKey":"cluster","secretKey":"secret"}',
};
const KEEP_UNEXPIRED = { cleanFileForciblyEnable: 'false' };

/** A pair of brokers. The group `billing` has made a dead letter of the first message of `orders`, and is offline. */
async function shop(properties: Record<string, string> = {}) {
  const brokerProperties = { mappedFileSizeCommitLog: '16384', ...properties };
  const cluster = new SimulatedCluster({ seed: 1, controllers: 1, brokers: 2, brokerProperties, traceLevel: 'none' });
  mockOperator = cluster.client('operator');
  await cluster.start();
  await cluster.world.run(10_000);

  async function finish<T>(work: Promise<T>): Promise<T> {
    let hasEnded = false;
    const end = (): void => {
      hasEnded = true;
    };
    work.then(end, end);
    await cluster.until('the work has ended', 300_000, () => hasEnded);
    return work;
  }

  const hasUsers = 'authenticationEnabled' in properties;
  async function type(words: readonly string[]): Promise<{ code: number; text: string }> {
    const signature = hasUsers ? ['--accessKey', 'admin', '--secretKey', 'secret'] : [];
    const { code, out, error } = await finish(mqadmin(...words, ...signature));
    return { code, text: error + out };
  }
  const run = (line: string) => type([...line.split(' '), '-n', cluster.namesrvAddress]);

  const options = (name: string) => ({
    host: cluster.client(name),
    nameServers: cluster.namesrvAddress,
    ...(hasUsers && { credentials: CREDENTIALS }),
  });
  const producer = new Producer(options('shop'));
  const send = (body = 'order') => finish(producer.send({ topic: 'orders', body }));
  await run('updateTopic -c DefaultCluster -t orders -r 1 -w 1');
  await send();
  const consumer = new Consumer({ ...options('billing'), group: 'billing', topic: 'orders', from: 'first' }, () => {
    throw new NonRetryableError('declined');
  }).on('error', () => {});
  await finish(consumer.start());
  await cluster.world.run(10_000);
  await finish(consumer.stop());

  /** @returns the error of the next send */
  async function fillDisks(): Promise<string> {
    for (let count = 0; count < 16; count++) await send('order'.padEnd(3700));
    for (const { machine } of cluster.brokers) machine.disk.foreignBytes = machine.disk.capacityBytes * 0.97;
    await cluster.world.run(90_000);
    return send().then(() => '', textOf);
  }

  /** Runs the commands in a text. @returns their names and results */
  async function follow(text: string): Promise<[string | undefined, number, string][]> {
    const results: [string | undefined, number, string][] = [];
    for (const words of commandsIn(text)) {
      const result = await type(words);
      results.push([words[0], result.code, result.text]);
    }
    return results;
  }

  return { cluster, run, send, fillDisks, follow, master: cluster.master!.address };
}

const saying = (text: string): string => expect.stringContaining(text);

describe('the command in the rejection of a full disk', () => {
  it('gives up what holds the space', async () => {
    const { run, fillDisks, follow } = await shop();
    await run('discardDeadLetters -g billing --all');
    expect(await follow(await fillDisks())).toEqual([
      ['giveUpMessages', 0, saying('gave up the unread messages of the group billing in orders')],
    ]);
  });

  it('deletes expired files', async () => {
    const { fillDisks, follow, master } = await shop(KEEP_UNEXPIRED);
    expect(await follow(await fillDisks())).toEqual([['deleteExpiredCommitLog', 0, saying(master)]]);
  });

  it.each([{}, KEEP_UNEXPIRED])('is left to doctor under access control, with %j', async (properties) => {
    const { cluster, fillDisks } = await shop({ ...ACCESS_CONTROL, ...properties });
    const rejection = await fillDisks();
    expect(rejection).toContain('mqadmin doctor');
    expect(rejection).not.toContain(cluster.namesrvAddress);
    expect(rejection).not.toContain('billing');
  });
});

it('the command in the rejection of a change accepts fewer copies', async () => {
  const { cluster, run, send, follow } = await shop({ minInSyncReplicas: '2', allAckInSyncStateSet: 'true' });
  cluster.brokers.find((node) => node !== cluster.master)!.kill();
  await cluster.world.run(30_000);
  const { text } = await run('updateSubGroup -c DefaultCluster -g shipping');
  expect(await follow(text)).toEqual([['updateBrokerConfig', 0, saying('success')]]);
  await cluster.world.run(30_000);
  await expect(send()).resolves.toMatchObject({ brokerName: 'broker-a' });
});

it('the commands of isDrained deliver, save and give up what would be lost', async () => {
  const { run, follow, master } = await shop();
  await run('updateTopic -c DefaultCluster -t unread -r 1 -w 1');
  await run('sendMessage -t unread -p hello');
  expect(await follow((await run(`isDrained -b ${master}`)).text)).toEqual([
    ['redriveDeadLetters', 2, saying('no push consumer, worker or gRPC consumer of billing')],
    ['exportDeadLetters', 0, saying('"body":"order"')],
    ['giveUpMessages', 0, saying('gave up the letters of %DLQ%billing')],
    ['giveUpMessages', 0, saying('gave up the messages of unread')],
  ]);
  expect(await run(`isDrained -b ${master}`)).toMatchObject({ code: 0 });
});

it.each([
  ['orders', 'exportMessages -t orders'],
  ['%DLQ%billing', 'exportDeadLetters -g billing'],
])('the command in the error about a write-only %s makes it readable', async (topic, line) => {
  const { cluster, run, follow } = await shop();
  await run(`updateTopicPerm -c DefaultCluster -t ${topic} -p 2`);
  await cluster.world.run(2000);
  expect(await follow((await run(line)).text)).toEqual([['updateTopicPerm', 0, saying('from 2 to 6')]]);
  await cluster.world.run(2000);
  expect(await run(line)).toEqual({ code: 0, text: saying('"body":"order"') });
});

it('the commands in the errors about missing brokers reach the name server', async () => {
  const { cluster, run, follow } = await shop();
  expect(await follow((await run('doctor -c Other --grace-period 0')).text)).toContainEqual([
    'clusterList',
    0,
    saying('DefaultCluster'),
  ]);
  for (const node of cluster.brokers) node.kill();
  await cluster.world.run(150_000);
  expect(await follow((await run('brokerStatus -c DefaultCluster')).text)).toEqual([['doctor', 1, saying('broker')]]);
});
