import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Consumer, Producer, type ConsumerOptions, type MessageHandler } from '@batonmq/client';
import { startCluster, type LiveCluster } from '@batonmq/testing';
import { mqadmin } from './command-line';
import { virtual } from './virtual-machine';

jest.mock('@batonmq/host', () => ({
  ...jest.requireActual<object>('@batonmq/host'),
  nodeHost: () => virtual.host,
  freePorts: async (count: number) => virtual.freePorts(count),
}));

let mq: LiveCluster;
let producer: Producer;

async function run(line: string): Promise<{ code: number; text: string }> {
  const words = line.replaceAll('{broker}', (await mq.master()).address).split(' ');
  const { code, out, error } = await mqadmin(...words, '-n', mq.nameServers);
  return { code, text: out + error };
}

let topic: string;
let topics = 0;

const update = (flags: string) => run(`updateTopic -c DefaultCluster -t ${topic} ${flags}`.trim());
const refusal = (reason: string | RegExp) => ({ code: 1, text: expect.stringMatching(reason) });
const send = (queueId: number, more = {}) => producer.send({ topic, queueId, body: 'a book', ...more });
const topicAdmin = () => Object.getPrototypeOf(mq.admin.topics) as LiveCluster['admin']['topics'];

async function counts(): Promise<string> {
  const [found] = await mq.admin.topics.configsOf(topic, {});
  return found === undefined ? 'none' : `-r ${found.config.readQueueNums} -w ${found.config.writeQueueNums}`;
}

/** Starts a member of the group `billing`, and lets it catch up. */
async function consume(options: Partial<ConsumerOptions> = {}, handler: MessageHandler = () => {}): Promise<Consumer> {
  const consumer = new Consumer({ nameServers: mq.nameServers, group: 'billing', topic, ...options }, handler);
  await consumer.start();
  await virtual.sleep(2000);
  return consumer;
}

beforeAll(
  virtual.run(async () => {
    mq = await startCluster({ brokers: 1 });
    producer = new Producer({ nameServers: mq.nameServers });
  }),
);
beforeEach(() => {
  topics += 1;
  topic = `orders${topics}`;
});
afterEach(() => jest.restoreAllMocks());
afterAll(
  virtual.run(async () => {
    await producer.stop();
    await mq.stop();
  }),
);

it.each([
  [['-w 16'], '-r 16 -w 16'],
  [['-w 4'], '-r 8 -w 4'],
  [['-r 4'], '-r 4 -w 4'],
  [['', '-w 16'], '-r 16 -w 16'],
  [['', '-w 4', '-r 4'], '-r 4 -w 4'],
  [['', '-r 2 -w 2'], '-r 2 -w 2'],
  [['-r 2 -w 8 --allow-unread', '-p 4', '-r 4'], '-r 4 -w 8'],
])(
  '%j gives an empty topic %s',
  virtual.run(async (changes, expected) => {
    for (const flags of changes) expect(await update(flags)).toMatchObject({ code: 0 });
    expect(await counts()).toBe(expected);
  }),
);

it(
  'refuses write queues that no consumer reads',
  virtual.run(async () => {
    expect(await update('-r 4 -w 8')).toEqual(refusal('no consumer would read 4 of the 8 write queues'));
    expect(await counts()).toBe('none');
    await update('');
    expect(await update('-r 5')).toEqual(refusal(/read 3 of the 8 write queues.*--allow-unread/));
    expect(await counts()).toBe('-r 8 -w 8');
  }),
);

it(
  'keeps removed queues readable until they are read, and takes sends from older routes',
  virtual.run(async () => {
    await update('');
    await send(7);
    expect(await update('-r 4 -w 4')).toEqual({ code: 0, text: expect.stringContaining('keeps 8 read queues') });
    await run(`updateTopicPerm -c DefaultCluster -t ${topic} -p 6`);
    expect(await send(6)).toMatchObject({ queueId: 6 });
    await virtual.sleep(20_000);
    expect(await counts()).toBe('-r 8 -w 4');

    const received: number[] = [];
    const consumer = await consume({}, ({ queueId }) => void received.push(queueId));
    await virtual.sleep(15_000);
    expect(await counts()).toBe('-r 4 -w 4');
    expect(await send(5)).toMatchObject({ queueId: 1 });
    await virtual.sleep(2000);
    await consumer.stop();
    expect(received.sort((a, b) => a - b)).toEqual([1, 6, 7]);
  }),
);

