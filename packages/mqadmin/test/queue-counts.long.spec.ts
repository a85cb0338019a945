import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Consumer, Producer, type ConsumerOptions } from '@batonmq/client';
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
async function consume(options: Partial<ConsumerOptions> = {}): Promise<Consumer> {
  const consumer = new Consumer({ nameServers: mq.nameServers, group: 'billing', topic, ...options }, () => {});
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
    expect(await update('-r 5')).toEqual(refusal(/read 3 of the 8 write queues.*lower only the write.*--allow-unread/));
    expect(await counts()).toBe('-r 8 -w 8');
  }),
);

it(
  'refuses to hide unread messages until they are read, or that is allowed',
  virtual.run(async () => {
    await update('');
    for (const queueId of [0, 4, 7]) await send(queueId);
    expect(await update('-r 4 -w 4')).toEqual(refusal('2 stored messages that no group has read'));
    await (await consume()).stop();
    for (const queueId of [0, 3, 6]) await send(queueId);
    expect(await update('-r 4 -w 4')).toEqual(refusal('1 unread message of the group billing'));
    expect(await counts()).toBe('-r 8 -w 8');

    expect(await update('-r 7 -w 7')).toMatchObject({ code: 0 });
    const warning = expect.stringMatching(/warning: .*2 unread messages/);
    expect(await update('-r 2 -w 2 --allow-unread')).toEqual({ code: 0, text: warning });
    expect(await counts()).toBe('-r 2 -w 2');
  }),
);

it.each([{}, { group: 'caches', broadcast: true }])(
  'shrinks a topic in one command if its consumers %j have caught up',
  virtual.run(async (options) => {
    await update('');
    await send(7);
    const consumer = await consume(options);
    const result = await update('-r 4 -w 4');
    await consumer.stop();
    expect(result).toEqual({ code: 0, text: expect.not.stringContaining('warning') });
  }),
);

it(
  'refuses while a broadcasting member has pulled a message but not handled it, and while it is offline',
  virtual.run(async () => {
    await update('');
    await send(7);
    const clustering = await consume();
    let finish = (): void => {};
    const handled = new Promise<void>((resolve) => {
      finish = resolve;
    });
    const member = new Consumer(
      { nameServers: mq.nameServers, group: 'mirrors', topic, broadcast: true, from: 'first' },
      () => handled,
    );
    await member.start();
    await virtual.sleep(7000);
    expect(await update('-r 4 -w 4')).toEqual(refusal('1 unread message of the group mirrors'));

    finish();
    await member.stop();
    expect(await update('-r 4 -w 4')).toEqual(refusal(/1 stored message of an offline group .*mirrors/));
    await clustering.stop();
    await run('deleteSubGroup -c DefaultCluster -g mirrors --yes');
  }),
);

it(
  'refuses for an offline broadcasting group while another is online, until it is deleted',
  virtual.run(async () => {
    await update('');
    const online = await consume({ group: 'caches', broadcast: true });
    await (await consume({ group: 'displays', broadcast: true })).stop();
    await send(7);
    await virtual.sleep(7000);
    expect(await update('-r 4 -w 4')).toEqual(refusal(/1 stored message of an offline group .*\(displays\)/));

    await run('deleteSubGroup -c DefaultCluster -g displays --yes');
    expect(await update('-r 4 -w 4')).toMatchObject({ code: 0 });
    await online.stop();
  }),
);

it(
  'refuses if the delayed messages of a broker that would hide them cannot be counted',
  virtual.run(async () => {
    await update('');
    jest.spyOn(topicAdmin(), 'resizeFactsAt').mockResolvedValue({});
    jest.spyOn(topicAdmin(), 'delayedAt').mockResolvedValue({ count: 0, isComplete: false });
    expect(await update('-r 4 -w 4')).toEqual(refusal('an unknown number of delayed messages'));
  }),
);

it(
  'refuses while delayed messages wait, unless the broker moves them to a queue that remains',
  virtual.run(async () => {
    await update('');
    await send(7, { delayMs: 3_600_000 });
    await virtual.sleep(2000);
    jest.spyOn(topicAdmin(), 'resizeFactsAt').mockResolvedValueOnce({});
    expect(await update('-r 4 -w 4')).toEqual(refusal('up to 1 delayed message'));
    expect(await update('-r 4 -w 4')).toMatchObject({ code: 0 });
  }),
);

it(
  'refuses if the unread messages cannot be counted',
  virtual.run(async () => {
    await update('');
    await send(7);
    jest.spyOn(topicAdmin(), 'groupsAt').mockRejectedValue(new Error('timeout'));
    expect(await update('-r 4 -w 4')).toEqual(refusal('could not be counted: timeout'));
  }),
);

it(
  'restores the read queues if a message arrives during the change',
  virtual.run(async () => {
    await update('-o true');
    const save = jest.spyOn(topicAdmin(), 'save').mockImplementationOnce(async (...args) => {
      await send(7);
      await mq.admin.topics.save(...args);
    });
    expect(await update('-r 4 -w 4')).toEqual(refusal(/new messages meanwhile \(1\), so it has 8 read queues again/));
    save.mockRestore();
    expect(await counts()).toBe('-r 8 -w 4');
    expect(await mq.admin.nameServers.orderOf(topic)).toBe('broker-a:4');
    await (await consume()).stop();
    expect(await update('-r 4 -w 4')).toMatchObject({ code: 0 });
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
      expect(await updateList([{ ...shrunk, topicName: 'other' }, shrunk])).toEqual(refusal('1 stored message'));
      expect(await counts()).toBe('-r 20 -w 20');
      expect(await mq.admin.topics.configsOf('other', {})).toEqual([]);
    } finally {
      rmSync(directory, { recursive: true });
    }
  }),
);
