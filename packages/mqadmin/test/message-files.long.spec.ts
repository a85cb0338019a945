import { randomBytes } from 'node:crypto';
import { mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Consumer, NonRetryableError, Producer, type Delivery } from '@batonmq/client';
import { silentLog } from '@batonmq/host';
import { startCluster, type LiveCluster } from '@batonmq/testing';
import { main } from '../src';
import { mqadmin } from './command-line';

const directory = mkdtempSync(join(tmpdir(), 'batonmq-message-files-'));
const file = join(directory, 'orders.jsonl');
let mq: LiveCluster;
const run = (...argv: string[]) => mqadmin(...argv, '-n', mq.nameServers);
const contentOf = ({ messageId, body, keys, tags, properties }: Delivery) =>
  JSON.stringify([
    messageId,
    body.toString('hex'),
    keys,
    tags,
    properties.get('shop'),
    properties.get('__SHARDINGKEY'),
  ]);

jest.setTimeout(300_000);
beforeAll(async () => {
  // Too small for a batch of these messages.
  mq = await startCluster({ brokers: 1, brokerProperties: { maxMessageSize: '65536' } });
  await mq.createTopic('orders', 3);
  await mq.createTopic('copy', 2);
  const producer = new Producer({ nameServers: mq.nameServers, sendTimeoutMs: 60_000, attemptTimeoutMs: 60_000 });
  for (let number = 0; number < 30; number++) {
    const body = [randomBytes(20_000), `订单 ${number}`, 'long'.repeat(20_000)][number % 3]!;
    // The keys change their queue, as after an expansion.
    const place = { orderKey: `customer-${number % 4}`, queueId: 2 - Math.floor(number / 10) };
    await producer.send({
      topic: 'orders',
      body,
      keys: [`${number}`, 'all'],
      tags: 'new',
      properties: { shop: '北京' },
      ...place,
    });
  }
  await producer.stop();
});
afterAll(async () => {
  await mq?.stop();
  rmSync(directory, { recursive: true });
});

it('copies a topic with its content and the order of each key, and shows progress on a terminal', async () => {
  expect((await run('exportMessages', '-t', 'orders', '-f', file)).out).toBe(`30 messages written to ${file}\n`);
  expect((await run('exportMessages', '-t', 'orders')).out).toBe(readFileSync(file, 'utf8'));
  const shown: string[] = [];
  const show = (text: string) => void shown.push(text);
  const argv = ['importMessages', '-t', 'copy', '-f', file, '-n', mq.nameServers];
  expect(await main(argv, { out: show, error: show, isErrorTerminal: true })).toBe(0);
  expect(shown[0]).toMatch(/^\r.*\d+ messages imported$/);
  expect(shown.slice(-2)).toEqual(['\r\u001b[K', '30 messages imported into copy\n']);

  const copies = await mq.admin.messages.all('copy');
  expect(copies.map(contentOf).sort()).toEqual((await mq.admin.messages.all('orders')).map(contentOf).sort());
  for (const customer of [0, 1, 2, 3]) {
    const own = copies.filter(({ properties }) => properties.get('__SHARDINGKEY') === `customer-${customer}`);
    const numbers = own.map(({ keys }) => Number(keys[0]));
    expect(numbers).toEqual(Array.from(own, (_, index) => customer + 4 * index));
    expect(new Set(own.map(({ queueId }) => queueId)).size).toBe(1);
  }
});

it('exports a period', async () => {
  const all = await mq.admin.messages.all('orders');
  const { storeTimestamp } = all.find(({ keys }) => keys[0] === '15')!;
  const { out } = await run('exportMessages', '-t', 'orders', '-b', `${storeTimestamp}`, '--json');
  expect(JSON.parse(out)).toHaveLength(all.filter((one) => one.storeTimestamp >= storeTimestamp).length);
});

it('names the line that a broker rejects, and creates no topic', async () => {
  const lines = [{ body: 'small' }, { bodyHex: randomBytes(70_000).toString('hex') }];
  writeFileSync(file, lines.map((line) => JSON.stringify(line)).join('\n'));
  expect(await run('importMessages', '-t', 'copy', '-f', file)).toMatchObject({
    code: 1,
    error: expect.stringMatching(/^mqadmin: line 2: .*--skip 1, or leave it out with --skip 2/),
  });
  expect((await run('importMessages', '-t', 'mistyped', '-f', file)).code).toBe(3);
});

it.each([
  ['exportMessages -t mistyped --overwrite', 3],
  ['exportMessages -t orders', 2],
  ['exportMessages -t orders -b now -e 2026-01-31T08:00:00Z --overwrite', 2],
  ['exportDeadLetters -g TOOLS_CONSUMER', 2],
  ['exportDeadLetters -g mistyped -m 0 --overwrite', 2],
  ['saveControllerState', 2],
])('%s leaves an earlier export as it is', async (command, code) => {
  writeFileSync(file, 'earlier');
  expect((await run(...command.split(' '), '-f', file)).code).toBe(code);
  expect(readFileSync(file, 'utf8')).toBe('earlier');
});

it('writes an empty file for an empty selection', async () => {
  writeFileSync(file, 'earlier');
  expect((await run('exportMessages', '-t', 'orders', '-s', 'other', '-f', file, '--overwrite')).code).toBe(0);
  expect(readFileSync(file, 'utf8')).toBe('');
  expect(statSync(file).mode & 0o007).toBe(0);
});

it('adds discarded letters to a file, and keeps those that it cannot save', async () => {
  await mq.createTopic('cards', 1);
  const producer = new Producer({ nameServers: mq.nameServers, sendTimeoutMs: 60_000 });
  for (const body of ['a', 'b']) await producer.send({ topic: 'cards', body, keys: body });
  await producer.stop();
  let fail = (): void => {};
  const failedTwice = new Promise<void>((resolve) => {
    let count = 0;
    fail = () => void (++count === 2 && resolve());
  });
  const consumer = new Consumer(
    { nameServers: mq.nameServers, group: 'pay', topic: 'cards', from: 'first', log: silentLog },
    () => {
      fail();
      throw new NonRetryableError('declined');
    },
  );
  await consumer.start();
  await failedTwice;
  await consumer.stop();

  const discard = (key: string, path: string) => run('discardDeadLetters', '-g', 'pay', '-k', key, '-f', path);
  expect((await discard('a', join(directory, 'missing', 'file'))).code).toBe(2);
  expect(await mq.admin.deadLetters.count('pay')).toBe(2);

  writeFileSync(file, '{"body":"earlier"}');
  for (const key of ['a', 'b', 'b']) expect((await discard(key, file)).code).toBe(0);
  const lines = readFileSync(file, 'utf8').trimEnd().split('\n');
  expect(lines.map((line) => JSON.parse(line).body)).toEqual(['earlier', 'a', 'b']);
  expect((await run('exportDeadLetters', '-g', 'mistyped', '-f', join(directory, 'new'))).code).toBe(3);
});