it(
  'gives the messages of removed queues up, if that is allowed',
  virtual.run(async () => {
    await update('');
    for (const queueId of [4, 7]) await send(queueId);
    await update('-r 2 -w 2');
    const warning = expect.stringMatching(/warning: .*up to 2 stored messages/);
    expect(await update('-r 2 -w 2 --allow-unread')).toEqual({ code: 0, text: warning });
    expect(await counts()).toBe('-r 2 -w 2');
  }),
);

it.each([{}, { group: 'caches', broadcast: true }])(
  'removes queues at once if its consumers %j have caught up',
  virtual.run(async (options) => {
    await update('');
    await send(7);
    const consumer = await consume(options);
    await virtual.sleep(20_000);
    const result = await update('-r 4 -w 4');
    await consumer.stop();
    expect(result).toEqual({ code: 0, text: expect.not.stringMatching(/warning|keeps/) });
    expect(await counts()).toBe('-r 4 -w 4');
  }),
);

it(
  'keeps a queue while a broadcasting member has not handled its message, also while it is away, until that is given up',
  virtual.run(async () => {
    await update('');
    await send(7);
    const clustering = await consume();
    const { promise: handled, resolve: finish } = Promise.withResolvers<void>();
    const member = await consume({ group: 'mirrors', broadcast: true, from: 'first' }, () => handled);
    await virtual.sleep(20_000);
    await update('-r 4 -w 4');
    expect(await counts()).toBe('-r 8 -w 4');

    finish();
    await member.stop();
    await send(7);
    await virtual.sleep(20_000);
    expect(await counts()).toBe('-r 8 -w 4');
    expect(await run(`giveUpMessages -b broker-a -t ${topic} -g mirrors --yes`)).toMatchObject({ code: 0 });
    await virtual.sleep(10_000);
    await clustering.stop();
    expect(await counts()).toBe('-r 4 -w 4');
  }),
);

it(
  'refuses to remove queues with messages at a broker that would hide them',
  virtual.run(async () => {
    await update('');
    await send(7);
    jest.spyOn(topicAdmin(), 'resizeFactsAt').mockResolvedValue({});
    expect(await update('-r 4 -w 4')).toEqual(refusal('up to 1 stored message, because that broker does not wait'));
    expect(await counts()).toBe('-r 8 -w 8');
  }),
);

it(
  'refuses if the delayed messages of a broker that would hide them cannot be counted',
  virtual.run(async () => {
    await update('');
    jest.spyOn(topicAdmin(), 'resizeFactsAt').mockResolvedValue({});
    jest.spyOn(topicAdmin(), 'delayedAt').mockResolvedValue({ count: 0, isComplete: false });
    expect(await update('-r 4 -w 4')).toEqual(refusal('may hide delayed messages'));
  }),
);

it(
  'refuses while delayed messages wait, unless the broker moves them to a queue that remains',
  virtual.run(async () => {
    await update('');
    await send(7, { delayMs: 3_600_000 });
    await virtual.sleep(2000);
    jest.spyOn(topicAdmin(), 'resizeFactsAt').mockResolvedValueOnce({});
    expect(await update('-r 4 -w 4')).toEqual(refusal('may hide delayed messages'));
    expect(await update('-r 4 -w 4')).toMatchObject({ code: 0 });
  }),
);

it(
  'refuses if the broker cannot be asked',
  virtual.run(async () => {
    await update('');
    await send(7);
    jest.spyOn(topicAdmin(), 'resizeFactsAt').mockRejectedValue(new Error('timeout'));
    expect(await update('-r 4 -w 4')).toEqual(refusal('could not be counted .timeout'));
  }),
);

it(
  'updateTopicList follows the same rule, and changes no topic if it refuses one',
  virtual.run(async () => {
    const directory = mkdtempSync(join(tmpdir(), 'topics-'));
    const updateList = (list: object[]) => {
      writeFileSync(join(directory, 'topics.json'), JSON.stringify(list));
      return run(`updateTopicList -c DefaultCluster -f ${join(directory, 'topics.json')}`);
    };
    try {
      expect(await updateList([{ topicName: topic, writeQueueNums: 20, perm: 6 }])).toMatchObject({ code: 0 });
      await send(19);
      const shrunk = { topicName: topic, readQueueNums: 4, writeQueueNums: 4, perm: 6 };
      const unread = { ...shrunk, topicName: 'other', writeQueueNums: 8 };
      expect(await updateList([shrunk, unread])).toEqual(refusal('no consumer would read'));
      expect(await counts()).toBe('-r 20 -w 20');
      expect(await updateList([shrunk])).toMatchObject({ code: 0 });
      expect(await counts()).toBe('-r 20 -w 4');
      expect(await mq.admin.topics.configsOf('other', {})).toEqual([]);
    } finally {
      rmSync(directory, { recursive: true });
    }
  }),
);
